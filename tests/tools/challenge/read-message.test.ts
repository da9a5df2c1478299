/** Tests that a line that is no message is reported with its likely cause. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { outcomeText } from '../../../tools/challenge/challenge/outcome-text.ts';
import type { ProtocolErrorCode } from '../../../tools/challenge/protocol/protocol-errors.ts';
import { readMessage } from '../../../tools/challenge/protocol/read-message.ts';

const test = suite('lines of a node');

const problemOf = (line: string): string => {
  const read = readMessage(line);
  return read.ok ? '' : read.problem;
};

test('an object that was printed without converting it to JSON names the function that converts it', () => {
  assert.match(
    problemOf(`{'src': 'n1', 'body': {'type': 'echo_ok'}}`),
    /found \{'src'.*: json\.dumps makes it JSON$/,
  );
  assert.match(problemOf(`{ src: 'n1', body: { type: 'echo_ok' } }`), /JSON\.stringify makes it JSON$/);
  assert.match(problemOf(`{:src=>"n1", :dest=>"c1"}`), /JSON\.generate makes it JSON$/);
  assert.match(problemOf('map[body:map[type:echo_ok] src:n1]'), /json\.Marshal makes it JSON$/);
  assert.match(problemOf('{'), /found \{: print it without line breaks and indentation$/);
  assert.match(problemOf('ready'), /found ready$/);
  assert.is(problemOf('{"src":"n1","dest":"c1","body":{"type":"echo_ok"}}'), '');
});

test('two messages on one line are named as such, with the place where they meet', () => {
  const message = JSON.stringify({ src: 'n1', dest: 'n2', body: { type: 'append', text: 'x'.repeat(200) } });
  assert.match(
    problemOf(message + message),
    /found two messages on one line \(….*"\}\}\{"src":"n1".*\): .*lock/,
  );
  for (const line of [message + message, '']) assert.not.match(problemOf(line), 'standard error');
});

test('a program that passes with other output is told that Maelstrom would fail it', () => {
  const outcome = (code: ProtocolErrorCode) =>
    ({
      test: { program: './node', nodes: 1, workload: 'echo', seconds: 1, seed: 1 },
      result: { ok: true, faults: [], figures: [], calls: [], undecided: null, zeroNs: 0 },
      periods: [],
      measured: [],
      ended: [],
      undecided: null,
      mistakes: [{ code, text: 'node 0: line 1: any text' }],
    }) as unknown as Parameters<typeof outcomeText>[0];
  assert.match(outcomeText(outcome('invalid-message')), /PASS\nIt would fail in Maelstrom/);
  assert.not.match(outcomeText(outcome('protocol')), /Maelstrom/);
});

test.run();
