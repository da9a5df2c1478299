/** Tests that the language accepts the usual spellings of units and operators, and leaves the user's values alone. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from '../../../../src/cluster/chaos/language/parse.ts';
import { print } from '../../../../src/cluster/chaos/language/print.ts';
import { remarkOn } from '../../../../src/cluster/chaos/language/remark.ts';
import { commandsIn, parseScript } from '../../../../src/cluster/chaos/script/script.ts';

const plain = (line: string): string => {
  const action = parse(line);
  return action === null ? '' : print(action);
};

const MEANINGS = {
  'wait 500 ms': 'wait 500ms',
  'wait 2 seconds 1 s': 'wait 2s 1s',
  'wait 1 h': 'wait 3600s',
  'delay 0 1 250us': 'delay 0 1 0.25ms',
  'delay 0 1 250 µs 1 ms': 'delay 0 1 0.25ms 1ms',
  'delay 0 1 20 5': 'delay 0 1 20ms 5ms',
  'edit 0 1 60 %': 'edit 0 1 0.6',
  'bandwidth 0 1 8 Mbps': 'bandwidth 0 1 1MB/s',
  'bandwidth 0 1 1 MiB/s': 'bandwidth 0 1 1.048576MB/s',
  'expect term>3': 'expect term > 3',
  'expect lag of 2<10 within 2 s': 'expect lag of 2 < 10 within 2s',
  'expect commit of 1≥commit of 2': 'expect commit of 1 >= commit of 2',
  'expect up ≠2': 'expect up != 2',
  'wait until keys== 2': 'wait until keys = 2',
  'expect $before≤term': 'expect term >= $before',
  'expect latency p99<50 ms for 1 s': 'expect latency p99 < 50ms for 1s',
  'expect throughput>50/s for 5s': 'expect throughput > 50 for 5s',
  'expect reply of ann>=-3': 'expect reply of ann >= -3',
  'let old=leader': 'let old = leader',
};

test('each spelling has the meaning of the plain line', () => {
  for (const [typed, meant] of Object.entries(MEANINGS)) assert.is(plain(typed), meant, typed);
});

test('an operator in a key or a value stays there', () => {
  for (const line of [
    'put a=b x>y',
    'expect value of a=b is x>y',
    'expect reply is a==b ≤',
    'expect reply contains <',
  ])
    assert.is(plain(line), line);
});

test('a unit or an operator without one meaning is refused', () => {
  for (const line of [
    'bandwidth 0 1 1Mb/s',
    'bandwidth 0 1 1 Mb/s',
    'wait 5 x',
    'expect term=>3',
    'expect term<>3',
  ])
    assert.throws(() => parse(line), /column/, line);
});

test('`at` and `config` take a space before a unit', () => {
  const { statements, settings } = parseScript('config rpc_timeout 2 s\nat 2 s put a 1');
  assert.equal(
    [commandsIn(statements).map(({ atMs, text }) => [atMs, text]), settings[0]?.value],
    [[[2000, 'put a 1']], '2s'],
  );
});

test('later lines can use a name that `let` has set without spaces', () => {
  for (const line of ['let t=term', 'let t= term', 'let t =term', 'try let t=term'])
    assert.is(commandsIn(parseScript(`${line}\nexpect term >= $t`).statements).length, 2, line);
});

test('only an offset without a unit gets a remark', () => {
  assert.equal(
    ['clock 1 +10 s', 'clock 1 +10', 'clock 1 +10 2'].map(line => remarkOn(line) !== null),
    [false, true, true],
  );
});

test.run();
