/**
 * Tests the search of `raftkv try` with whole programs: the faults of a deployment, the verdicts, and the source lines.
 *
 * @module
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { annotationsOf } from '../../../tools/try/session/annotations.ts';
import { wholeText } from '../../../tools/try/session/verdict-text.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { casesOf, inLongForm } from '../../helpers/long-form.ts';
import { tryResult } from '../../helpers/try-result.ts';
import { isRedisInstalled } from '../../store/kv/redis-process.ts';

const test = suite('the search of raftkv try');
const FILE = resolve(import.meta.dirname, '../../../tests/e2e/programs/deployed.mjs');
const program = (...words: readonly string[]): readonly string[] => [process.execPath, FILE, ...words];
const QUICK = ['--shorten', '0', '--nodes', '1'];
/** WAIT confirms nothing in a store of one node. */
const flagsFor = (kind: string): readonly string[] =>
  kind === 'rollback' ? ['--shorten', '0', '--faults', kind] : [...QUICK, '--faults', kind];

for (const kind of casesOf(['crash', 'rollback', 'evict', 'replica'], 1)) {
  test(`${kind}: the mistake is found, and its careful twin passes`, async () => {
    const flags = flagsFor(kind);
    const [careless, careful] = await Promise.all([
      tryResult({ program: program(kind), flags }),
      tryResult({ program: program(kind, 'careful'), flags }),
    ]);
    assert.equal([careless.verdict, careful.verdict], ['fail', 'pass']);
    assert.match(careless.faults.join(), `clients cause ${kind} at next `);
    assert.match(
      careless.causes[1] ?? '',
      kind === 'crash' ? /^ {2}SET …$/ : /^ {2}[GS]ET .*deployed\.mjs:\d+\)$/,
    );
  });
}

const LASTING = [
  ['batch', 'rollback', 'rollback-batch'],
  ['lag', 'replica', 'replica'],
] as const;

for (const [name, kind, event] of LASTING) {
  inLongForm(test)(
    `${kind} lasts for several calls, and a program that waits for the replica passes`,
    async () => {
      const flags = [...flagsFor(kind), '--runs', '5'];
      const [careless, careful] = await Promise.all([
        tryResult({ program: program(name), flags }),
        tryResult({ program: program(name, 'careful'), flags }),
      ]);
      assert.equal([careless.verdict, careful.verdict], ['fail', 'pass']);
      assert.equal(careless.faults, [`clients cause ${event} at next set`]);
    },
  );
}

inLongForm(isRedisInstalled(7) ? test : test.skip)('a spawned Redis accepts READONLY and lags', async () => {
  const flags = ['--shorten', '0', '--faults', 'replica', '--spawn', 'redis-server'];
  const { verdict, faults } = await tryResult({ program: program('lag'), flags });
  assert.equal([verdict, faults], ['fail', ['clients cause replica at next set']]);
});

test('the search goes on after an error that reached the caller, and names the source lines', async () => {
  const result = await tryResult({ program: program('suite'), flags: [...QUICK, '--faults', 'reply'] });
  assert.equal(
    result.failedSites.map(({ site, symptom }) => `${site}: ${symptom}`),
    ['SET title: error', 'INCR visits: wrong'],
  );
  assert.match(
    annotationsOf(result)[0] ?? '',
    /^::error file=\S*deployed\.mjs,line=\d+,title=raftkv try::INCR visits/,
  );
});

test('without the hook, a failure after a failed call is a finding, and does not count as passed on', async () => {
  const flags = [...QUICK, '--faults', 'reply', '--no-source-lines'];
  const result = await tryResult({ program: program('plain'), flags });
  assert.is(result.verdict, 'pass');
  assert.equal(result.findings.map(({ site, rule, evidence }) => `${site}: ${rule} ${evidence}`).sort(), [
    'GET title: call-failed observation',
    'SET title: call-failed observation',
  ]);
  assert.equal(
    result.failedSites.map(({ symptom, isUnseen }) => `${symptom} ${isUnseen}`),
    ['error true', 'error true'],
  );
  const text = wholeText(result);
  assert.match(text, '0 risks, 2 observations');
  assert.match(text, 'try cannot tell whether');
  assert.not.match(text, 'the program passed the error on');
});

test('errors that the program only passes on are listed in a pass, and a failure with --strict', async () => {
  const flags = [...QUICK, '--faults', 'reply'];
  const [usual, strict] = await Promise.all([
    tryResult({ program: program('plain'), flags }),
    tryResult({ program: program('plain'), flags: [...flags, '--strict'] }),
  ]);
  assert.equal([usual.verdict, usual.failure, usual.script, strict.verdict], ['pass', null, null, 'fail']);
  assert.equal(
    usual.failedSites.map(({ site, symptom }) => `${site}: ${symptom}`),
    ['SET title: error', 'GET title: error'],
  );
  const inRepository = annotationsOf(
    { ...usual, failedSites: usual.failedSites.map(site => ({ ...site, source: 'a.js:3' })) },
    resolve('..'),
  );
  assert.is(inRepository.length, 2);
  assert.match(
    inRepository[0] ?? '',
    /^::warning file=[^/]+\/a\.js,line=3,.*::the program passed the error on/,
  );
});

inLongForm(test)('no pass if the program failed in a further run without faults', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-test-'));
  // The second run prints another number, so the third is a run without faults that shows which output varies.
  const line = 'echo >> "$0"; n=$(wc -l < "$0"); echo $n; "$@" && test $n -ne 3';
  const { verdict, doubt } = await tryResult({
    program: ['sh', '-c', line, join(folder.path, 'runs'), ...program('evict')],
    flags: [...QUICK, '--faults', 'reply', '--runs', '1'],
  });
  assert.equal([verdict, doubt], ['undecided', 'the program also fails without faults']);
});

inLongForm(test)(
  'a lost element proves a bug only if the program then ends with another result',
  async () => {
    const fault = 'break before reply of next lpop';
    const results = await Promise.all(
      [program('pop'), program('pop', 'careful')].map(words => tryResult({ program: words, fault })),
    );
    assert.equal(
      results.map(({ verdict, findings: [first] }) => `${verdict} ${first?.kind}`),
      ['fail taken-and-lost', 'pass taken-and-lost'],
    );
  },
);

inLongForm(test)(
  'a risk is listed in a pass, and with --strict it fails until the printed --accept is given',
  async () => {
    const fault = 'break before reply of next incr';
    const resultWith = (...flags: readonly string[]) =>
      tryResult({ program: program('version'), fault, flags });
    const [usual, strict] = await Promise.all([resultWith(), resultWith('--strict')]);
    const { kind, evidence, basis, level } = usual.findings[0] ?? {};
    assert.equal(
      [usual.verdict, kind, evidence, basis, level],
      ['pass', 'sent-twice', 'risk', 'record', 'risk'],
    );
    assert.equal([strict.verdict, strict.accept], ['fail', 'sent-twice:incr:version']);
    assert.is((await resultWith('--strict', '--accept', strict.accept ?? '')).verdict, 'pass');
  },
);

test('two jobs cover what one covers', async () => {
  const flags = [...QUICK, '--faults', 'reply', '--runs', '2', '--jobs', '2'];
  const { verdict, coverage } = await tryResult({ program: program('evict'), flags });
  assert.equal([verdict, coverage?.faults], ['pass', { planned: 2, tried: 2, missed: 0 }]);
});

for (const loser of casesOf(['first', 'second'], 1)) {
  test(`two jobs do not blame a program that cannot run beside itself, if the ${loser} job fails`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-test-'));
    const port = await freePorts(1);
    // The first run of one job fails before it has sent a command.
    const line = `if test "$REDIS_PORT" ${loser === 'first' ? '=' : '!='} ${port} && mkdir "$0/refused"; then exit 9; fi; "$@"`;
    const flags = [...QUICK, '--jobs', '2', '--port', `${port}`];
    const ended = tryResult({ program: ['sh', '-c', line, folder.path, ...program('evict')], flags });
    assert.match(await ended.then(JSON.stringify, String), /--jobs needs a program .* exit status 9/);
  });
}

test('no pass if the fault of a script never strikes', async () => {
  const { verdict, ok, missed } = await tryResult({
    program: program('evict'),
    fault: 'break before reply of next lpush',
  });
  assert.equal([verdict, ok, missed], ['undecided', false, ['clients break before reply of next lpush']]);
});

test('no pass if the program failed once, even if it does not fail again', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-test-'));
  // The second run is the first under a fault. Only that one fails.
  const line = 'echo >> "$0"; test "$(wc -l < "$0")" -eq 2 && "$@" && exit 3; exec "$@"';
  const { verdict, script, faults } = await tryResult({
    program: ['sh', '-c', line, join(folder.path, 'runs'), ...program('evict')],
    flags: [...QUICK, '--faults', 'connect', '--runs', '2'],
  });
  assert.equal([verdict, script, faults.length], ['undecided', 'try-1.chaos', 1]);
});

test.run();
