/**
 * Tests that the version of the program tells the format of its data.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { programVersion } from '../../src/base/config/program-version.js';
import { levelOfOpcode, NEWEST_LEVEL } from '../../src/store/kv/level.js';
import { NEWEST_FORMAT } from '../../src/store/storage/segment-header.js';
import { versionText } from '../../src/store/version-text.js';
import { readProjectText } from '../helpers/project-text.js';
import { RELEASED_LEVEL, RELEASES, releasesToTry } from '../helpers/releases.js';

const minorOf = (version: string): number => Number(version.split('.')[1]);

test('the table of releases ends with the previous minor version', () => {
  assert.is(minorOf(RELEASES.at(-1)?.version ?? ''), minorOf(programVersion()) - 1);
  assert.is(releasesToTry(1).at(-1), RELEASES.at(-1));
  assert.is(releasesToTry(3).at(-1), RELEASES.at(-1));
});

test('a minor version adds at most one format level', () => {
  assert.ok([RELEASED_LEVEL, RELEASED_LEVEL + 1].includes(NEWEST_LEVEL));
  assert.is(NEWEST_FORMAT, NEWEST_LEVEL);
});

test('the table of levels in the manual names the version that introduced the highest format level', () => {
  const first =
    RELEASES.find(({ level }) => level === NEWEST_LEVEL)?.version ?? `0.${minorOf(programVersion())}.0`;
  assert.match(
    readProjectText(new URL('../../../docs/upgrades.md', import.meta.url)),
    `| ${NEWEST_LEVEL} | ${first} |`,
  );
});

test("CONTRIBUTING's recipes add nothing to a released format level", () => {
  const page = readProjectText(new URL('../../../CONTRIBUTING.md', import.meta.url));
  const [, first, last] = /a free number from (\d+) to (\d+)/.exec(page) ?? [];
  const named = [...page.matchAll(/(?:context\.level >=|`level(?:\(\))?` is) (\d+)/g)].map(([, level]) =>
    Number(level),
  );
  const levels = [levelOfOpcode(Number(first)), levelOfOpcode(Number(last)), ...named];
  assert.ok(first !== undefined && named.length > 0, 'the recipes name their numbers');
  assert.equal(new Set(levels), new Set([RELEASED_LEVEL + 1]));
});

test('--version prints the version and the highest format level', () => {
  assert.equal(versionText().split('\n'), [programVersion(), `highest format level: ${NEWEST_LEVEL}`]);
});

test.run();
