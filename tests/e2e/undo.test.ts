/**
 * Runs `raftkv undo` as the manual does, and for the usual mistakes of a running application, while nodes take snapshots.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Queue } from 'bullmq';
import { suite } from 'uvu';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { eventually, RAFTKV, type Ran, raftkv } from '../helpers/serve.ts';
import { connectTo, ServedStore } from '../ops/undo/served-store.ts';

const test = suite('undoing a mistake');
const PAGE = readFileSync(new URL('../../docs/operate/operations.md', import.meta.url), 'utf8');
const SECTION = PAGE.split(/^## /m).find(text => text.startsWith('Undo a mistake\n')) ?? '';
const [FLUSHALL = [], BAD_DEPLOY = []] = [...SECTION.matchAll(/^```sh\n([\s\S]*?)\n```$/gm)].map(
  ([, block = '']) => block.split('\n'),
);
let store: ServedStore;
/** Selects what the current test writes. */
let since: string;

test.before(async () => {
  store = await ServedStore.start(['snapshot_entries: 20', 'num_of_nodes_in_each_aws: 3']);
});
test.before.each(async () => {
  await store.ask('FLUSHALL');
  await mistakeBegins();
});
test.after(() => store.stop());

async function mistakeBegins(): Promise<void> {
  since = `--since ${(await store.next()).index}`;
}

/** Runs a line in the folder of the config. */
function run(line: string, { space } = store): Promise<Ran> {
  const command = line
    .replace(/^raftkv /, `"${process.execPath}" "${RAFTKV}" `)
    .replace('raftkv-data', 'data');
  return new Promise(resolve => {
    exec(command, { cwd: space.folder, timeout: HANG_MS }, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }),
    );
  });
}

async function undo(options: string, expectedCode = 0): Promise<string> {
  const { code, stdout, stderr } = await run(`raftkv undo ${options} ${since} --data data --apply`);
  assert.equal(code, expectedCode, stdout + stderr);
  return stdout;
}

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => prefix + at);
const setAll = (keys: readonly string[], value: string) =>
  store.send(['MSET', ...keys.flatMap(key => [key, value])]);
const valuesOf = async (keys: readonly string[]): Promise<unknown[]> => [
  ...new Set((await store.ask(['MGET', ...keys])) as unknown[]),
];

/** Runs `work` beside eight clients. Returns the number of their acknowledged writes. */
async function beside(
  wordsOf: (serial: number) => readonly string[],
  work: (more: () => Promise<true>) => Promise<void>,
): Promise<number> {
  let [serial, isLoaded] = [0, true];
  const load = Array.from({ length: 8 }, async () => {
    const client = await connectTo(store.port);
    while (isLoaded) await client.command(wordsOf(serial++));
    client.close();
  });
  const more = (enough = serial + 300) => eventually('more writes', async () => serial > enough || undefined);
  try {
    await work(more);
  } finally {
    isLoaded = false;
    await Promise.all(load);
  }
  return serial;
}

test('the manual: a FLUSHALL beside writers loses no acknowledged write', async () => {
  const [search = '', preview = '', apply = ''] = FLUSHALL;
  const count = await beside(
    serial => ['SET', `order:${serial}`, 'paid'],
    async more => {
      await more();
      await store.send('SET piped paid', 'FLUSHALL');
      await more();
    },
  );
  assert.ok(
    readdirSync(store.space.data, { recursive: true }).some(name => name.includes('history-snapshot')),
  );
  const [, place = ''] =
    /^(\d+\.\d+) {2}\S+ {2}FLUSHALL\n$/.exec((await run(`${search} ${since}`)).stdout) ?? [];
  const size = await store.ask('DBSIZE');
  const { stdout } = await run(preview.replace('4953.7', place));
  assert.match(
    stdout,
    /^restore \d+ keys:\n( {2}order:\d+\n){20} {2}… and \d+ more; --json lists all\nNothing was changed/m,
  );
  assert.equal(await store.ask('DBSIZE'), size);
  assert.equal((await run(apply.replace('4953.7', place))).code, 0);
  assert.deepEqual(await valuesOf([...numbered('order:', count), 'piped']), ['paid']);
  assert.equal(await store.ask('DBSIZE'), count + 1);

  const skipped = await run(`raftkv backup skipped.backup --data data --json --skip-entry ${place}`);
  assert.deepEqual(JSON.parse(skipped.stdout).skipped[0].commands, [['flushall']]);
  assert.match((await run('raftkv status')).stdout, /^undo can go back \d+[sm]/m);
});

test('the manual: a bad deploy beside good increments', async () => {
  const prices = numbered('price:', 30);
  await setAll(prices, 'good');
  const times: string[] = [];
  const markTime = async (): Promise<void> => {
    const [seconds, microseconds] = (await store.ask([
      'EVAL',
      "redis.call('SET', 'clock', 1) return redis.call('TIME')",
      '0',
    ])) as string[];
    const timeMs = 1_000 * Number(seconds) + Number(microseconds) / 1_000 + 1;
    times.push(new Date(timeMs).toISOString());
    await eventually('a later time', async () => Date.now() > timeMs + 100 || undefined);
  };
  const increments = await beside(
    serial => ['HINCRBY', 'billing', `customer${serial % 5}`, '1'],
    async () => {
      await markTime();
      for (const key of prices) await store.send(`SET ${key} bad`, `SET ${key}:junk bad`, 'INCR deploys');
      await markTime();
      const line = BAD_DEPLOY[0]?.replace('14:00', times[0] ?? '').replace('14:05', times[1] ?? '') ?? '';
      assert.match((await run(line)).stdout, /^restored 30 keys, deleted 30 keys$/m);
    },
  );
  const counts = (await store.ask('HVALS billing')) as string[];
  assert.equal(
    counts.reduce((sum, count) => sum + Number(count), 0),
    increments,
  );
  assert.deepEqual(
    [await valuesOf(prices), await store.send('KEYS *junk', 'GET deploys')],
    [['good'], [[], '30']],
  );
});

test('a bad deploy whose writes differ from the good ones only by their command', async () => {
  await store.ask('SET balance 100');
  await mistakeBegins();
  await store.send('SET balance 0', 'INCR visits', 'SET junk 1', 'INCR balance');
  assert.match(
    await undo('--match set', 1),
    /^ {2}balance {2}\(string: 3 bytes before, 1 byte now\)\n {4}\d+\.\d+ .* INCR balance\nNothing was changed/m,
  );
  assert.equal(await store.ask('GET junk'), '1');
  assert.match(await undo('--match set --keep-newer'), /\n--keep-newer has left out 1 key\.\n$/);
  assert.deepEqual(await store.ask('MGET balance visits junk'), ['1', '1', null]);
});

test('a pattern without a start changes nothing, and the plan offers the last command', async () => {
  await store.send('SET owner:42 ann', 'SELECT 3', 'HSET owner:7 name bob', 'SELECT 0', 'DEL owner:42');
  const line = "raftkv undo --match 'owner:*' --data data --apply";
  const { code, stdout } = await run(line);
  assert.equal(code, 1);
  const summary =
    'summary: 0 keys to restore, 1 to delete, 0 conflicts\n  by command: 1 SET, 1 HSET, 1 DEL\n  keys by database: 1 in db 3\n  keys by prefix: 1 owner:*\n';
  assert.equal(stdout.slice(0, summary.length), summary);
  assert.match(stdout, /--apply needs --since or ENTRY\.COMMAND/);
  const [, place] = /only the last one, add (\S+):\n.* DEL owner:42\n$/.exec(stdout) ?? [];
  assert.equal((await run(`${line} ${place}`)).code, 0);
  assert.deepEqual(await store.send('GET owner:42', 'SELECT 3', 'DBSIZE', 'SELECT 0'), [
    'ann',
    'OK',
    1,
    'OK',
  ]);
});

test('a start that may be mistyped reverts nothing that is older than an hour, and the refusal has the line to paste', async () => {
  const old = await ServedStore.start();
  const setClock = async (offset: string, isSet: (ageSeconds: number) => boolean): Promise<void> => {
    await old.ask(`CHAOS clock 0 ${offset}`);
    await eventually('the clock', async () => {
      const [, time] = await old.send('INCR tick', 'TIME');
      return isSet(Date.now() / 1000 - Number((time as string[])[0])) || undefined;
    });
  };
  const inOld = (line: string) => run(line, old);
  const line = (options: string) => `raftkv undo ${options} --data data --apply`;
  try {
    await setClock('-72000s', age => age > 70_000);
    const { index: before } = await old.next();
    await old.ask('INCR tick');
    const { index } = await old.next();
    await old.ask('MSET a:1 10 a:2 20 b:1 10 c:1 10');
    await setClock('0s', age => age < 60);
    await old.ask('SET a:2 0');
    const inOneHour = new Date(Date.now() + 3_600_000).toTimeString().slice(0, 5);
    const starts = [before, `${before}.30`, inOneHour].map(start => `--match 'a:*' --since ${start}`);
    let refusal = '';
    for (const options of [`--match 'b:*'`, String(index), ...starts]) {
      const { code, stdout, stderr } = await inOld(line(options));
      assert.equal(code, 1, options);
      assert.match(stdout + stderr, /is 20 h \d+ min old, so --apply needs a date/, options);
      refusal = stdout;
    }
    assert.deepEqual(await old.ask('MGET a:1 a:2 b:1 c:1'), ['10', '0', '10', '10']);
    const pasted = refusal.trimEnd().split('\n').at(-1)?.trim() ?? '';
    for (const certain of [pasted, line(`--match 'b:*' --since 21h`), line(`--match 'c:*' ${index}.1`)])
      assert.equal((await inOld(certain)).code, 0, certain);
    assert.equal(await old.ask('EXISTS a:1 a:2 b:1 c:1'), 0);
  } finally {
    await old.stop();
  }
});

test('--until includes the minute that it names', async () => {
  await store.ask('SET price 0');
  await undo(`--match price --until ${new Date().toISOString().slice(0, 16)}Z`);
  assert.equal(await store.ask('EXISTS price'), 0);
});

test('a spam filter that has learned again after a FLUSHALL is a conflict, and --overwrite counts the dropped writes', async () => {
  const learn = (mail: number) =>
    store.send('MULTI', 'HINCRBY learns spam 1', `HINCRBY token:${mail} S 1`, 'EXEC');
  for (let mail = 0; mail < 20; mail++) await learn(mail);
  await store.ask('FLUSHALL');
  for (const mail of [20, 21]) await learn(mail);
  assert.match(
    await undo('--match flushall', 1),
    /^ {2}learns .*\n( {4}.* MULTI; HINCRBY learns spam 1; .*\n){2}/m,
  );
  const said = await undo('--match flushall --overwrite');
  assert.match(said, /^restored 21 keys, deleted 0 keys, dropped 2 later writes$/m);
  assert.deepEqual(await store.send('HGET learns spam', 'DBSIZE'), ['20', 23]);
  const options = /^To undo this undo, use (.*)$/m.exec(said)?.[1] ?? '';
  assert.equal((await run(`raftkv undo ${options} --data data --apply`)).code, 0);
  assert.deepEqual(await store.send('HGET learns spam', 'DBSIZE'), ['2', 3]);
});

test('BullMQ jobs that were added after a FLUSHALL are conflicts', async () => {
  const queue = new Queue('mail', { connection: { host: '127.0.0.1', port: store.port } });
  try {
    await queue.addBulk(numbered('old', 50).map(name => ({ name, data: {} })));
    await store.ask('FLUSHALL');
    await queue.addBulk(numbered('new', 5).map(name => ({ name, data: {} })));
  } finally {
    await queue.close();
  }
  const { conflicts, restore } = JSON.parse(await undo('--match flushall --json', 1));
  const named = conflicts.map(({ key }: { key: string }) => key);
  for (const key of ['id', 'wait', '1', '5']) assert.ok(named.includes(`bull:mail:${key}`), key);
  assert.ok(restore.length >= 45);
  assert.equal(await store.ask('LLEN bull:mail:wait'), 5);
});

test('an XTRIM returns the entries, or names the consumer that has read since', async () => {
  const entries = numbered('1-', 9).slice(1);
  for (const key of ['idle', 'busy'])
    await store.send(
      ...entries.map(id => `XADD ${key} ${id} f v`),
      `XGROUP CREATE ${key} g 0`,
      `XTRIM ${key} MAXLEN 2`,
    );
  await store.ask('XREADGROUP GROUP g ann STREAMS busy >');
  assert.match(
    await undo('--match xtrim --keep-newer'),
    /^ {2}busy {2}\(stream: 8 entries before, 2 entries now\)\n {4}.* XREADGROUP GROUP g ann/m,
  );
  assert.deepEqual(await store.send('XLEN idle', 'XPENDING idle g - + 10', 'XLEN busy'), [8, [], 2]);
});

test('a wrong EXPIRE: the expired keys return, and the others lose their TTL', async () => {
  const keys = numbered('user:', 50);
  await setAll(keys, 'kept');
  await store.send(...keys.map((key, at) => `PEXPIRE ${key} ${at < 25 ? 1 : 3_600_000}`));
  await eventually('the expiry', async () => (await store.ask(['EXISTS', ...keys])) === 25 || undefined);
  await undo('--match pexpire');
  assert.deepEqual([...new Set(await store.send(...keys.map(key => `TTL ${key}`)))], [-1]);
});

test('a key finds the script that has deleted it without naming it, and texts stay text', async () => {
  const keys = [...numbered('cart:', 50), 'cart:\x1b[2J\n'];
  await setAll(keys, 'full');
  await mistakeBegins();
  await store.ask([
    'EVAL',
    "for _, key in ipairs(redis.call('KEYS', 'cart:*')) do redis.call('DEL', key) end",
    '0',
  ]);
  const { stdout } = await run(`raftkv undo --match 'cart:?[[]*' ${since} --data data`);
  assert.match(stdout, /^restore 1 key:\n {2}cart:\\x1b\[2J\\n$/m);
  await undo(/^ {2}(\d+\.\d+) .* EVAL /m.exec(stdout)?.[1] ?? '');
  assert.deepEqual(await valuesOf(keys), ['full']);
});

test('a FLUSHDB is undone in its database alone, also by migrate', async () => {
  await store.send(
    'SET session 1',
    'SELECT 3',
    'MSET page html other html',
    'FLUSHDB',
    'SELECT 0',
    'DEL session',
  );
  const [place] = (await run(`raftkv inspect data --log --match flushdb ${since}`)).stdout.split(' ');
  await run(`raftkv backup before.backup --data data --before ${place}`);
  await store.send('SELECT 3', 'SET other new', 'SELECT 0');
  const migrate = (database: number, more = '') =>
    run(`raftkv migrate before.backup redis://127.0.0.1:${store.port}/${database} --match '*' ${more}`);
  const { code, stdout } = await migrate(3);
  assert.deepEqual(
    [code, stdout.split('\n').slice(-3)],
    [1, ['the copy is incomplete: 1 of them differs from the source:', '  other', '']],
  );
  assert.match((await migrate(3, '--overwrite')).stdout, /^replaced 1 key .*:\n {2}other$/m);
  assert.match((await migrate(2)).stderr, /has no keys in database 2, only in 0, 3/);
  await store.send('SELECT 3', 'FLUSHDB', 'SELECT 0');
  await undo('--match flushdb --overwrite');
  assert.deepEqual(await store.send('DBSIZE', 'SELECT 3', 'MGET page other', 'SELECT 0'), [
    0,
    'OK',
    ['html', 'html'],
    'OK',
  ]);
});

test('without a history, BGREWRITEAOF removes a deleted value from all nodes of the host, and the metric says so', async () => {
  const metricsPort = await freePorts(1);
  const bare = await ServedStore.start([
    'history_mb: 0',
    'num_of_nodes_in_each_aws: 3',
    `metrics_port: ${metricsPort}`,
  ]);
  const holders = (): readonly string[] =>
    readdirSync(bare.space.data, { recursive: true, withFileTypes: true })
      .filter(file => file.isFile() && /^(wal|snapshot|history)/.test(file.name))
      .map(file => join(file.parentPath, file.name))
      .filter(path => readFileSync(path).includes('SECRET'));
  try {
    await bare.ask('SET card SECRET');
    await eventually('three copies', async () => holders().length === 3 || undefined);
    const deletedAtMs = Date.now();
    await bare.send('DEL card', 'BGREWRITEAOF');
    assert.deepEqual(holders(), []);
    await eventually('the metric', async () => {
      const metrics = await (await fetch(`http://localhost:${metricsPort}/metrics`)).text();
      const seconds = [...metrics.matchAll(/^raftkv_history_seconds\S* (.*)/gm)].map(([, value]) =>
        Number(value),
      );
      return seconds.some(each => each * 1_000 < Date.now() - deletedAtMs) || undefined;
    });
  } finally {
    await bare.stop();
  }
});

test('a mistyped command names the cause', async () => {
  const missing = 'no-folder/missing.backup';
  assert.match(raftkv('inspect', missing).stderr, /missing\.backup does not exist/);
  assert.match(raftkv('inspect', '.', '--since', '1m').stderr, /--since needs --log/);
  assert.match(raftkv('backup', missing, '--before', '5').stderr, /--before needs --data/);
  assert.match(raftkv('backup', missing, '--before', '2999-01-01T00:00').stderr, /it is only 20/);
  await store.send('SET a 1', 'SET b 1');
  const { index } = await store.next();
  const other = await ServedStore.start();
  try {
    for (const [options, cause] of [
      ['--since 1m', /name the mistake/],
      ['--match a --since 1m --until 2m', /--until \S+ is before --since/],
      ['--match nothing', /no command has changed a matching key/],
      [`${index - 1}.9`, /the log has no command \d+\.9/],
      [`${index - 1}`, /2 commands of entry \d+ have changed keys/],
      [`${index + 99}.1`, /the history of this host has entries 1–/],
      [`--match a --apply --port ${other.port}`, /does not belong to the cluster of the data directory/],
    ] as const) {
      const { code, stderr } = await run(`raftkv undo ${options} --data data`);
      assert.match(stderr, cause);
      assert.notEqual(code, 0);
    }
  } finally {
    await other.stop();
  }
});

test.run();
