/** Tests that secrets neither enter nor damage the file of accepted findings. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { addSecret, forgetSecrets } from '../../../src/base/text/secrets.ts';
import { codeReader, readAccepted, updateAccepted } from '../../../tools/try/session/accepted-file.ts';

const test = suite('secrets and accepted findings');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-accepted-'));
test.after.each(forgetSecrets);
test.after(() => rmSync(folder, { recursive: true }));

const RETRY = { kind: 'sent-twice', command: 'lpush', key: null } as const;

test('an entry reads back the same if its file name and its code contain secrets', () => {
  const token = `made-Up-${'7x'.repeat(50)}`;
  const file = join(folder, 'dummy-key.js');
  writeFileSync(file, `redis.lpush('mails', '${token}');\n`);
  addSecret('dummy-key');
  addSecret(token);
  const entry = { ...RETRY, file, code: codeReader()(`${file}:1`) ?? '' };
  const path = join(folder, 'by-code.txt');
  writeFileSync(path, '# about dummy-key\n');
  updateAccepted(path, [entry], []);
  assert.match(readFileSync(path, 'utf8'), '# about dummy-key\n');
  assert.not.match(readFileSync(path, 'utf8'), 'made-Up');
  // Another machine has other secrets.
  forgetSecrets();
  assert.equal(readAccepted(path), [entry]);
});

test('a secret in a key becomes a wildcard', () => {
  const path = join(folder, 'by-key.txt');
  updateAccepted(path, [{ ...RETRY, key: `jobs:${addSecret('made-Up-token')}` }], []);
  assert.equal(readAccepted(path), [{ ...RETRY, key: 'jobs:*' }]);
});

test.run();
