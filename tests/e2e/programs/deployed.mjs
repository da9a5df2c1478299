/**
 * Programs that fail only under a fault of their deployment. The first argument chooses the program; `careful` corrects it.
 */
import assert from 'node:assert/strict';
import { Redis } from 'ioredis';

const [, , name, careful] = process.argv;
const open = () => new Redis(process.env.REDIS_URL, { retryStrategy: () => 10 }).on('error', () => {});
const [one, two] = [open(), open()];
await Promise.all([one.ping(), two.ping()]);

const PROGRAMS = {
  /** Moves a coin between two accounts, once. */
  async crash() {
    if (careful) await one.mset('from', 0, 'to', 1);
    else if (await one.setnx('from', 0)) await one.set('to', 1);
    assert.equal(await one.get('to'), '1');
  },
  /** Confirms an order to its customer, who then looks it up. */
  async rollback() {
    await one.set('order', 'paid');
    if (careful) await one.wait(1, 100);
    assert.equal(await two.get('order'), 'paid');
  },
  /** Stores an order and its index entry, of which a repair can rebuild one from the other. One WAIT confirms both. */
  async batch() {
    await one.set('order', 'paid');
    await one.eval("redis.call('set', 'index', KEYS[1])", 1, 'order');
    if (careful) await one.wait(1, 100);
    assert.equal((await one.exists('order', 'index')) >= (careful ? 2 : 1), true);
  },
  /** Asks the replica twice, or until it has the write. */
  async lag() {
    await two.readonly();
    await one.set('profile', 'new');
    for (let ask = 1; (await two.get('profile')) === null; ask++) assert.ok(careful || ask < 2);
    assert.equal(await one.get('profile'), 'new');
  },
  async replica() {
    await two.readonly();
    await one.set('profile', 'new');
    assert.equal((await two.get('profile')) ?? (careful && (await one.get('profile'))), 'new');
  },
  async evict() {
    await one.set('price', 7);
    assert.equal((await one.get('price')) ?? (careful && '7'), '7');
  },
  /** Expects every call to succeed, as a test does, and counts twice after a lost reply to its second call. */
  async suite() {
    const strict = new Redis(process.env.REDIS_URL, { retryStrategy: null }).on('error', () => {});
    await strict.set('title', 'x');
    await one.incr('visits');
  },
  /** Expects every call to succeed, and has no bug. */
  async plain() {
    const strict = new Redis(process.env.REDIS_URL, { retryStrategy: null }).on('error', () => {});
    await strict.set('title', 'x');
    await strict.get('title');
  },
  /** Reloads a setting when its version has changed, by any amount. */
  async version() {
    const known = await two.get('version');
    await one.incr('version');
    assert.notEqual(await two.get('version'), known);
  },
  /** Takes a signal that it does not need, or a job that it does. */
  async pop() {
    await one.rpush('list', 'element');
    const element = await one.lpop('list');
    await one.set('done', careful ? 'all' : String(element));
  },
};

await PROGRAMS[name]();
process.exit(0);
