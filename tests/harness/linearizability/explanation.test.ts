/**
 * Tests that the explanation of a violation names the operations that really contradict each other, and that the tests cover every sentence
 * of the explanations.
 */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable, type Operation } from '../../../src/harness/check.ts';
import { contradictionIn, explain, proofLines } from '../../../src/harness/linearizability/explain.ts';
import { isLong } from '../../helpers/long-form.ts';
import { unsaidPieces } from '../../helpers/text-pieces.ts';
import { bruteForce } from '../brute-force.ts';
import { MODEL_NAMES, randomHistory, randomSource } from '../random-histories.ts';

const test = suite('explanations of violations');

const HISTORIES = isLong ? 600 : 200;
const never = (): boolean => false;
const said = new Set<string>();

const calls = (...drafts: readonly (Partial<Operation> & Pick<Operation, 'op'>)[]): readonly Operation[] =>
  drafts.map((draft, client) => ({
    ...{ client, key: 'k', ok: true, callNs: 10 * client, returnNs: 10 * client + 5 },
    ...draft,
  }));

function say(history: readonly Operation[], isTimeUp = never): string {
  const { explanation } = explain('k', history, isTimeUp);
  said.add(explanation);
  return explanation;
}

for (const model of MODEL_NAMES) {
  test(`had the later call come before the earlier one, the answers would fit: ${model}`, () => {
    const random = randomSource(18);
    let found = 0;
    for (let count = 0; count < HISTORIES; count++) {
      const history = randomHistory(model, random);
      if (checkLinearizable(history, { explain: false }).verdict !== 'not-linearizable') continue;
      const reason = contradictionIn(history, never);
      const text = `${JSON.stringify(reason)} in ${JSON.stringify(history)}`;
      const atOnce = history.map(operation => ({ ...operation, callNs: -1 }));
      assert.is(bruteForce(atOnce, model), reason !== 'none', text);
      if (typeof reason === 'string') continue;
      found += 1;
      assert.ok((reason.ended.returnNs ?? Number.POSITIVE_INFINITY) < reason.later.callNs, text);
    }
    assert.ok(found > 5, `only ${found} to compare`);
  });
}

const OLD = { op: 'put', value: 'old' } as const;

test('a value that is seen again after a newer one was read is not blamed on one of the reads', () => {
  const unknown = { op: 'put', value: 'new', ok: 'unknown', returnNs: null } as const;
  const text = say(calls(OLD, unknown, { op: 'get', output: 'new' }, { op: 'get', output: 'old' }));
  assert.match(
    text,
    'if get → "old" of client 3 came before get → "new" of client 2, but the call of client 2 had ended',
  );
});

test('a stale read is told with the write that it misses', () => {
  const text = say(calls(OLD, { op: 'put', value: 'new' }, { op: 'get', output: 'old' }));
  assert.match(
    text,
    'if get → "old" of client 2 came before put "new" of client 1, but the call of client 1 had ended',
  );
});

test('a client that misses its own write is named once', () => {
  const text = say(calls(OLD, { op: 'put', value: 'new' }, { op: 'get', output: 'old', client: 1 }));
  assert.match(text, 'but the client began the first of these calls only after the second had ended');
});

test('what fits no order at all is not said to be about time', () => {
  const swap = (value: string) => ({ op: 'cas', value: ['old', value], output: true }) as const;
  assert.match(say(calls(OLD, swap('a'), swap('b'))), 'regardless of their times');
  assert.match(say(calls(OLD, { op: 'get', output: 'never written' })), 'No operation explains');
});

test("a proof names the node, and uses the run's clock", () => {
  const [line = ''] = proofLines(calls({ ...OLD, ok: false, node: 2, callNs: 3e9, returnNs: 3.5e9 }));
  said.add(line);
  assert.is(line, '  client 0 at node 2 called put "old" at 3000.000 ms and was refused at 3500.000 ms');
});

test('every sentence has been said', () => {
  say(calls({ op: 'incr', output: 2 }, { op: 'get', output: '1' }));
  say(calls(OLD, { op: 'put', value: 'new' }, { op: 'get', output: 'x'.repeat(500) }));
  const many = Array.from({ length: 70 }, (_, at) => ({ op: 'put', value: `${at}` }) as const);
  say(calls(...many, { op: 'get', output: '1' }), () => true);
  const file = new URL('../../../src/harness/linearizability/explain.ts', import.meta.url);
  assert.equal(unsaidPieces(readFileSync(file, 'utf8'), said), []);
});

test.run();
