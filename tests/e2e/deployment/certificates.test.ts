/**
 * Runs the commands of docs/operate/hosts.md that create the certificates of three hosts, and starts a cluster with them.
 *
 * @module
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { hasProgram, startServer } from '../../helpers/serve.ts';

const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
const PORT = await freePorts(10);

(hasProgram('openssl') ? test : test.skip)(
  'three hosts elect a leader with the certificates of the manual',
  async () => {
    const page = readFileSync(shippedFile('docs/operate/hosts.md'), 'utf8');
    const [, commands = ''] = /```sh\n(openssl .*?)```/s.exec(page) ?? [];
    const folder = mkdtempSync(join(tmpdir(), 'raftkv-certificates-'));
    execFileSync('sh', ['-ec', commands.replaceAll('10.0.0.', '127.0.0.')], { cwd: folder, stdio: 'pipe' });
    const starts = await Promise.allSettled(
      HOSTS.map(host => {
        const config = join(folder, `${host}.txt`);
        const lines = [
          `servers: ${HOSTS.join(' ')}`,
          'num_of_nodes_in_each_aws: 1',
          `port_start: ${PORT}`,
          'heartbeat_timeout: 0.05',
          'election_timeout_start: 0.3',
          'election_timeout_end: 0.6',
          `link_tls_cert: ${host}.pem`,
          `link_tls_key: ${host}.key`,
          'link_tls_ca: ca.pem',
        ];
        writeFileSync(config, lines.join('\n'));
        return startServer([config, '--host', host, '--memory']);
      }),
    );
    for (const start of starts) if (start.status === 'fulfilled') await start.value.end('SIGKILL');
    rmSync(folder, { recursive: true });
    assert.equal(
      starts.flatMap(start => (start.status === 'rejected' ? [String(start.reason)] : [])),
      [],
    );
  },
);

test.run();
