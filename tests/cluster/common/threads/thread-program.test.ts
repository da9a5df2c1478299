/**
 * Tests the compiled code of a thread's program. It is stored for the next thread, and is never used if it was changed.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { install } from '@sinonjs/fake-timers';
import { suite } from 'uvu';
import { runProgram } from '../../../../src/cluster/common/threads/thread-program.ts';
import { eventually } from '../../../helpers/serve.ts';

const test = suite('program of a thread');

const PROGRAM = `(function (exports, require, module, own) {
  const double = number => 2 * number;
  globalThis.ran = [double(21), require('node:path').basename(own.url)];
  globalThis.halve = number => {
    const halves = [number / 2, number / 2];
    return halves.reduce((sum, half) => sum + half) - number / 2;
  };
})`;

let folder = '';
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-program-'));
  writeFileSync(join(folder, 'double.js'), PROGRAM);
});
test.after.each(() => rmSync(folder, { recursive: true, force: true }));

/** Returns the files that threads have stored next to the program. */
const kept = (): string[] => readdirSync(folder).filter(name => name !== 'double.js');

function run(): unknown {
  runProgram(folder, 'double.js', 'test');
  return Reflect.get(globalThis, 'ran');
}

const RAN = [42, 'double.js'];

/** Runs the program and waits for its compiled code. */
async function runFirst(): Promise<string> {
  assert.deepEqual(run(), RAN);
  return eventually('what was compiled', () => Promise.resolve(compiled()));
}

const compiled = (): string | undefined => {
  const [name, ...others] = kept();
  const isWhole = name !== undefined && others.length === 0 && !name.includes(`${process.pid}-`);
  return isWhole ? join(folder, name) : undefined;
};

test('the first thread leaves what was compiled, later ones leave it as it is', async () => {
  const file = await runFirst();
  const { mtimeMs, ino } = statSync(file);
  assert.deepEqual(run(), RAN);
  const later = statSync(file);
  assert.deepEqual([later.mtimeMs, later.ino], [mtimeMs, ino]);
});

test('what was compiled only later, for the first calls, is kept as well', async () => {
  const file = await runFirst();
  const { size } = statSync(file);
  assert.equal(Reflect.get(globalThis, 'halve')(42), 21);
  await eventually('more of it', () =>
    Promise.resolve(compiled() === file && statSync(file).size > size ? true : undefined),
  );
});

test('a later process adds the code that an idle first run has never called', async () => {
  const file = await runFirst();
  // The file gets the last stage, and a time before the start of this process.
  const idle = readFileSync(file);
  idle.writeUInt8(2, idle.length - 5);
  idle.writeUInt32LE(crc32(idle.subarray(0, -4)), idle.length - 4);
  writeFileSync(file, idle);
  utimesSync(file, 0, 0);
  const clock = install({ toFake: ['setTimeout'] });
  try {
    run();
    Reflect.get(globalThis, 'halve')(42);
    clock.runAll();
  } finally {
    clock.uninstall();
  }
  await eventually('more code', () => Promise.resolve(statSync(file).size > idle.length ? true : undefined));
});

test('what a disk has changed is not run, but made anew', async () => {
  const file = await runFirst();
  const good = readFileSync(file);
  for (const bad of [good.subarray(0, good.length >> 1), Buffer.alloc(0), flipped(good)]) {
    writeFileSync(file, bad);
    assert.deepEqual(run(), RAN);
    await eventually('a new one', () =>
      Promise.resolve(compiled() !== undefined && !readFileSync(file).equals(bad) ? true : undefined),
    );
  }
});

test('compiled code that cannot be read does not stop the program', async () => {
  const file = await runFirst();
  // Permissions do not stop root, but nobody can read a folder as a file.
  rmSync(file);
  mkdirSync(file);
  Reflect.deleteProperty(globalThis, 'ran');
  assert.deepEqual(run(), RAN);
});

function flipped(bytes: Buffer): Buffer {
  const copy = Buffer.from(bytes);
  copy.writeUInt8(copy.readUInt8(copy.length >> 1) ^ 1, copy.length >> 1);
  return copy;
}

test.run();
