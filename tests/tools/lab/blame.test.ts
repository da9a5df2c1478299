/** Tests the sentence that says which client was misled, and the line numbers of the calls that it names. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkText } from '../../../tools/lab/session/check-text.ts';

const test = suite('who was misled');

function blamed(text: string): readonly unknown[] {
  const judged = checkText(text, null);
  const [found] = judged.kind === 'judged' ? judged.violations : [];
  if (found === undefined) return [];
  const { blame, proof, lines } = found;
  return [blame.sentence, ...blame.calls.map(call => lines[proof.indexOf(call)])];
}

/** Returns a history in which each call ends before the next begins, with a blank line after each. */
const oneByOne = (...calls: readonly object[]): string =>
  calls
    .map((call, at) =>
      JSON.stringify({ key: 'x', ok: true, call_ns: 10 * at, return_ns: 10 * at + 5, ...call }),
    )
    .join('\n\n');

test('two increments with the same result', () => {
  const text = oneByOne({ client: 4, op: 'incr', output: 1 }, { client: 3, op: 'incr', output: 1 });
  assert.equal(blamed(text), ['Clients 4 and 3 both got 1.', 1, 3]);
});

test('a client that does not read its own write', () => {
  const text = oneByOne(
    { client: 0, op: 'put', value: 'a' },
    { client: 0, op: 'put', value: 'b' },
    { client: 0, op: 'get', output: 'a' },
  );
  assert.equal(blamed(text), ['Client 0 read a after it had been told that b was stored.', 3, 5]);
});

test('a value that nobody wrote blames no other call', () => {
  const text = oneByOne({ client: 1, op: 'put', value: 'a' }, { client: 2, op: 'get', output: 'z' });
  assert.equal(blamed(text), ['No order of the calls explains the reply to client 2: get → "z".', 3]);
});

test('a history of Jepsen has the lines of its calls', () => {
  const events = [
    [0, 'write', 2, 2],
    [1, 'write', 1, 1],
    [2, 'read', 'nil', 2],
  ] as const;
  const text = events.flatMap(([process, f, sent, got]) => [
    `{:process ${process} :type :invoke :f :${f} :value ${sent}}`,
    `{:process ${process} :type :ok :f :${f} :value ${got}}`,
  ]);
  assert.equal(blamed(text.join('\n')), [
    'Client 2 read 2 after client 1 had been told that 1 was stored.',
    3,
    5,
  ]);
});

test.run();
