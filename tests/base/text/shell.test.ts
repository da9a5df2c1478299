/** Tests the command lines that users copy against the real shell of this system: `sh`, or the Command Prompt. */
import { execSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shellCommand, windowsWord } from '../../../src/base/text/shell.ts';

const test = suite('command lines to copy');

test('the shell passes each word on unchanged', () => {
  const words = ['examples\\a.chaos', 'C:\\My Data\\', "it's", 'a&b|c>d', 'say "a & b"', 'end\\"', '', '0,1'];
  const line = shellCommand([process.execPath, '-p', 'JSON.stringify(process.argv.slice(1))', ...words]);
  assert.equal(JSON.parse(execSync(line, { encoding: 'utf8' })), words);
});

test('on Windows, a path needs quotes only for its spaces', () => {
  assert.is(windowsWord('examples\\leader-kill.chaos'), 'examples\\leader-kill.chaos');
  assert.is(windowsWord('C:\\My Data\\'), '"C:\\My Data\\\\"');
});

test.run();
