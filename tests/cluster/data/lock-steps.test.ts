/** @module Tests each step of taking and releasing the lock of a directory, also while other processes change the lock. */
import * as assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { suite } from 'uvu';
import { DirectoryLock, isLockFile, wasCopiedInUse } from '../../../src/cluster/data/directory-lock.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { eventually } from '../../helpers/serve.ts';
import { ImitatedSystem } from './imitated-system.ts';
import {
  beforeCall,
  errorWith,
  failCalls,
  folderForEach,
  type Interval,
  patch,
  patchIntervals,
} from './patches.ts';

const test = suite('the steps of a lock');
const held: DirectoryLock[] = [];
test.after.each(() => {
  for (const lock of held.splice(0)) lock.release();
});
const folder = folderForEach(test);

const LIVE_PID = process.pid + 1;
const LIVE = JSON.stringify({ pid: LIVE_PID, startedAt: '5' });
const LOCKED = { name: 'DirectoryLocked', code: 'directory-locked', pid: LIVE_PID };
const dead = (number: number): string => JSON.stringify({ pid: LIVE_PID + number, startedAt: '5' });
/** All versions must agree on this name. */
const successorOf = (content: string): string =>
  `lock.${createHash('sha256').update(content).digest('hex').slice(0, 12)}`;

let system: ImitatedSystem;
let intervals: ReadonlySet<Interval>;
test.before.each(() => {
  system = new ImitatedSystem();
  system.processes.set(LIVE_PID, '5');
  intervals = patchIntervals();
});

const at = (name: string): string => join(folder.path, name);
const names = (): readonly string[] => fs.readdirSync(folder.path).sort();
const { symlinkSync } = fs;

function link(name: string, content: string): void {
  fs.rmSync(at(name), { force: true });
  symlinkSync(content, at(name));
}

async function acquire(path = folder.path): Promise<DirectoryLock> {
  const lock = await DirectoryLock.acquire(path);
  held.push(lock);
  return lock;
}

/** Checks that the directory has only the lock of this process and its card. */
function assertHeld(): void {
  const isLink = fs.lstatSync(at('lock')).isSymbolicLink();
  const content = isLink ? fs.readlinkSync(at('lock')) : fs.readFileSync(at('lock'), 'utf8');
  const [, card = '', ...others] = names();
  assert.deepEqual(JSON.parse(content), { pid: process.pid, startedAt: '100', id: card.split('.')[1] });
  assert.deepEqual(others, []);
}

/** Lets another process act just before this process first creates the link `name`. */
function beforeLink(name: string, act: () => void): void {
  const acts = [act];
  beforeCall(fs, 'symlinkSync', (_, file) => {
    if (basename(String(file)) === name) acts.pop()?.();
  });
}

test('the lock, the links of successors and the cards are lock files, and nothing else is', () => {
  const lockFiles = ['lock', 'lock.0123456789ab', 'lock.ab.cd.12..ef'];
  assert.deepEqual([...lockFiles, 'lock.txt', 'locks', 'unlock', 'lock.'].filter(isLockFile), lockFiles);
});

test('a free lock becomes a link that names this process and its card, without a rename', async () => {
  failCalls(fs, 'renameSync', errorWith('ENOSPC'));
  await acquire();
  assert.ok(fs.lstatSync(at('lock')).isSymbolicLink());
  assertHeld();
});

test('only `acquire` creates the directory, and for its owner alone', async () => {
  await assert.rejects(DirectoryLock.acquireExisting(at('new')), {
    name: 'DirectoryUnusable',
    message: /cannot be used: it does not exist$/,
  });
  (await acquire(at('new'))).release();
  assert.equal(fs.statSync(at('new')).mode & 0o777, 0o700);
  held.push(await DirectoryLock.acquireExisting(at('new')));
  assert.ok(fs.readdirSync(at('new')).includes('lock'));
});

test('a release leaves no file, no socket, no timer and no listener', async () => {
  const listeners = process.listenerCount('exit');
  (await acquire()).release();
  assert.deepEqual(names(), []);
  assert.deepEqual([system.listening.size, intervals.size], [0, 0]);
  assert.equal(process.listenerCount('exit'), listeners);
});

test('the exit of the process removes the lock and the card', async () => {
  const before = process.listeners('exit');
  await acquire();
  for (const listener of process.listeners('exit')) if (!before.includes(listener)) listener(0);
  assert.deepEqual(names(), []);
});

test('a release leaves a lock that another process has taken over', async () => {
  const lock = await acquire();
  link('lock', LIVE);
  lock.release();
  assert.deepEqual(names(), ['lock']);
});

test('the owner touches its lock every two seconds, and survives the loss of the lock', async () => {
  await acquire();
  const [touching] = intervals;
  assert.ok(touching);
  assert.deepEqual([touching.ms, touching.keepsProcess], [2_000, false]);
  fs.lutimesSync(at('lock'), 1, 1);
  touching.fire();
  await eventually('a touch', async () => fs.lstatSync(at('lock')).mtimeMs > 1_000 || undefined);
  fs.rmSync(at('lock'));
  assert.doesNotThrow(touching.fire);
});

test('a process that is refused takes its card away', async () => {
  link('lock', LIVE);
  for (const canListen of [true, false]) {
    system.place.canListen = canListen;
    await assert.rejects(acquire(), LOCKED);
    assert.deepEqual([names(), system.listening.size, intervals.size], [['lock'], 0, 0]);
  }
});

test('an owner keeps a card that is a file until the release', async () => {
  system.place.canListen = false;
  const lock = await acquire();
  assertHeld();
  lock.release();
  assert.deepEqual(names(), []);
});

test('a process without a card takes a free lock, and is refused a held one', async () => {
  system.place.canListen = false;
  failCalls(fs, 'writeFileSync', errorWith('ENOSPC'));
  const lock = await acquire();
  assert.deepEqual(JSON.parse(fs.readlinkSync(at('lock'))), { pid: process.pid, startedAt: '100', id: '' });
  lock.release();
  assert.deepEqual(names(), []);
  link('lock', LIVE);
  await assert.rejects(acquire(), LOCKED);
});

test('a lock is taken over if its owner and all its successors have ended', async () => {
  link('lock', dead(1));
  link(successorOf(dead(1)), dead(2));
  link(successorOf(dead(2)), dead(3));
  await acquire();
  assertHeld();
});

test('the live successor of a dead owner has the lock', async () => {
  link('lock', dead(1));
  link(successorOf(dead(1)), dead(2));
  link(successorOf(dead(2)), LIVE);
  await assert.rejects(acquire(), LOCKED);
  assert.equal(fs.readlinkSync(at('lock')), dead(1));
});

test('a successor steps back if another successor has replaced the lock already', async () => {
  link('lock', dead(1));
  beforeLink(successorOf(dead(1)), () => link('lock', LIVE));
  await assert.rejects(acquire(), LOCKED);
  assert.deepEqual([names(), fs.readlinkSync(at('lock'))], [['lock'], LIVE]);
});

test('a successor steps back if any link before its own has changed', async () => {
  link('lock', dead(1));
  link(successorOf(dead(1)), dead(2));
  beforeLink(successorOf(dead(2)), () => link(successorOf(dead(1)), LIVE));
  await assert.rejects(acquire(), LOCKED);
  assert.deepEqual(names(), ['lock', successorOf(dead(1))]);
});

test('a successor steps back although the new owner has removed its link', async () => {
  link('lock', dead(1));
  patch(fs, 'symlinkSync', (content: string, file: string) => {
    if (file === at('lock')) symlinkSync(content, file);
    else link('lock', LIVE);
  });
  await assert.rejects(acquire(), LOCKED);
});

test('a process tries again if the lock is released while it looks', async () => {
  const failures = [errorWith('EEXIST')];
  const tried: unknown[] = [];
  beforeCall(fs, 'symlinkSync', (_, file) => {
    tried.push(file);
    const failure = failures.pop();
    if (failure !== undefined) throw failure;
  });
  await acquire();
  assert.deepEqual(tried, [at('lock'), at('lock')]);
  assertHeld();
});

test('a lock that names no process is taken over', async () => {
  // A signal to process 0 goes to the caller's group, so it always succeeds.
  system.processes.set(0, '');
  for (const content of ['junk', 'null', '{}', JSON.stringify({ pid: String(LIVE_PID), startedAt: '5' })]) {
    link('lock', content);
    const lock = await acquire();
    assertHeld();
    lock.release();
  }
});

test('a lock without a start time holds on a system that reports none', async () => {
  system.processes.set(LIVE_PID, '');
  link('lock', JSON.stringify({ pid: LIVE_PID }));
  await assert.rejects(acquire(), LOCKED);
});

test('a new owner removes the cards of dead processes, and nothing else', async () => {
  const [ended, live] = [await system.cardFrom(folder.path), await system.cardFrom(folder.path)];
  system.listening.delete(at(ended.name));
  fs.writeFileSync(at('lock.txt'), '');
  (await acquire()).release();
  assert.deepEqual(names(), [live.name, 'lock.txt']);
});

test('on a file system without links the lock is a private file', async () => {
  for (const code of ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EINVAL']) {
    failCalls(fs, 'symlinkSync', errorWith(code));
    const lock = await acquire();
    assert.equal(fs.lstatSync(at('lock')).mode, fs.constants.S_IFREG | 0o600);
    assertHeld();
    lock.release();
    assert.deepEqual([names(), system.descriptors.size], [[], 0]);
  }
  fs.writeFileSync(at('lock'), LIVE);
  await assert.rejects(acquire(), LOCKED);
});

test('on Windows the lock is a file, and no link is created or read', async () => {
  system.becomeWindows();
  failCalls(fs, 'symlinkSync', errorWith('EIO'));
  failCalls(fs, 'readlinkSync', errorWith('EIO'));
  const lock = await acquire();
  assertHeld();
  lock.release();
  assert.deepEqual(names(), []);
});

test('a process that loses its lock file before it has written the content is refused', async () => {
  failCalls(fs, 'symlinkSync', errorWith('EPERM'));
  beforeCall(fs, 'writeSync', () => link('lock', LIVE));
  await assert.rejects(acquire(), LOCKED);
});

test('any other failure to create or read the lock makes the directory unusable', async () => {
  const cause = errorWith('EROFS');
  const unusable = { code: 'directory-unusable', message: /the file system is read-only$/, cause };
  failCalls(fs, 'symlinkSync', cause);
  await assert.rejects(acquire(), unusable);
  assert.deepEqual(names(), []);

  failCalls(fs, 'symlinkSync', errorWith('EPERM'));
  beforeCall(fs, 'openSync', (_, flags) => {
    if (flags === 'wx') throw cause;
  });
  await assert.rejects(acquire(), unusable);

  failCalls(fs, 'symlinkSync', errorWith('EEXIST'));
  failCalls(fs, 'readlinkSync', cause);
  await assert.rejects(acquire(), unusable);
});

test('an empty lock file is taken over after two seconds', async () => {
  fs.writeFileSync(at('lock'), '');
  await acquire();
  assert.deepEqual(system.delays, new Array(40).fill(50));
  assertHeld();
});

test('an empty lock file holds if its content arrives within two seconds', async () => {
  for (const looks of [0, 3, 40]) {
    fs.writeFileSync(at('lock'), looks === 0 ? LIVE : '');
    system.onDelay = () => {
      if (system.delays.length === looks) fs.writeFileSync(at('lock'), LIVE);
    };
    await assert.rejects(acquire(), LOCKED);
    assert.equal(system.delays.splice(0).length, looks);
  }
});

test('a directory was copied in use only if it has the lock of another directory', async () => {
  assert.equal(wasCopiedInUse(folder.path), false);
  link('lock', 'junk');
  assert.equal(wasCopiedInUse(folder.path), false);
  await acquire(at('original'));
  assert.equal(wasCopiedInUse(at('original')), false);
  link('lock', fs.readlinkSync(join(at('original'), 'lock')));
  assert.equal(wasCopiedInUse(folder.path), true);
});

runOnPosix(test, 'it imitates the /proc of Linux');
