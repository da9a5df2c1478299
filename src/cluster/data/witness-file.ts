/**
 * The `witness` file of a host: a line of JSON (`disk-witness.ts`), and a line with its CRC-32.
 *
 * The host overwrites the file in place. A missing, damaged or old file only means that the host knows less, so no error of it ends the host.
 *
 * @module
 */
import { closeSync, constants, fdatasyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';

export const WITNESS_FILE = 'witness';

export interface WitnessFile {
  /** Returns no bytes if the file cannot be read. */
  read(): Uint8Array;
  write(bytes: Uint8Array, mustSync: boolean): void;
}

export function witnessFileIn(directory: string): WitnessFile {
  const path = join(directory, WITNESS_FILE);
  return {
    read() {
      try {
        return readFileSync(path);
      } catch {
        return new Uint8Array(0);
      }
    },
    write(bytes, mustSync) {
      try {
        overwrite(path, bytes, mustSync);
      } catch {
        // The nodes report a disk that is full or broken.
      }
    },
  };
}

function overwrite(path: string, bytes: Uint8Array, mustSync: boolean): void {
  const descriptor = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
  try {
    writeSync(descriptor, bytes);
    if (mustSync) fdatasyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
