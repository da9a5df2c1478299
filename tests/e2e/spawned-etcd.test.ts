/**
 * Tests a real etcd whose members communicate through the links of the router. The matrix can cut links, members can be killed and paused,
 * and the harness judges the replies that clients received.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Etcd3 } from 'etcd3';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import type { ControlError } from '../../src/cluster/common/rpc/control-error.ts';
import { startEtcdCluster } from '../../src/cluster/external/etcd/start-etcd-cluster.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { activeFaultsOf, lineOf } from '../../src/contract/faults/active-faults.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { getSurely } from '../cluster/cluster-helpers.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS, PATIENTLY } from '../helpers/hang-limit.ts';
import { eventually, hasProgram, RAFTKV, startServer, workspace } from '../helpers/serve.ts';

const test = suite('spawned etcd');
const check = hasProgram('etcd') ? test : test.skip;
const MEMBERS = 3;
const PORT = await freePorts(10);
const ETCD_PORT = await freePorts(10);
/** Long timeouts, because elections on a busy machine take several rounds. */
const CONFIG = {
  servers: ['127.0.0.1'],
  portStart: 0,
  heartbeatMs: 50,
  electionTimeoutMinMs: 300,
  electionTimeoutMaxMs: 600,
  rpcTimeoutMs: 1_000,
  maxScriptSteps: 50_000,
};
let cluster: Cluster;

async function run(line: string): Promise<string> {
  const { kind, text } = await cluster.execute(line, 'script');
  assert.is(kind, 'done', `${line}: ${text}`);
  return text;
}

/** Whether all members, including the leader, are up and follow the same leader. */
const isWhole = ({ leader, nodes }: ClusterStatus): boolean =>
  leader !== null && nodes.every(({ state, raft }) => state === 'up' && raft?.leader === leader);

const healthy = (): Promise<ClusterStatus> =>
  cluster.waitFor(isWhole, { ...PATIENTLY, what: 'all to follow a leader' });

const anotherLeader = async (old: number): Promise<number> => {
  const isAnother = ({ leader }: ClusterStatus): boolean => leader !== null && leader !== old;
  const { leader } = await cluster.waitFor(isAnother, { ...PATIENTLY, what: 'another leader' });
  return leader ?? -1;
};

/** Returns what a client reads at the gateway of a member. */
async function ask({ nodes }: ClusterStatus, node: number, ...command: readonly string[]): Promise<string> {
  const { host = '', port = 0 } = nodes[node] ?? {};
  using client = await connect({ host, port, timeoutMs: HANG_MS });
  const outcome = await client.execute(command);
  return outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message;
}

/** Retries until the member returns the expected reply. The member may not know its new leader yet, or may be behind. */
const untilAnswered = (node: number, command: readonly string[], answer: string): Promise<true> =>
  eventually(`${command.join(' ')} at ${node} to answer ${answer}`, async () => {
    const { ok, text } = await cluster.command(command, node);
    return ok && text === answer ? true : undefined;
  });

test.before(async () => {
  if (check === test) cluster = await startEtcdCluster({ nodes: MEMBERS, config: CONFIG, seed: 5 });
});
test.after(async () => {
  await cluster?.stop();
});

check('scripts have the configured limits', async () => {
  const status = await healthy();
  for (const name of ['EVAL', 'EVAL_RO'])
    assert.match(await ask(status, 0, name, 'while true do end', '0'), 'more than 50000 steps');
});

check(
  'a leader cut off by the matrix: another is elected, the minority answers nothing, nothing is lost',
  async () => {
    const before = await healthy();
    const old = before.leader ?? -1;
    await run('workload register clients 4 rate 200');
    await untilAnswered(old, ['SET', 'seen', 'before'], 'OK');
    const cut = (from: number, to: number): number => (from !== to && (from === old || to === old) ? 1 : 0);
    await cluster.setMatrix(before.nodes.map((_, from) => before.nodes.map((__, to) => cut(from, to))));

    const leader = await anotherLeader(old);
    await untilAnswered(leader, ['SET', 'seen', 'after'], 'OK');
    const [read, write] = await Promise.all([
      ask(before, old, 'GET', 'seen'),
      ask(before, old, 'SET', 'seen', 'minority'),
    ]);
    assert.match(read, /^(CLUSTERDOWN|TIMEOUT) /);
    assert.match(write, /^(CLUSTERDOWN|TIMEOUT) /);
    const { links } = await cluster.status();
    const lost = links.filter(({ counters }) => counters.dropped > 0);
    assert.ok(lost.length > 0);
    assert.ok(lost.every(({ from, to }) => cut(from, to) === 1));

    await run('heal');
    await healthy();
    await untilAnswered(old, ['GET', 'seen'], '"after"');
    // A verdict needs enough acknowledged calls, and the clients may still wait at the old leader.
    const commitOf = ({ nodes }: ClusterStatus): number => nodes[leader]?.raft?.commit ?? 0;
    const enough = commitOf(await cluster.status()) + 100;
    await cluster.waitFor(status => commitOf(status) > enough, { ...PATIENTLY, what: 'more writes' });
    await run('workload stop');
    assert.match(await run('expect linearizable'), /calls on \d+ keys? are linearizable/);
    await run('expect no acknowledged write lost');
  },
);

check('random faults of links end, and leave an earlier fault', async () => {
  await healthy();
  await run('duplicate 0 1 0.1');
  await run('random partition,delay every 100ms for 400ms');
  const faults = [...activeFaultsOf(await cluster.status()).values()].map(lineOf);
  await run('heal');
  assert.equal(faults, ['duplicate 0 1 0.1']);
});

check('members are killed, revived, paused and resumed; the leadership is handed over', async () => {
  const { leader } = await healthy();
  const killed = leader ?? -1;
  await run('kill leader');
  const second = await anotherLeader(killed);
  await untilAnswered(second, ['SET', 'k', 'v'], 'OK');
  await run(`revive ${killed}`);
  await healthy();
  await untilAnswered(killed, ['GET', 'k'], '"v"');
  await run(`transfer ${killed}`);
  await healthy();
  const paused = (await cluster.status()).leader ?? -1;
  await run(`pause ${paused}`);
  await anotherLeader(paused);
  await run(`resume ${paused}`);
  await healthy();
});

check('single messages are lost, doubled, delayed and reordered, and every write is there once', async () => {
  const { links: before } = await healthy();
  await run('edit * * 0.1');
  await run('duplicate * * 0.3');
  await run('delay * * 1 5');
  await run('reorder * * 0.2');
  const total = (links: ClusterStatus['links'], name: 'dropped' | 'duplicated' | 'delayed'): number =>
    links.reduce((sum, { counters }) => sum + counters[name], 0);
  let acknowledged = 0;
  let unknown = 0;
  await eventually('faults of every kind, and 30 writes', async () => {
    const { ok, unknown: isUnknown } = await cluster.command(['INCR', 'counter']);
    if (ok) acknowledged++;
    else if (isUnknown) unknown++;
    const { links } = await cluster.status();
    const hasAll = (['dropped', 'duplicated', 'delayed'] as const).every(
      name => total(links, name) > total(before, name),
    );
    return hasAll && acknowledged >= 30 ? true : undefined;
  });
  await run('heal');
  await healthy();
  const value = await getSurely(cluster, 'counter');
  assert.ok(
    Number(value) >= acknowledged && Number(value) <= acknowledged + unknown,
    `${value}: ${acknowledged}`,
  );
});

check('what would need a hand inside etcd is refused, and says so', async () => {
  const attempts = [cluster.setClock(0, 100), cluster.setDisk(0, { kind: 'full' }), cluster.addNode(3)];
  for (const attempt of [...attempts, cluster.removeNode(0), cluster.snapshot(0)]) {
    const error = await attempt.then(
      () => null,
      (thrown: ControlError) => thrown,
    );
    assert.is(error?.code, 'unsupported');
  }
});

check('when the program is killed, its etcd ends and what it wrote is removed', async () => {
  const space = workspace(1, PORT);
  const server = await startServer([space.config, '--engine', 'etcd', '--spawn', '1', '--memory']);
  try {
    const client = await connect({ host: '127.0.0.1', port: PORT, timeoutMs: HANG_MS });
    const { events } = JSON.parse(String(plain(await client.command(['RAFT', 'STATUS'])))) as ClusterStatus;
    client.close();
    const directory = /1 members in (\S+)/.exec(events[0]?.text ?? '')?.[1] ?? '';
    assert.ok(existsSync(directory), events[0]?.text);
    await server.end('SIGKILL');
    // The directory is removed last, after the members have ended.
    await eventually('the members to be gone', async () => (existsSync(directory) ? undefined : true));
  } finally {
    await server.end('SIGKILL');
    space.remove();
  }
});

check('etcd starts although TMPDIR is too long for its sockets', async () => {
  const space = workspace(1, PORT);
  const TMPDIR = join(space.folder, 'x'.repeat(100));
  mkdirSync(TMPDIR);
  const serve = [space.config, '--engine', 'etcd', '--spawn', '1', '--memory'];
  const server = await startServer(serve, { environment: { TMPDIR } });
  assert.is(await server.end('SIGTERM'), 0, server.output());
  space.remove();
});

check(
  'programs written for etcd find its members at the ports they were given, also after a kill',
  async () => {
    const space = workspace(MEMBERS, PORT);
    const serve = [space.config, '--engine', 'etcd', '--spawn', `${MEMBERS}`, '--memory'];
    const server = await startServer([...serve, '--etcd-port', `${ETCD_PORT}`]);
    const [, said = ''] = /^clients of etcd: (.*)$/m.exec(server.output()) ?? [];
    const hosts = said.split(',').map(endpoint => `http://${endpoint}`);
    const [first, ...others] = hosts;
    const [one, rest] = [new Etcd3({ hosts: `${first}` }), new Etcd3({ hosts: others })];
    const raftkv = (...args: readonly string[]) =>
      spawnSync(process.execPath, [RAFTKV, ...args], { encoding: 'utf8', timeout: HANG_MS });
    const chaos = (...command: readonly string[]): void => {
      const { status, stderr } = raftkv('chaos', space.config, ...command);
      assert.is(status, 0, stderr);
    };
    try {
      const { members } = await one.cluster.memberList({});
      assert.equal(members.flatMap(({ clientURLs }) => clientURLs).toSorted(), hosts);
      await one.put('registry/a').value('1');
      chaos('kill', '0');
      const value = await eventually('the others to answer', () =>
        rest
          .get('registry/a')
          .string()
          .catch(() => undefined),
      );
      assert.is(value, '1');
      chaos('revive', '0');
      await eventually('member 0 to answer at its port', () =>
        one
          .get('registry/a')
          .string()
          .catch(() => undefined),
      );
      const second = raftkv('serve', ...serve, '--port', 'auto', '--etcd-port', `${ETCD_PORT}`);
      assert.is(second.status, 1);
      assert.match(second.stderr, new RegExp(`clients of etcd cannot be served at port ${ETCD_PORT}: `));
    } finally {
      one.close();
      rest.close();
      await server.end('SIGTERM');
      space.remove();
    }
  },
);

test('without the program etcd there is one clear line', () => {
  const { status, stderr } = spawnSync(
    process.execPath,
    [RAFTKV, 'serve', '--engine', 'etcd', '--spawn', '3', '--memory', '--port', String(PORT)],
    { encoding: 'utf8', timeout: HANG_MS, env: { PATH: '/nowhere' } },
  );
  assert.is(status, 1);
  assert.match(stderr, /^raftkv: there is no program etcd on this machine: install it .*etcd-server.*\n$/);
});

test.run();
