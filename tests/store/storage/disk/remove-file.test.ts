/** @module Tests how the name of a removed file becomes free, on Windows and elsewhere. */
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { finishRemovals, isRemovedFile, removeFile } from '../../../../src/store/storage/disk/remove-file.ts';
import { Calls } from '../../../helpers/stubs.ts';
import { codeOf } from '../fixture.ts';
import { failing, onPlatform } from './pretend.ts';

const PATH = join('node', 'log');

/** Returns the calls of the system. The directory has two removed files and one other. */
function callsOf(platform: NodeJS.Platform, action: () => void): string {
  const calls = new Calls();
  const readdirSync = (directory: string): string[] => {
    calls.add('readdirSync', directory);
    return ['a.removed', 'log', 'b.removed'];
  };
  onPlatform(platform, { ...calls.methods('renameSync', 'unlinkSync'), readdirSync }, action);
  return calls.take();
}

test('outside Windows, a file is only unlinked, and an error is passed on', () => {
  assert.is(
    callsOf('linux', () => removeFile(PATH)),
    `unlinkSync ${PATH}`,
  );
  assert.is(
    onPlatform('linux', { unlinkSync: failing('EIO') }, () => codeOf(() => removeFile(PATH))),
    'EIO',
  );
});

test('on Windows, a file gets a new unique name in its directory before it is unlinked', () => {
  const [first, second] = [1, 2].map(() => callsOf('win32', () => removeFile(PATH)));
  assert.match(first ?? '', /^renameSync node.log (node.[\da-f-]{36}\.removed); unlinkSync \1$/);
  assert.is.not(first, second);
});

test('on Windows, a file counts as removed once it is renamed', () => {
  const errorWith = (system: object): string =>
    onPlatform('win32', system, () => codeOf(() => removeFile(PATH)));
  assert.is(errorWith({ renameSync: () => {}, unlinkSync: failing('EBUSY') }), 'none');
  assert.is(errorWith({ renameSync: failing('ENOENT'), unlinkSync: () => {} }), 'ENOENT');
});

test('only on Windows, a name that ends with .removed counts as gone', () => {
  const goneOn = (platform: NodeJS.Platform): string[] =>
    onPlatform(platform, {}, () => ['a.removed', 'log', '.removed.log'].filter(isRemovedFile));
  assert.equal([goneOn('win32'), goneOn('linux')], [['a.removed'], []]);
});

test('only on Windows, a start unlinks the files that count as gone', () => {
  const unlinks = `unlinkSync ${join('node', 'a.removed')}; unlinkSync ${join('node', 'b.removed')}`;
  assert.is(
    callsOf('win32', () => finishRemovals('node')),
    `readdirSync node; ${unlinks}`,
  );
  assert.is(
    callsOf('linux', () => finishRemovals('node')),
    '',
  );
});

test.run();
