/**
 * Asks a store what it is, and which workloads it can run.
 *
 * @module
 */

import { type CommandOutcome, passes } from '../../base/client/connection.ts';
import { plain } from '../../base/client/reply.ts';
import { sampleCommands } from '../conversations/vocabulary.ts';
import type { AnyWorkloadName } from '../workloads/workload-names.ts';
import { conversationScenes } from './all-scenes.ts';
import type { Connect } from './connection-pool.ts';
import { withHangUpAsError } from './hang-up.ts';
import type { StoreTraits } from './store-traits.ts';

export interface Survey {
  readonly store: StoreTraits;
  /** The reason for each workload that the store cannot run. */
  readonly skipped: ReadonlyMap<AnyWorkloadName, string>;
}

const TIMEOUT_MS = 3_000;
const NEED_LOG: readonly AnyWorkloadName[] = [
  'messages',
  'blocked-clients',
  'blocking-queue',
  'client-cache',
  'exactly-once',
];

/** Commands that a workload needs. None of them leaves a key. */
const NEEDS: Readonly<Partial<Record<AnyWorkloadName, readonly string[]>>> = {
  'list-append': ['LRANGE key 0 0', 'MULTI'],
  'set-add': ['SMEMBERS key'],
  'stream-add': ['XRANGE key - +', 'MULTI'],
  'priority-queue': ['ZPOPMIN key', 'ZRANGE key 0 0'],
  'job-queue': ['XACK key group 1-1', 'XRANGE key - +', 'MULTI'],
  bank: ['WATCH key', 'MGET key', 'MULTI'],
  'blocking-queue': ['BRPOP key 0.01', 'MULTI'],
  'shared-connection': ['STRLEN key', 'MULTI'],
  transactions: ['WATCH key', 'MULTI'],
  messages: ['PUBLISH key text', 'SUBSCRIBE key'],
  locks: ['SET key 1 XX PX 1000'],
  expiry: ['PEXPIRE key 1000'],
  'exactly-once': ['RAFT.SESSION CLOSE 999999999999999'],
  'client-cache': ['CLIENT TRACKING ON'],
  'blocked-clients': ['BRPOP key 0.01'],
};

interface SurveyOptions {
  readonly nodes: number;
  readonly connect: Connect;
  /** A key that nobody uses. */
  readonly key: string;
}

/** Only an error that no retry would cure shows that the store lacks a command. */
const isRejected = (outcome: CommandOutcome | null): boolean =>
  outcome?.kind === 'failed' && !passes(outcome.error) && !/^(NOSESSION|BUSY)/.test(outcome.error.message);

export async function surveyStore(
  workloads: readonly AnyWorkloadName[],
  options: SurveyOptions,
): Promise<Survey> {
  const { node, info } = await findInfo(options);
  const lines = new Set(workloads.flatMap(name => NEEDS[name] ?? []));
  const [script, hello, raft, ...answers] = await Promise.all(
    ['EVAL return 0', 'HELLO 3', 'RAFT.ONCE', ...lines].map(line => ask(node, line, options)),
  );
  const rejected = [...lines].filter((_, at) => isRejected(answers[at] ?? null));
  const kind = kindOf(info, raft ?? null);
  const skipped = new Map<AnyWorkloadName, string>();
  for (const name of workloads) {
    const command = NEEDS[name]?.find(line => rejected.includes(line))?.match(/^(CLIENT )?\S+/)?.[0];
    if (command !== undefined) skipped.set(name, `the store rejects ${command}`);
    else if (kind === 'gateway' && NEED_LOG.includes(name)) skipped.set(name, 'INFO shows no Raft log');
  }
  const hasResp3 = kind === 'other' ? hello?.kind === 'ok' : true;
  const hasConversations =
    conversationScenes(
      workloads.filter(name => !skipped.has(name)),
      kind,
    ).length > 0;
  const store = {
    kind,
    ...(kind === 'other' && hasConversations && { lacks: await findLacks(node, options) }),
    hasScripts: !isRejected(script ?? null),
    hasResp3,
    arrivalMs: null,
    mayStrain: false,
  };
  return { store, skipped };
}

/** The ways in which servers say that they lack a command or an option. Any other error is a failure, which the conversations then meet. */
const LACKING =
  /^NOPERM|unknown|unsupported|not (supported|implemented)|(?<!^OOM .*)not allowed|disabled|syntax|wrong number of arg/i;
const SAMPLES_AT_ONCE = 12;

/** The keys that a survey with this key may write. */
export const sampleKeysOf = (key: string): readonly [string, string] => [`{${key}}:a`, `{${key}}:b`];

async function findLacks(node: number, options: SurveyOptions): Promise<readonly string[]> {
  const samples = sampleCommands(...sampleKeysOf(options.key)).entries();
  const lacks: string[] = [];
  const askSome = async (): Promise<void> => {
    for (const [feature, words] of samples) {
      const outcome = await ask(node, words.join(' '), options);
      if (outcome?.kind === 'failed' && LACKING.test(outcome.error.message)) lacks.push(feature);
    }
  };
  await Promise.all(Array.from({ length: SAMPLES_AT_ONCE }, askSome));
  return lacks.sort();
}

/** In doubt, the store counts as a gateway, which promises least. */
function kindOf(info: string | null, raftCommand: CommandOutcome | null): StoreTraits['kind'] {
  if (info === null) {
    const isForeign = raftCommand?.kind === 'failed' && /unknown command/i.test(raftCommand.error.message);
    return isForeign ? 'other' : 'gateway';
  }
  if (/^raft_node:/m.test(info)) return 'raftkv';
  return /^engine:/m.test(info) ? 'gateway' : 'other';
}

async function findInfo(options: SurveyOptions): Promise<{ node: number; info: string | null }> {
  for (let node = 0; node < options.nodes; node++) {
    const outcome = await ask(node, 'INFO all', options);
    if (outcome?.kind === 'ok') return { node, info: String(plain(outcome.reply)) };
  }
  return { node: 0, info: null };
}

/** Each command gets a new connection, because some change its state. */
function ask(node: number, line: string, { connect, key }: SurveyOptions): Promise<CommandOutcome | null> {
  const words = line.split(' ').map(word => (word === 'key' ? key : word));
  return withHangUpAsError(words, async () => {
    const connection = await connect(node, TIMEOUT_MS);
    if (connection === null) return null;
    const outcome = await connection.execute(words);
    connection.close();
    return outcome;
  });
}
