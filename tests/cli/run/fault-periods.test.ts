/** Tests that the periods in the report of a script are those in which the faults were active. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { reportOf } from '../../../src/cli/run/run-output.ts';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import { type FaultPeriod, faultCount } from '../../../src/contract/faults/fault-period.ts';
import { fileOf, SEED } from './simulate-lines.ts';

async function faultsOf(lines: readonly string[]): Promise<readonly FaultPeriod[]> {
  const file = fileOf(lines);
  const run = await runOnNewCluster(file, { seed: SEED, simulated: true, keeps: 'report' });
  assert.is(run.outcome.verdict, 'PASS', JSON.stringify(run.outcome.failure));
  return (
    reportOf({ ...run, file, seed: SEED, simulated: true, startedAt: new Date(), command: '' })?.faults ?? []
  );
}

/** Each line begins at a whole second, and the script ends a second after the last one. */
const everySecond = (lines: readonly string[]): readonly string[] =>
  [...lines, 'status'].map((line, at) => `at ${at + 1}s ${line}`);

const CASES: readonly (readonly [lines: string, ...periods: string[]])[] = [
  ['kill leader; revive all; partition 0 | 1,2', 'kill 1-2: kill leader', 'partition 3-4: partition 0 | 1,2'],
  ['delay * * 20ms; delay * * 0ms', 'delay 1-2: delay * * 20ms'],
  ['edit 0 1 0.5; edit 0 1 0.2; edit 0 1 0', 'drop 1-2: edit 0 1 0.5', 'drop 2-3: edit 0 1 0.2'],
  ['isolate 2; clog 0 1; edit * * 0; clog 0 1 off', 'partition 1-3: isolate 2', 'delay 2-4: clog 0 1'],
  ['kill 1,2; revive 1; status', 'kill 1-2: kill 1,2', 'kill 2-4: kill 2'],
  ['pause 1; kill 1; revive 1', 'pause 1-2: pause 1', 'kill 2-3: kill 1'],
  [
    'partition 0 | 1,2; partition 0,1 | 2; heal',
    'partition 1-2: partition 0 | 1,2',
    'partition 2-3: partition 0,1 | 2',
  ],
  [
    'disk 1 full; clock 2 5s; disk 2 ok; clock 2 0ms; try disk 1 ok',
    'disk 1-5: disk 1 full',
    'clock 2-4: clock 2 5s',
  ],
  ['filter 0 1 PreVote; filter 0 1 RequestVote off; heal', 'drop 1-3: filter 0 1 PreVote'],
  ['delay * * 5ms; add; delay * * 0ms', 'delay 1-3: delay * * 5ms'],
  ['kill 2; remove 2', 'kill 1-2: kill 2'],
  ['isolate 2; remove 2', 'partition 1-2: isolate 2'],
  ['clients delay 20ms for 2s; status; status', 'other 1-3: clients delay 20ms for 2s'],
  ['clients error LOADING of next set; try put a 1; status', 'other 1-2: clients error LOADING of next set'],
  ['restart 1,2', 'kill 1-1: restart 1,2'],
  ['try revive 1; edit 0 1 0; speed 1; matrix'],
];

for (const [lines, ...expected] of CASES) {
  test(lines, async () => {
    const periods = await faultsOf(everySecond(lines.split('; ')));
    const second = (ms: number): number => Math.floor((ms + 1) / 1_000);
    assert.equal(
      periods.map(({ kind, line, fromMs, toMs }) => `${kind} ${second(fromMs)}-${second(toMs)}: ${line}`),
      expected,
    );
  });
}

test('what a partial repair leaves is no further fault', async () => {
  assert.is(faultCount(await faultsOf(everySecond(['kill 1,2', 'revive 1']))), 1);
});

test('`random` has a period for each fault that it draws, and none for the time between them', async () => {
  const [first, ...drawn] = await faultsOf(['delay 0 1 5ms', 'random kill every 1s for 3s']);
  assert.is(first?.line, 'delay 0 1 5ms');
  assert.equal(
    drawn.map(({ line }) => line.replace(/\d/, 'N')),
    ['kill N', 'kill N', 'kill N'],
  );
});

test('a node that a disk error has stopped counts until it runs again', async () => {
  const periods = await faultsOf(everySecond(['disk 1 eio', 'put a 1', 'disk 1 ok', 'revive 1']));
  assert.equal(
    periods.map(({ line, toMs }) => [line, Math.round(toMs / 1_000)]),
    [
      ['disk 1 eio', 3],
      ['crash 1', 4],
    ],
  );
});

test.run();
