/**
 * Undoes a FLUSHDB on three hosts while a BullMQ worker runs, and kills the leader during `--apply`.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { Queue, Worker } from 'bullmq';
import { test } from 'uvu';
import { connect, plain } from '../../src/base/client/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { eventually, LASTING_LEADER, PATIENT_REQUESTS, RAFTKV, raftkv } from '../helpers/serve.ts';
import { ALL, addressOf, ThreeHosts } from './three-hosts.ts';

const OTHER_KEYS = 30_000;
const names = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => prefix + at);
const jobs = (prefix: string, count: number) =>
  names(prefix, count).map(name => ({ name, data: { to: name } }));

async function undoWithFailover(readsLeader: boolean): Promise<void> {
  const port = await freePorts(10);
  const hosts = new ThreeHosts(port, [PATIENT_REQUESTS, ...LASTING_LEADER]);
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => hosts.close());
  for (const host of ALL) hosts.launch(host);
  await hosts.settle();
  const leader = await eventually('a leader', async () => (await hosts.status(0))?.leader ?? undefined);
  const follower = (leader + 1) % ALL.length;
  const connection = { host: addressOf(follower), port };
  const client = cleanUp.adopt(await connect({ ...connection, timeoutMs: HANG_MS }), each => each.close());
  const ask = async (words: readonly string[]) => plain(await client.command(words));
  const queue = cleanUp.adopt(new Queue('mail', { connection }), each => each.close());
  await ask(['MSET', ...names('user:', OTHER_KEYS).flatMap(key => [key, 'name'])]);
  await queue.addBulk(jobs('old', 50));
  await ask(['FLUSHDB']);

  const done: string[] = [];
  const worker = new Worker('mail', async ({ data }) => void done.push(data.to), { connection });
  cleanUp.defer(() => worker.close(true));
  worker.on('error', () => undefined);
  await queue.addBulk(jobs('new', 5));
  await eventually('the new jobs', async () => (await queue.getCompletedCount()) === 5 || undefined);
  const data = hosts.dataOf(readsLeader ? leader : follower);
  const args = ['undo', '--match', 'flushdb', '--data', data, '--config', hosts.config, '--apply'];
  const refused = raftkv(...args);
  assert.equal(refused.code, 1);
  assert.match(refused.stdout, /^conflict: [\s\S]*^ {2}bull:mail:wait /m);

  const undo = spawn(process.execPath, [RAFTKV, ...args, '--overwrite']);
  cleanUp.defer(() => void undo.kill('SIGKILL'));
  const ending = Promise.all([once(undo, 'close'), text(undo.stdout), text(undo.stderr)]);
  while (undo.exitCode === null && Number(await ask(['DBSIZE'])) < 1_000);
  undo.kill('SIGSTOP');
  assert.ok(Number(await ask(['DBSIZE'])) < OTHER_KEYS, 'the undo has ended before the kill');
  await hosts.end([leader], 'SIGKILL');
  undo.kill('SIGCONT');
  const [[code], stdout, stderr] = await ending;
  assert.equal(code, readsLeader ? 1 : 0, stdout + stderr);
  if (readsLeader) {
    assert.match(stdout, /Run the same command on another host/);
    const checked = raftkv(...args.with(args.indexOf(data), hosts.dataOf(follower)), '--overwrite');
    assert.equal(checked.code, 0, checked.stdout + checked.stderr);
  }

  await eventually('the old jobs', async () => (await queue.getCompletedCount()) === 50 || undefined);
  assert.deepEqual(done.toSorted(), [...names('new', 5), ...names('old', 50)].sort());
  assert.equal(await ask(['EXISTS', ...names('user:', OTHER_KEYS)]), OTHER_KEYS);
  assert.deepEqual(await ask(['KEYS', 'raftkv-undo:*']), []);
}

test('each lost job runs once, although the leader dies', () => undoWithFailover(false));
inLongForm(test)('the same on the host that dies', () => undoWithFailover(true));

test.run();
