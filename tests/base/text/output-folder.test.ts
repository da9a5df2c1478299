/** Tests that a folder of output files, and a script with a chosen name, never replace the user's work. */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { OutputFolder } from '../../../src/base/text/output-folder.ts';
import { freeScriptPath, writeScriptFile } from '../../../src/base/text/output-script.ts';

const test = suite('output folder');
let folder = '';
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-output-'));
});
test.after.each(() => rmSync(folder, { recursive: true }));

test('a later run replaces and removes unedited files', () => {
  for (const text of ['one', 'two', 'three'])
    for (const name of ['a.csv', 'b a.csv']) new OutputFolder(folder).write(name, text);
  assert.is(readFileSync(join(folder, 'a.csv'), 'utf8'), 'three');
  new OutputFolder(folder).remove('a.csv');
  assert.not(existsSync(join(folder, 'a.csv')));
});

test('an edited or foreign file stays, also if the edit comes after the check', () => {
  const output = new OutputFolder(folder);
  output.write('edited', 'one');
  output.check('edited');
  for (const name of ['edited', 'foreign']) {
    appendFileSync(join(folder, name), 'mine');
    assert.throws(() => output.write(name, 'two'), /has been edited/);
    assert.throws(() => output.remove(name), /has been edited/);
    assert.match(readFileSync(join(folder, name), 'utf8'), /mine$/);
  }
});

test('an empty or equal file loses nothing, and a kill before the rename leaves no edit', () => {
  const output = new OutputFolder(folder);
  writeFileSync(join(folder, 'empty'), '');
  writeFileSync(join(folder, 'equal'), 'one');
  for (const name of ['empty', 'equal']) output.write(name, 'one');
  output.write('equal', 'two');
  writeFileSync(join(folder, 'equal'), 'one');
  output.write('equal', 'three');
});

test('a script keeps its name until the user edits it', () => {
  const path = join(folder, 'try-1.chaos');
  writeScriptFile(path, 'nodes 3\n', 'umask');
  assert.is(freeScriptPath(path), path);
  assert.is(freeScriptPath(path, [path]), join(folder, 'try-1-2.chaos'));
  const written = readFileSync(path, 'utf8');
  for (const edited of [`${written}kill 0\n`, written.replace('3', '5'), 'nodes 3\n']) {
    writeFileSync(path, edited);
    assert.is(freeScriptPath(path), join(folder, 'try-1-2.chaos'));
  }
});

test.run();
