/**
 * `raftkv status`: shows the state of a running cluster.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { plain } from '../../base/client/index.ts';
import { EXIT_FAILED, EXIT_OK } from '../../base/console/cli-error.ts';
import { print, printJson } from '../../base/console/terminal.ts';
import { callLine, lifeLines } from '../../cluster/chaos/call-life.ts';
import { statusText } from '../../cluster/chaos/status-text.ts';
import type { CallLife, RecentList } from '../../cluster/control/clients/recent-calls.ts';
import { doAllWork } from '../../cluster/control/status/majority-text.ts';
import { CONFIG_ARGUMENT_HELP, wholeNumber } from '../../flags/arguments.ts';
import { askCluster, type LocatedCluster, runOnControl } from '../remote/connection.ts';
import { engineText, isClusterStatus, parseStatus } from '../remote/gateway-status.ts';
import { type LocationFlags, locateCluster, withLocationOptions } from '../remote/locate-cluster.ts';
import { passesRollCall } from '../remote/roll-call.ts';

interface StatusFlags extends LocationFlags {
  readonly json?: true;
  readonly watch?: true;
  readonly needLeader?: true;
  readonly needAll?: true;
  readonly calls?: true;
  readonly call?: number;
}

const WATCH_INTERVAL_MS = 1000;

export const statusCommand = (): Command =>
  withLocationOptions(new Command('status'))
    .description('Print the status of a running cluster.')
    .argument('[config]', CONFIG_ARGUMENT_HELP)
    .option('--json', 'print JSON, one object per line')
    .option('--need-leader', 'exit with 1 if the cluster has no leader')
    .option('--need-all', 'exit with 1 unless every node votes and can serve; paces a rolling restart')
    .option('--watch', 'print the status every second until interrupted')
    .option('--calls', 'list recent client commands, slow and unanswered ones first')
    .option(
      '--call <id>',
      'show what happened to one of these commands',
      wholeNumber(1, Number.MAX_SAFE_INTEGER),
    )
    .action(run);

const run = async (path: string | undefined, flags: StatusFlags): Promise<void> => {
  const config = await locateCluster(path, flags);
  if (flags.calls || flags.call !== undefined) return showCalls(config, flags);
  for (;;) {
    const reply = await askCluster(config, ['RAFT', 'STATUS']);
    const status = parseStatus(String(plain(reply)));
    const text = isClusterStatus(status) ? statusText(status) : engineText(status);
    if (flags.json) printJson(status);
    else print(`${text}${flags.watch ? '\n' : ''}`);
    const isLed = !isClusterStatus(status) || status.leader !== null;
    const isWhole =
      !flags.needAll ||
      !isClusterStatus(status) ||
      (doAllWork(status) && (await passesRollCall(config, status)));
    process.exitCode = (flags.needLeader && !isLed) || !isWhole ? EXIT_FAILED : EXIT_OK;
    if (!flags.watch) return;
    await sleep(WATCH_INTERVAL_MS);
  }
};

const showCalls = async (config: LocatedCluster, { call, json }: StatusFlags): Promise<void> => {
  const variable = call === undefined ? 'calls' : `call:${call}`;
  const { text } = await runOnControl(config, `debug ${variable}`);
  if (json) return printJson(JSON.parse(text));
  if (call !== undefined) return print(lifeLines(JSON.parse(text) as CallLife).join('\n'));
  const { notable, last } = JSON.parse(text) as RecentList;
  if (last.length === 0)
    return print('no calls yet: the nodes record calls from now on, until nobody has asked for ten minutes');
  const part = (title: string, calls: RecentList['last']): string =>
    calls.length === 0 ? '' : [title, ...calls.map(callLine)].join('\n');
  print([part('slow or unanswered', notable), part('most recent', last)].filter(Boolean).join('\n\n'));
  print('\nraftkv status --call ID shows what happened to a call');
};
