/**
 * Tests one cluster on three hosts under load. Each host is a separate process in its own network namespace. One host is disconnected, and
 * another one is killed and restarted.
 *
 * If namespaces are not allowed, the hosts use three loopback addresses, and the disconnected host is paused instead (SIGSTOP). The test
 * reports that.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient, plain } from '../../../src/base/client/index.ts';
import { endpointsOf } from '../../../src/base/config/cluster-config.ts';
import { loadConfig } from '../../../src/base/config/load-config.ts';
import { statusText } from '../../../src/cluster/chaos/status-text.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { haveEqualStates } from '../../equal-states.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { isLong } from '../../helpers/long-form.ts';
import { eventually, RAFTKV, type Server, startServer, workspace } from '../../helpers/serve.ts';
import { enter, hostsHere, isInside, type TestHost } from '../../helpers/servers/host-network.ts';

const PORT = await freePorts(10);
const NODES_PER_HOST = 2;
const LOAD_SECONDS = isLong ? 60 : 7;
const FIRST_KEYS = 3;
const ENVIRONMENT = { RAFTKV_PASSWORD: 'the-Password', RAFTKV_LINK_SECRET: 'the-Secret-of-the-hosts' };

const test = suite('hosts');

interface Running {
  readonly ended: Promise<number | null>;
  output(): string;
  stop(): void;
}

/** Runs `raftkv ARGS…` while this process continues. */
function run(...args: readonly string[]): Running {
  const child = spawn(process.execPath, [RAFTKV, ...args], { env: { ...process.env, ...ENVIRONMENT } });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
  }
  return {
    ended: new Promise(resolve => child.once('close', code => resolve(code))),
    output: () => output,
    stop: () => child.kill('SIGKILL'),
  };
}

if (isInside()) {
  test('a host is cut off and another one dies under load, and nothing is lost', whatHappens);
} else {
  test('three hosts', async () => {
    const ran = enter(fileURLToPath(import.meta.url), 280_000);
    if (ran === null) {
      process.stdout.write(
        'skipped: needs network namespaces; the hosts use three loopback addresses instead\n',
      );
      await whatHappens();
    } else {
      assert.is(ran.code, 0, ran.output);
    }
  });
}

async function whatHappens(): Promise<void> {
  const [first, second, third] = hostsHere();
  const space = workspace(NODES_PER_HOST, PORT);
  const config = join(space.folder, 'hosts.txt');
  const names = [first, second, third].map(({ address }) => address).join(' ');
  writeFileSync(config, readFileSync(space.config, 'utf8').replace('localhost', names));
  const start = ({ address, prefix }: TestHost): Promise<Server> =>
    startServer([config, '--host', address, '--data', join(space.folder, address)], {
      prefix,
      environment: ENVIRONMENT,
    });
  const servers = await Promise.all([first, second, third].map(start));
  const client = new ClusterClient({
    nodes: endpointsOf(loadConfig({ path: config }).config),
    password: ENVIRONMENT.RAFTKV_PASSWORD,
    timeoutMs: 1_000,
    deadlineMs: 1_000,
  });
  let load: Running | null = null;
  const said = (): string => [load, ...servers].map(each => each?.output()).join('\n');
  const shows = async (what: string, condition: (status: ClusterStatus) => boolean): Promise<void> => {
    let seen = 'no answer';
    try {
      await eventually(what, async () => {
        const outcome = await client.execute(['RAFT', 'STATUS']);
        if (outcome.kind !== 'ok') return undefined;
        const status = JSON.parse(String(plain(outcome.reply))) as ClusterStatus;
        seen = statusText(status);
        return condition(status) ? true : undefined;
      });
    } catch (error) {
      throw new Error(`${what}: not seen in time\n${seen}\n${said()}`, { cause: error });
    }
  };
  const startLoad = (kind: 'static' | 'dynamic'): Running =>
    run(
      ...['concurrent-test', kind, '--config', config, '--seconds', String(LOAD_SECONDS), '--seed', '1'],
      // Replies are late on a busy machine. A short timeout would make every outcome unknown.
      ...['--clients', '8', '--timeout', '2500'],
    );
  try {
    // Only one host is lost at a time, so a majority always runs, and the verdict must be PASS.
    load = startLoad('static');
    await shows('the load has begun', ({ nodes }) => nodes.every(({ keys }) => keys >= FIRST_KEYS));
    const cut = second.setLink ?? (isUp => servers[1]?.child.kill(isUp ? 'SIGCONT' : 'SIGSTOP'));
    cut(false);
    await shows('the others miss the host', status => isMissed(status, second));
    cut(true);
    await shows('the host is back', status => isBack(status, second));
    await servers[2]?.end('SIGKILL');
    servers[2] = await start(third);
    await shows('the host is back with its data', status => isBack(status, third));
    assert.is(await load.ended, 0, said());
    load = startLoad('dynamic');
    assert.is(await load.ended, 0, said());
    await shows('equal replicas', isConverged);
  } finally {
    client.close();
    load?.stop();
    await Promise.all(servers.map(server => server.end('SIGTERM')));
    space.remove();
  }
}

const isMissed = (status: ClusterStatus, { address }: TestHost): boolean =>
  status.nodes.every(node => node.host !== address || node.lastError === `host ${address} is not reached`);

const isBack = (status: ClusterStatus, { address }: TestHost): boolean =>
  status.nodes.every(node => node.host !== address || node.lastError === null);

function isConverged({ leader, nodes }: ClusterStatus): boolean {
  return leader !== null && haveEqualStates(nodes);
}

test.run();
