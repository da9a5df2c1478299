/**
 * Tests the upgrade of a cluster with three hosts from a released version to this one, host by host. A downgrade becomes impossible only
 * when all hosts are upgraded. Both versions are the real programs.
 *
 * @module
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient, connect, type NodeAddress, plain } from '../../src/base/client/index.ts';
import { endpointsOf } from '../../src/base/config/cluster-config.ts';
import { loadConfig } from '../../src/base/config/load-config.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { NEWEST_LEVEL } from '../../src/store/kv/level.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { releasedBuild } from '../helpers/released-build.ts';
import { RELEASES } from '../helpers/releases.ts';
import { eventually, PATIENT_REQUESTS, type Server, startServer, workspace } from '../helpers/serve.ts';
import { WatchingWorkers, watchMissingKeys } from './watching-workers.ts';

const PORT = await freePorts(10);
const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
const SECRET = { RAFTKV_LINK_SECRET: 'the-Secret-of-the-hosts' };

const test = suite('an upgrade');

/** Host 0 runs this version, the others the released one. Each of the two lets the other act on its nodes. */
async function actOnEachOther(config: string): Promise<void> {
  const endpoints = endpointsOf(loadConfig({ path: config }).config);
  for (const [asked, target] of [
    [0, 1],
    [1, 0],
  ] as const) {
    using client = new ClusterClient({
      nodes: endpoints.filter((_, node) => node === asked),
      timeoutMs: HANG_MS,
      deadlineMs: HANG_MS,
    });
    const ask = async (line: string): Promise<string> => {
      const outcome = await client.execute(line.split(' '));
      return outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message;
    };
    const chaos = (line: string): Promise<string> => ask(`CHAOS ${line}`);
    assert.match(await chaos(`clock ${target} +2s 1`), /offset 2000 ms/);
    assert.match(await chaos(`disk ${target} slow 1`), /slow 1 ms/);
    const { nodes } = JSON.parse(await ask('RAFT STATUS')) as ClusterStatus;
    assert.is(nodes[target]?.clockOffsetMs, 2000);
    assert.is(nodes[target]?.diskFault, 'slow');
    assert.match(await chaos(`debug commit ${target}`), /^\d+$/);
    for (const line of ['pause', 'resume', 'kill', 'revive'])
      assert.match(await chaos(`${line} ${target}`), new RegExp(`^${line}e?d: ${target}$`));
    assert.match(await chaos(`disk ${target} ok`), /ok/);
    assert.match(await chaos(`clock ${target} 0`), /offset 0 ms/);
  }
}

/** Each client's command, the commands that serve it, and its reply. The element is gone again at once, so only a wait in the log gets it. */
const WAITS = [
  ['BRPOP high low 0', 'RPUSH low a; DEL low', 'low,a'],
  ['BLMOVE from to LEFT LEFT 0', 'RPUSH from b; DEL from', 'b'],
  ['BZPOPMIN scores 0', 'ZADD scores 1 c; DEL scores', 'scores,c,1'],
  ['XREADGROUP GROUP g ada BLOCK 0 STREAMS feed >', 'XADD feed 1-1 job d; DEL feed', 'feed,1-1,job,d'],
] as const;

/** Blocks clients at two nodes before the level rises. Returns a function that checks that the state machine serves them afterwards. */
async function blockClients(nodes: readonly NodeAddress[]): Promise<() => Promise<void>> {
  const open = (at: number) => connect({ ...(nodes[at % 2] as NodeAddress), timeoutMs: HANG_MS });
  const producer = await open(0);
  const observers = [producer, await open(1)];
  const areBlocked = async (): Promise<true | undefined> => {
    const infos = await Promise.all(observers.map(observer => observer.command(['INFO', 'clients'])));
    return (
      infos.every(info => String(plain(info)).includes(`blocked_clients:${WAITS.length / 2}`)) || undefined
    );
  };
  await producer.command(['XGROUP', 'CREATE', 'feed', 'g', '$', 'MKSTREAM']);
  const clients = await Promise.all(WAITS.map((_, at) => open(at)));
  const outcomes = clients.map((client, at) => client.execute(WAITS[at]?.[0].split(' ') ?? []));
  await eventually('the clients wait', areBlocked);
  return async () => {
    try {
      await eventually('the clients wait in the log', areBlocked);
      const lines = WAITS.flatMap(([, serving]) => serving.split('; '));
      producer.cork();
      await Promise.all(lines.map(line => producer.command(line.split(' '))));
      const replies = (await Promise.all(outcomes)).map(outcome =>
        outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message,
      );
      assert.equal(
        replies,
        WAITS.map(([, , reply]) => reply),
      );
    } finally {
      for (const client of [...clients, ...observers]) client.close();
    }
  };
}

/** Subscribes at each node. Returns a function that checks that a message from each node reaches and counts each subscriber once. */
async function subscribeAt(
  nodes: readonly NodeAddress[],
  channel: string,
  opened: Redis[],
): Promise<() => Promise<void>> {
  const open = ({ host, port }: NodeAddress): Redis => {
    const client = new Redis({ host, port, retryStrategy: () => null });
    opened.push(client.on('error', () => {}));
    return client;
  };
  const heard: string[] = [];
  for (const node of nodes)
    await open(node)
      .on('message', (_channel, text) => heard.push(text))
      .subscribe(channel);
  return async () => {
    let sent = 0;
    for (const publisher of nodes.map(open)) {
      await eventually('PUBLISH counts all subscribers', async () =>
        (await publisher.publish(channel, String(sent++))) === nodes.length ? true : undefined,
      );
    }
    const expected = Array.from({ length: sent }, (_, number) => nodes.map(() => String(number))).flat();
    await eventually('all messages', async () => heard.length >= expected.length || undefined);
    assert.equal(heard.sort(), expected.sort());
  };
}

for (const { commit, level: before } of RELEASES.slice(-1)) {
  const released = releasedBuild(commit);
  const withHistory = released === null ? test.skip : test;
  if (released === null) process.stdout.write(`the history does not reach back to ${commit}: not tried\n`);

  withHistory(`host by host, from ${commit} to this version`, async () => {
    const space = workspace(1, PORT, [PATIENT_REQUESTS]);
    const config = join(space.folder, 'hosts.txt');
    writeFileSync(config, readFileSync(space.config, 'utf8').replace('localhost', HOSTS.join(' ')));
    const start = (host: string, build?: string): Promise<Server> =>
      startServer([config, '--host', host, '--data', join(space.folder, host)], {
        environment: SECRET,
        ...(build === undefined ? {} : { build }),
      });
    const client = new ClusterClient({
      nodes: endpointsOf(loadConfig({ path: config }).config),
      timeoutMs: HANG_MS,
      deadlineMs: HANG_MS,
    });
    const ask = async (...words: readonly string[]): Promise<unknown> => {
      const outcome = await client.execute(words);
      return outcome.kind === 'ok' ? plain(outcome.reply) : outcome.error.message;
    };
    const status = async (): Promise<ClusterStatus> =>
      JSON.parse(String(await ask('RAFT', 'STATUS'))) as ClusterStatus;
    const servers = await Promise.all(HOSTS.map(host => start(host, released ?? '')));
    const endpoints = endpointsOf(loadConfig({ path: config }).config);
    const opened: Redis[] = [];
    let publishAfterRise = async (): Promise<void> => {};
    let serveClients = async (): Promise<void> => {};
    let execAfterRise = async (): Promise<void> => {};
    const [first, , last] = endpoints;
    assert.ok(first !== undefined && last !== undefined);
    const workers = new WatchingWorkers(endpoints);
    try {
      assert.is(await ask('INCR', 'n'), 1);
      await workers.commitAtEachNode();
      for (const [i, host] of HOSTS.entries()) {
        await servers[i]?.end('SIGTERM');
        servers[i] = await start(host);
        assert.is(await ask('INCR', 'n'), i + 2, `after ${host} was upgraded`);
        if (i === 0) await actOnEachOther(config);
        await workers.commitAtEachNode();
        if (i === HOSTS.length - 1) break;
        if (i === 1) {
          const execAcrossVersions = await watchMissingKeys(first, last, opened);
          await execAcrossVersions();
          execAfterRise = await watchMissingKeys(first, last, opened);
          const publishAcrossVersions = await subscribeAt(endpoints, 'mixed', opened);
          await publishAcrossVersions();
          publishAfterRise = await subscribeAt(endpoints.slice(0, 2), 'risen', opened);
          serveClients = await blockClients(endpoints);
        }
      }
      await eventually('all have risen', async () => {
        const { level, nodes } = await status();
        return level === NEWEST_LEVEL && nodes.every(({ raft }) => raft?.level === level) ? true : undefined;
      });
      await serveClients();
      await publishAfterRise();
      await execAfterRise();
      await workers.commitAtEachNode();
      await workers.stop();
      workers.assertNoLostUpdate();
      assert.is(await ask('SWAPDB', '0', '1'), 'OK');
      assert.is(await ask('GET', 'n'), null);
      await servers[2]?.end('SIGTERM');
      if (before === NEWEST_LEVEL) {
        servers[2] = await start(HOSTS[2] ?? '', released ?? '');
        await servers[0]?.end('SIGTERM');
        assert.is(await ask('INCR', 'n'), 1, 'the downgraded host is a part of the majority');
        return;
      }
      const refusal = await start(HOSTS[2] ?? '', released ?? '').then(
        () => 'it started',
        (error: Error) => error.message,
      );
      assert.match(refusal, /newer version .* run that\n$/);
    } finally {
      client.close();
      await workers.stop();
      for (const each of opened) each.disconnect();
      await Promise.all(servers.map(server => server.end('SIGTERM')));
      space.remove();
    }
  });
}

test.run();
