/**
 * Tests the error contract of a real cluster during kills, freezes, cuts, lost messages, lost replies and snapshots. Acknowledged commands
 * are executed exactly once, commands that failed with certainty never, and commands with an unknown outcome at most once.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientError } from '../../../src/base/client/client-error.ts';
import { ClusterClient } from '../../../src/base/client/cluster-client.ts';
import { type ClientConnection, type CommandOutcome, connect } from '../../../src/base/client/connection.ts';
import { plain } from '../../../src/base/client/reply.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { isLongOrSearch } from '../../helpers/long-form.ts';
import { eventually } from '../../helpers/serve.ts';
import type { FaultyProxy } from '../../helpers/servers/faulty-proxy.ts';
import { openSession } from '../../helpers/session-client.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { withTorment } from './torment.ts';

const SECONDS = 3;
const SEED = testSeed();
const test = suite(`error contract, seed ${SEED}`);

/** Number of keys that share the tokens, so that no value reaches its size limit. */
const KEYS = 16;
const PIPELINE = 8;
const TOKEN = /<[\w.]+>/g;

type Told = CommandOutcome['kind'];

/** The outcome of each token for one writer. The tokens of transactions are written to two keys. */
interface Ledger {
  readonly single: Map<string, Told>;
  readonly double: Map<string, Told>;
}

const keyOf = (token: string): string => `tokens:${(token.length * 7 + token.charCodeAt(2)) % KEYS}`;

/** Sends APPENDs and transactions with unique tokens through one node, in bursts and without retries. */
async function writer(
  proxy: FaultyProxy,
  name: string,
  ledger: Ledger,
  isOver: () => boolean,
): Promise<void> {
  let connection: ClientConnection | null = null;
  for (let round = 0; !isOver(); round++) {
    try {
      connection ??= await connect({ ...proxy.address, timeoutMs: 1500 });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      await new Promise(resolve => setTimeout(resolve, 20));
      continue;
    }
    const open = connection;
    const burst = Array.from({ length: PIPELINE }, async (_, at) => {
      const token = `<${name}.${round}.${at}>`;
      const outcome = await open.execute(['APPEND', keyOf(token), token]);
      ledger.single.set(token, outcome.kind);
      return outcome.kind;
    });
    burst.push(transaction(open, `<${name}.${round}.t>`, ledger));
    const told = await Promise.all(burst);
    if (connection.closed) connection = null;
    if (told.some(kind => kind !== 'ok')) await new Promise(resolve => setTimeout(resolve, 10));
  }
  connection?.close();
}

async function transaction(connection: ClientConnection, token: string, ledger: Ledger): Promise<Told> {
  const before = ['MULTI', `APPEND double:a ${token}`, `APPEND double:b ${token}`];
  for (const line of before) void connection.execute(line.split(' '));
  const { kind } = await connection.execute(['EXEC']);
  ledger.double.set(token, kind);
  return kind;
}

/** Counts how often each token is in the store. */
async function occurrences(client: ClusterClient, key: string): Promise<Map<string, number>> {
  const value = plain(await client.command(['GET', key])) ?? '';
  const counts = new Map<string, number>();
  for (const [token] of String(value).matchAll(TOKEN)) counts.set(token, (counts.get(token) ?? 0) + 1);
  return counts;
}

function judge(told: Told, times: number, token: string): void {
  if (told === 'ok') assert.is(times, 1, `${token} was acknowledged`);
  else if (told === 'failed') assert.is(times, 0, `${token} certainly failed`);
  else assert.ok(times <= 1, `${token}, whose outcome is unknown, is there ${times} times`);
}

const hasCut = (proxies: readonly FaultyProxy[]): boolean =>
  proxies.some(({ counts }) => counts.cuts + counts.lostReplies > 0);

function countsOf({ single }: Ledger): Record<Told, number> {
  const counts: Record<Told, number> = { ok: 0, failed: 0, unknown: 0 };
  for (const told of single.values()) counts[told]++;
  return counts;
}

for (const redirect of isLongOrSearch ? [false, true] : [false]) {
  test(`${redirect ? 'redirecting' : 'forwarding'}: no error says "not executed" of what was executed`, () =>
    withTorment({ seed: SEED, redirect, loseReply: 0.01, cutAfterRequest: 0.01 }, async torment => {
      const { cluster, proxies } = torment;
      const ledger: Ledger = { single: new Map(), double: new Map() };
      let over = false;
      const writers = proxies.flatMap((proxy, node) =>
        ['x', 'y'].map(name => writer(proxy, `${name}${node}`, ledger, () => over)),
      );
      await torment.run(SECONDS * 1000, () => {
        const { ok, failed, unknown } = countsOf(ledger);
        // Only followers that redirect cause some certain failures.
        return ok > 100 && unknown > 0 && (failed > 0 || !redirect) && hasCut(proxies);
      });
      // A slow machine has not written enough for a snapshot by this time.
      await eventually('a snapshot on every node', async () => {
        const { nodes } = await cluster.status();
        return nodes.every(({ raft }) => raft !== null && raft.snapshotIndex > 0) || undefined;
      });
      over = true;
      await Promise.all(writers);
      await cluster.waitForConverged(PATIENTLY);
      const client = new ClusterClient({
        nodes: proxies.map(({ address }) => address),
        timeoutMs: HANG_MS,
        deadlineMs: HANG_MS,
      });
      const stored = new Map<string, number>();
      for (let key = 0; key < KEYS; key++) {
        for (const [token, times] of await occurrences(client, `tokens:${key}`)) stored.set(token, times);
      }
      for (const [token, told] of ledger.single) judge(told, stored.get(token) ?? 0, token);
      const [first, second] = [await occurrences(client, 'double:a'), await occurrences(client, 'double:b')];
      assert.equal([...first], [...second], 'a transaction happened by half');
      for (const [token, told] of ledger.double) judge(told, first.get(token) ?? 0, token);
      client.close();
    }));
}

test('exactly once through the client: the count of increments is exact, and every token is there once', () =>
  withTorment({ seed: SEED, redirect: false, loseReply: 0.02, cutAfterRequest: 0.02 }, async torment => {
    const { cluster, proxies } = torment;
    const nodes = proxies.map(({ address }) => address);
    let over = false;
    let increments = 0;
    const tokens: string[] = [];
    const workers = Array.from({ length: 6 }, async (_, worker) => {
      const client = await openSession(nodes);
      for (let at = 0; !over; at++) {
        const token = `<${worker}.${at}>`;
        await client.command(['APPEND', keyOf(token), token]);
        tokens.push(token);
        await client.command(['INCR', 'count']);
        increments++;
      }
      client.close();
    });
    await torment.run(SECONDS * 1000, () => increments > 50 && hasCut(proxies));
    over = true;
    await Promise.all(workers);
    await cluster.waitForConverged(PATIENTLY);
    const client = new ClusterClient({ nodes, timeoutMs: HANG_MS, deadlineMs: HANG_MS });
    assert.is(plain(await client.command(['GET', 'count'])), String(increments));
    const stored: string[] = [];
    for (let key = 0; key < KEYS; key++) {
      for (const [token, times] of await occurrences(client, `tokens:${key}`)) {
        assert.is(times, 1, token);
        stored.push(token);
      }
    }
    assert.equal(stored.sort(), tokens.sort());
    client.close();
  }));

test.run();
