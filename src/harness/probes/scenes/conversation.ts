/**
 * A generated conversation as a probe. The model judges it while it runs, and again from its history.
 *
 * @module
 */

import { ModelError } from '../../check.ts';
import { Conversation, DATABASES, type Topic } from '../../conversations/conversation.ts';
import { type ConversationJudge, converse } from '../../conversations/converse.ts';
import type { Ending } from '../../conversations/endings.ts';
import { CONVERSATION_SCENE, endingLine, eventOf, operationOf } from '../../conversations/history-lines.ts';
import { Referee } from '../../conversations/model/referee.ts';
import { type Reply, UnexpectedError } from '../../conversations/model/replies.ts';
import type { Rules } from '../../conversations/model/world.ts';
import { proofText } from '../../conversations/proof.ts';
import type { TalkEvent } from '../../conversations/turns.ts';
import type { Findings } from '../../guarantees/findings.ts';
import type { Operation } from '../../history/history.ts';
import type { ProbeWorkloadName } from '../../workloads/workload-names.ts';
import type { Probe, ProbeSite } from '../probe.ts';
import { listOf, type ProbeCalls, type Scene } from '../scene.ts';

/** A conversation has the topics of its own workload, and draws others from the other workloads of the test. */
const TOPICS_OF = {
  transactions: ['transactions'],
  messages: ['subscriptions'],
  expiry: ['ttls', 'short-ttls'],
  'client-cache': ['tracking'],
  'blocked-clients': ['blocking'],
} as const satisfies Partial<Record<ProbeWorkloadName, readonly Topic[]>>;

/** raftkv ends all keys by one clock. Another store gets the slack that the probe of TTLs gives it. */
const TTL_SLACK_MS = { raftkv: 1, gateway: 1, other: 100 } as const;

function topicsAt({ store, workloads }: ProbeSite): readonly Topic[] {
  return [
    ...Object.entries(TOPICS_OF).flatMap(([name, topics]) =>
      workloads.some(each => each === name) ? topics : [],
    ),
    'disconnects',
    ...(store.hasScripts ? ['scripts' as const] : []),
    ...(store.mayStrain || store.isOwn === true ? ['databases' as const] : []),
  ];
}

async function play(probe: Probe, focus: readonly Topic[]): Promise<void> {
  const { site, random, knowsNodes, name: key, keyPrefix: prefix } = probe;
  const { nodes, store, pool, isStopping } = site;
  const isRaftkv = store.kind === 'raftkv';
  const protocols = store.hasResp3 ? ([3, 3, 2] as const) : ([2] as const);
  const conversation = new Conversation({
    random,
    prefix,
    nodes,
    topics: topicsAt(site),
    focus,
    protocols,
    lacks: store.lacks,
  });
  for (const each of conversation.keys) probe.storeKeys.add(each);
  const nowNs = probe.nowNs();
  const value = [store.kind, knowsNodes ? 'nodes' : 'one-address'];
  probe.operations.push({
    client: 0,
    op: `probe/${CONVERSATION_SCENE}/store`,
    key,
    value,
    ok: true,
    callNs: nowNs,
    returnNs: nowNs,
  });
  const referee = new Referee({ isRaftkv, knowsNodes, trustsClocks: true });
  const judge: ConversationJudge = {
    get state() {
      return referee.state;
    },
    awaited: () => referee.awaited(),
    take: played => {
      const operation = operationOf(played, key, prefix);
      probe.operations.push(operation);
      const event = eventOf(operation);
      if (event !== null) referee.take(event);
    },
  };
  const interruption = await converse(
    conversation,
    judge,
    {
      nodes,
      knowsNodes,
      connect: node => pool.take(node),
      release: (node, connection) => pool.give(node, connection),
      scratchKey: probe.key('scratch'),
      inLine: isRaftkv ? random.pick(['retried', 'never']) : 'listed',
      ttlSlackMs: TTL_SLACK_MS[store.kind],
      timeoutMs: pool.timeoutMs,
      nowNs: () => probe.nowNs(),
    },
    isStopping,
  );
  // A closed pool has cut the connections of the conversation.
  const ending =
    endingBy(referee) ?? (interruption !== null && pool.isClosed ? { kind: 'stopped' } : interruption);
  probe.operations.push(endingLine(ending ?? { kind: 'complete' }, key, nowNs, probe.nowNs()));
  probe.mayWriteLate ||= ending !== null;
  if (conversation.topics.has('databases')) await clearDatabases(probe);
}

function endingBy({ finding, doubt }: Referee): Ending | null {
  if (finding !== null) return { kind: 'wrong' };
  if (doubt instanceof UnexpectedError)
    return { kind: 'error', command: doubt.command, error: doubt.message };
  return doubt === null ? null : { kind: 'unpredictable' };
}

async function clearDatabases(probe: Probe): Promise<void> {
  const client = await probe.open();
  client.dedicate();
  const commands = DATABASES.slice(1).flatMap(database => [
    ['SELECT', database],
    ['DEL', ...probe.storeKeys],
  ]);
  await client.transact(null, commands);
}

function eventsIn(calls: ProbeCalls): Map<TalkEvent<Reply>, Operation> {
  const events = new Map<TalkEvent<Reply>, Operation>();
  for (const operation of calls.all) {
    try {
      const event = eventOf(operation);
      if (event !== null) events.set(event, operation);
    } catch {
      throw new ModelError(`key ${operation.key} has an output that is no JSON`);
    }
  }
  return events;
}

function check(calls: ProbeCalls, findings: Findings): void {
  const [note] = calls.sent('store');
  if (note === undefined) return;
  const [kind, addresses] = listOf(note.value);
  const rules: Rules = {
    isRaftkv: kind === 'raftkv',
    knowsNodes: addresses === 'nodes',
    trustsClocks: calls.trustsClocks,
  };
  const referee = new Referee(rules);
  const events = eventsIn(calls);
  for (const event of events.keys()) referee.take(event);
  for (const [guarantee, count] of referee.evidence) findings.count(guarantee, count);
  const { finding } = referee;
  if (finding === null) return;
  const proof = [...events.keys()].slice(0, referee.taken);
  findings.add(finding.guarantee, {
    key: note.key,
    operations: proof.flatMap(event => events.get(event) ?? []),
    explanation: `key ${JSON.stringify(note.key)}: ${proofText(proof, finding)}`,
  });
}

export const conversationAbout = (workload: keyof typeof TOPICS_OF): Scene => ({
  play: probe => play(probe, TOPICS_OF[workload]),
  check,
});
