/** Tests `raftkv check` and the checking of files: verdicts, exit codes, damaged lines, parallel parts, cancellation and diagrams. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  checkLinearizable,
  formatOperation,
  HistoryError,
  ModelError,
  type Operation,
} from '../../src/harness/check.ts';
import { checkHistoryFile } from '../../src/harness/check-file.ts';
import { HistoryWriter } from '../../src/harness/history/history-file.ts';
import { drawOperations } from '../../src/harness/history/picture.ts';
import { RAFTKV, raftkv } from '../helpers/serve.ts';
import { readHistory } from './read-history.ts';

const test = suite('checking history files');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-check-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

type Draft = Partial<Operation> & Pick<Operation, 'op'>;
const operation = (callNs: number, returnNs: number | null, draft: Draft): Operation => ({
  client: 0,
  key: 'k',
  ok: returnNs === null ? 'unknown' : true,
  callNs,
  returnNs,
  ...draft,
});

let files = 0;
const fileOf = (lines: readonly (Operation | string)[]): string => {
  const path = join(folder, `history-${files++}.jsonl`);
  const text = lines.map(line => (typeof line === 'string' ? line : formatOperation(line)));
  writeFileSync(path, `${text.join('\n')}\n`);
  return path;
};

const put = operation(0, 10, { op: 'put', value: 'a', output: 'OK' });
const good = operation(20, 30, { op: 'get', output: 'a' });
const stale = operation(20, 30, { op: 'get', output: null, client: 1 });

/** Keys and values that can confuse a reader which searches for the key without parsing the JSON. */
const manyKeys = (count: number): Operation[] =>
  Array.from({ length: count }, (_, index) => {
    const key = `k"${index % 50}é","key":"other`;
    const value = `{"key":"${index}"}`;
    return [
      operation(index * 100, index * 100 + 10, { op: 'put', key, value, client: index % 7 }),
      operation(index * 100 + 20, index * 100 + 30, { op: 'get', key, output: value }),
    ];
  }).flat();

test('exit 0 when linearizable, 1 with the proof when not, 2 when unusable', () => {
  const yes = raftkv('check', fileOf([put, good]));
  assert.is(yes.code, 0, yes.stderr);
  assert.match(yes.stdout, /: linearizable \(2 operations, 1 key,/);

  const no = raftkv('check', fileOf([put, good, stale]));
  assert.is(no.code, 1);
  assert.match(no.stdout, /NOT linearizable/);
  assert.match(no.stdout, /client 0 called put "a"/);
  assert.match(no.stdout, /client 1 {2}get → null +├─+┤/);

  assert.is(raftkv('check', join(folder, 'none')).code, 2);
  assert.is(raftkv('check', fileOf([''])).code, 2, 'nothing to judge');
});

test('registers that start at 0 get a hint, and --initial judges them', async () => {
  const jepsen = (...calls: readonly string[]): string =>
    fileOf(calls.flatMap(call => [`{:process 0 :type :invoke ${call}}`, `{:process 0 :type :ok ${call}}`]));
  const fromZero = jepsen(':f :read :value 0', ':f :cas :value [0 1]', ':f :write :value 0');
  const hinted = raftkv('check', fromZero);
  assert.is(hinted.code, 1);
  assert.match(hinted.stderr, '--initial 0');
  assert.match(raftkv('check', fromZero, '--initial', '0').stdout, /: linearizable \(3 operations/);
  assert.is((await checkHistoryFile(fromZero, { initial: '0', threads: 2 })).verdict, 'linearizable');

  const staleZero = jepsen(':f :write :value 0', ':f :write :value 1', ':f :read :value 0');
  const unhinted = raftkv('check', staleZero);
  assert.equal([unhinted.code, unhinted.stderr], [1, '']);
  const zeroComesBack = jepsen(':f :write :value 1', ':f :read :value 0');
  for (const path of [staleZero, zeroComesBack, jepsen(':f :read :value nil')])
    assert.is((await checkHistoryFile(path, { initial: '0' })).verdict, 'not-linearizable');
});

test('a damaged line is named by its number, exit 2', () => {
  const { code, stderr, stdout } = raftkv('check', fileOf([put, good, '{"client":1,"op":']));
  assert.is(code, 2);
  assert.is(stdout, '');
  assert.match(stderr, /line 3: expected one JSON object/);
});

test('--json carries verdict, operations of the proof and the damaged line', () => {
  const no = JSON.parse(raftkv('check', '--json', fileOf([put, good, stale])).stdout);
  assert.is(no.verdict, 'not-linearizable');
  assert.is(no.violations[0].operations.length, 2);
  const bad = JSON.parse(raftkv('check', '--json', fileOf([put, 'x'])).stdout);
  assert.equal([bad.verdict, bad.line], ['unusable', 2]);
});

test('threads that share a file find every operation once, and the same verdict', async () => {
  const history = manyKeys(500);
  const path = fileOf(history);
  const one = await checkHistoryFile(path);
  const three = await checkHistoryFile(path, { threads: 3 });
  assert.equal([three.verdict, three.operations, three.keys], ['linearizable', 1000, 50]);
  assert.equal([one.verdict, one.operations, one.keys], ['linearizable', 1000, 50]);

  const last = history[history.length - 1];
  if (last === undefined) throw new Error('no operations');
  const wrong = { ...last, output: 'never written', callNs: 1e9, returnNs: 1e9 + 1 };
  appendFileSync(path, `${formatOperation(wrong)}\n`);
  const result = await checkHistoryFile(path, { threads: 3 });
  assert.is(result.verdict, 'not-linearizable');
  assert.equal(
    result.violations.map(({ key }) => key),
    [last.key],
  );
});

test('of several damaged lines the first is named, whichever thread meets it', async () => {
  const lines: (Operation | string)[] = manyKeys(50);
  lines.splice(10, 0, 'damaged');
  lines.splice(60, 0, '{"key":"k1"}');
  await checkHistoryFile(fileOf(lines), { threads: 2 }).then(
    () => assert.unreachable(),
    (error: unknown) => {
      assert.instance(error, HistoryError);
      assert.is((error as HistoryError).line, 11);
    },
  );
});

for (const [what, line] of [
  ['unknown operation "teleport"', operation(0, 1, { op: 'teleport' })],
  ['put of key k needs a value', operation(0, 1, { op: 'put' })],
  ['cas of key k needs [expected, new]', operation(0, 1, { op: 'cas', value: ['a'] })],
  ['lrange of key k must return a list', operation(0, 1, { op: 'lrange', output: 'x' })],
  ['transfer of key k: bad amount x', operation(0, 1, { op: 'transfer', value: ['a', 'b', 'x'] })],
  ['incr of key k needs an integer', operation(0, 1, { op: 'incr', value: 'x' })],
  ['incr of key k must return an integer', operation(0, 1, { op: 'incr', output: 'x' })],
  [
    '"output" is of no known kind',
    '{"client":1,"op":"get","key":"k","output":{},"ok":true,"call_ns":1,"return_ns":2}',
  ],
  [
    '"value" is of no known kind',
    '{"client":1,"op":"put","key":"k","value":{},"ok":true,"call_ns":1,"return_ns":2}',
  ],
  [
    '"return_ns" is before "call_ns"',
    '{"client":1,"op":"get","key":"k","ok":true,"call_ns":3,"return_ns":2}',
  ],
  ['expected one JSON object', `${formatOperation(put)}trailing`],
] as const) {
  test(`a line of which no model can make anything is named, and is no verdict: ${what}`, async () => {
    await checkHistoryFile(fileOf([put, good, line, stale])).then(
      () => assert.unreachable(),
      (error: unknown) => {
        assert.instance(error, HistoryError);
        assert.ok((error as HistoryError).message.startsWith(`line 3: ${what}`), (error as Error).message);
      },
    );
  });
}

for (const [what, line] of [
  [
    'an acknowledged cas needs "output", unknown field "result"',
    '{"client":1,"op":"cas","key":"k","value":["a","b"],"result":false,"ok":true,"call_ns":1,"return_ns":2}',
  ],
  [
    'an acknowledged get needs "output" (null where it found nothing)',
    '{"client":1,"op":"get","key":"k","ok":true,"call_ns":1,"return_ns":2}',
  ],
  [
    'unknown field "Output" (did you mean output?)',
    '{"client":1,"op":"put","key":"k","value":"x","Output":"OK","ok":true,"call_ns":1,"return_ns":2}',
  ],
] as const) {
  test(`an answer that is not there, or stands under another name, is no answer: ${what}`, async () => {
    for (const threads of [{}, { threads: 2 }]) {
      const error = await checkHistoryFile(fileOf([put, line]), threads).then(
        () => null,
        (cause: unknown) => cause,
      );
      assert.instance(error, HistoryError);
      assert.ok((error as Error).message.startsWith(`line 2: ${what}`), (error as Error).message);
    }
  });
}

const sinceEpoch = (op: string, value: string, callNs: string, returnNs: string): string =>
  `{"client":1,"op":"${op}","key":"k",${value},"ok":true,"call_ns":${callNs},"return_ns":${returnNs}}`;

test('times since 1970 keep their nanoseconds, in every form of number', async () => {
  const base = '17659000000000';
  const history = [
    sinceEpoch('put', '"value":"1"', `${base}00010`, `${base}00050`),
    sinceEpoch('put', '"value":"2"', `${base}00060`, `${base}00090.0`),
    sinceEpoch('get', '"output":"1"', `"${base}00095"`, `${base}00110`),
  ];
  assert.is((await checkHistoryFile(fileOf(history))).verdict, 'not-linearizable');
  const overlapping = history.map(line => line.replace(`"${base}00095"`, `${base}00085`));
  assert.is((await checkHistoryFile(fileOf(overlapping), { threads: 2 })).verdict, 'linearizable');
});

test('whole numbers beyond 2^53 are different when their last digits are', async () => {
  const written = sinceEpoch('put', '"value":9007199254740993', '1', '2');
  const read = (digits: string): string => sinceEpoch('get', `"output":"${digits}"`, '3', '4');
  assert.is((await checkHistoryFile(fileOf([written, read('9007199254740993')]))).verdict, 'linearizable');
  assert.is(
    (await checkHistoryFile(fileOf([written, read('9007199254740992')]))).verdict,
    'not-linearizable',
  );
});

const EDN = (read: string): string =>
  [
    '{:type :invoke, :f :write, :value 3, :process 0, :time 10, :index 0}',
    '{:type :ok, :f :write, :value 3, :process 0, :time 20, :index 1}',
    '{:type :info, :f :start, :value nil, :process :nemesis, :time 21, :index 2}',
    '{:type :invoke, :f :read, :value nil, :process 1, :time 30, :index 3}',
    `{:type :ok, :f :read, :value ${read}, :process 1, :time 40, :index 4}`,
  ].join('\n');

const OTHER_TOOLS: Readonly<Record<string, (read: string) => string>> = {
  'EDN of Jepsen': EDN,
  'EDN of Jepsen in one vector': read => `[${EDN(read)}]`,
  'EDN with records and independent keys': read =>
    EDN(read)
      .replaceAll('{:type', '#jepsen.history.Op{:type')
      .replace(/:value (\S+), :process (\d)/g, ':value [7 $1], :process $2'),
  'JSON of Jepsen': read =>
    [
      '{"type":"invoke","f":"write","value":3,"process":0}',
      '{"type":"ok","f":"write","value":3,"process":0}',
      '{"type":"invoke","f":"read","value":null,"process":1}',
      `{"type":"ok","f":"read","value":${read},"process":1}`,
    ].join('\n'),
  'the log of Jepsen': read =>
    `INFO  jepsen.util - 0\t:invoke\t:write\t3\nINFO  jepsen.util - 0\t:ok\t:write\t3\nINFO  jepsen.util - 1\t:invoke\t:read\tnil\nINFO  jepsen.util - 1\t:ok\t:read\t${read}\n`,
  'the log of newer versions, with the time and the thread': read =>
    [
      'INFO [2019-04-01 11:25:20,001] jepsen test runner - jepsen.core Running test',
      'INFO [2019-04-01 11:25:23,719] jepsen worker 0 - jepsen.util 0\t:invoke\t:write\t3',
      'INFO [2019-04-01 11:25:23,720] jepsen worker 0 - jepsen.util 0\t:ok\t:write\t3',
      'INFO [2019-04-01 11:25:23,721] jepsen nemesis - jepsen.util :nemesis\t:info\t:start\tnil',
      '2024-08-10 07:24:27,635{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1\t:invoke\t:read\tnil',
      `2024-08-10 07:24:27,636{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1\t:ok\t:read\t${read}`,
    ].join('\n'),
  'EDN with values left out': read =>
    `${EDN(read)}\n#_{:type :invoke, :f :write, :value 9, :process 4}\n#_ {:type :ok, :f :write, :value 9, :process 4}`,
  'versioned registers of Jepsen, as its test of etcd has them': read =>
    EDN(read)
      .replace(/:invoke, (.*):value (\S+), :process (\d)/g, ':invoke, $1:value [7 [nil $2]], :process $3')
      .replace(/:ok, (.*):value (\S+), :process (\d)/g, ':ok, $1:value [7 [5 $2]], :process $3'),
  porcupine: read =>
    `{:process 0, :type :invoke, :f :put, :key "a", :value "3"}\n{:process 0, :type :ok, :f :put, :key "a", :value "3"}\n{:process 1, :type :invoke, :f :get, :key "a", :value nil}\n{:process 1, :type :ok, :f :get, :key "a", :value "${read}"}\n`,
};

for (const [tool, historyOf] of Object.entries(OTHER_TOOLS)) {
  test(`histories of other tools are judged: ${tool}`, async () => {
    const judge = async (read: string): Promise<string> =>
      (await checkHistoryFile(fileOf([historyOf(read)]))).verdict;
    assert.equal([await judge('3'), await judge('4')], ['linearizable', 'not-linearizable']);
  });
}

test('an answer counts in whatever form it was recorded; one that could mean two things is refused', async () => {
  const judge = async (op: string, value: unknown, output: unknown): Promise<string> => {
    const call = { client: 1, key: 'k', op, value, output, ok: true, call_ns: 20, return_ns: 30 };
    return checkHistoryFile(fileOf([put, JSON.stringify(call)])).then(
      ({ verdict }) => verdict,
      (error: unknown) => (error as Error).message,
    );
  };
  const answers: readonly (readonly [string, unknown, readonly unknown[], readonly unknown[], unknown])[] = [
    ['cas', ['a', 'b'], [true, 1, '1', 'true', 'OK'], [false, 0, '0', 'false'], null],
    ['del', undefined, [1, '1', true, null], [0, '0', false], 'gone'],
    ['append', 'b', [2, '2', null], [3, '3'], true],
  ];
  for (const [op, value, right, wrong, unclear] of answers) {
    for (const output of right) assert.is(await judge(op, value, output), 'linearizable', `${op} ${output}`);
    for (const output of wrong)
      assert.is(await judge(op, value, output), 'not-linearizable', `${op} ${output}`);
    assert.match(await judge(op, value, unclear), /^line 2: .* of key k must return .*, found /);
  }
});

test('a set that lists a member twice is a wrong reply', () => {
  const history = [
    operation(0, 9, { op: 'sadd', value: ['x', 'y'] }),
    operation(10, 19, { op: 'smembers', output: ['x', 'y'] }),
    operation(20, 29, { op: 'smembers', output: ['x', 'x'] }),
  ];
  assert.is(checkLinearizable(history).verdict, 'not-linearizable');
});

/** Every swap needs the one before it, so a proof cannot leave any of them out. */
function chainWithStaleRead(length: number): readonly Operation[] {
  const swaps = Array.from({ length }, (_, at) =>
    operation(at * 10, at * 10 + 5, {
      op: 'cas',
      value: [at === 0 ? null : `v${at - 1}`, `v${at}`],
      output: true,
    }),
  );
  return [...swaps, operation(length * 10, length * 10 + 5, { op: 'get', output: `v${length - 30}` })];
}

test('after its time limit, the search for a proof returns the calls that it has', () => {
  const history = chainWithStaleRead(150_000);
  const [violation] = checkLinearizable(history, { explainMs: 0 }).violations;
  assert.is(violation?.operations.length, history.length);
  assert.match(violation?.explanation ?? '', /called get at .* and was told "v149970" at .*$/);
});

test('a checker that crashes exits with 2, because 1 accuses the store', () => {
  const check = (env: NodeJS.ProcessEnv, ...words: readonly string[]) =>
    spawnSync(process.execPath, [RAFTKV, 'check', ...words], {
      env: { ...process.env, ...env },
      encoding: 'utf8',
    });
  const large = fileOf(chainWithStaleRead(150_000).slice(0, -1));
  const starved = check({ NODE_OPTIONS: '--max-old-space-size=32' }, large, '--threads', '1');
  assert.equal([starved.status, starved.stdout], [2, '']);
  assert.match(starved.stderr, /the checker failed: a thread ran out of memory/);
  const missing = join(folder, 'missing');
  const withoutFolder = check({ TMPDIR: missing, TEMP: missing }, fileOf([EDN('3')]), '--json');
  assert.equal([withoutFolder.status, JSON.parse(withoutFolder.stdout).verdict], [2, 'unusable']);
  const thrower = 'data:text/javascript,process.once(`beforeExit`,()=>{throw(Error(`planted`))})';
  const thrown = check({ NODE_OPTIONS: `--import=${thrower}`, RAFTKV_BUG_LOG: '' }, fileOf([put]));
  assert.is(thrown.status, 2);
  assert.match(thrown.stderr, /planted/);
});

test('a swap that failed for another reason than the value says nothing of it', async () => {
  const log = (reason: string): string =>
    `0\t:invoke\t:write\t3\n0\t:ok\t:write\t3\n0\t:invoke\t:cas\t[3 4]\n0\t:fail\t:cas\t[3 4]${reason}\n`;
  const verdict = async (reason: string): Promise<string> =>
    (await checkHistoryFile(fileOf([log(reason)]))).verdict;
  assert.equal(
    [await verdict(''), await verdict('\t:connect-refused')],
    ['not-linearizable', 'linearizable'],
  );
});

test('a history of Jepsen that is cut, or two of them in one file, is refused', async () => {
  const refusal = (text: string): Promise<string> =>
    checkHistoryFile(fileOf([text])).then(
      ({ verdict }) => verdict,
      (error: unknown) => (error as Error).message,
    );
  assert.match(await refusal(`[${EDN('3')}`), /line 6: the file is incomplete: expected \] at the end/);
  assert.match(await refusal(`[${EDN('3')}]\n[${EDN('3')}]`), /line 6: expected the end/);
});

test('what no model judges is refused with a word on what it is', () => {
  const txn = fileOf([EDN('3').replaceAll(':write, :value 3', ':txn, :value [[:w 2 1]]')]);
  const refused = raftkv('check', txn);
  assert.is(refused.code, 2);
  assert.match(refused.stderr, /line 1: transactions are not supported \(use Elle\)/);
  const packed = join(folder, 'history.jsonl.gz');
  writeFileSync(packed, gzipSync(formatOperation(put)));
  assert.match(raftkv('check', packed).stderr, /this is a gzip file: unpack it first/);
});

test('the same history saved in another way has the same verdict', async () => {
  const lines = [put, good, stale].map(formatOperation);
  const text = lines.join('\n');
  const savings: Readonly<Record<string, string | Buffer>> = {
    'UTF-16 with a mark': Buffer.from(`\ufeff${text}`, 'utf16le'),
    'one JSON list': JSON.stringify(lines.map(line => JSON.parse(line) as unknown)),
    'a JSON list over many lines': JSON.stringify(
      lines.map(line => JSON.parse(line) as unknown),
      null,
      2,
    ),
    'lines of an old Mac': lines.join('\r'),
  };
  for (const [saved, content] of Object.entries(savings)) {
    const path = join(folder, 'saved');
    writeFileSync(path, content);
    const { verdict, operations } = await checkHistoryFile(path);
    assert.equal([verdict, operations], ['not-linearizable', 3], saved);
  }
});

test('bytes that are no text are no values: the line is named', async () => {
  const path = join(folder, 'latin1');
  writeFileSync(
    path,
    Buffer.from(`${formatOperation(put)}\n${formatOperation({ ...good, output: 'é' })}`, 'latin1'),
  );
  await checkHistoryFile(path).then(
    () => assert.unreachable(),
    (error: unknown) => assert.match((error as Error).message, /line 2: expected UTF-8 text/),
  );
});

test('standard input is a history too, whatever the number of threads', () => {
  const path = fileOf([put, good, stale]);
  for (const words of [['-'], ['--threads', '2', '/dev/stdin']]) {
    const { status, stdout } = spawnSync(process.execPath, [RAFTKV, 'check', ...words], {
      input: readFileSync(path),
      encoding: 'utf8',
    });
    assert.is(status, 1);
    assert.match(stdout, /NOT linearizable \((so far [123]|3) operations/);
  }
});

test('in a library call the operation is named instead', () => {
  assert.throws(
    () => checkLinearizable([operation(0, 1, { op: 'teleport' })]),
    (error: unknown) => error instanceof ModelError && error.code === 'bad-operation',
  );
});

test('a cancelled check is undecided', async () => {
  const result = await checkHistoryFile(fileOf(manyKeys(500)), { threads: 2, signal: AbortSignal.abort() });
  assert.is(result.verdict, 'undecided');
  assert.ok(result.undecidedKeys.length > 0);
});

test('what a writer writes is what a reader reads, across chunks', () => {
  const path = join(folder, 'written.jsonl');
  const writer = new HistoryWriter(path);
  const history = manyKeys(9_000);
  for (const item of history) writer.write(item);
  writer.close();
  assert.equal(readHistory(path).slice(-3), history.slice(-3));
  assert.is(readHistory(path).length, history.length);
});

test('pictures show what overlaps, and what never returned', () => {
  const lines = drawOperations([
    operation(0, 10, { op: 'put', value: 'a' }),
    operation(5, null, { op: 'put', value: 'b', client: 1 }),
    operation(12, 14, { op: 'get', output: 'b', client: 2 }),
  ]).split('\n');
  const [first = '', second = '', third = ''] = lines;
  assert.ok(second.indexOf('├') < first.indexOf('┤'), 'the first two overlap');
  assert.ok(third.indexOf('├') > first.indexOf('┤'), 'the third begins after the first returned');
  assert.match(second, /put "b" → \? .*\?$/);
});

test.run();
