/** Tests the commands under the file system rules of Windows, which `as-windows.cjs` imitates. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { PATIENT_REQUESTS, RAFTKV, startServer, workspace } from '../../helpers/serve.ts';

const test = suite('as on Windows');
const environment = {
  NODE_OPTIONS: `--require ${JSON.stringify(shippedFile('tests/helpers/as-windows.cjs'))}`,
};

test('serve keeps its data through a snapshot and a kill', async () => {
  const port = await freePorts(1);
  using place = workspace(1, port, [PATIENT_REQUESTS]);
  for (const expected of [1, 2]) {
    // On Linux, the named pipe of the lock becomes a socket in the working directory.
    const server = await startServer([place.config, '--data', place.data], {
      environment,
      folder: place.folder,
    });
    try {
      const client = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS });
      assert.is(plain(await client.command(['INCR', 'starts'])), expected);
      await client.command(['RAFT', 'SNAPSHOT']).finally(() => client.close());
    } finally {
      await server.end('SIGKILL');
    }
  }
});

test('a command that needs POSIX says so and names WSL', () => {
  const lines = [
    ['try', '--', 'true'],
    ['grade', 'raft', 'hand-ins'],
    ['deploy', 'no-such-config.txt'],
    ['test', 'static', '--node', 'true'],
  ];
  for (const words of lines) {
    const env = { ...process.env, ...environment };
    const { status, stderr } = spawnSync(process.execPath, [RAFTKV, ...words], { env, encoding: 'utf8' });
    assert.match(stderr, new RegExp(`^raftkv: ${words[0]} .*native Windows: use WSL`));
    assert.is(status, 1);
  }
});

test.run();
