/**
 * The files that a data directory may have before it belongs to a cluster. They keep a host without data from founding a second cluster.
 *
 * @module
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HostList } from '../../store/kv/host-list.ts';
import { currentListOf, parseClusterFile } from './cluster-file.ts';

/** An operator creates this file to let a server with `--must-exist` start once without data. It may be a copy of a former `cluster.json`. */
export const START_EMPTY = 'start-empty';
/** A host without data writes the id of a cluster into this file when it hears of one. */
export const HEARD_OF_CLUSTER = 'heard-of-cluster';

/** The cluster that an empty host has left for a restored one, and must not join again. */
export interface FormerCluster {
  readonly clusterId: string;
  /** Null below level 8, and in a cluster of one host. */
  readonly hosts: HostList | null;
}

export function formerClusterOf(directory: string): FormerCluster | null {
  const text = textOf(join(directory, START_EMPTY));
  const clusterId = /"clusterId":\s*"([^"]+)"/.exec(text)?.[1];
  if (clusterId === undefined) return null;
  try {
    return { clusterId, hosts: currentListOf(parseClusterFile(text, START_EMPTY)) };
  } catch {
    // The damage of that file may be the reason for the restore.
    return { clusterId, hosts: null };
  }
}

export const heardOfCluster = (directory: string): string | null =>
  textOf(join(directory, HEARD_OF_CLUSTER)).trim() || null;

export function rememberCluster(directory: string, clusterId: string): void {
  writeFileSync(join(directory, HEARD_OF_CLUSTER), `${clusterId}\n`, { mode: 0o600 });
}

/** Call this when the directory belongs to a cluster. */
export function removeEmptyMarks(directory: string): void {
  for (const name of [START_EMPTY, HEARD_OF_CLUSTER]) rmSync(join(directory, name), { force: true });
}

const textOf = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
