/**
 * Tests that only one process can use a data directory, whichever container the processes run in, and however the previous process ended.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  lstatSync,
  lutimesSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { suite } from 'uvu';
import { DirectoryLock } from '../../../src/cluster/data/directory-lock.ts';
import { isTouched } from '../../../src/cluster/data/lock-owner.ts';
import { childrenOf } from '../../helpers/processes.ts';
import { eventually } from '../../helpers/serve.ts';

const test = suite('the lock of a data directory');
const MODULE = new URL('../../../src/cluster/data/directory-lock.ts', import.meta.url).href;

let path: string;
test.before.each(() => {
  path = mkdtempSync(join(tmpdir(), 'raftkv-lock-'));
});
test.after.each(() => rmSync(path, { recursive: true, force: true }));

/** Prints `held` if it has received the lock, otherwise the reason. It keeps the lock until it is killed. */
const script = (directory: string): string => `import { DirectoryLock } from ${JSON.stringify(MODULE)};
  await DirectoryLock.acquire(${JSON.stringify(directory)})
    .then(() => { console.log('held'); setInterval(() => {}, 1000); }, error => console.log(error.message));`;

/** Creates a namespace for process IDs, like a container. */
const CONTAINER = ['unshare', '-pf', '--mount-proc', '--kill-child'];
const hasContainers = spawnSync('unshare', [...CONTAINER.slice(1), 'true']).status === 0;
const inContainers = hasContainers ? test : test.skip;
if (!hasContainers) process.stdout.write('no namespaces for process numbers here: skipped\n');

async function start(prefix: readonly string[] = []): Promise<{ child: ChildProcess; said: string }> {
  const [program = '', ...args] = [...prefix, process.execPath, '--input-type=module', '-e', script(path)];
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const [said] = await once(child.stdout, 'data');
  return { child, said: String(said).trim() };
}

/** Returns the start time of this process in the format of its lock. */
function startedAt(): string {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
}

async function end({ child }: { readonly child: ChildProcess }): Promise<void> {
  const exited = once(child, 'exit');
  child.kill('SIGKILL');
  await exited;
}

test('it names the process that holds it, and leaves nothing behind', async () => {
  const lock = await DirectoryLock.acquire(path);
  await assert.rejects(DirectoryLock.acquire(path), {
    code: 'directory-locked',
    pid: process.pid,
    message: /in use by this process/,
  });
  const other = await start();
  assert.match(other.said, new RegExp(`in use by process ${process.pid}$`));
  lock.release();
  assert.deepEqual(readdirSync(path), []);
});

test('that of a dead process is taken over, also when its number was given again', async () => {
  await end(await start());
  (await DirectoryLock.acquire(path)).release();
  writeFileSync(join(path, 'lock'), JSON.stringify({ pid: process.pid, startedAt: '1' }));
  const lock = await DirectoryLock.acquire(path);
  assert.equal(JSON.parse(readlinkSync(join(path, 'lock'))).pid, process.pid);
  lock.release();
  assert.deepEqual(readdirSync(path), []);
});

test('of many that find a dead lock one takes it', async () => {
  symlinkSync(JSON.stringify({ pid: process.pid, startedAt: '1' }), join(path, 'lock'));
  const tries = await Promise.allSettled(Array.from({ length: 20 }, () => DirectoryLock.acquire(path)));
  const locks = tries.flatMap(result => (result.status === 'fulfilled' ? [result.value] : []));
  assert.equal(locks.length, 1);
  locks[0]?.release();
  assert.deepEqual(readdirSync(path), []);
});

test('its text fits a link that needs no space on the disk', async () => {
  const lock = await DirectoryLock.acquire(path);
  assert.ok(readlinkSync(join(path, 'lock')).length < 60);
  lock.release();
});

inContainers('a process in another container is seen, also while it stands still', async () => {
  const held = await start(CONTAINER);
  assert.equal(held.said, 'held');
  const [pid] = childrenOf(held.child.pid ?? 0);
  assert.ok(pid);
  process.kill(pid, 'SIGSTOP');
  await assert.rejects(DirectoryLock.acquire(path), /in use by process \d+ of another container/);
  const other = await start(CONTAINER);
  assert.match(other.said, /of another container/);
  await end(held);
});

inContainers('the lock of a container that ended is taken at once', async () => {
  await end(await start(CONTAINER));
  // The locking process ends shortly after the first process of its container.
  const acquire = () => DirectoryLock.acquire(path).catch(() => undefined);
  (await eventually('the lock', acquire)).release();
});

test('another machine’s lock holds as long as it is touched, and no longer', async () => {
  const id = 'abcdef01';
  const card = `lock.${id}.0123456789ab.1.`;
  const content = JSON.stringify({ pid: 1, startedAt: '5', id });
  writeFileSync(join(path, card), '');
  symlinkSync(content, join(path, 'lock'));
  const touching = setInterval(() => lutimesSync(join(path, 'lock'), new Date(), new Date()), 1_000);
  await assert.rejects(DirectoryLock.acquire(path), /in use by process 1 of another machine/);
  clearInterval(touching);
  (await DirectoryLock.acquire(path)).release();
  assert.deepEqual(readdirSync(path), []);
});

test('an owner whose thread pool is exhausted still touches its lock, so that no other machine takes it', async () => {
  // Opening a pipe without a writer takes the only thread of the pool for good.
  const pipe = join(path, 'pipe');
  assert.equal(spawnSync('mkfifo', [pipe]).status, 0);
  const program = `(await import('node:fs')).open(${JSON.stringify(pipe)}, () => {}); ${script(path)}`;
  const env = { ...process.env, UV_THREADPOOL_SIZE: '1' };
  const owner = spawn(process.execPath, ['--input-type=module', '-e', program], { env });
  try {
    await once(owner.stdout, 'data');
    for (let touches = 0; touches < 2; touches++) assert.ok(await isTouched(join(path, 'lock')));
  } finally {
    owner.kill('SIGKILL');
  }
});

const copyOf = (directory: string): string => {
  const copy = `${directory}-copy`;
  rmSync(copy, { recursive: true, force: true });
  assert.equal(spawnSync('cp', ['-a', directory, copy]).status, 0);
  return copy;
};

test('a copy of a directory that is in use is nobody’s', async () => {
  const lock = await DirectoryLock.acquire(path);
  const copy = copyOf(path);
  try {
    const begun = performance.now();
    const second = await DirectoryLock.acquire(copy);
    assert.ok(performance.now() - begun < 10_000, 'its socket tells, not the time');
    await assert.rejects(DirectoryLock.acquire(path), { code: 'directory-locked' });
    await assert.rejects(DirectoryLock.acquire(copy), { code: 'directory-locked' });
    second.release();
    assert.deepEqual(readdirSync(copy), []);
  } finally {
    lock.release();
    rmSync(copy, { recursive: true, force: true });
  }
});

test('a process that has the number of the owner and does not listen is believed only if it touches the lock', async () => {
  // This is the state after a crash on systems that do not report the start time of a process, and after a crash of an earlier version.
  const owner = await start();
  const { id } = JSON.parse(readlinkSync(join(path, 'lock')));
  await end(owner);
  const card = readdirSync(path).find(name => name.startsWith('lock.')) ?? '';
  renameSync(join(path, card), join(path, card.slice(0, card.lastIndexOf('.'))));
  rmSync(join(path, 'lock'));
  symlinkSync(JSON.stringify({ pid: process.pid, startedAt: startedAt(), id }), join(path, 'lock'));
  const touching = setInterval(() => lutimesSync(join(path, 'lock'), new Date(), new Date()), 1_000);
  await assert.rejects(DirectoryLock.acquire(path), /in use by this process/);
  clearInterval(touching);
  (await DirectoryLock.acquire(path)).release();
  assert.deepEqual(readdirSync(path), []);
});

/** Returns the same error as SMB shares and exFAT disks. */
const NO_LINKS = `#include <errno.h>
int symlink(const char *target, const char *path) { errno = EPERM; return -1; }`;
const library = join(mkdtempSync(join(tmpdir(), 'raftkv-no-links-')), 'no-links.so');
const compiled = spawnSync('cc', ['-shared', '-fPIC', '-x', 'c', '-', '-o', library], { input: NO_LINKS });
const withoutLinks = compiled.status === 0 ? test : test.skip;
if (compiled.status !== 0)
  process.stdout.write('no C compiler here: file systems without links are skipped\n');
test.after(() => rmSync(dirname(library), { recursive: true, force: true }));

withoutLinks(
  'where the file system has no symbolic links the lock is a file, and holds as well',
  async () => {
    // `env` would take the path of Node.js for a variable if that path has an equals sign.
    const preload = ['sh', '-c', 'export LD_PRELOAD="$0"; exec "$@"', library];
    const held = await start(preload);
    assert.equal(held.said, 'held');
    assert.ok(lstatSync(join(path, 'lock')).isFile());
    assert.match((await start(preload)).said, /in use by process \d+$/);
    assert.match((await start()).said, /in use by process \d+$/);
    await end(held);
    const next = await start(preload);
    assert.equal(next.said, 'held');
    await end(next);
  },
);

test('a lock without its text is being made: it is waited for, and not for ever', async () => {
  const file = join(path, 'lock');
  writeFileSync(file, '');
  setTimeout(() => writeFileSync(file, JSON.stringify({ pid: process.pid, startedAt: startedAt() })), 300);
  await assert.rejects(DirectoryLock.acquire(path), /in use by this process/);
  writeFileSync(file, '');
  (await DirectoryLock.acquire(path)).release();
});

test('who stood still for longer than a lock may stay untouched looks again before it takes it', async () => {
  const file = join(path, 'lock');
  symlinkSync('its owner', file);
  const answer = isTouched(file, 500);
  lutimesSync(file, 1, 1);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  assert.equal(await answer, true);
  assert.equal(await isTouched(file, 500), false);
});

test.run();
