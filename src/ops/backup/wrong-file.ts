/**
 * Says what a file or a folder is that was given in place of a backup, and how to get a backup from it.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { FILE_KIND_NAMES, type FileKind } from '../../base/text/file-kind.ts';
import { isStandardInput } from '../../base/text/read-text.ts';
import { shellCommand } from '../../base/text/shell.ts';
import { CLUSTER_FILE } from '../../cluster/data/cluster-file.ts';

const piped =
  (program: string) =>
  (path: string): string =>
    `pipe it through ${shellCommand(isStandardInput(path) ? [program] : [program, '-c', path])}, and name - as the file`;

const unpack = (): string => 'unpack it, and name the backup or the dump.rdb in it';
const save = (): string => 'let Redis load it and run SAVE, then name the dump.rdb';
const exportData = (): string => 'make a backup from it with raftkv backup FILE --data DIRECTORY';

const ADVICE: Readonly<Record<Exclude<FileKind, 'backup' | 'rdb'>, (path: string) => string>> = {
  gzip: piped('gunzip'),
  bzip2: piped('bunzip2'),
  xz: piped('unxz'),
  zstd: piped('unzstd'),
  lz4: piped('unlz4'),
  zip: unpack,
  '7z': unpack,
  rar: unpack,
  tar: unpack,
  aof: save,
  'aof-manifest': save,
  'redis-config': () => 'name the dump.rdb, which its settings dir and dbfilename locate',
  'node-file': exportData,
};

export const wrongFileText = (kind: keyof typeof ADVICE, path: string): string =>
  `${FILE_KIND_NAMES[kind]}: ${ADVICE[kind](path)}`;

/** Describes a folder with data of Redis. Returns null for any other folder. */
export function describeRedisFolder(path: string): string | null {
  const names = namesIn(path);
  if (names.some(name => /\.aof(\.manifest)?$/.test(name)) || names.includes('appendonlydir'))
    return `a folder with an append-only file of Redis: ${save()}`;
  const rdb = names.find(name => name.endsWith('.rdb'));
  return rdb === undefined ? null : `a folder with an RDB file of Redis: name ${join(path, rdb)}`;
}

/** Returns null if the folder has no data of Redis or of a cluster. */
export const describeFolder = (path: string): string | null =>
  namesIn(path).includes(CLUSTER_FILE)
    ? `the data directory of a cluster: ${exportData()}`
    : describeRedisFolder(path);

function namesIn(path: string): readonly string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}
