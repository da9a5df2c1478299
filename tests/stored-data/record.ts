/**
 * Writes the archives that are missing. The first release of each format level runs as a real server, takes the writes, and is killed.
 *
 * @module
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { create } from 'tar';
import { ClusterClient, connect, plain } from '../../src/base/client/index.ts';
import { endpointsOf } from '../../src/base/config/cluster-config.ts';
import { loadConfig } from '../../src/base/config/load-config.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { releasedBuild } from '../helpers/released-build.ts';
import { RELEASED_LEVEL, RELEASES } from '../helpers/releases.ts';
import { eventually, PATIENT_REQUESTS, startServer, workspace } from '../helpers/serve.ts';
import { archiveOf, contentOf, HOSTS, LAST_MERGING_LEVEL, PARTS } from './content.ts';

async function write(config: string, level: number, part: string): Promise<void> {
  const nodes = endpointsOf(loadConfig({ path: config }).config);
  const client = new ClusterClient({ nodes, timeoutMs: HANG_MS, deadlineMs: HANG_MS });
  for (const { write } of contentOf(level, part)) await client.execute(write);
  client.close();
  // A node answers a read only when its own log has all writes.
  for (const node of nodes) {
    const reader = await connect({ ...node, timeoutMs: HANG_MS });
    for (const { read, reply } of contentOf(level, part)) {
      const isRight = async () => JSON.stringify(plain(await reader.command(read))) === JSON.stringify(reply);
      await eventually(read.join(' '), async () => (await isRight()) || undefined);
    }
    reader.close();
  }
}

async function record(file: string, level: number, hosts: readonly string[]): Promise<void> {
  const build = releasedBuild(RELEASES.find(release => release.level === level)?.commit ?? '');
  if (build === null) throw new Error('needs the git history');
  const isAlone = hosts.length === 1;
  const space = workspace(isAlone ? 3 : 1, await freePorts(10), [PATIENT_REQUESTS]);
  const text = readFileSync(space.config, 'utf8').replace('localhost', hosts.join(' '));
  for (const part of PARTS) {
    writeFileSync(space.config, part === 'snapshot' ? `${text}\nsnapshot_entries: 20\n` : text);
    const servers = await Promise.all(
      hosts.map(host =>
        startServer(
          [space.config, '--data', join(space.folder, host), ...(isAlone ? [] : ['--host', host])],
          {
            build,
            environment: { RAFTKV_LINK_SECRET: 'the-Secret-of-the-hosts' },
          },
        ),
      ),
    );
    try {
      await write(space.config, level, part);
    } finally {
      await Promise.all(servers.map(server => server.end('SIGKILL')));
    }
  }
  const filter = (path: string): boolean => !/\/lock/.test(path);
  await create({ file, cwd: space.folder, gzip: true, portable: true, filter }, [...hosts]);
  space.remove();
  process.stdout.write(`wrote ${file}\n`);
}

for (let level = 1; level <= RELEASED_LEVEL; level++) {
  const [one, three] = [archiveOf('one-host', level), archiveOf('three-hosts', level)];
  if (!existsSync(one)) await record(one, level, HOSTS.slice(0, 1));
  if (!existsSync(three) && level <= LAST_MERGING_LEVEL) await record(three, level, HOSTS);
}
