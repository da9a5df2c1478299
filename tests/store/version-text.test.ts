/**
 * Tests that the version of the program tells the format of its data.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { programVersion } from '../../src/base/config/program-version.ts';
import { levelOfOpcode, NEWEST_LEVEL } from '../../src/store/kv/level.ts';
import { NEWEST_FORMAT } from '../../src/store/storage/segment-header.ts';
import { versionText } from '../../src/store/version-text.ts';
import { readProjectText } from '../helpers/project-text.ts';
import { RELEASED_LEVEL, RELEASES, releasesToTry } from '../helpers/releases.ts';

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
    readProjectText(new URL('../../docs/upgrades.md', import.meta.url)),
    `| ${NEWEST_LEVEL} | ${first} |`,
  );
});

test('the changelog has a section for this minor version', () => {
  const version = `0.${minorOf(programVersion())}.0`;
  assert.match(readProjectText(new URL('../../CHANGELOG.md', import.meta.url)), `\n## ${version}`);
});

test('the recipes for a format name no format level, because the next release would freeze it', () => {
  const page = readProjectText(new URL('../../docs/releases.md', import.meta.url));
  assert.match(page, 'context.level >= YOUR_LEVEL');
  assert.not.match(page, /(context\.level >=|`level(\(\))?` (is|has reached)) \d/);
});

test('an unused opcode belongs to no released format level', () => {
  assert.is(levelOfOpcode(999), RELEASED_LEVEL + 1, 'see the last row of FIRST_OPCODES in level.ts');
});

test('--version prints the version and the highest format level', () => {
  assert.equal(versionText().split('\n'), [programVersion(), `highest format level: ${NEWEST_LEVEL}`]);
});

test.run();
