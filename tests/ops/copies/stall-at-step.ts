/**
 * Stalls a command at one of its steps. Load it with `--import`, and set `STALL_AT` to the number of the step. A step is a change of a file, or
 * a write to a socket, which is torn in the middle. The stalled thread writes a byte to descriptor 3, and waits for a byte from there.
 *
 * @module
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';
import { codeOf } from '../../../src/base/text/errors.ts';

const CONTROL = 3;
const POLL_MS = 20;
const FILE_CHANGES = [
  'fsyncSync',
  'fdatasyncSync',
  'linkSync',
  'mkdirSync',
  'renameSync',
  'rmSync',
  'symlinkSync',
  'writeFileSync',
] as const;

const { readSync, writeSync } = fs;
const stallAt = Number(process.env.STALL_AT);
if (isMainThread) setEnvironmentData('steps', new Int32Array(new SharedArrayBuffer(4)));
/** The count of all threads. */
const steps = getEnvironmentData('steps') as Int32Array;

const isDue = (): boolean => Atomics.add(steps, 0, 1) === stallAt;

function stall(): void {
  writeSync(CONTROL, '!');
  for (;;) {
    try {
      readSync(CONTROL, Buffer.alloc(1));
      return;
    } catch (error) {
      if (codeOf(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
    }
  }
}

for (const name of FILE_CHANGES) {
  const original = fs[name];
  Reflect.set(fs, name, (...args: unknown[]): unknown => {
    if (isDue()) stall();
    return Reflect.apply(original, fs, args);
  });
}
syncBuiltinESMExports();

interface Chunk {
  readonly chunk: string | Uint8Array;
  readonly encoding: BufferEncoding;
}

/** A socket hands its bytes to the system in these two methods. */
const { _write: write, _writev: writeAll } = Socket.prototype as Required<Socket>;

function tear(socket: Socket, chunks: readonly Chunk[], done: (error?: Error | null) => void): void {
  const bytes = Buffer.concat(
    chunks.map(({ chunk, encoding }) => (typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)),
  );
  const middle = bytes.length >> 1;
  write.call(socket, bytes.toString('latin1', 0, middle), 'latin1', () => {
    stall();
    write.call(socket, bytes.toString('latin1', middle), 'latin1', done);
  });
}

/** Standard output is a socket too, but has no port. */
const isStep = (socket: Socket): boolean => socket.remotePort !== undefined && isDue();

Socket.prototype._write = function (chunk, encoding, done) {
  if (isStep(this)) tear(this, [{ chunk, encoding }], done);
  else write.call(this, chunk, encoding, done);
};
Socket.prototype._writev = function (chunks, done) {
  if (isStep(this)) tear(this, chunks, done);
  else writeAll.call(this, chunks, done);
};
