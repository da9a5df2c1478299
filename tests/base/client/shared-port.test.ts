/**
 * Tests that a port at which another program accepts connections is never taken, also where the system would allow it.
 *
 * macOS lets a program listen on 127.0.0.1 while Docker listens on all addresses. A preloaded library makes Linux do the same.
 *
 * @module
 */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasProgram } from '../../helpers/serve.ts';

const SHARING = `
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sys/socket.h>
int bind(int socket, const struct sockaddr *address, socklen_t length) {
  int (*real)(int, const struct sockaddr *, socklen_t) = dlsym(RTLD_NEXT, "bind");
  setsockopt(socket, SOL_SOCKET, SO_REUSEPORT, &(int){1}, sizeof(int));
  return real(socket, address, length);
}`;

const PROGRAM = `
import { once } from 'node:events';
import { createServer } from 'node:net';
import { startRedis } from 'raftkv-tui/test';
import { choosePorts } from './src/base/client/index.ts';
const other = createServer(socket => socket.destroy()).listen(0, '127.0.0.1');
await once(other, 'listening');
const { port } = other.address();
const twin = createServer().listen(port, '127.0.0.1');
await once(twin, 'listening');
twin.close();
const chosen = await choosePorts({ first: port, count: 1 }, 'auto', {});
const store = await startRedis({ port }).then(() => 'started', error => error.code);
console.log(JSON.stringify({ isOther: chosen !== port, store }));
process.exit(0);`;

(hasProgram('cc') && process.platform === 'linux' ? test : test.skip)(
  'a port that can be shared is not free while somebody accepts there (needs cc)',
  () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-port-'));
    const library = join(folder.path, 'sharing.so');
    execFileSync('cc', ['-shared', '-fPIC', '-x', 'c', '-o', library, '-', '-ldl'], { input: SHARING });
    const output = execFileSync(process.execPath, ['--input-type=module', '-e', PROGRAM], {
      cwd: resolve(import.meta.dirname, '../../..'),
      env: { ...process.env, LD_PRELOAD: library },
      encoding: 'utf8',
    });
    assert.equal(JSON.parse(output), { isOther: true, store: 'port-in-use' });
  },
);

test.run();
