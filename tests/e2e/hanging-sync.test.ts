/** @module Tests a follower whose thread is really blocked in fdatasync. This requires Linux and a C compiler. */
import * as assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import { freePorts } from '../helpers/free-ports.ts';
import { eventually, hasProgram, LASTING_LEADER, raftkv, startServer, workspace } from '../helpers/serve.ts';

const PORT = await freePorts(5);

/** The syncs of node 2 hang while the file `HANG` exists. */
const LIBRARY = `#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
int fdatasync(int fd) {
  char link[64], path[4096] = {0};
  sprintf(link, "/proc/self/fd/%d", fd);
  if (readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/node-2/"))
    while (access(getenv("HANG"), F_OK) == 0) usleep(10000);
  return syscall(SYS_fdatasync, fd);
}`;

const withCompiler = process.platform === 'linux' && hasProgram('cc') ? test : test.skip;

withCompiler(
  '--need-all finds the hanging disk of an idle follower, and the log names the node',
  async () => {
    const place = workspace(3, PORT, LASTING_LEADER);
    const [library, hang] = [join(place.folder, 'hang.so'), join(place.folder, 'hang')];
    execFileSync('cc', ['-shared', '-fPIC', '-x', 'c', '-', '-o', library], { input: LIBRARY });
    const environment = { LD_PRELOAD: library, HANG: hang, UV_USE_IO_URING: '0' };
    const server = await startServer([place.config, '--data', place.data], { environment });
    const needAll = () => raftkv('status', place.config, '--need-all');
    const logs = (text: string) => eventually(text, async () => server.output().includes(text) || undefined);
    try {
      await eventually(
        'leader 0',
        async () => raftkv('chaos', place.config, 'transfer', '0').code === 0 || undefined,
      );
      await eventually('all nodes', async () => needAll().code === 0 || undefined);
      writeFileSync(hang, '');
      assert.equal(needAll().code, 1);
      await logs('node 2: health stalled');
      rmSync(hang);
      await logs('node 2: health ok');
      await eventually('all nodes again', async () => needAll().code === 0 || undefined);
    } finally {
      rmSync(hang, { force: true });
      await server.end('SIGTERM');
      place.remove();
    }
  },
);

test.run();
