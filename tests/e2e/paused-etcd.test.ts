/**
 * Runs the harness on a gateway in front of a real etcd, whose members pause for longer than the TTLs of the locks and keys.
 */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { eventually, RAFTKV, startServer } from '../helpers/serve.ts';
import { EtcdMembers, hasEtcd } from '../helpers/servers/etcd-members.ts';

/** The longest TTL that the probes wait for is 2 s. */
const PAUSE_MS = 2_200;
const BETWEEN_PAUSES_MS = 1_500;
const MAJORITIES = [
  [0, 1],
  [1, 2],
  [2, 0],
];
/** The test goes on after the pauses, so that the harness also has evidence on a busy machine. */
const LOAD = ['--workload', 'locks,expiry', '--clients', '2', '--seconds', '40'];

function concurrentTest(address: string): Promise<{ error: Error | null; output: string }> {
  const args = [RAFTKV, 'concurrent-test', 'static', '--target', `redis://${address}`, ...LOAD];
  return new Promise(resolve =>
    execFile(process.execPath, args, (error, stdout, stderr) => resolve({ error, output: stdout + stderr })),
  );
}

(hasEtcd ? test : test.skip)('locks and expiry hold while the members pause (needs etcd)', async () => {
  const members = await EtcdMembers.start();
  const { endpoints } = members;
  const server = await startServer(['--engine', 'etcd', '--endpoints', endpoints.join(), '--port', '0']);
  const etcd = new Etcd3({ hosts: [...endpoints] });
  try {
    const ended = concurrentTest(/^ready: gateway at (\S+)/m.exec(server.output())?.[1] ?? '');
    await eventually('the first lock', async () =>
      (await etcd.getAll().keys()).find(key => key.endsWith(':lock')),
    );
    for (const majority of MAJORITIES) {
      await sleep(BETWEEN_PAUSES_MS);
      for (const member of majority) members.signal(member, 'SIGSTOP');
      await sleep(PAUSE_MS);
      for (const member of majority) members.signal(member, 'SIGCONT');
    }
    const { error, output } = await ended;
    assert.is(error, null, output);
    assert.match(output, /^ {2}locks +held /m, output);
    assert.match(output, /^ {2}expiry +held /m, output);
  } finally {
    etcd.close();
    await server.end('SIGTERM');
    await members.stop();
  }
});

test.run();
