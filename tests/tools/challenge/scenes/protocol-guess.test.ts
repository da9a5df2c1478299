/** Tests what the scenes infer from messages whose names they do not know. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Json } from '../../../../tools/challenge/protocol/message.ts';
import { replicatorOf } from '../../../../tools/challenge/traffic/leader-reader.ts';
import { guessProtocol } from '../../../../tools/challenge/traffic/protocol-guess.ts';
import { arePrompt, kindOf, type PeerMessage } from '../../../../tools/challenge/traffic/traffic.ts';

const VALUE = 731_900_007;

const sent = (from: string, to: string, body: Json, atMs = 0): readonly PeerMessage[] =>
  to.split(' ').map(dest => ({
    ...{ from, to: dest, atMs, order: 0, term: null, deliveries: [] },
    line: JSON.stringify({ src: from, dest, body }),
    kind: kindOf(body),
  }));

test('the leader sends a value to several nodes, even in Base64; a follower forwards it to one', () => {
  const data = Buffer.from(`{"value":${VALUE}}`).toString('base64');
  const forwarded = sent('n0', 'n1', { type: 'x', value: VALUE });
  assert.is(replicatorOf(forwarded, VALUE), null);
  assert.is(replicatorOf([...forwarded, ...sent('n1', 'n0 n2', { type: 'y', data })], VALUE), 'n1');
});

test('the type of a message is found inside an envelope, but not inside its entries', () => {
  assert.is(kindOf({ type: 'raft', msg: { type: 3 } }), 'raft 3');
  assert.is(kindOf({ type: 'raft', msg: { Vote: { term: 1 } } }), 'raft Vote');
  assert.is(kindOf({ type: 'append', entry: { type: 'write' } }), 'append');
});

test('pre-vote, vote and append are told apart by their order', () => {
  const election = [
    ...sent('n1', 'n0 n2', { type: 'a' }),
    ...sent('n0', 'n1', { type: 'b' }),
    ...sent('n1', 'n0 n2', { type: 'c' }),
    ...sent('n1', 'n2', { type: 'b' }),
    ...sent('n1', 'n0 n2', { type: 'd' }),
  ];
  const steady = [
    ...sent('n1', 'n0 n2', { type: 'd', value: VALUE }, 10),
    ...sent('n0', 'n1', { type: 'e' }),
    ...sent('n1', 'n0 n2', { type: 'd' }, 90),
  ];
  assert.equal(guessProtocol({ leader: 'n1', followers: 2, election, steady, value: VALUE }), {
    leader: 'n1',
    leaderKinds: ['d'],
    snapshotKinds: [],
    campaignKinds: ['a', 'c'],
    showsValues: true,
    heartbeatMs: 80,
  });
});

test('nodes count as prompt only if most requests get a quick reply', () => {
  const rounds = (...delaysMs: readonly number[]): readonly PeerMessage[] =>
    delaysMs.flatMap((delayMs, round) => [
      ...sent('n0', 'n1 n2', { type: 'ask' }, 1_000 * round),
      ...['n1', 'n2'].flatMap(node => sent(node, 'n0', { type: 'tell' }, 1_000 * round + delayMs)),
    ]);
  assert.ok(arePrompt(rounds(5, 5, 20, 300, 5)));
  assert.not.ok(arePrompt(rounds(5, 300, 300, 5)));
  assert.not.ok(arePrompt([]));
});

test.run();
