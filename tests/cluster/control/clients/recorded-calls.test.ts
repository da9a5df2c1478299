/**
 * Tests that the record of calls contains the outcome of each call and the reply that the client received.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type Cluster, type RecordedCall, type RecordedEvent, startCluster } from '../../../../src/index.ts';
import { HANG_MS, PATIENTLY } from '../../../helpers/hang-limit.ts';
import { STABLE_ELECTIONS } from '../../../helpers/stable-elections.ts';
import { encode, RawClient } from '../../gateway/helpers.ts';

const test = suite('recorded calls');
let cluster: Cluster;
let port: number;

test.before(async () => {
  cluster = await startCluster({ nodes: 3, seed: 3, config: { ...STABLE_ELECTIONS, rpcTimeoutMs: 30_000 } });
});
test.before.each(async () => {
  await cluster.execute('revive all');
  const leader = await cluster.waitForLeader(PATIENTLY);
  port = (await cluster.status()).nodes[leader]?.port ?? 0;
});
test.after(() => cluster.stop());

const isCall = (event: RecordedEvent): event is RecordedCall => event.kind === 'call';

const pipeline = (...commands: readonly string[]): string =>
  commands.map(command => encode(command.split(' '))).join('');

/** Waits until the recorded events meet the condition. */
async function recorded(
  isThere: (events: readonly RecordedEvent[]) => boolean,
): Promise<readonly RecordedEvent[]> {
  const endMs = performance.now() + HANG_MS;
  for (;;) {
    const events = await cluster.clients.calls();
    if (isThere(events)) return events;
    if (performance.now() > endMs) throw new Error(`recorded: ${JSON.stringify(events)}`);
    await new Promise(resolve => setTimeout(resolve, 5));
  }
}

const summary = (events: readonly RecordedEvent[]): readonly string[] =>
  events.map(event =>
    isCall(event)
      ? `${event.args.join(' ')}: ${event.outcome}, told ${event.told}`
      : `${event.kind}${event.by === undefined ? '' : ` by ${event.by}`}`,
  );

test('each call has its outcome and its answer, in the order of the connection', async () => {
  await cluster.clients.record();
  const client = await RawClient.open(port);
  client.send(pipeline('client setname worker', 'set n 1', 'incr n', 'lpush n x', 'nonsense', 'get n'));
  client.send(pipeline('multi', 'incr n', 'exec', 'auth secret', 'subscribe news'));
  await recorded(events => events.length === 12);
  client.close();
  const events = await recorded(all => all.at(-1)?.kind === 'closed');
  assert.equal(summary(events), [
    'opened',
    'client setname worker: done, told OK',
    'set n 1: done, told OK',
    'incr n: done, told (integer) 2',
    'lpush n x: done, told (error) WRONGTYPE Operation against a key holding the wrong kind of value',
    "nonsense: refused, told (error) ERR unknown command 'nonsense'",
    'get n: done, told "2"',
    'multi: done, told OK',
    'incr n: queued, told QUEUED',
    'exec: done, told [(integer) 3]',
    'auth: refused, told (error) ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
    'subscribe news: done, told OK',
    'closed by client',
  ]);
  const calls = events.filter(isCall);
  assert.equal([...new Set(events.map(({ connection }) => connection))].length, 1);
  assert.ok(calls.slice(1).every(({ clientName }) => clientName === 'worker'));
  assert.equal(calls[2]?.lengths, [4, 1]);
  assert.ok((calls[2]?.index ?? 0) > 0);
});

test('what a fault did is told: executed and not told, or never executed', async () => {
  await cluster.clients.record();
  const lost = await cluster.clients.loseReply({ command: 'lpush', next: 1 });
  const dropped = await cluster.clients.loseCommand({ command: 'set', next: 1 });
  const refused = await cluster.clients.refuse({ command: 'get', next: 1, code: 'READONLY' });
  const timedOut = await cluster.clients.refuse({ command: 'incr', next: 1, code: 'TIMEOUT' });
  const [one, other] = [await RawClient.open(port), await RawClient.open(port)];
  one.send(pipeline('get a', 'incr b', 'lpush jobs x'));
  other.send(pipeline('set k v'));
  const events = await recorded(all => all.filter(isCall).filter(({ fault }) => fault !== null).length === 4);
  const calls = events.filter(isCall);
  const find = (name: string) => calls.find(({ args }) => args[0] === name);
  const shown = ['get', 'incr', 'lpush', 'set'].map(name => {
    const { outcome, told, fault } = find(name) ?? {};
    return [name, outcome, told?.slice(0, 16) ?? null, fault];
  });
  assert.equal(shown, [
    ['get', 'refused', '(error) READONLY', refused],
    ['incr', 'done', '(error) TIMEOUT ', timedOut],
    ['lpush', 'done', null, lost],
    ['set', 'not-executed', null, dropped],
  ]);
  await cluster.waitFor(status => {
    const texts = status.events.map(({ text }) => text.replace(/[\d.]+:\d+/, 'A'));
    const due = ['the reply to lpush jobs is lost', 'set k is lost', 'get a is answered with READONLY'];
    return due.every(text => texts.includes(`client A: ${text}`));
  }, PATIENTLY);
  await cluster.clients.heal();
  const ended = await recorded(all => all.filter(({ kind }) => kind === 'closed').length === 2);
  assert.equal(summary(ended.slice(-2)), ['closed by fault', 'closed by fault']);
});

test('a transaction whose watched key has changed was not executed', async () => {
  await cluster.clients.record();
  const [one, other] = [await RawClient.open(port), await RawClient.open(port)];
  const send = async (client: RawClient, commands: readonly string[], last: string): Promise<void> => {
    client.send(pipeline(...commands));
    await recorded(all => summary(all).includes(last));
  };
  await send(one, ['watch stock'], 'watch stock: done, told OK');
  await send(other, ['set stock 1'], 'set stock 1: done, told OK');
  await send(one, ['multi', 'set stock 2', 'exec'], 'exec: refused, told (nil)');
  one.close();
  other.close();
});

test('of a killed node it is known what was asked, and that nobody was told', async () => {
  await cluster.clients.record();
  const leader = await cluster.waitForLeader(PATIENTLY);
  const client = await RawClient.open(port);
  client.send(pipeline('set before 1'));
  await recorded(all => summary(all).includes('set before 1: done, told OK'));
  // Nothing can be committed, so the command stays in flight.
  await cluster.isolate(leader);
  client.send(pipeline('set after 1'));
  await recorded(all => all.filter(isCall).length === 2);
  await cluster.kill(leader);
  await cluster.heal();
  const events = await recorded(all => all.at(-1)?.kind === 'closed');
  assert.equal(summary(events).slice(-2), ['set after 1: unknown, told null', 'closed by node']);
});

test('who is not let in is on record, too', async () => {
  await cluster.clients.refuseConnections();
  await cluster.clients.record();
  const client = await RawClient.open(port);
  const events = await recorded(all => all.length === 2);
  assert.equal(summary(events), ['opened', 'closed by fault']);
  client.close();
  await cluster.clients.heal();
});

test('faults stay when a node restarts', async () => {
  await cluster.clients.refuse({ command: 'ping', code: 'LOADING' });
  await cluster.execute('restart 0');
  const client = await RawClient.open((await cluster.status()).nodes[0]?.port ?? 0);
  client.command('ping');
  await client.expect('-LOADING ');
  client.close();
  await cluster.clients.heal();
});

test('without a record there is nothing to read, and that is said', async () => {
  const other = await startCluster({ nodes: 1 });
  await other.clients.calls().then(
    () => assert.unreachable(),
    error => assert.is(error.message, 'no calls are being recorded'),
  );
  await other.clients.loseReply({ command: 'lpsh' }).then(
    () => assert.unreachable(),
    error => assert.match(error.message, /expected a Redis command, found lpsh/),
  );
  await other.clients.loseReply({ command: 'lpush', next: 0 }).then(
    () => assert.unreachable(),
    error => assert.is(error.code, 'bad-value'),
  );
  await other.stop();
});

test.run();
