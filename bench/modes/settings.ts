/**
 * Compares two settings of the config file in turns within one run: `settings idle_cores=auto idle_cores=sleep --connections 1`.
 *
 * @module
 */

import type { BenchFlags } from '../flags.ts';
import { loadsAtLeader } from '../loads/compared-loads.ts';
import { keepResult, say } from '../results.ts';
import { type ServeOptions, settingsOf } from '../serve.ts';
import { compareInTurn, plotsOf, showComparison } from '../statistics/comparison.ts';

const NODES = 3;

/** Each of the two `flags.names` is a list of `key=value` pairs, separated by commas. */
export async function benchSettings(flags: BenchFlags): Promise<void> {
  const [first, second] = flags.names;
  if (first === undefined || second === undefined) {
    say('expected two settings, such as: settings idle_cores=auto idle_cores=sleep');
    process.exitCode = 2;
    return;
  }
  const store = (setting: string, portStart: number): ServeOptions => ({
    nodes: NODES,
    durable: true,
    portStart,
    settings: settingsOf(setting),
  });
  const rows = await compareInTurn(
    store(first, flags.port),
    store(second, flags.port + NODES),
    loadsAtLeader(flags),
    flags,
  );
  const title = `${first} against ${second}, ${flags.connections} connections`;
  const lines = [title, ...rows.map(showComparison)];
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${lines.join('\n')}\n`);
  say(`kept in ${keepResult('settings', { title, rows }, plotsOf(rows, [first, second]))}`);
}
