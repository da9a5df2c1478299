/**
 * Tests that the newest format level keeps its results, because it may be released already.
 *
 * @module
 */
import { test } from 'uvu';
import { NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import { checkLevel } from './check-level.ts';

test('the newest format level gives its pinned replies and state hashes', () => checkLevel(NEWEST_LEVEL));

test.run();
