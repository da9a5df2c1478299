/**
 * Unpacks zip and tar archives. The libraries only read: this file writes, and only plain files below the target folder.
 *
 * @module
 */
import { isUtf8 } from 'node:buffer';
import { spawn } from 'node:child_process';
import { createReadStream, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { type EntryData, Parser } from 'tar';
import yauzl from 'yauzl';
import { messageOf } from '../../../src/base/text/errors.ts';
import { firstText } from '../program/program-files.ts';
import { NotTestable } from './not-testable.ts';

export const UNPACKED = { mib: 256, files: 20_000 } as const;
export const UNPACKED_CLASS = { mib: 4096, files: 500_000 } as const;

const tooLarge = (mib: number = UNPACKED.mib): NotTestable =>
  new NotTestable(`it has more than ${mib} MiB unpacked`);

/** Counts what is written for one hand-in or one class, in all its archives together. */
export class Budget {
  readonly #limit: typeof UNPACKED | typeof UNPACKED_CLASS;
  #bytes = 0;
  #files = 0;

  constructor(limit: typeof UNPACKED | typeof UNPACKED_CLASS = UNPACKED) {
    this.#limit = limit;
  }

  /** @throws NotTestable */
  spend(bytes: number, files: number): void {
    this.#bytes += bytes;
    this.#files += files;
    if (this.#bytes > this.#limit.mib * 2 ** 20) throw tooLarge(this.#limit.mib);
    if (this.#files > this.#limit.files) throw new NotTestable(`it has more than ${this.#limit.files} files`);
  }
}

export const isArchive = (name: string): boolean =>
  /\.(?:zip|tar|t?gz|t?bz2?|t?xz|t?zst|7z|rar)$/i.test(name);

/** The programs that decompress what Node.js cannot, by the first bytes of a file. */
const DECOMPRESSORS = { BZh: 'bzip2', '\xfd7zXZ': 'xz' } as const;
const BUILT_IN = { '\x1f\x8b': createGunzip, '\x28\xb5\x2f\xfd': createZstdDecompress };
const OTHER_FORMATS = { '7z\xbc\xaf': '7z', 'Rar!': 'rar' } as const;
const IS_CUT = 'it is cut off, or no archive';
const TAR_BLOCK = 512;
const ZERO_BLOCK = Buffer.alloc(TAR_BLOCK);
const UTF8_FLAG = 0x800;
const UNIX = { type: 0o170000, file: 0o100000, executable: 0o111 } as const;

/**
 * The first bytes decide on the format, because people rename archives. Links and devices are left out.
 *
 * @returns false if a tar archive lacks its end marker. It may be cut between two files, or its writer may have left the marker out
 * @throws NotTestable
 */
export async function unpack(archive: string, target: string, budget: Budget): Promise<boolean> {
  const start = firstText(archive, 8);
  const startsAs = (formats: Readonly<Record<string, string>>): string | undefined =>
    Object.entries(formats).find(([bytes]) => start.startsWith(bytes))?.[1];
  if (start === '') throw new NotTestable('the archive is empty');
  const other = startsAs(OTHER_FORMATS);
  if (other !== undefined)
    throw new NotTestable(`only zip and tar archives are read: unpack this ${other} archive first`);
  mkdirSync(target, { recursive: true });
  try {
    if (!start.startsWith('PK'))
      return await untar(tarOf(archive, start, startsAs(DECOMPRESSORS)), target, budget);
    await unzip(archive, target, budget);
    return true;
  } catch (error) {
    throw error instanceof NotTestable
      ? error
      : new NotTestable(`the archive cannot be unpacked: ${messageOf(error)}`);
  }
}

function write(target: string, name: string, mode: number, data: Buffer): void {
  const parts = name.split(/[/\\]/).filter(part => part !== '' && part !== '.');
  if (parts.includes('..')) throw new NotTestable(`the archive has a path that leaves its folder: ${name}`);
  const path = join(target, ...parts);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, data, { mode: mode & UNIX.executable ? 0o700 : 0o600 });
}

/** macOS writes UTF-8 without the flag for it. */
const nameOf = ({ generalPurposeBitFlag, fileNameRaw, extraFields }: yauzl.Entry): string =>
  yauzl.getFileNameLowLevel(
    generalPurposeBitFlag | (isUtf8(fileNameRaw) ? UTF8_FLAG : 0),
    fileNameRaw,
    extraFields,
    false,
  );

/** Returns the paths in a zip archive without unpacking it. Null for any other file. */
export async function pathsInZip(archive: string): Promise<readonly string[] | null> {
  const zip = await yauzl.openPromise(archive, { decodeStrings: false }).catch(() => null);
  if (zip === null) return null;
  const paths: string[] = [];
  try {
    for await (const entry of zip.eachEntry()) paths.push(nameOf(entry));
  } catch {
    // The hand-in's row tells the damage.
  } finally {
    zip.close();
  }
  return paths;
}

async function unzip(archive: string, target: string, budget: Budget): Promise<void> {
  // yauzl would refuse the whole archive for a name that begins with a slash.
  const zip = await yauzl.openPromise(archive, { decodeStrings: false });
  try {
    budget.spend(0, zip.entryCount);
    for await (const entry of zip.eachEntry()) {
      // yauzl fails if the data are longer than this size.
      budget.spend(entry.uncompressedSize, 0);
      const name = nameOf(entry);
      const mode = entry.externalFileAttributes >>> 16;
      if (name.endsWith('/') || ![0, UNIX.file].includes(mode & UNIX.type)) continue;
      if (entry.isEncrypted()) throw new NotTestable('the archive has a password');
      write(target, name, mode, Buffer.concat(await (await zip.openReadStreamPromise(entry)).toArray()));
    }
  } finally {
    zip.close();
  }
}

function tarOf(archive: string, start: string, decompressor: string | undefined): Readable {
  if (decompressor !== undefined) {
    const child = spawn(decompressor, ['-dc', archive], { stdio: ['ignore', 'pipe', 'ignore'] });
    child.once('error', () =>
      child.stdout.destroy(new NotTestable(`the archive needs the program ${decompressor}`)),
    );
    return child.stdout;
  }
  const file = createReadStream(archive);
  const decompress = Object.entries(BUILT_IN).find(([bytes]) => start.startsWith(bytes))?.[1];
  if (decompress === undefined) return file;
  const plain = decompress().once('close', () => file.destroy());
  return file.once('error', error => plain.destroy(error)).pipe(plain);
}

async function untar(tar: Readable, target: string, budget: Budget): Promise<boolean> {
  const parser = new Parser({ strict: true });
  let entry: EntryData | undefined;
  let parts: Uint8Array[] = [];
  /** Writes the files that the parser has completed. Returns whether the archive has ended. */
  const writeFinished = (): boolean => {
    for (let event = parser.next(); event !== undefined; event = parser.next()) {
      if (event.type === 'end') return true;
      if (event.type === 'body') parts.push(event.data);
      else if (event.type === 'entry') {
        entry = event.entry;
        parts = [];
        if (entry.size > UNPACKED.mib * 2 ** 20) throw tooLarge();
        budget.spend(0, 1);
      } else if (entry !== undefined && /^(?:Old|Contiguous)?File$/.test(entry.type))
        write(target, entry.path, entry.mode ?? 0, Buffer.concat(parts));
    }
    return false;
  };
  let isFirst = true;
  let rest = Buffer.alloc(0);
  let wasZero = false;
  for await (const chunk of tar as AsyncIterable<Buffer>) {
    if (isFirst && /^(?:1f8b|28b52ffd)/.test(chunk.toString('hex', 0, 4)))
      throw new NotTestable('the archive is compressed twice');
    isFirst = false;
    budget.spend(chunk.length, 0);
    for (rest = Buffer.concat([rest, chunk]); rest.length >= TAR_BLOCK; rest = rest.subarray(TAR_BLOCK)) {
      const block = rest.subarray(0, TAR_BLOCK);
      // Two zero blocks end an archive. The parser would drop the files behind a single one, and reject an archive without entries.
      const isZero = parser.offset === parser.position && block.equals(ZERO_BLOCK);
      if (!isZero) parser.push(block);
      if (isZero ? wasZero : writeFinished()) return true;
      wasZero = isZero;
    }
  }
  if (rest.some(byte => byte !== 0)) throw new NotTestable(`the archive cannot be unpacked: ${IS_CUT}`);
  parser.end();
  writeFinished();
  return wasZero;
}
