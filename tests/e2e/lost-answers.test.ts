/**
 * Tests how `raftkv try` judges lost replies by the result of the program. Each mistake is found by its result, and the careful version
 * with the same fault is not accused.
 *
 * @module
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf } from '../helpers/long-form.ts';
import { tryOut } from '../helpers/try-out.ts';

const test = suite('lost answers');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
test.after(() => rmSync(folder, { recursive: true }));

/** This program is not part of the build. */
const PROGRAM = resolve(import.meta.dirname, '../../tests/e2e/programs/lost-answers.mjs');

const KINDS: readonly (readonly [kind: string, command: string, failure: RegExp])[] = [
  [
    'claim',
    'zrem',
    /^ZREM due .* got \(integer\) 0: the program printed “7 jobs done” instead of “8 jobs done”$/,
  ],
  ['mark', 'set', /^SET seen:.* got \(nil\): .*booked.* at the end/],
  ['balance', 'exec', /^MULTI; HSET account balance .*: balance in account is 90 at the end instead of 80$/],
  [
    'batch',
    'ltrim',
    /^LTRIM lines 2 -1 .*: the program printed “14 lines are written” instead of “16 lines are written”$/,
  ],
  [
    'order',
    'hset',
    /^HSET order:.* The program did it again .* there are 9 keys like order:.* instead of 8$/,
  ],
  ['events', 'xadd', /^XADD events .*, and the program printed “90 are booked” instead of “80 are booked”$/],
];

/** These programs check nothing, and a correct design has the same calls. */
const RISKS = ['mark', 'events'];
/** These careful versions skip a duplicate in memory, so their calls are those of the mistake. */
const DOUBTED_TWINS = ['events'];

for (const [kind, command, failure] of casesOf(KINDS, 2)) {
  const run = (...words: readonly string[]) => {
    const script = join(folder, `${kind}.chaos`);
    writeFileSync(script, `nodes 1\nclients break before reply of 3rd ${command}\n`);
    return tryOut('--script', script, '--json', '--', process.execPath, PROGRAM, kind, ...words);
  };

  test(`${kind}: the mistake is found by its result`, () => {
    const { code, stdout, stderr } = run();
    const isRisk = RISKS.includes(kind);
    assert.is(code, isRisk ? 0 : 1, stdout + stderr);
    const { verdict, findings } = JSON.parse(stdout);
    assert.match(findings[0].text, failure);
    assert.equal([verdict, findings[0].evidence], isRisk ? ['pass', 'risk'] : ['fail', 'proof']);
  });

  test(`${kind}: the careful twin is not accused`, () => {
    const { code, stdout, stderr } = run('careful');
    assert.is(code, 0, stdout + stderr);
    const { verdict, findings } = JSON.parse(stdout);
    assert.is(verdict, 'pass');
    if (DOUBTED_TWINS.includes(kind)) {
      assert.is(findings[0].evidence, 'risk');
      assert.not.match(findings[0].text, 'printed');
    }
  });
}

test.run();
