/**
 * Exit code 0 means that all data has arrived. This file lists each kind of data that a copy could lack, with its remedy. `migrate`,
 * `restore` and `backup` report what they find here, and never as a warning.
 *
 * @module
 */

import { shownKey } from '../stored-text.ts';
import { plainCount } from '../text/count.ts';
import { OperationFailed } from './cli-error.ts';

export type MissingData =
  /** The target has no databases with these numbers, or its address names one database. */
  | { readonly kind: 'databases'; readonly target: string; readonly databases: readonly number[] }
  | { readonly kind: 'hidden-databases'; readonly why: string }
  | { readonly kind: 'hidden-masters'; readonly why: string }
  | { readonly kind: 'hidden-keys'; readonly counted: number; readonly listed: number }
  | { readonly kind: 'hidden-functions'; readonly why: string }
  | { readonly kind: 'functions'; readonly target: string; readonly libraries: readonly string[] }
  /** A replica whose link to its master is down, or not known to be up. */
  | { readonly kind: 'replica'; readonly link: 'down' | 'hidden' }
  | { readonly kind: 'append-only-base' }
  /** Streams that an RDB file cannot hold. Each character of a key is one byte. */
  | { readonly kind: 'streams'; readonly keys: readonly string[] };

const SHOWN_KEYS = 10;
const KEYS_ONLY = 'To copy only the keys, run the same command with --skip-functions';

export class DataMissing extends OperationFailed {
  /** @param source the store or file that is copied */
  constructor(source: string, missing: MissingData) {
    super(`${source} ${textOf(missing)}`);
  }
}

function textOf(missing: MissingData): string {
  switch (missing.kind) {
    case 'databases': {
      const { target, databases } = missing;
      return (
        `has keys in the ${databases.length === 1 ? 'database' : 'databases'} ${databases.join(', ')}, which ${target} cannot hold. ` +
        `To copy one database, add its number to the address of a source server, or of a Redis target for a file, such as /0 or /${databases[0]}`
      );
    }
    case 'hidden-databases':
      return `does not tell which databases have keys: ${missing.why}. Let the user call INFO (the right +info), or add a database to the address, such as /0`;
    case 'hidden-masters':
      return `does not tell whether it belongs to a Redis Cluster, whose other masters would be missing: ${missing.why}. Give the user that right, and run the same command again`;
    case 'hidden-keys':
      return (
        `counts ${plainCount(missing.counted, 'key')} without a TTL, but has listed only ${missing.listed}: the others are missing in the target. ` +
        'Give the user the right ~*, stop all writes to the source, and run the same command again'
      );
    case 'hidden-functions':
      return `hides its function libraries: ${missing.why}. When that is fixed, run the same command again. ${KEYS_ONLY}`;
    case 'functions':
      return `has function libraries, which ${missing.target} does not support: ${missing.libraries.join(', ')}. ${KEYS_ONLY}`;
    case 'replica':
      return missing.link === 'down'
        ? 'is a replica without a connection to its master, so it may lack writes. Name the master instead. If the master is gone for good, run REPLICAOF NO ONE on the replica'
        : 'is a replica, and does not tell whether it is connected to its master. Give the user the right +info, or name the master instead';
    case 'streams': {
      const names = missing.keys.slice(0, SHOWN_KEYS).map(shownKey);
      return (
        `has ${plainCount(missing.keys.length, 'stream')} with a text of exactly 16,378 or 2,097,146 bytes: ${names.join(', ')}${missing.keys.length > SHOWN_KEYS ? ', …' : ''}. ` +
        'An RDB file with such a text crashes either Redis 7.0, or Redis 8.8 and Valkey 9.1. Copy the data with raftkv migrate'
      );
    }
    case 'append-only-base':
      return 'is the base of an append-only file, and lacks the later writes in the .incr.aof files: let Redis load the whole folder and run SAVE, then name the dump.rdb';
  }
}
