/** Tests clients that write while the leader's thread is killed, or while the leader is cut off with a minority. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient, connect, plain } from '../../src/base/client/index.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { haveEqualStates } from '../equal-states.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { eventually, type Server, startServer, type Workspace, workspace } from '../helpers/serve.ts';

const PORT = await freePorts(10);
const NODES = 5;
const faults = suite('leader faults');
const address = (node: number) => ({ host: '127.0.0.1', port: PORT + node });

let place: Workspace;
let server: Server;

faults.before(async () => {
  place = workspace(NODES, PORT);
  server = await startServer([place.config, '--data', place.data]);
});
faults.after(async () => {
  await server.end('SIGTERM');
  place.remove();
});

async function ask(node: number, ...args: string[]): Promise<string> {
  using client = await connect({ ...address(node), timeoutMs: HANG_MS });
  return String(plain(await client.command(args)));
}

const status = async (node: number): Promise<ClusterStatus> =>
  JSON.parse(await ask(node, 'RAFT', 'STATUS')) as ClusterStatus;

async function leaderSeenBy(node: number, not?: number): Promise<number> {
  return eventually('a leader', async () => {
    const { leader } = await status(node).catch(() => ({ leader: null }));
    return leader === null || leader === not ? undefined : leader;
  });
}

const other = (...nodes: number[]): number => [0, 1, 2, 3, 4].find(node => !nodes.includes(node)) ?? 0;

faults('writes resume after the leader is killed, and nothing acknowledged is lost', async () => {
  const impatient = new ClusterClient({
    nodes: [0, 1, 2, 3, 4].map(address),
    timeoutMs: 400,
    deadlineMs: 400,
    retryDelayMs: 10,
  });
  const acknowledged: string[] = [];
  let stopped = false;
  const writer = (async () => {
    for (let i = 0; !stopped; i += 1) {
      const outcome = await impatient.execute(['SET', `during:${i}`, `${i}`]);
      if (outcome.kind === 'ok') acknowledged.push(`during:${i}`);
    }
  })();
  const more = (count: number): Promise<unknown> => {
    const before = acknowledged.length;
    return eventually(`${count} writes`, async () => acknowledged.length >= before + count || undefined);
  };
  await more(50);
  const killed = await leaderSeenBy(0);
  await ask(other(killed), 'CHAOS', 'kill', String(killed));
  await more(20);
  stopped = true;
  await writer;
  impatient.close();
  const client = new ClusterClient({ nodes: [0, 1, 2, 3, 4].map(address), timeoutMs: HANG_MS });
  for (const key of acknowledged) {
    assert.is(plain(await client.command(['GET', key])), key.slice('during:'.length));
  }
  client.close();
  await revive(killed);
});

/** Revives a node. The promise resolves when the node has caught up. */
async function revive(node: number): Promise<void> {
  const observer = other(node);
  await ask(observer, 'CHAOS', 'revive', String(node));
  await eventually('the revived node to catch up', async () => {
    const { nodes, commit } = await status(observer);
    const applied = nodes[node]?.raft?.applied ?? 0;
    return (nodes[node]?.state === 'up' && applied >= commit && commit > 0) || undefined;
  });
}

faults(
  'a leader cut off with a minority acknowledges no write, serves no linearizable read, and forgets its entries',
  async () => {
    const leader = await leaderSeenBy(0);
    const companion = other(leader);
    const majority = [0, 1, 2, 3, 4].filter(node => node !== leader && node !== companion);
    const observer = majority[0] ?? 0;
    assert.is(await ask(observer, 'SET', 'register', 'before'), 'OK');
    await ask(observer, 'CHAOS', `partition ${leader},${companion} | ${majority.join(',')}`);
    const minority = await connect({ ...address(leader), timeoutMs: 8_000 });
    const writes = Array.from({ length: 5 }, (_, i) => minority.execute(['SET', 'register', `lost${i}`]));
    await leaderSeenBy(observer, leader);
    assert.is(
      await eventually('a write on the other side', () =>
        ask(observer, 'SET', 'register', 'after').catch(() => undefined),
      ),
      'OK',
    );
    const read = await minority.execute(['GET', 'register']);
    assert.is.not(read.kind, 'ok', 'a minority leader served a read');
    for (const write of await Promise.all(writes))
      assert.is.not(write.kind, 'ok', 'a minority leader acknowledged a write');
    minority.close();
    await ask(observer, 'CHAOS', 'heal');
    await eventually('one history everywhere', async () => {
      const { nodes } = await status(observer);
      return haveEqualStates(nodes) ? true : undefined;
    });
    for (const node of [leader, companion, observer]) assert.is(await ask(node, 'GET', 'register'), 'after');
  },
);

faults.run();
