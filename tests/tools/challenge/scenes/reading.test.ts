/** Tests how the diagnosis reads values, fields and replies in formats that it does not know. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Json } from '../../../../tools/challenge/protocol/message.ts';
import { readAppends } from '../../../../tools/challenge/scenes/diagnosis/appends.ts';
import { deliveriesOf, pairsOf } from '../../../../tools/challenge/scenes/diagnosis/exchanges.ts';
import { flatFieldsOf, termOf } from '../../../../tools/challenge/traffic/fields.ts';
import { answerOf, kindOf, type PeerMessage } from '../../../../tools/challenge/traffic/traffic.ts';
import { valuesIn } from '../../../../tools/challenge/traffic/values.ts';

const VALUE = 731_900_007;

function sent(from: string, to: string, atMs: number, body: Json = {}): PeerMessage {
  const [line, term] = [JSON.stringify({ body }), termOf(flatFieldsOf(body))];
  return {
    from,
    to,
    atMs,
    order: 2 * atMs,
    line,
    term,
    kind: kindOf(body),
    deliveries: [{ atMs, order: 2 * atMs + 1 }],
  };
}

test('a value is found as a float, a pickle, a varint, a gob and a list of bytes', () => {
  const encodings = {
    float: '7.31900007e+08',
    pickle: Buffer.from('80024a67e89f2b2e', 'hex').toString('base64'),
    varint: Buffer.from('ff08e7d0ffdc0210', 'hex').toString('base64'),
    gob: '0400fc573fd0ce00',
    bytes: JSON.stringify([...Buffer.from(`v=${VALUE}`)]),
  };
  for (const [name, text] of Object.entries(encodings))
    assert.equal([...valuesIn(`{"x":"${text}"}`)], [VALUE], name);
  assert.is(valuesIn('{"term":7,"index":7319,"blob":"AAAAAAAAAAAAAAAA"}').size, 0);
});

test('term and answer are found in any spelling, but not in entries or in the previous term', () => {
  assert.is(sent('n0', 'n1', 0, { PrevLogTerm: 2, args: { Current_Term: 3 } }).term, 3);
  assert.is(sent('n0', 'n1', 0, { entry: { term: 2 }, last_log_term: 2 }).term, null);
  const answers = [
    { VoteGranted: true },
    { reject: true },
    { success: 0 },
    { fine: true },
    { one: true, other: true },
  ];
  assert.equal(
    answers.map(body => answerOf(sent('n0', 'n1', 0, body))),
    [true, false, false, true, null],
  );
});

test('replies without ids are paired in order, also late ones, but not after a request that was ignored', () => {
  const pairs = (asked: readonly number[], answered: readonly number[]) =>
    pairsOf(
      deliveriesOf(asked.map(atMs => sent('n0', 'n1', atMs))),
      answered.map(atMs => sent('n1', 'n0', atMs)),
    ).map(({ delivery, reply }) => [delivery.atMs, reply.atMs]);
  assert.equal(pairs([0, 100, 200], [101, 202]), [
    [100, 101],
    [200, 202],
  ]);
  assert.equal(pairs([0, 100, 200], [150, 160, 202]), [
    [0, 150],
    [100, 160],
    [200, 202],
  ]);
  assert.equal(pairs([0, 1, 100], [5, 101]), [[100, 101]]);
});

test('the previous index is told from counters and the commit index by its behaviour', () => {
  const rows = [
    [0, 0, [0]],
    [1, 0, [1, 2]],
    [3, 1, []],
    [3, 3, []],
    [3, 3, [3]],
  ] as const;
  const messages = rows.map(([a, b, entries], at) =>
    sent('n0', 'n1', at, {
      type: 'x',
      term: 7,
      n: 10 + at,
      a,
      b,
      c: a === 0 ? 0 : 7,
      e: entries.map(add => [7, `${VALUE + add}`]),
    }),
  );
  const read = [...readAppends(messages).values()].map(({ prevIndex, prevTerm, commit }) => [
    prevIndex,
    prevTerm,
    commit,
  ]);
  assert.equal(read, [
    [0, 0, 0],
    [1, 7, 0],
    [3, 7, 1],
    [3, 7, 3],
    [3, 7, 3],
  ]);
});

test.run();
