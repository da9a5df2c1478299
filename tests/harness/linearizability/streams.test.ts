/** Tests streams with consumer groups: correct and wrong hand-written histories, and the explanations of the wrong ones. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable, type Operation } from '../../../src/harness/check.ts';
import { unsaidPieces } from '../../helpers/text-pieces.ts';

const test = suite('streams and their groups');

type Draft = Omit<Partial<Operation>, 'op'>;
type Drafts = readonly (Draft & Pick<Operation, 'op'>)[];
const said = new Set<string>();

/** Each call follows the previous one and belongs to another client. `at` sets other times. */
const calls = (...drafts: Drafts): readonly Operation[] =>
  drafts.map((draft, client) => ({
    ...{ client, key: 'k', ok: true, callNs: 10 * client, returnNs: 10 * client + 5 },
    ...draft,
  }));
const verdict = (...drafts: Drafts): string =>
  checkLinearizable(calls(...drafts), { explain: false }).verdict;
const explained = (...drafts: Drafts): string => {
  const { verdict: found, violations } = checkLinearizable(calls(...drafts));
  assert.is(found, 'not-linearizable');
  const explanation = violations[0]?.explanation ?? '';
  said.add(explanation);
  return explanation;
};

const OPEN = { ok: 'unknown', returnNs: null } as const;
const A = '1-0=a';
const B = '2-0=b';
const C = '3-0=c';
const add = (entry: string, more: Draft = {}) => {
  const [output = '', value = ''] = entry.split('=');
  return { op: 'xadd', value, output, ...more } as const;
};
const take = (consumer: string, count: number, output: readonly string[], more: Draft = {}) =>
  ({ op: 'xreadgroup', value: ['g', consumer, '>', String(count)], output, ...more }) as const;
const again = (consumer: string, ...output: readonly string[]) =>
  ({ op: 'xreadgroup', value: ['g', consumer, '0'], output }) as const;
const ack = (entry: string, output: number, more: Draft = {}) =>
  ({ op: 'xack', value: ['g', entry], output, ...more }) as const;
const pending = (...output: readonly string[]) => ({ op: 'xpending', value: 'g', output }) as const;
const claim = (consumer: string, entry: string, ...output: readonly string[]) =>
  ({ op: 'xclaim', value: ['g', consumer, entry], output }) as const;
const autoclaim = (consumer: string, count: number, ...output: readonly string[]) =>
  ({ op: 'xautoclaim', value: ['g', consumer, String(count)], output }) as const;
const stream = (...output: readonly string[]) => ({ op: 'xrange', output }) as const;

test('the life of a job, with a worker that left it behind', () => {
  const life = [
    add(A),
    add(B),
    take('one', 5, [A, B]),
    pending(A, 'one', '1', B, 'one', '1'),
    ack(A, 1),
    again('one', B),
    claim('two', B, B),
    pending(B, 'two', '3'),
    autoclaim('three', 5, B),
    ack(B, 1),
    ack(B, 0),
    pending(),
    { op: 'xdel', value: [A], output: 1 },
    stream(B),
    { op: 'xtrim', value: 0, output: 1 },
    stream(),
  ] as const;
  assert.is(verdict(...life), 'linearizable');
  // Each reply describes the state after the calls before it, so no reply can belong to another state.
  assert.is(verdict(...life.map((one, at) => (at === 7 ? pending(B, 'two', '2') : one))), 'not-linearizable');
  assert.is(verdict(...life.map((one, at) => (at === 7 ? pending(B, 'one', '3') : one))), 'not-linearizable');
  assert.is(verdict(...life.map((one, at) => (at === 10 ? ack(B, 1) : one))), 'not-linearizable');
});

test('each group is given every entry', () => {
  const other = { op: 'xreadgroup', value: ['h', 'one', '>', '9'], output: [A] } as const;
  assert.is(verdict(add(A), take('one', 1, [A]), other, pending(A, 'one', '1')), 'linearizable');
});

test('a deleted job stays pending untold, and counts when it is claimed or acknowledged', () => {
  const gone = [add(A), add(B), take('one', 2, [A, B]), { op: 'xdel', value: [A], output: 1 }] as const;
  assert.is(verdict(...gone, pending(B, 'one', '1'), ack(A, 1)), 'linearizable');
  assert.is(verdict(...gone, autoclaim('two', 1), autoclaim('two', 1, B), ack(A, 0)), 'linearizable');
  assert.is(verdict(...gone, claim('two', A), ack(A, 0)), 'linearizable');
  assert.is(verdict(...gone, again('one', B), ack(A, 0)), 'not-linearizable');
});

test('a call without an answer took effect once, at any time, or never', () => {
  const lostTake = take('one', 1, [], OPEN);
  assert.is(
    verdict(add(A), add(B), lostTake, take('two', 2, [B]), pending(A, 'one', '1', B, 'two', '1')),
    'linearizable',
  );
  assert.is(verdict(add(A), add(B), lostTake, take('two', 2, [A, B])), 'linearizable');
  assert.is(verdict(add(A), add(B), lostTake, take('two', 2, [])), 'not-linearizable', 'it took one');
  const taken = [add(A), take('one', 1, [A])] as const;
  assert.is(verdict(...taken, ack(A, 1, OPEN), pending(A, 'one', '1'), pending()), 'linearizable');
  assert.is(verdict(...taken, ack(A, 1, OPEN), pending(), pending(A, 'one', '1')), 'not-linearizable');
  assert.is(verdict(add(A, OPEN), stream(), stream(A), stream(A)), 'linearizable');
  assert.is(verdict(add(A, OPEN), stream(A), stream()), 'not-linearizable');
  assert.is(verdict(add(A, OPEN), add(B), take('one', 2, [B]), stream(B)), 'linearizable', 'it never came');
  assert.is(
    verdict(add(A, { ...OPEN, ok: false, returnNs: 5 }), stream(A)),
    'not-linearizable',
    'it was refused',
  );
});

test('entries are in the order of their ids, and a later call gets a higher one', () => {
  const slow = { callNs: 0, returnNs: 100 };
  assert.is(
    verdict(add(B, slow), add(A, slow), { ...stream(A, B), callNs: 200, returnNs: 201 }),
    'linearizable',
  );
  assert.is(verdict(add(B), add(A)), 'not-linearizable');
  assert.is(verdict(add('10-0=x'), add('9-5=y')), 'not-linearizable');
  assert.is(verdict(add(A, slow), add('1-0=other', slow)), 'not-linearizable', 'two entries with one id');
});

test('a violation is told with the calls that contradict each other', () => {
  const both = [add(A), add(B), add(C)] as const;
  assert.match(
    explained(...both, take('one', 1, [A]), take('two', 2, [A, B])),
    /delivered twice\.\n {2}client 3 called xreadgroup .*\n {2}client 4 called xreadgroup .*$/,
  );
  assert.match(
    explained(...both, take('one', 1, [A]), ack(A, 1), pending(A, 'one', '1')),
    /1-0=a was acknowledged\.\n {2}client 4 called xack .*\n {2}client 5 called xpending .*$/,
  );
  assert.match(
    explained(...both, take('one', 1, [A]), ack(A, 1), ack(A, 1)),
    /1-0=a was acknowledged twice\.\n {2}client 4 called xack .*\n {2}client 5 called xack .*$/,
  );
  assert.match(
    explained(...both, stream(A, C)),
    /2-0=b is missing .*\n {2}client 1 called xadd .*\n.*xrange.*$/,
  );
  const skipped =
    /1-0=a was not delivered\.\n {2}client 0 called xadd .*\n {2}client 3 called xreadgroup .*$/;
  assert.match(explained(...both, take('one', 1, [B])), skipped);
  assert.match(explained(...both, take('one', 4, [])), skipped);
  assert.match(
    explained(...both, stream('1-0=a', '2-5=b')),
    /no client has added: 2-5=b\.\n.*client 1 called xadd/,
  );
  assert.match(
    explained(...both, stream('1-0=a', '2-0=z')),
    /no client has added: 2-0=z\.\n {2}client 3 called xrange/,
  );
  const file = new URL('../../../src/harness/linearizability/stream/invariants.ts', import.meta.url);
  assert.equal(unsaidPieces(readFileSync(file, 'utf8'), said), []);
});

test('what is not judged is refused in words', () => {
  const refused = (...drafts: Drafts) => {
    try {
      return verdict(...drafts);
    } catch (error) {
      return error instanceof Error ? error.message : '';
    }
  };
  assert.match(
    refused(add(A), add('2-0=a')),
    /key k: "a" is added twice, but a stream is judged by entries that/,
  );
  assert.match(refused(add(A), { op: 'del' }), /del of key k: it holds a stream/);
  assert.match(refused(stream('a')), /xrange of key k: expected ID=TEXT, found a/);
  assert.match(refused(add(A, { output: 'a' })), /xadd of key k must return the id, found "a"/);
  assert.match(
    refused({ op: 'xreadgroup', value: ['g', 'c', '5-0'] }),
    /expected \[group, consumer, ">", count\] or/,
  );
  assert.match(
    refused({ op: 'xautoclaim', value: ['g', 'c'] }),
    /xautoclaim of key k: expected a count, found/,
  );
  assert.match(refused(pending(A, 'one')), /xpending of key k must return entry, consumer and deliveries/);
});

test.run();
