/**
 * Tests the log of `serve`: one line for each change of leader, of a node and of the membership, and the hand-over at SIGTERM.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { ChangeLog } from '../../../src/cli/serve/change-log.ts';
import type { ClusterStatus } from '../../../src/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import {
  eventually,
  LASTING_LEADER,
  PATIENT_REQUESTS,
  type Server,
  startServer,
  workspace,
} from '../../helpers/serve.ts';

async function ask(host: string, port: number, ...words: readonly string[]): Promise<string> {
  const client = await connect({ host, port, timeoutMs: HANG_MS });
  return String(plain(await client.command(words).finally(() => client.close())));
}

const statusAt = async (host: string, port: number): Promise<ClusterStatus> =>
  JSON.parse(await ask(host, port, 'RAFT', 'STATUS')) as ClusterStatus;

/** Returns the lines after `ready`. */
const linesOf = (server: Server): readonly string[] =>
  (server.output().split(/^ready.*\n/m)[1] ?? '').split('\n').filter(line => line !== '');

const logged = (server: Server, line: RegExp): Promise<string> =>
  eventually(`a line ${line}`, async () => linesOf(server).find(text => line.test(text)));

test('the log has one line for each change of leader, of a node and of the members', async () => {
  const port = await freePorts(6);
  const place = workspace(3, port, [`control_port: ${port + 5}`, PATIENT_REQUESTS, ...LASTING_LEADER]);
  const server = await startServer([place.config, '--memory', '--threads', 'one']);
  const chaos = (line: string): Promise<string> => ask('127.0.0.1', port + 5, 'CHAOS', line);
  try {
    const { leader, term } = await statusAt('127.0.0.1', port + 5);
    await chaos(`kill ${leader}`);
    const elected = await logged(server, new RegExp(`^node [^${leader}]: leads in term`));
    assert.ok(Number(elected.split(' ').at(-1)) > term);
    for (const line of [`revive ${leader}`, 'add 3', 'pause 3', 'resume 3', 'remove 3']) await chaos(line);
    await logged(server, /node 3: is removed/);
    await logged(server, /^members: voters 0 1 2$/);
    // A node that replays its log passes through both changes of the members again.
    await chaos(`restart ${leader}`);
    await chaos('kill followers');
    await eventually('no leader', async () =>
      linesOf(server).at(-1) === 'no node leads a majority' ? true : undefined,
    );
    const about = (start: string): readonly string[] =>
      linesOf(server).filter(line => line.startsWith(start) && !/leads|learners/.test(line));
    assert.equal(about('members'), ['members: voters 0 1 2 3', 'members: voters 0 1 2']);
    assert.equal(about('node 3'), [
      'node 3: is up',
      'node 3: is paused',
      'node 3: is up',
      'node 3: is removed',
    ]);
    assert.equal(
      about(`node ${leader}`).slice(0, 4),
      ['is down: killed', 'is up', 'is down: killed', 'is up'].map(text => `node ${leader}: ${text}`),
    );
    const lines = linesOf(server);
    assert.is(await server.end('SIGTERM'), 0);
    await logged(server, /SIGTERM/);
    assert.equal(linesOf(server), [...lines, 'SIGTERM: stopping']);
  } finally {
    await server.end('SIGKILL');
    place.remove();
  }
});

test('a node that is joining on another host is not logged as down', () => {
  const statusOf = (...states: readonly string[]): ClusterStatus =>
    ({
      ...{ atMs: 0, commit: 0, leader: null, events: [] },
      nodes: states.map((state, node) => ({ node, state, host: `host-${node}`, lastError: null })),
    }) as unknown as ClusterStatus;
  const lines: string[] = [];
  const changes = new ChangeLog(statusOf('up'), 'host-0', line => lines.push(line));
  for (const state of ['down', 'up', 'down']) changes.look(statusOf('up', state));
  changes.close();
  assert.equal(lines, ['node 1: is up', 'node 1: is down']);
});

const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux('at SIGTERM the leader hands over before its host stops, and each host logs it', async () => {
  const hosts = ['127.0.9.1', '127.0.9.2', '127.0.9.3'];
  const port = await freePorts(5, '127.0.9.1');
  const place = workspace(1, port);
  const config = join(place.folder, 'hosts.txt');
  const settings = [`port_start: ${port}`, `control_port: ${port + 3}`, `link_port: ${port + 4}`];
  writeFileSync(
    config,
    [`servers: ${hosts.join(' ')}`, 'num_of_nodes_in_each_aws: 1', ...settings].join('\n'),
  );
  const servers = await Promise.all(hosts.map(host => startServer([config, '--memory', '--host', host])));
  try {
    const { leader, term } = await eventually('three nodes in step', async () => {
      const status = await statusAt('127.0.9.1', port);
      const progress = status.nodes.flatMap(({ raft }) => raft?.progress ?? []);
      return progress.filter(({ match }) => match > 0).length === 3 ? status : undefined;
    });
    const [stopping] = servers.splice(leader ?? 0, 1);
    assert.is(await stopping?.end('SIGTERM'), 0);
    const other = hosts[((leader ?? 0) + 1) % 3] ?? '';
    // The successor may run on the third host, whose events arrive later.
    const campaigns = await eventually('a campaign', async () => {
      const { events } = await statusAt(other, port);
      const found = events.flatMap(({ detail }) =>
        detail?.code === 'campaign' && detail.term > term ? [detail] : [],
      );
      return found.length > 0 ? found : undefined;
    });
    assert.equal(campaigns, [{ code: 'campaign', term: term + 1, isTransfer: true }]);
    assert.is(await ask(other, port, 'SET', 'k', 'v'), 'OK');
    for (const server of servers) {
      await logged(server, new RegExp(`^node \\d: leads in term ${term + 1}$`));
      await logged(server, new RegExp(`^node ${leader}: is down`));
    }
  } finally {
    await Promise.all(servers.map(server => server.end('SIGKILL')));
    place.remove();
  }
});

test.run();
