/**
 * The `workload` command, which runs clients against the store in the background.
 *
 * @module
 */

import { plainCount } from '../../../../base/text/count.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { words } from '../quote.ts';
import { DEFAULT_CLIENTS, DEFAULT_READ_SHARE, WORKLOAD_WORDS, type WorkloadSettings } from '../workload.ts';
import { command } from './command-row.ts';

type WorkloadAction =
  { readonly kind: 'workload'; readonly settings: WorkloadSettings } | { readonly kind: 'workload-stop' };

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
  while (!reader.atEnd) {
    if (clients === null && reader.keyword('clients')) {
      clients = reader.integer(1, MAX_CLIENTS, 'a number of clients');
    } else if (rate === null && reader.keyword('rate')) {
      rate = reader.integer(1, MAX_RATE, 'calls a second');
    } else if (readShare === null && reader.keyword('reads')) {
      readShare = reader.probability();
    } else if (!isStale && reader.keyword('stale')) {
      isStale = true;
    } else {
      reader.failHere('clients, rate, reads or stale, each once');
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
  };
};

const printWorkload = ({ workloads, clients, rate, readShare, stale }: WorkloadSettings): string =>
  words(
    'workload',
    workloads.length === WORKLOAD_WORDS.length ? 'all' : workloads.join(','),
    clients === DEFAULT_CLIENTS ? '' : `clients ${clients}`,
    rate === null ? '' : `rate ${rate}`,
    readShare === DEFAULT_READ_SHARE ? '' : `reads ${readShare}`,
    stale === true ? 'stale' : '',
  );

/** @throws ControlError `refused` if a workload is running already */
const startWorkload = async (
  settings: WorkloadSettings,
  context: ExecutionContext,
): Promise<CommandAnswer> => {
  const runner = await context.workload();
  if (runner.isRunning) throw new ControlError('refused', 'a workload is running: workload stop ends it');
  const { log } = context.owners;
  if (!context.hasWorkload && log !== null) log.flush = null;
  context.hasWorkload = true;
  await runner.start(settings);
  const { workloads, clients, rate } = settings;
  const pace = rate === null ? '' : `, ${rate} calls a second`;
  const text = `${plainCount(clients, 'client')}: ${workloads.join(', ')}${pace}`;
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
      'WORKLOADS [clients N] [rate N] [reads P] [stale]':
        'Starts clients that read and write, and records every call.',
      stop: 'Ends the clients of the workload.',
    },
    examples: ['workload register', 'workload counter,bank clients 4 rate 500 reads 0.3', 'workload stop'],
    change: { stays: '`workload stop` ends it' },
    parse: readWorkload,
    print: action => (action.kind === 'workload' ? printWorkload(action.settings) : 'workload stop'),
    run: (action, context) =>
      action.kind === 'workload' ? startWorkload(action.settings, context) : stopWorkload(context),
    logs: { workload: 'command', 'workload-stop': 'command' },
  }),
};
