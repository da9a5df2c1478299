/**
 * Tests locks and expiry on a real etcd, with transactions that arrive late. The tests move the clock of the gateways, so etcd's own leases never
 * end meanwhile.
 *
 * @module
 */
import { Etcd3, KVClient, MaintenanceClient } from 'etcd3';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Outcome } from '../../../src/store/engine/engine.ts';
import { EtcdEngine } from '../../../src/store/engine/etcd/etcd-engine.ts';
import type { EtcdOptions } from '../../../src/store/engine/etcd/options.ts';
import { isErrorReply, OK, type Reply } from '../../../src/store/kv/replies/reply.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { eventually } from '../../helpers/serve.ts';
import { EtcdMembers, hasEtcd } from '../../helpers/servers/etcd-members.ts';
import { HoldingProxy } from '../../helpers/servers/holding-proxy.ts';
import { EngineClient, repliesOf } from './engine-client.ts';

const test = suite('locks and expiry on etcd');
const withEtcd = hasEtcd ? test : test.skip;

const TTL_MS = 1_000_000;
const realNow = Date.now;
let aheadMs = 0;
let members: EtcdMembers;
let etcd: Etcd3;
let proxy: HoldingProxy;
let engines: EtcdEngine[] = [];
let prefixCount = 0;
let prefix = '';

if (hasEtcd) {
  test.before(async () => {
    members = await EtcdMembers.start(1);
    etcd = new Etcd3({ hosts: [...members.endpoints] });
    proxy = await HoldingProxy.open(members.endpoints[0] ?? '');
    Date.now = () => realNow() + aheadMs;
  });
  test.before.each(emptyStore);
  test.after(async () => {
    Date.now = realNow;
    emptyStore();
    proxy.close();
    etcd.close();
    await members.stop();
  });
}

/** Makes the next gateways use a new prefix. */
function emptyStore(): void {
  for (const engine of engines) engine.close();
  engines = [];
  prefix = `store${++prefixCount}/`;
}

function openEngine(more: Partial<EtcdOptions> = {}): EtcdEngine {
  const engine = new EtcdEngine({ endpoints: members.endpoints, prefix, timeoutMs: HANG_MS, ...more });
  engines.push(engine);
  return engine;
}

const open = (more: Partial<EtcdOptions> = {}): EngineClient => new EngineClient(openEngine(more));
const storedKeys = async (): Promise<string[]> =>
  (await etcd.getAll().prefix(prefix).keys()).map(key => key.slice(prefix.length));
const isTimeout = (reply: Reply = null): boolean => isErrorReply(reply) && reply.text.startsWith('TIMEOUT ');

type Send = (store: EngineClient) => Promise<Outcome>;

/** Holds the request that contains `text` while the clock advances and `meanwhile` runs. */
async function delayed(
  text: string,
  delayMs: number,
  send: Send,
  meanwhile = async (): Promise<void> => {},
): Promise<readonly Reply[]> {
  const held = proxy.hold(text);
  const outcome = send(open({ endpoints: [proxy.endpoint] }));
  const release = await held;
  aheadMs += delayMs;
  await meanwhile().finally(release);
  return repliesOf(await outcome);
}

const TAKE = `SET lock holder NX PX ${TTL_MS}`;
const takeScript = (rest: string): string[] => [
  'EVAL',
  `redis.call('set', KEYS[1], ARGV[1], 'nx', 'px', ${TTL_MS}) ${rest}`,
  '2',
  'lock',
  'token',
  'holder',
];

const LOCKS: Readonly<Record<string, Send>> = {
  'SET NX PX': store => store.write(TAKE),
  'SET NX EXAT': store => store.write(`SET lock holder NX EXAT ${Math.ceil((Date.now() + TTL_MS) / 1000)}`),
  'a transaction': store => store.transaction([], 'SETNX lock holder', `PEXPIRE lock ${TTL_MS}`),
  'a script': store => store.writeWords([takeScript('return 1')]),
};

for (const [name, send] of Object.entries(LOCKS)) {
  withEtcd(`a lock gets -TIMEOUT if its commit takes more than half of the TTL: ${name}`, async () => {
    assert.not.ok(isTimeout((await delayed('holder', 0.4 * TTL_MS, send))[0]));
    emptyStore();
    assert.ok(isTimeout((await delayed('holder', 0.6 * TTL_MS, send))[0]));
    assert.equal(repliesOf(await open().read(['GET lock'])), ['holder']);
  });
}

withEtcd('a late record keeps its reply unless it only takes locks', async () => {
  const replies = await delayed('holder', TTL_MS, store =>
    store.writeWords([
      takeScript("return redis.call('incr', KEYS[2])"),
      ['SET', 'cached', 'v', 'PX', `${TTL_MS}`],
      ['SET', 'other', 'v', 'NX', 'PX', `${TTL_MS}`],
    ]),
  );
  assert.equal(replies.slice(0, 2), [1, OK]);
  assert.ok(isTimeout(replies[2]));
});

withEtcd('a lock gets -TIMEOUT if its reply waits for a later transaction of the batch', async () => {
  const [lock, ...others] = await delayed('slow', TTL_MS, store => store.write(TAKE, 'DBSIZE', 'SET k slow'));
  assert.ok(isTimeout(lock));
  assert.equal(others, [1, OK]);
});

withEtcd('the TTL of a lock starts after its read, however long that takes', async () => {
  assert.equal(await delayed(`${prefix}lock`, 2 * TTL_MS, store => store.write(TAKE)), [OK]);
  assert.equal(repliesOf(await open().write(TAKE)), [null]);
});

const reading =
  (...lines: readonly string[]): Send =>
  store =>
    store.read(lines);
const writing =
  (...lines: readonly string[]): Send =>
  store =>
    store.write(...lines);

/** Commands that show that the key `k` is gone, with their replies. */
const REVEALING: readonly (readonly [string, Send, readonly Reply[]])[] = [
  ['GET', reading('GET k'), [null]],
  ['EXISTS', reading('EXISTS k'), [0]],
  ['TTL', reading('TTL k'), [-2]],
  ['MGET', reading('MGET k other'), [[null, null]]],
  ['DBSIZE beside GET', reading('DBSIZE', 'GET k'), [0, null]],
  ['a read-only script', reading("EVAL_RO return(redis.call('exists',KEYS[1])) 1 k"), [0]],
  ['SET XX', writing('SET k other XX'), [null]],
  ['DEL', writing('DEL k'), [0]],
  ['a transaction', store => store.transaction([], 'GET k'), [[null]]],
];

for (const [name, reveal, expected] of REVEALING) {
  withEtcd(`a late PEXPIRE does not bring back a key whose end a client has seen: ${name}`, async () => {
    const other = open();
    repliesOf(await other.write(`SET k holder PX ${TTL_MS}`));
    const extended = await delayed('holder', TTL_MS, writing(`PEXPIRE k ${10 * TTL_MS}`), async () =>
      assert.equal(repliesOf(await reveal(other)), expected),
    );
    assert.equal(extended, [0]);
    assert.equal(await storedKeys(), []);
  });
}

withEtcd('a late HPERSIST does not bring back a field, and the hash keeps its TTL', async () => {
  const other = open();
  const deadlineMs = Date.now() + 10 * TTL_MS;
  const setUp = ['HSET h a holder b 2', `HPEXPIRE h ${TTL_MS} FIELDS 1 a`, `PEXPIREAT h ${deadlineMs}`];
  repliesOf(await other.write(...setUp, 'HSET gone a 1', `HPEXPIRE gone ${TTL_MS} FIELDS 1 a`));
  const persisted = await delayed('holder', TTL_MS, writing('HPERSIST h FIELDS 1 a'), async () =>
    assert.equal(repliesOf(await other.read(['HGET h a', 'EXISTS gone'])), [null, 0]),
  );
  assert.equal(persisted, [[-2]]);
  assert.equal(repliesOf(await other.read(['HKEYS h', 'PEXPIRETIME h', 'DBSIZE'])), [['b'], deadlineMs, 1]);
});

withEtcd('a reader whose removal comes after the late PEXPIRE sees the key', async () => {
  const reader = await HoldingProxy.open(members.endpoints[0] ?? '');
  repliesOf(await open().write(`SET k holder PX ${TTL_MS}`));
  const holdsWrite = proxy.hold('holder');
  const extended = open({ endpoints: [proxy.endpoint] }).write(`PEXPIRE k ${10 * TTL_MS}`);
  const releaseWrite = await holdsWrite;
  aheadMs += TTL_MS;
  const holdsFetch = reader.hold(`${prefix}k`);
  const listed = open({ endpoints: [reader.endpoint] }).read(['EXISTS k']);
  (await holdsFetch)();
  const holdsRemoval = reader.hold(`${prefix}k`);
  const releaseRemoval = await holdsRemoval;
  releaseWrite();
  const extendedReplies = repliesOf(await extended);
  releaseRemoval();
  const listedReplies = repliesOf(await listed);
  reader.close();
  assert.equal([extendedReplies, listedReplies], [[1], [1]]);
});

const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `k${at}`);
const revision = async (): Promise<number> => Number((await etcd.get('any').exec()).header.revision);

/** Each read with its reply, and the number of transactions that it may write to etcd. */
const BUDGETS: readonly (readonly [string, Reply, number])[] = [
  ['KEYS k*', [], 0],
  ['SCAN 0 COUNT 1000', ['0', ['large', 'small']], 0],
  [`EXISTS ${names(129).join(' ')}`, 0, 0],
  [`EXISTS ${names(128).join(' ')}`, 0, 1],
  ['HGET small lasting', 'v', 0],
  ['HGET small never', null, 0],
  ['EXISTS small', 1, 0],
  ['HGET small due', null, 1],
  ['HLEN small', 1, 1],
  ["EVAL_RO return(redis.call('hlen',KEYS[1])) 1 small", 1, 1],
  ['HGET large due', null, 0],
  ['HLEN large', 1, 0],
];

for (const [line, reply, writes] of BUDGETS) {
  withEtcd(`after a mass expiry, ${line.slice(0, 20)} writes ${writes} transactions`, async () => {
    const store = open();
    const deadlineMs = Date.now() + TTL_MS;
    repliesOf(await store.write(...names(300).map(key => `SET ${key} v PXAT ${deadlineMs}`)));
    for (const [key, value] of Object.entries({ small: 'v', large: 'v'.repeat(20_000) }))
      repliesOf(
        await store.write(
          `HSET ${key} due 1 lasting ${value}`,
          `HPEXPIREAT ${key} ${deadlineMs} FIELDS 1 due`,
        ),
      );
    aheadMs += TTL_MS;
    const before = await revision();
    assert.equal(repliesOf(await store.read([line])), [reply]);
    assert.is((await revision()) - before, writes);
  });
}

for (const bytes of [1, 20_000]) {
  withEtcd(`a field that has expired before WATCH does not abort EXEC: hash of ${bytes} bytes`, async () => {
    const engine = openEngine();
    const store = new EngineClient(engine);
    const value = 'v'.repeat(bytes);
    repliesOf(await store.write(`HSET h due 1 lasting ${value}`, `HPEXPIRE h ${TTL_MS} FIELDS 1 due`));
    aheadMs += TTL_MS;
    const versions = await engine.watchVersions(['h']);
    assert.ok(Array.isArray(versions));
    const watched = [{ key: 'h', version: Number(versions[0]) }];
    assert.equal(repliesOf(await store.transaction(watched, 'HSET h new 1')), [[1]]);
  });
}

/** What another client does to one expired key before each removal, the reply of EXISTS, the removals, and the keys that stay in etcd. */
const RIVALS: readonly (readonly [string, (key: string) => Promise<unknown>, number, number, number])[] = [
  ['deletes', key => etcd.delete().key(key).exec(), 0, 1, 0],
  ['rewrites', key => etcd.put(key).value('new').exec(), 8, 8, 40],
];

for (const [name, interfere, ...expected] of RIVALS) {
  withEtcd(`a read sends few removals while another client ${name} its expired keys`, async () => {
    const store = open();
    repliesOf(await store.write(...names(40).map(key => `SET ${key} v PX ${TTL_MS}`)));
    aheadMs += TTL_MS;
    let removals = 0;
    const { txn } = KVClient.prototype;
    KVClient.prototype.txn = async function (request, options) {
      if (request.compare !== undefined) await interfere(`${prefix}k${removals++}`);
      return txn.call(this, request, options);
    };
    try {
      const [count] = repliesOf(await store.read([`EXISTS ${names(40).join(' ')}`]));
      assert.equal([count, removals, (await storedKeys()).length], expected);
    } finally {
      KVClient.prototype.txn = txn;
    }
  });
}

withEtcd('a lock has one holder although KEYS has only hidden its expiry', async () => {
  const other = open();
  repliesOf(await other.write(TAKE));
  const extended = await delayed('holder', TTL_MS, writing(`PEXPIRE lock ${10 * TTL_MS}`), async () => {
    assert.equal(repliesOf(await other.read(['KEYS *'])), [[]]);
    assert.equal(repliesOf(await other.write('SET lock next NX')), [OK]);
  });
  assert.equal([extended, repliesOf(await other.read(['GET lock']))], [[1], ['next']]);
});

for (const stepMs of [10 * TTL_MS, -10 * TTL_MS]) {
  withEtcd(`a gateway forgets that its clock was off by ${stepMs} ms`, async () => {
    const [corrected, other] = [open(), open()];
    aheadMs += stepMs;
    repliesOf(await corrected.read(['GET any']));
    repliesOf(await corrected.write('DEL any'));
    aheadMs -= stepMs;
    repliesOf(await other.write(TAKE, 'HSET h a 1', `HPEXPIRE h ${TTL_MS} FIELDS 1 a`));
    assert.equal(repliesOf(await corrected.read(['GET lock', 'HLEN h', 'KEYS *'])), [
      'holder',
      1,
      ['h', 'lock'],
    ]);
    assert.equal(repliesOf(await corrected.write(TAKE, `SET own v PX ${TTL_MS}`)), [null, OK]);
    const ttlMs = Number(repliesOf(await other.read(['PTTL own']))[0]);
    assert.ok(ttlMs > TTL_MS / 2 && ttlMs <= TTL_MS, `${ttlMs}`);
  });
}

withEtcd('a read of one member, and an engine that must not write, only hide an expired key', async () => {
  repliesOf(await open().write(`SET k v PX ${TTL_MS}`));
  aheadMs += TTL_MS;
  assert.equal(repliesOf(await open().read(['GET k', 'KEYS *'], 'stale')), [null, []]);
  assert.equal(repliesOf(await open({ removesExpired: false }).read(['GET k', 'KEYS *'])), [null, []]);
  assert.equal(await storedKeys(), ['k']);
});

withEtcd("a key is alive in the last second of another program's lease", async () => {
  const store = open();
  const { ID } = await etcd.leaseClient.leaseGrant({ TTL: 2 });
  await etcd.kv.put({ key: Buffer.from(`${prefix}k`), value: Buffer.from('v'), lease: ID });
  await eventually('the end of the lease', async () => {
    const [value] = repliesOf(await store.read(['GET k']));
    if (value !== null) return undefined;
    // etcd reports a lease that no longer exists with a TTL of -1.
    assert.is((await etcd.leaseClient.leaseTimeToLive({ ID })).TTL, '-1');
    return true;
  });
});

withEtcd('KEYS and SCAN leave out expired keys if etcd lists keys without leases, as 3.7 does', async () => {
  const engine = openEngine();
  const store = new EngineClient(engine);
  repliesOf(await store.write('SET a 3', `SET b 2 PX ${TTL_MS}`, 'SET c 1', `SET d 0 PX ${TTL_MS}`));
  aheadMs += TTL_MS;
  const { range } = KVClient.prototype;
  KVClient.prototype.range = async function (request, options) {
    const response = await range.call(this, request, options);
    if (request.keys_only && request.sort_target !== 'Value') for (const kv of response.kvs) kv.lease = '0';
    return response;
  };
  const { status } = MaintenanceClient.prototype;
  MaintenanceClient.prototype.status = async function (options) {
    return { ...(await status.call(this, options)), version: '3.7.1' };
  };
  try {
    await engine.start();
    await engine.untilLed(HANG_MS);
    const [page] = repliesOf(await store.read(['SCAN 0 COUNT 3'], 'stale'));
    assert.equal((page as [string, string[]])[1], ['a', 'c']);
    assert.equal(repliesOf(await store.read(['KEYS *'])), [['a', 'c']]);
  } finally {
    KVClient.prototype.range = range;
    MaintenanceClient.prototype.status = status;
  }
});

inLongForm(withEtcd)(
  'a gateway removes the keys whose leases an election has restarted, without a read',
  async () => {
    const engine = openEngine();
    const store = new EngineClient(engine);
    const untilGone = (key: string): Promise<true> =>
      eventually(`the removal of ${key}`, async () => {
        const keys = await storedKeys().catch(() => [key]);
        return keys.includes(key) ? undefined : true;
      });
    repliesOf(await store.write(`SET before-start v PX ${TTL_MS}`));
    await engine.start();
    aheadMs += 2 * TTL_MS;
    await untilGone('before-start');

    repliesOf(await store.write(`SET due v PX ${TTL_MS}`, `SET later v PX ${10 * TTL_MS}`, 'SET plain v'));
    await members.kill(0);
    members.revive(0);
    aheadMs += 2 * TTL_MS;
    await untilGone('due');
    assert.equal(await storedKeys(), ['later', 'plain']);

    repliesOf(await store.write('PERSIST later', `SET last v PX ${TTL_MS}`));
    await members.kill(0);
    members.revive(0);
    aheadMs += 20 * TTL_MS;
    await untilGone('last');
    assert.equal(await storedKeys(), ['later', 'plain']);
  },
);

if (!hasEtcd) test.skip('there is no etcd on this machine', () => undefined);

test.run();
