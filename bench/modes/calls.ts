/**
 * Counts the function calls of one `SET` under the load of `fresh`. Each thread must compile each of these functions.
 *
 * @module
 */
import { startCluster } from '../../src/index.ts';
import { countCalls, type FunctionCalls } from '../count-calls.ts';
import type { BenchFlags } from '../flags.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD } from '../run-load.ts';
import { scratchFolder } from '../scratch.ts';
import { measureRound } from '../stores/round.ts';

const NODES = 5;
const CLIENTS = 20;
const WRITES = 3_000;
const QUICK_WRITES = 200;
const WITHIN_MS = 300_000;
const GOAL_CALLS = 2_000;
const SHOWN_FUNCTIONS = 20;

async function callsOfWrites(portStart: number, writes: number): Promise<readonly FunctionCalls[]> {
  using scratch = scratchFolder('calls');
  const config = { portStart, electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 2_000 };
  await using _cluster = await startCluster({ nodes: NODES, dataDirectory: scratch.path, config });
  const write = (keys: number): Promise<unknown> =>
    measureRound('SET', [], {
      ...DEFAULT_LOAD,
      ports: Array.from({ length: NODES }, (_, node) => portStart + node),
      command: 'fill',
      keys,
      connections: CLIENTS,
      pipeline: 1,
      warmupMs: 0,
      durationMs: WITHIN_MS,
    });
  // The first writes also run code that no later write needs.
  await write(QUICK_WRITES);
  return await countCalls(() => write(writes));
}

export async function benchCalls(flags: BenchFlags): Promise<void> {
  const writes = flags.quick ? QUICK_WRITES : WRITES;
  const counted = await callsOfWrites(flags.port, writes);
  const functions = counted.map(one => ({ ...one, calls: one.calls / writes }));
  const calls = Math.round(functions.reduce((sum, one) => sum + one.calls, 0));
  flags.targets.check('calls of one SET', calls <= GOAL_CALLS);
  const lines = [
    ...functions.slice(0, SHOWN_FUNCTIONS).map(one => `${one.calls.toFixed(1).padStart(7)}  ${one.name}`),
    `one SET makes ${calls} calls to ${functions.length} functions, ≤ ${GOAL_CALLS} ${calls <= GOAL_CALLS ? '✓' : '✗'}`,
  ];
  process.stdout.write(`${flags.json ? JSON.stringify({ calls, functions }) : lines.join('\n')}\n`);
  say(`kept in ${keepResult('calls', { calls, functions })}`);
}
