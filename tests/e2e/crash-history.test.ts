/** The short version of the crash test: a few kills, one data directory, and one linearizable history. It also runs on Windows. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable } from '../../src/harness/check.ts';
import { type CrashRoundsOptions, runCrashRounds } from '../helpers/crash-rounds.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { isLong } from '../helpers/long-form.ts';
import { workspace } from '../helpers/serve.ts';

const PORT = await freePorts(10);
const NODES = 3;
const crashes = suite('crashes under load');

async function checkKills(
  kills: Pick<CrashRoundsOptions, 'rounds' | 'isAlwaysUnderLoad'>,
  config: readonly string[] = [],
): Promise<void> {
  using place = workspace(NODES, PORT, config);
  // The runner kills a file that prints nothing for too long.
  const onRound = (): void => void process.stdout.write('.');
  const result = await runCrashRounds({
    place,
    portStart: PORT,
    nodes: NODES,
    seed: 11,
    onRound,
    ...kills,
  });
  assert.ok(result.outcomes.done > 25, JSON.stringify(result.outcomes));
  const { verdict, violations } = checkLinearizable(result.history);
  assert.is(verdict, 'linearizable', violations.map(({ explanation }) => explanation).join('\n'));
}

crashes('killed at random points: what was acknowledged stays, what was refused never appears', () =>
  checkKills({ rounds: 5 }),
);

if (isLong) {
  crashes('killed 20 times under writes and snapshots, serve loses no acknowledged write', () =>
    checkKills({ rounds: 20, isAlwaysUnderLoad: true }, ['snapshot_entries: 100']),
  );
}

crashes.run();
