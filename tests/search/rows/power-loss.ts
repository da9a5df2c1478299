/**
 * Kills the real process at random moments under load, again and again with one data directory, and checks the history.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { checkLinearizable, formatOperation } from '../../../src/harness/check.ts';
import { runCrashRounds } from '../../helpers/crash-rounds.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { workspace } from '../../helpers/serve.ts';

const NODES = 3;
const PORT = await freePorts(NODES);

export async function run(seed: number): Promise<void> {
  // Few runs let the data directory grow old, because that takes minutes.
  const rounds = seed % 20 === 0 ? 100 : 10;
  // Snapshots and new log segments are frequent, so that some kills happen during them.
  const place = workspace(NODES, PORT, ['snapshot_entries: 300']);
  const { history, outcomes } = await runCrashRounds({ place, portStart: PORT, nodes: NODES, rounds, seed });
  const { verdict, violations } = checkLinearizable(history);
  if (verdict !== 'linearizable') {
    writeFileSync(`${place.folder}/history.jsonl`, `${history.map(formatOperation).join('\n')}\n`);
    throw new Error(
      [`the history is ${verdict}`, ...violations.map(({ explanation }) => explanation)].join('\n'),
    );
  }
  if (outcomes.done === 0) throw new Error('no operation has succeeded');
  place.remove();
}
