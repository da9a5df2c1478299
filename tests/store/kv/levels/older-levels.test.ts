/**
 * Tests that the older format levels keep their results. A node replays old log entries at the format level at which they were written.
 *
 * @module
 */
import { test } from 'uvu';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import { checkLevel } from './check-level.ts';

for (let level = FIRST_LEVEL; level < NEWEST_LEVEL - 1; level++)
  test(`format level ${level} gives its pinned replies and state hashes`, () => checkLevel(level));

test.run();
