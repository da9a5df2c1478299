/**
 * Tests that the explanations of messages are true. The nodes themselves record their replies and their state at that time.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { RaftStatus } from '../../../src/contract/status/status.ts';
import { requestOf } from '../../../src/explain/texts/exchange.ts';
import { explainMessage } from '../../../src/explain/texts/explain-message.ts';
import type { SeenMessage } from '../../../src/explain/view/messages.ts';
import type { ObservedCluster } from './observed-cluster.ts';
import { SITUATIONS } from './situations.ts';

const test = suite('explanations of messages compared with what nodes did');

const pairsOf = (cluster: ObservedCluster): readonly (readonly [number, number])[] =>
  cluster.all.flatMap(one => cluster.all.filter(other => other > one).map(other => [one, other] as const));

interface Reply {
  readonly reply: SeenMessage;
  readonly request: SeenMessage | undefined;
  readonly text: string;
  /** State of the replying node before it processed the request. */
  readonly state: RaftStatus;
  /** Time at which the node received the request. */
  readonly takenAtMs: number;
  /** Whether the node's log has not changed since. The reason for a refusal is then still visible. */
  readonly isAsBefore: boolean;
}

/** Returns new replies with the explanations that the panel shows. */
function repliesSince(cluster: ObservedCluster, sequence: number): readonly Reply[] {
  const status = cluster.status();
  return pairsOf(cluster).flatMap(([one, other]) => {
    const view = cluster.messages(one, other);
    return view.messages.flatMap((reply): Reply[] => {
      if (reply.sequence <= sequence || !/Reply$|Reading$/.test(reply.kind)) return [];
      const sent = cluster.sent.find(
        ({ from, to, atMs }) => from === reply.from && to === reply.to && atMs === reply.atMs,
      );
      if (sent === undefined) return [];
      const request = requestOf(reply, view.messages);
      const [text = ''] = explainMessage(reply, view, status).lines;
      const { state, settledAtMs: takenAtMs } = sent.after;
      const now = status.nodes[reply.from]?.raft;
      const isAsBefore = now?.lastIndex === state.lastIndex && now.lastTerm === state.lastTerm;
      return [{ reply, request, text, state, takenAtMs, isAsBefore }];
    });
  });
}

const LOOK_MS = 40;
const LOOKS = 40;
const HEALED_AT = 3;

/** Continues a situation and then ends it, while the panel shows the messages of all links. */
function watch(arrange: () => ObservedCluster): readonly Reply[] {
  const cluster = arrange();
  const replies = [...repliesSince(cluster, 0)];
  for (let look = 0; look < LOOKS; look++) {
    if (look === HEALED_AT) {
      cluster.heal();
      cluster.revive(...cluster.all);
    }
    cluster.run(LOOK_MS);
    replies.push(...repliesSince(cluster, Math.max(0, ...replies.map(({ reply }) => reply.sequence))));
  }
  return replies;
}

/** Compares two logs by the rule of the Raft paper (5.4.1), and returns whether the voter's log is more up to date. */
const beats = (voter: RaftStatus, { fields }: SeenMessage): boolean =>
  voter.lastTerm === fields.lastLogTerm
    ? voter.lastIndex > Number(fields.lastLogIndex)
    : voter.lastTerm > Number(fields.lastLogTerm);

const told = new Set<string>();

for (const { name, arrange } of SITUATIONS) {
  test(`${name}: each answer is told with the message that it answers, and a refusal with its reason`, () => {
    for (const { reply, request, text, state, takenAtMs, isAsBefore } of watch(arrange)) {
      told.add(text);
      const what = `${text} ${JSON.stringify(reply)} to ${JSON.stringify(request)}`;
      // Requests from before the panel was open are unknown.
      if (request === undefined) continue;
      assert.is(request.settledAtMs, takenAtMs, what);
      const asksForLess = state.term > Number(request.fields.term);
      if (reply.kind === 'AppendEntriesReply')
        assert.is(text.includes('rejects the message'), asksForLess, what);
      if (!/VoteReply/.test(reply.kind)) continue;
      assert.match(text, `in term ${request.fields.term}`);
      assert.is(/(does|would) not vote/.test(text), reply.fields.reject === true, what);
      if (text.includes('newer term')) assert.ok(asksForLess, what);
      if (text.includes('more up to date')) assert.ok(beats(state, request), what);
      const [, voted] = /has voted for (\w+)/.exec(text) ?? [];
      if (voted !== undefined)
        assert.is(voted === 'itself' ? reply.from : Number(voted.slice(1)), state.vote, what);
      if (reply.fields.reject === true && isAsBefore)
        assert.match(text, /newer term|more up to date|has voted for|leads already/);
    }
  });
}

test('the situations hold every reason there is to refuse', () => {
  for (const reason of [
    'rejects the message',
    'newer term',
    'more up to date',
    'has voted for n',
    'has voted for itself',
  ])
    assert.ok(
      [...told].some(text => text.includes(reason)),
      reason,
    );
});

test.run();
