/** Tests the output filter with generated secrets of any size and form. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../src/base/random.ts';
import {
  addSecret,
  addSecretsOfVariables,
  forgetSecrets,
  hideSecrets,
  jsonWithoutSecrets,
  StreamFilter,
} from '../../../src/base/text/secrets.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('generated secrets');
test.after.each(forgetSecrets);

const RUNS = { numRuns: 150 };

function generated(alphabet: string, length: number, seed: number): string {
  const random = new Random(seed);
  const letters = [...alphabet];
  return Array.from({ length }, () => letters[random.below(letters.length)]).join('');
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const ALPHABETS = [BASE64, 'a', 'ab', '\\^$.+?()[]{}|', `"'<>&\\`, 'äßİΣς€😀', 'ab \t\r\n'];
const LENGTHS = fc.oneof(fc.integer({ min: 4, max: 300 }), fc.constantFrom(126, 127, 2000));

/** The letters at both ends keep a secret from being an ordinary word, and from having white space around it. */
const SECRETS = fc
  .tuple(fc.constantFrom(...ALPHABETS), LENGTHS, fc.nat())
  .map(([alphabet, length, seed]) => `7${generated(alphabet, length, seed)}z`);

/** No secret contains one of these characters. */
const OTHER_TEXT = fc.array(fc.constantFrom(...'#%@,;~'), { minLength: 1 }).map(letters => letters.join(''));

/** A text in which each secret follows other text. */
const PARTS = fc.array(fc.tuple(OTHER_TEXT, SECRETS), { minLength: 1, maxLength: 4 });

function know(parts: readonly (readonly [string, string])[]): void {
  forgetSecrets();
  for (const [, secret] of parts) addSecret(secret);
}

test('each secret disappears whole, and all other text stays', async () => {
  const property = fc.property(PARTS, parts => {
    know(parts);
    assert.is(hideSecrets(parts.flat().join('')), parts.map(([other]) => `${other}***`).join(''));
  });
  await fc.assert(property, RUNS);
});

test('a stream gives the same result wherever its pieces end', async () => {
  const property = fc.property(PARTS, fc.integer({ min: 1, max: 200 }), (parts, pieceLength) => {
    know(parts);
    const text = parts.flat().join('');
    const filter = new StreamFilter();
    let shown = '';
    for (let at = 0; at < text.length; at += pieceLength)
      shown += filter.push(text.slice(at, at + pieceLength));
    assert.is(shown + filter.end(), parts.map(([other]) => `${other}***`).join(''));
  });
  await fc.assert(property, RUNS);
});

test('JSON keeps its structure and its numbers', async () => {
  const property = fc.property(fc.oneof(SECRETS, fc.constantFrom('123456789012345', '":true,"')), secret => {
    know([['', secret]]);
    const json = jsonWithoutSecrets({
      ok: true,
      id: 123456789012345,
      texts: [secret],
      byKey: { [secret]: 1 },
    });
    assert.equal(JSON.parse(json), { ok: true, id: 123456789012345, texts: ['***'], byKey: { '***': 1 } });
  });
  await fc.assert(property, RUNS);
});

test('a secret of a megabyte is hidden, also where only a part of it is printed', () => {
  const secret = addSecret(generated(BASE64, 2 ** 20, 1));
  addSecret('other-Secret-1');
  const parts = [secret, secret.slice(0, 40), secret.slice(5001, 5100), secret.slice(-33_333)];
  assert.is(hideSecrets(`${parts.join(' … ')} other-Secret-1`), '*** … *** … *** … *** ***');
});

test('a key is hidden with other line ends and an indent', () => {
  const lines = [generated(BASE64, 64, 1), generated(BASE64, 64, 2), generated(BASE64, 20, 3)];
  addSecret(`${lines.join('\n')}\n`);
  assert.is(hideSecrets(lines.map(line => `  ${line}\r\n`).join('')), '  ***\r\n'.repeat(3));
});

test('secrets that overlap leave no rest', () => {
  addSecret('first-1-shared');
  addSecret('shared-2-second');
  assert.is(hideSecrets('(first-1-shared-2-second)'), '(***)');
});

test('a token of any length is recognised as the password of a URL', () => {
  const token = generated(BASE64, 5000, 1);
  addSecretsOfVariables([['DATABASE_URL', `postgres://ann:${token}@db/shop`]]);
  assert.is(hideSecrets(`wrong password ${token}`), 'wrong password ***');
});

test('a crash prints its error without secrets', () => {
  const output = JSON.stringify(new URL('../../../src/base/text/output.ts', import.meta.url).href);
  const program = `(await import(${output})).guardOutput('test');
    setImmediate(() => { throw new Error('rejected ' + process.env.RAFTKV_PASSWORD); });`;
  const env = { ...process.env, RAFTKV_PASSWORD: 'made-Up-7', RAFTKV_BUG_LOG: '' };
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { env });
  assert.is(status, 1);
  assert.match(String(stderr), 'raftkv has a bug: Error: rejected ***');
});

test.run();
