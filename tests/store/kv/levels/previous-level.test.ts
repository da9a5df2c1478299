/**
 * Tests that the format level before the newest one keeps its results. A rolling upgrade runs at this level, so the quick tier checks it.
 *
 * @module
 */
import { test } from 'uvu';
import { NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import { checkLevel } from './check-level.ts';

test('the previous format level gives its pinned replies and state hashes', () =>
  checkLevel(NEWEST_LEVEL - 1));

test.run();
