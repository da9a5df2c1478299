/**
 * Tests that `raftkv try` finds a client that takes a late reply for that of a later call, and accuses no correct client.
 *
 * @module
 */
import { resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { TryResult } from '../../../tools/try/session/try-result.ts';
import { isLong } from '../../helpers/long-form.ts';
import { tryResult } from '../../helpers/try-result.ts';

const test = suite('late replies');
const ROOT = resolve(import.meta.dirname, '../../..');
const example = (name: string): readonly string[] => [process.execPath, `${ROOT}/examples/programs/${name}`];
const program = (name: string): readonly string[] => [
  process.execPath,
  `${ROOT}/tests/e2e/programs/late-replies.mjs`,
  name,
];
const OWN_CHOICE = ['--nodes', '1', '--runs', '2', '--faults', 'delay'];
const kindsIn = ({ findings }: TryResult): readonly string[] =>
  findings.map(({ kind, level }) => `${kind} ${level}`);

/** Correct programs, each with a delay after which its output looks like that of the mistake. */
const CORRECT = [
  ['default', 'delay 1250ms of next get'],
  ['storesDefault', 'delay 1750ms of next get'],
  ['numbered', 'delay 750ms of next get'],
  ['rounds', 'delay 750ms of next get'],
  ['postponed', 'delay 750ms of next get'],
] as const;

async function assertCleared(programs: readonly (typeof CORRECT)[number][]): Promise<void> {
  const tries = programs.map(async ([name, fault]) => {
    const result = await tryResult({ program: program(name), fault });
    assert.equal([name, result.failure, kindsIn(result)], [name, null, []]);
  });
  await Promise.all(tries);
}

test('the address of another user is found without a script, and a default value is not taken for a late reply', async () => {
  const [found] = await Promise.all([
    tryResult({ program: example('page-of-other.mjs'), flags: OWN_CHOICE }),
    assertCleared(isLong ? CORRECT : CORRECT.slice(0, 1)),
  ]);
  assert.equal(kindsIn(found), ['crossed-reply wrong']);
  assert.match(
    found.failure ?? '',
    /^The reply to GET address:ann, .* was \d+ ms late .* and GET address:(\w+) got this reply, "ann@example.com", instead of its own: the program printed “page of \1: ann@example.com” instead of “page of \1: \1@example.com”$/,
  );
  assert.match(found.faults.join(), /^clients delay \S+ of next get$/);
  const [late] = found.findings[0]?.calls ?? [];
  assert.match(late?.summary ?? '', /reply after (\d{3,} ms|[\d.]+ s)/);
});

if (isLong) {
  test('a program that prints nothing is found by its writes, and one that only fails gets a risk', async () => {
    const [stores, asserts] = await Promise.all([
      tryResult({ program: program('stores'), fault: 'delay 1250ms of next get' }),
      tryResult({ program: program('asserts'), fault: 'delay 1250ms of next get' }),
    ]);
    assert.match(stores.failure ?? '', /the program sent SET (session:\d) .*guest.* instead of SET \1 /);
    assert.match(asserts.failure ?? '', / was late: the program ended with exit status 1/);
    assert.equal(kindsIn(asserts), ['check-failed wrong', 'crossed-reply risk']);
  });
}

test.run();
