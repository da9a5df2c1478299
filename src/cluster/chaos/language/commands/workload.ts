/**
 * The `workload` command, which runs clients against the store in the background.
 *
 * @module
 */

import { plainCount } from '../../../../base/text/count.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { resolveSet, statusOf } from '../execution/resolve-nodes.ts';
import { words } from '../quote.ts';
import { type NodeSet, printNodeSet, readNodeSet } from '../selector.ts';
import { DEFAULT_CLIENTS, DEFAULT_READ_SHARE, WORKLOAD_WORDS, type WorkloadSettings } from '../workload.ts';
import { command } from './command-row.ts';

export interface StartAction {
  readonly kind: 'workload';
  readonly settings: WorkloadSettings;
  readonly via?: NodeSet;
}

type WorkloadAction = StartAction | { readonly kind: 'workload-stop' };

const MAX_CLIENTS = 1_000;
const MAX_RATE = 1_000_000;

/** Accepts workload names that third-party node programs define. The program's runner checks them. */
const foreignWord = (part: string, { context }: ArgumentReader): string | undefined =>
  context.anyMessage === true && /^[a-z][a-z-]+$/.test(part) ? part : undefined;

const readWorkloads = (reader: ArgumentReader): readonly string[] => {
  const expected = `all, stop, or workloads separated by commas: ${WORKLOAD_WORDS.join(', ')}`;
  const token = reader.next(expected);
  if (token.text === 'all' && !token.quoted) return WORKLOAD_WORDS;
  const chosen: string[] = [];
  let at = token.start;
  for (const part of token.text.split(',')) {
    const word = WORKLOAD_WORDS.find(candidate => candidate === part) ?? foreignWord(part, reader);
    if (word === undefined || token.quoted) reader.fail(at, expected, part || 'nothing');
    if (chosen.includes(word)) reader.fail(at, 'each workload once', part);
    chosen.push(word);
    at += part.length + 1;
  }
  return chosen;
};

const readWorkload = (reader: ArgumentReader): WorkloadAction => {
  if (reader.keyword('stop')) return { kind: 'workload-stop' };
  const workloads = readWorkloads(reader);
  let clients: number | null = null;
  let rate: number | null = null;
  let readShare: number | null = null;
  let isStale = false;
  let via: NodeSet | null = null;
  while (!reader.atEnd) {
    if (clients === null && reader.keyword('clients')) {
      clients = reader.integer(1, MAX_CLIENTS, 'a number of clients');
    } else if (rate === null && reader.keyword('rate')) {
      rate = reader.integer(1, MAX_RATE, 'calls a second');
    } else if (readShare === null && reader.keyword('reads')) {
      readShare = reader.probability();
    } else if (!isStale && reader.keyword('stale')) {
      isStale = true;
    } else if (via === null && reader.keyword('via')) {
      via = readNodeSet(reader);
    } else {
      reader.failHere('clients, rate, reads, stale or via, each once');
    }
  }
  return {
    kind: 'workload',
    settings: {
      workloads,
      clients: clients ?? DEFAULT_CLIENTS,
      rate,
      readShare: readShare ?? DEFAULT_READ_SHARE,
      ...(isStale ? { stale: true as const } : {}),
    },
    ...(via !== null && { via }),
  };
};

const printWorkload = ({
  settings: { workloads, clients, rate, readShare, stale },
  via,
}: StartAction): string =>
  words(
    'workload',
    workloads.length === WORKLOAD_WORDS.length ? 'all' : workloads.join(','),
    clients === DEFAULT_CLIENTS ? '' : `clients ${clients}`,
    rate === null ? '' : `rate ${rate}`,
    readShare === DEFAULT_READ_SHARE ? '' : `reads ${readShare}`,
    stale === true ? 'stale' : '',
    via === undefined ? '' : `via ${printNodeSet(via)}`,
  );

/** @throws ControlError `bad-node` */
function membersIn(set: NodeSet, context: ExecutionContext): readonly number[] {
  const nodes = resolveSet(set, context, 'member');
  const removed = nodes.find(node => statusOf(node, context.control.status()).state === 'removed');
  if (removed !== undefined) throw new ControlError('bad-node', `node ${removed} is no member`);
  if (nodes.length === 0) throw new ControlError('bad-node', 'there is no follower');
  return nodes;
}

/** @throws ControlError `refused` if a workload is running already */
const startWorkload = async (
  { settings, via: set }: StartAction,
  context: ExecutionContext,
): Promise<CommandAnswer> => {
  const runner = await context.workload();
  if (runner.isRunning) throw new ControlError('refused', 'a workload is running: workload stop ends it');
  const via = set && membersIn(set, context);
  const { log } = context.owners;
  if (!context.hasWorkload && log !== null) log.flush = null;
  context.hasWorkload = true;
  await runner.start({ ...settings, ...(via && { via }) });
  const { workloads, clients, rate } = settings;
  const pace = rate === null ? '' : `, ${rate} calls a second`;
  const text = `${plainCount(clients, 'client')}: ${workloads.join(', ')}${pace}${via ? `, via ${via.join()}` : ''}`;
  return runner.history === null ? { text } : { text, data: runner.history };
};

/** @throws ControlError `refused` if no workload is running, or if the verdict is negative */
const stopWorkload = async (context: ExecutionContext): Promise<CommandAnswer> => {
  const runner = await context.existingWorkload();
  if (!runner.isRunning) throw new ControlError('refused', 'no workload is running');
  const counts = await runner.stop();
  const { ok, failed, unknown, verdict } = counts;
  const text = `${plainCount(ok, 'call')} acknowledged, ${failed} refused, ${unknown} unknown`;
  if (verdict === undefined) return { text, data: counts };
  if (!verdict.holds) throw new ControlError('refused', `${verdict.seen}\n${text}`);
  return { text: `${verdict.seen}: ${text}`, data: counts };
};

export const WORKLOAD_COMMANDS = {
  workload: command<WorkloadAction>({
    group: 'session',
    forms: {
      'WORKLOADS [clients N] [rate N] [reads P] [stale] [via NODES]':
        'Starts clients that read and write, and records every call. `via` keeps them at these nodes.',
      stop: 'Ends the clients of the workload.',
    },
    examples: [
      'workload register',
      'workload counter,bank clients 4 rate 500 reads 0.3',
      'workload register via 0,1',
      'workload stop',
    ],
    change: { stays: '`workload stop` ends it' },
    parse: readWorkload,
    print: action => (action.kind === 'workload' ? printWorkload(action) : 'workload stop'),
    run: (action, context) =>
      action.kind === 'workload' ? startWorkload(action, context) : stopWorkload(context),
    logs: { workload: 'command', 'workload-stop': 'command' },
  }),
};
