/** @module Tests how a process finds out where the owner of a lock runs, and whether that owner is alive. */
import * as assert from 'node:assert/strict';
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import {
  isAlive,
  isListening,
  isOfOtherDirectory,
  isRunning,
  isTouched,
  type LockOwner,
  leaveCard,
  nameOf,
  selfWith,
} from '../../../src/cluster/data/lock-owner.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { ImitatedSystem, type Place } from './imitated-system.ts';
import { errorWith, failCalls, folderForEach, patch } from './patches.ts';

const test = suite('the owner of a lock');
const folder = folderForEach(test);
const PID = process.pid + 1;
const CONTAINER = { namespace: '4026532000' };
const REBOOTED = { bootId: 'boot-0' };

let system: ImitatedSystem;
let lock: string;
test.before.each(() => {
  system = new ImitatedSystem();
  system.processes.set(PID, '5');
  lock = join(folder.path, 'lock');
  fs.writeFileSync(lock, '');
});

/** Returns a live process that has left its card. */
async function ownerAt(place: Partial<Place> = {}): Promise<LockOwner> {
  const { id } = await system.cardFrom(folder.path, place);
  return { pid: PID, startedAt: '5', id };
}

/** Returns an owner whose card has only the first parts of its name, as earlier versions wrote it. */
async function ownerWithParts(count: number): Promise<LockOwner> {
  const { id, name } = await system.cardFrom(folder.path);
  const short = name.split('.').slice(0, count).join('.');
  const { lstatSync } = fs;
  fs.renameSync(join(folder.path, name), join(folder.path, short));
  patch(fs, 'lstatSync', (path: string, options?: fs.StatSyncOptions) =>
    path.endsWith(short) ? { isSocket: () => true } : lstatSync(path, options),
  );
  return { pid: PID, startedAt: '5', id };
}

/** Returns the live owner of another directory, whose card was copied to this one. */
async function ownerOfOriginal(): Promise<LockOwner> {
  const original = join(folder.path, 'o');
  fs.mkdirSync(original);
  const { id, name } = await system.cardFrom(original);
  fs.writeFileSync(join(folder.path, name), '');
  return { pid: PID, startedAt: '5', id };
}

const touch = (): void => fs.utimesSync(lock, 1, system.delays.length);

/** Asks twice: while nobody touches the lock, and while somebody does. */
async function verdictOn(owner: LockOwner): Promise<string> {
  system.onDelay = () => undefined;
  const untouched = await isAlive(owner, lock);
  system.onDelay = touch;
  const touched = await isAlive(owner, lock);
  if (untouched === touched) return touched ? 'alive' : 'ended';
  return touched ? 'alive if it touches' : 'alive unless it touches';
}

test('a process describes itself by its id, its start time and its card', () => {
  assert.deepEqual(selfWith('ab'), { pid: process.pid, startedAt: '100', id: 'ab' });
});

test('a card is a socket for all users that names its place and does not keep the process alive', async () => {
  const { id, name, server } = await system.cardFrom(folder.path);
  assert.match(id, /^[0-9a-f]{8}$/);
  assert.match(name, new RegExp(`^lock\\.${id}\\.[0-9a-f]{12}\\.4026531836(\\.[0-9a-f]{12}){2}$`));
  assert.ok(server);
  assert.deepEqual([...system.listening], [join(folder.path, name)]);
  assert.deepEqual({ ...system.listens[0], path: '' }, { path: '', readableAll: true, writableAll: true });
  assert.equal(system.holdingServers, 0);
});

test('nothing is written to a card that is a socket', async () => {
  const { writeFileSync } = fs;
  patch(fs, 'writeFileSync', (path: string) => writeFileSync(path, '', { flag: 'wx' }));
  assert.ok(await leaveCard(folder.path));
});

test('the owner ends each connection to its card at once', async () => {
  await ownerAt();
  let ended = 0;
  system.onConnection({ destroy: () => ended++ });
  assert.equal(ended, 1);
});

test('unknown parts of the place are empty in the name of a card', async () => {
  const { name } = await system.cardFrom(folder.path, { bootId: '', namespace: '', machineId: null });
  assert.match(name, /^lock\.[0-9a-f]{8}\.{4}[0-9a-f]{12}$/);
});

test('without sockets the card is a file, and without files there is no card', async () => {
  system.place.canListen = false;
  const { name, server } = await system.cardFrom(folder.path);
  assert.equal(server, null);
  assert.ok(fs.lstatSync(join(folder.path, name)).isFile());
  failCalls(fs, 'writeFileSync', errorWith('ENOSPC'));
  assert.equal(await leaveCard(folder.path), null);
});

/** Lets the test use relative paths, whose length does not depend on the temporary folder. */
function resolveInFolder(): void {
  for (const name of ['statSync', 'openSync', 'writeFileSync'] as const) {
    const original = fs[name] as (path: string, ...rest: unknown[]) => unknown;
    patch(fs, name, (path: string, ...rest: unknown[]) => original(resolve(folder.path, path), ...rest));
  }
}

test('without /proc a card is a socket only if its path has at most 100 bytes', async () => {
  system.hasProc = false;
  resolveInFolder();
  const { name } = await system.cardFrom('.');
  const room = 100 - name.length - 1;
  const hasSocketIn = async (subfolder: string): Promise<boolean> => {
    fs.mkdirSync(join(folder.path, subfolder));
    return (await system.cardFrom(subfolder)).server !== null;
  };
  assert.equal(await hasSocketIn('x'.repeat(room)), true);
  assert.equal(await hasSocketIn('x'.repeat(room + 1)), false);
  assert.equal(await hasSocketIn(`${'x'.repeat(room - 1)}ß`), false);
});

test('a path of more than 100 characters is reached through a descriptor, which is closed again', async () => {
  resolveInFolder();
  const name = 'x'.repeat(100);
  system.listening.add(join(folder.path, `${name}y`));
  await isListening(name);
  assert.equal(await isListening(`${name}y`), true);
  assert.equal(system.connects[0], name);
  assert.match(system.connects[1] ?? '', /^\/proc\/self\/fd\/\d+\/x+y$/);
  assert.equal(system.descriptors.size, 0);
  assert.equal(system.openConnections, 0);
});

test('only a refused connection or a missing socket shows that nobody listens', async () => {
  const answers: boolean[] = [];
  for (const code of ['ECONNREFUSED', 'ENOENT', 'EACCES', 'EAGAIN']) {
    system.connectError = code;
    answers.push(await isListening(lock));
  }
  assert.deepEqual(answers, [false, false, true, true]);
});

test('on Windows the card is a file, and its owner listens on a pipe', async () => {
  system.becomeWindows();
  const { name, server } = await system.cardFrom(folder.path);
  assert.ok(server);
  assert.ok(fs.existsSync(join(folder.path, name)));
  const [pipe = ''] = system.listening;
  assert.match(pipe, /^\\\\\.\\pipe\\raftkv-[0-9a-f]{12}-[0-9a-f]{12}$/);
  assert.deepEqual(system.listens, [{ path: pipe }]);
});

test('on Windows there is no card without both its pipe and its file', async () => {
  system.becomeWindows();
  system.place.canListen = false;
  assert.equal(await leaveCard(folder.path), null);
  assert.deepEqual(fs.readdirSync(folder.path), ['lock']);
  system.place.canListen = true;
  failCalls(fs, 'writeFileSync', errorWith('ENOSPC'));
  assert.equal(await leaveCard(folder.path), null);
  assert.equal(system.listening.size, 0);
});

test('a process runs if its id exists with the same start time, whichever user owns it', () => {
  assert.equal(isRunning({ pid: PID, startedAt: '5' }), true);
  assert.equal(isRunning({ pid: PID, startedAt: '4' }), false);
  assert.equal(isRunning({ pid: PID + 1, startedAt: '' }), false);
  failCalls(process, 'kill', errorWith('EPERM'));
  assert.equal(isRunning({ pid: PID, startedAt: '5' }), true);
});

test('an owner in this namespace lives as long as its process', async () => {
  const owners = [await ownerAt(), await ownerAt({ canListen: false }), { pid: PID, startedAt: '5' }];
  for (const owner of owners) assert.equal(await verdictOn(owner), 'alive');
  system.processes.delete(PID);
  for (const owner of owners) assert.equal(await verdictOn(owner), 'ended');
});

test('a process that does not listen is the owner only if its start time and its directory prove it', async () => {
  const [owner, ofEarlierVersion] = [await ownerAt(), await ownerWithParts(5)];
  system.listening.clear();
  assert.equal(await verdictOn(owner), 'alive');
  assert.equal(await verdictOn(ofEarlierVersion), 'alive if it touches');
  system.processes.set(PID, '');
  assert.equal(await verdictOn({ ...owner, startedAt: '' }), 'alive if it touches');
});

test('a process that listens is the owner even if its start time is unknown', async () => {
  system.processes.set(PID, '');
  assert.equal(await verdictOn({ ...(await ownerAt()), startedAt: '' }), 'alive');
});

test('the owner of the original does not hold a copy of the directory', async () => {
  assert.equal(await verdictOn(await ownerOfOriginal()), 'ended');
});

test('on Windows an owner lives only while it listens, and the host name tells the machine', async () => {
  system.becomeWindows();
  const [owner, remote] = [await ownerAt(), await ownerAt({ hostName: 'two', machineId: null })];
  assert.equal(await verdictOn(owner), 'alive');
  assert.equal(await verdictOn(remote), 'alive if it touches');
  system.listening.clear();
  assert.equal(await verdictOn(owner), 'ended');
});

test('an owner in another container lives while it listens, whatever process has its id here', async () => {
  const owner = await ownerAt(CONTAINER);
  assert.equal(await verdictOn({ ...owner, pid: PID + 1 }), 'alive');
  system.listening.clear();
  assert.equal(await verdictOn(owner), 'ended');
});

test('an owner in another container without a socket must touch its lock', async () => {
  assert.equal(await verdictOn(await ownerAt({ ...CONTAINER, canListen: false })), 'alive if it touches');
});

test('a card that vanishes during the check counts as one without a socket', async () => {
  const { id, name } = await system.cardFrom(folder.path, CONTAINER);
  fs.rmSync(join(folder.path, name));
  const { readdirSync } = fs;
  patch(fs, 'readdirSync', (path: string) => [...readdirSync(path), name]);
  assert.equal(await verdictOn({ pid: PID, startedAt: '5', id }), 'alive if it touches');
});

test('an owner without a readable card must touch its lock', async () => {
  const { id, name } = await system.cardFrom(folder.path);
  fs.writeFileSync(join(folder.path, name.replace(id, '')), '');
  for (const other of ['', '0', id.slice(0, 7)])
    assert.equal(await verdictOn({ pid: PID, startedAt: '5', id: other }), 'alive if it touches');
  const damaged = await ownerWithParts(4);
  assert.equal(await verdictOn(damaged), 'alive if it touches');
  assert.equal(nameOf(damaged, folder.path), `process ${PID} elsewhere`);
});

test('an owner has ended if this machine has rebooted since', async () => {
  assert.equal(await verdictOn(await ownerAt({ ...REBOOTED, machineId: 'machine-1\n' })), 'ended');
});

test('an owner on another machine must touch its lock', async () => {
  const owner = await ownerAt({ ...REBOOTED, machineId: 'machine-2' });
  assert.equal(await verdictOn(owner), 'alive if it touches');
});

test('the machine id proves no reboot if it is unknown, or if either process is in a container', async () => {
  assert.equal(await verdictOn(await ownerAt({ ...REBOOTED, ...CONTAINER })), 'alive if it touches');
  const { place } = system;
  const onHost = await ownerAt(REBOOTED);
  system.place = { ...place, ...CONTAINER };
  assert.equal(await verdictOn(onHost), 'alive if it touches');
  system.place = { ...place, machineId: null };
  assert.equal(await verdictOn(await ownerAt(REBOOTED)), 'alive if it touches');
});

test('a lock is untouched after four looks a second for twelve seconds', async () => {
  assert.equal(await isTouched(lock), false);
  assert.deepEqual(system.delays.splice(0), new Array(48).fill(250));
  assert.equal(await isTouched(lock, 500), false);
  assert.equal(system.delays.length, 2);
});

test('the first look that finds a new timestamp or no lock ends the wait', async () => {
  system.onDelay = () => {
    if (system.delays.length === 3) touch();
    if (system.delays.length === 5) fs.rmSync(lock);
  };
  assert.deepEqual([await isTouched(lock), system.delays.length], [true, 3]);
  assert.deepEqual([await isTouched(lock), system.delays.length], [true, 5]);
});

test('a lock is of another directory if its card is missing, or names another directory or machine', async () => {
  const missing = { pid: PID, startedAt: '5', id: '0' };
  for (const owner of [missing, await ownerOfOriginal(), await ownerAt({ machineId: 'machine-2' })])
    assert.equal(isOfOtherDirectory(owner, folder.path), true);
});

test('a lock is of this directory after a reboot, and if an earlier version has not named the directory', async () => {
  const withoutCard = { pid: PID, startedAt: '5' };
  for (const owner of [await ownerAt(), await ownerAt(REBOOTED), withoutCard, await ownerWithParts(5)])
    assert.equal(isOfOtherDirectory(owner, folder.path), false);
});

test('the name of an owner says where it runs', async () => {
  const names = [
    await ownerAt(),
    await ownerAt(CONTAINER),
    await ownerAt({ ...REBOOTED, ...CONTAINER }),
  ].flatMap(owner => [nameOf(owner, folder.path), nameOf({ ...owner, pid: process.pid }, folder.path)]);
  assert.deepEqual(names, [
    `process ${PID}`,
    'this process',
    `process ${PID} of another container`,
    `process ${process.pid} of another container`,
    `process ${PID} of another machine`,
    `process ${process.pid} of another machine`,
  ]);
});

runOnPosix(test, 'it imitates the /proc of Linux');
