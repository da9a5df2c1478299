/** Tests histories of other tools with different divisions, names and formats: which ones can be checked, and which ones are refused. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable } from '../../../src/harness/check.ts';
import { checkHistoryFile } from '../../../src/harness/check-file.ts';
import { type ForeignForm, foreignOperations } from '../../../src/harness/history/foreign/foreign-history.ts';
import { readForeignHistory } from './read-foreign.ts';

const test = suite('histories of other tools');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-foreign-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const judge = (text: string, form: ForeignForm = 'edn'): string => {
  try {
    return checkLinearizable(readForeignHistory(text, form), { explain: false }).verdict;
  } catch (error) {
    return (error as Error).message;
  }
};

/** Formats events as `process type f value`, one per line. */
const edn = (...events: readonly (readonly [string | number, string, string, string])[]): string =>
  events
    .map(([p, type, f, value]) => `{:process ${p}, :type :${type}, :f :${f}, :value ${value}}`)
    .join('\n');

test('an answer without its call is refused: what was before it is unknown', () => {
  const rest = [
    [1, 'invoke', 'write', '8'],
    [1, 'ok', 'write', '8'],
  ] as const;
  for (const answer of [
    [0, 'ok', 'read', '7'],
    [0, 'info', 'write', '7'],
    [0, 'fail', 'cas', '[1 2]'],
  ] as const)
    assert.match(
      judge(edn(answer, ...rest)),
      /^line 1: this reply does not belong to a call of process 0: the beginning/,
    );
  const log = '4\t:ok\t:write\t2\n5\t:invoke\t:read\tnil\n5\t:ok\t:read\t2\n';
  assert.match(judge(log, 'log'), /^line 1: this reply does not belong to a call of process 4/);
});

test('lines missing in the middle are noticed by the answers that do not fit', () => {
  const cut = edn([0, 'invoke', 'write', '1'], [0, 'ok', 'write', '2']);
  assert.match(judge(cut), /^line 2: process 0 had called put 1, and this answers write 2: lines between/);
  const other = edn([0, 'invoke', 'write', '1'], [0, 'ok', 'read', '1']);
  assert.match(judge(other), /^line 2: process 0 had called put 1, and this answers read 1/);
});

test('an answer that stands there twice says nothing new', () => {
  const told = [3, 'ok', 'write', '1'] as const;
  assert.is(judge(edn([3, 'invoke', 'write', '1'], told, told)), 'linearizable');
});

test('a write may be answered with a word, or a number of its own', () => {
  for (const answer of ['nil', '"OK"', 'true', '17'])
    assert.is(judge(edn([0, 'invoke', 'write', '"a"'], [0, 'ok', 'write', answer])), 'linearizable', answer);
});

test('integers above 2^53 that differ by one are different values, in EDN and in JSON', () => {
  const written = '9007199254740993';
  const events = (read: string) =>
    [
      [0, 'invoke', 'write', written],
      [0, 'ok', 'write', written],
      [1, 'invoke', 'read', 'nil'],
      [1, 'ok', 'read', read],
    ] as const;
  const json = (read: string): string =>
    events(read)
      .map(([p, type, f, value]) => `{"process":${p},"type":"${type}","f":"${f}","value":${value}}`)
      .join('\n')
      .replace('nil', 'null');
  for (const [read, verdict] of [
    [written, 'linearizable'],
    ['9007199254740992', 'not-linearizable'],
    ['9007199254740994', 'not-linearizable'],
  ] as const) {
    assert.is(judge(edn(...events(read))), verdict, `EDN ${read}`);
    assert.is(judge(json(read), 'json-events'), verdict, `JSON ${read}`);
    assert.is(judge(`[${json(read).replaceAll('\n', ',')}]`, 'json-events'), verdict, `JSON list ${read}`);
  }
});

test('processes named by text call as those with numbers do', () => {
  const history = (read: string): string =>
    edn(
      ['"writer"', 'invoke', 'write', '6'],
      ['"writer"', 'ok', 'write', '6'],
      [':nemesis', 'info', 'start', 'nil'],
      ['"reader-2"', 'invoke', 'read', 'nil'],
      ['"reader-2"', 'ok', 'read', read],
    );
  assert.equal([judge(history('6')), judge(history('5'))], ['linearizable', 'not-linearizable']);
  const log = (read: string): string =>
    `w-1\t:invoke\t:write\t6\nw-1\t:ok\t:write\t6\n:nemesis\t:info\t:start\tnil\nr-1\t:invoke\t:read\tnil\nr-1\t:ok\t:read\t${read}\n`;
  assert.equal([judge(log('6'), 'log'), judge(log('5'), 'log')], ['linearizable', 'not-linearizable']);
});

test('clients of a history in lines may have names too, and messages use them', async () => {
  const path = join(folder, 'named.jsonl');
  const line = (client: string, op: string, more: object, at: number): string =>
    `${JSON.stringify({ client, op, key: 'k', ...more, ok: true, call_ns: at, return_ns: at + 5 })}\n`;
  writeFileSync(
    path,
    line('anna', 'put', { value: 'x', output: 'OK' }, 1) + line('bert', 'get', { output: null }, 10),
  );
  const { verdict, violations } = await checkHistoryFile(path);
  assert.is(verdict, 'not-linearizable');
  assert.match(violations[0]?.explanation ?? '', /client bert/);
});

test('to write nil removes the value, and a value recorded only with the answer is asked for', () => {
  const removed = edn(
    [0, 'invoke', 'write', '1'],
    [0, 'ok', 'write', '1'],
    [0, 'invoke', 'write', 'nil'],
    [0, 'ok', 'write', 'nil'],
    [1, 'invoke', 'read', 'nil'],
  );
  assert.is(judge(`${removed}\n${edn([1, 'ok', 'read', 'nil'])}`), 'linearizable');
  assert.is(judge(`${removed}\n${edn([1, 'ok', 'read', '1'])}`), 'not-linearizable');
  const late = edn([0, 'invoke', 'write', 'nil'], [0, 'ok', 'write', '5']);
  assert.match(
    judge(late),
    /^line 2: a write has its value only in its answer: record the value with the call/,
  );
});

test('objects are equal whatever the order of their fields', () => {
  const history = edn(
    [0, 'invoke', 'write', '{:a 1 :b [2]}'],
    [0, 'ok', 'write', '{:a 1 :b [2]}'],
    [1, 'invoke', 'read', 'nil'],
    [1, 'ok', 'read', '{:b [2] :a 1}'],
  );
  assert.is(judge(history), 'linearizable');
  const json = [
    '{"process":0,"type":"invoke","f":"write","value":{"a":1,"b":{"c":2,"d":3}}}',
    '{"process":0,"type":"ok","f":"write","value":{"a":1,"b":{"c":2,"d":3}}}',
    '{"process":1,"type":"invoke","f":"read","value":null}',
    '{"process":1,"type":"ok","f":"read","value":{"b":{"d":3,"c":2},"a":1}}',
  ];
  assert.is(judge(json.join('\n'), 'json-events'), 'linearizable');
});

test('logs of several clients that were joined without sorting are refused', () => {
  const event = (process: number, type: string, f: string, value: string, time: number): string =>
    `{:process ${process}, :type :${type}, :f :${f}, :value ${value}, :time ${time}}`;
  const writer = [event(0, 'invoke', 'write', '1', 5_000), event(0, 'ok', 'write', '1', 6_000)];
  const reader = [event(1, 'invoke', 'read', 'nil', 1_000), event(1, 'ok', 'read', 'nil', 2_000)];
  assert.match(
    judge([...writer, ...reader].join('\n')),
    /^line 3: this event is much earlier .* sort the history by time/,
  );
  assert.is(judge([...reader, ...writer].join('\n')), 'linearizable');
  const late = event(1, 'ok', 'read', 'nil', 5_900);
  assert.is(judge([...reader.slice(0, 1), ...writer, late].join('\n')), 'linearizable', 'a small difference');
});

test('joined logs are also refused if their times count from 1970', () => {
  const event = (process: number, type: string, second: number): string =>
    `{:process ${process}, :type :${type}, :f :read, :value nil, :time 179885000${second}000000000}`;
  const joined = [event(0, 'invoke', 5), event(0, 'ok', 6), event(1, 'invoke', 1), event(1, 'ok', 2)];
  assert.match(judge(joined.join('\n')), /^line 3: this event is much earlier/);
});

test('a swap that fails in a log without its values had no effect', () => {
  const log = (failure: string, read: number): string =>
    `0 :invoke :write 3\n0 :ok :write 3\n0 :invoke :cas [3 4]\n0 :fail :cas ${failure}\n0 :invoke :read nil\n0 :ok :read ${read}`;
  assert.is(judge(log(':timed-out', 3), 'log'), 'linearizable');
  assert.is(judge(log(':timed-out', 4), 'log'), 'not-linearizable');
});

test('a swap finds the empty text with which a key of porcupine starts', () => {
  assert.is(
    judge(edn([0, 'invoke', 'cas', '["k" ["" "a"]]'], [0, 'ok', 'cas', '["k" ["" "a"]]'])),
    'linearizable',
  );
});

test('transactions are refused whatever they are called', () => {
  for (const value of ['[[:r 3 nil]]', '[[:w 3 1] [:append 4 2]]', '[9 [[:r 3 nil]]]'])
    for (const f of ['read', 'write', 'txn'])
      assert.match(judge(edn([0, 'invoke', f, value])), /^line 1: transactions are not supported/);
  const json = '{"type":"invoke","f":"read","process":0,"value":[["r",3,null]]}';
  assert.match(judge(json, 'json-events'), /^line 1: transactions are not supported/);
});

test('a read that is told several values is no read of a register', () => {
  const history = edn([0, 'invoke', 'write', '1'], [0, 'ok', 'write', '1'], [0, 'invoke', 'read', 'nil']);
  assert.match(
    judge(`${history}\n${edn([0, 'ok', 'read', '[1 1 1]'])}`),
    /^line 4: .* not a history of registers/,
  );
});

test('the reads of a bank or a set are refused in every form, and maps that clients wrote are checked', () => {
  const read = (value: string): string => edn([1, 'invoke', 'read', 'nil'], [1, 'ok', 'read', value]);
  const write = edn([0, 'invoke', 'write', '{:a 1, :b 2}'], [0, 'ok', 'write', '{:b 2, :a 1}']);
  const json = (type: string, value: string): string =>
    `{"type":"${type}","f":"read","process":0,"value":${value}}`;
  const bank = /^line 2: a read returned a map .* perhaps of a bank/;
  assert.match(judge(read('{0 60, 1 40}')), bank);
  assert.match(judge(edn([1, 'invoke', 'read', '[7 nil]'], [1, 'ok', 'read', '[7 {0 60}]'])), bank);
  assert.match(judge(`${json('invoke', 'null')}\n${json('ok', '{"0":60}')}`, 'json-events'), bank);
  assert.match(judge('0\t:invoke\t:read\tnil\n0\t:ok\t:read\t{0 60}'.replace(/^/gm, 'INFO - '), 'log'), bank);
  assert.match(judge(`${write}\n${read('#{1 2}')}`), /perhaps of a set/);
  const swap = edn([0, 'invoke', 'cas', '[nil 1]'], [0, 'ok', 'cas', '[nil 1]']);
  assert.match(judge(`${swap}\n${read('#{1 2}')}`), /perhaps of a set/);
  assert.is(judge(`${write}\n${read('{:b 2, :a 1}')}`), 'linearizable');
  assert.is(judge(`${write}\n${read('{:a 1, :b 3}')}`), 'not-linearizable');
});

test('a swap with its key may be [key old new] or [key [old new]]', () => {
  for (const swap of ['["x" 1 2]', '["x" [1 2]]']) {
    const history = (read: string): string =>
      edn(
        [0, 'invoke', 'write', '["x" 1]'],
        [0, 'ok', 'write', '["x" 1]'],
        [0, 'invoke', 'cas', swap],
        [0, 'ok', 'cas', swap],
        [1, 'invoke', 'read', '["x" nil]'],
        [1, 'ok', 'read', `["x" ${read}]`],
      );
    assert.equal([judge(history('2')), judge(history('1'))], ['linearizable', 'not-linearizable'], swap);
  }
  assert.match(
    judge(edn([0, 'invoke', 'cas', '7'])),
    /^line 1: cas: expected \[old new\], or \[key \[old new\]\]/,
  );
});

test('wherever the text is cut into pieces, the history is the same', () => {
  const text = `; kept by hand\n[${edn(
    [0, 'invoke', 'write', '"é\\n \\u0041 \\"q\\""'],
    [1, 'invoke', 'read', 'nil'],
    [0, 'ok', 'write', '"é\\n \\u0041 \\"q\\""'],
    [1, 'ok', 'read', '"é\\n A \\"q\\""'],
  )} #_ {:left "out"} ]`;
  const whole = readForeignHistory(text, 'edn');
  assert.is(whole.length, 2);
  for (let size = 1; size < 40; size += 1) {
    const pieces = Array.from({ length: Math.ceil(text.length / size) }, (_, at) =>
      text.slice(at * size, (at + 1) * size),
    );
    assert.equal([...foreignOperations(pieces, 'edn')], whole, `pieces of ${size}`);
  }
});

test('an append that was answered with OK is an ordinary one', async () => {
  const path = join(folder, 'appended.jsonl');
  const line = (op: string, more: object, at: number): string =>
    `${JSON.stringify({ client: 1, op, key: 'k', ...more, ok: true, call_ns: at, return_ns: at + 1 })}\n`;
  const history = (read: string): string =>
    line('append', { value: 'ab', output: 'OK' }, 1) +
    line('append', { value: 'c', output: 'ok' }, 3) +
    line('get', { output: read }, 5);
  writeFileSync(path, history('abc'));
  assert.is((await checkHistoryFile(path)).verdict, 'linearizable');
  writeFileSync(path, history('ab'));
  assert.is((await checkHistoryFile(path)).verdict, 'not-linearizable');
});

test.run();
