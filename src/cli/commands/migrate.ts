/**
 * `raftkv migrate FROM TO`: copies keys from a store or a file to another store.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { Command, Option } from 'commander';
import { PASSWORD_VARIABLE } from '../../base/config/users.ts';
import { EXIT_FAILED, InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { progressLine } from '../../base/console/progress-line.ts';
import { credentialsFor } from '../../base/console/store-credentials.ts';
import { print, printError, printJson } from '../../base/console/terminal.ts';
import { withoutPassword } from '../../base/console/without-password.ts';
import { isFile } from '../../base/system/search-path.ts';
import { plainCount } from '../../base/text/count.ts';
import { wholeNumber } from '../../flags/arguments.ts';
import { MigrationCheckpoint } from '../../ops/migrate/checkpoint.ts';
import type { Compared } from '../../ops/migrate/comparison.ts';
import { withFileEnd } from '../../ops/migrate/file-end.ts';
import { type MatchResult, migrateMatching } from '../../ops/migrate/matching-keys.ts';
import { type MigrationResult, migrate } from '../../ops/migrate/migration.ts';
import { openRedis, redisAddressOf, wantsWhenAsked } from '../../ops/migrate/redis-end.ts';
import type { StoreEnd } from '../../ops/migrate/store-end.ts';
import { keyJson, keyLines } from '../key-lines.ts';
import {
  ETCD_PASSWORD_VARIABLE,
  type EtcdAccessFlags,
  etcdAccessOf,
  withEtcdAccess,
} from '../serve/etcd-flags.ts';

interface MigrateFlags extends EtcdAccessFlags {
  readonly checkpoint?: string;
  readonly match?: readonly string[];
  readonly overwrite?: true;
  readonly deleteLost?: number;
  readonly skipFunctions?: true;
  readonly json?: true;
}

export const migrateCommand = (): Command =>
  withEtcdAccess(
    new Command('migrate')
      .description(
        'Copy all keys from a store, a backup or a dump.rdb to another store, then compare both. Stop all writes first.',
      )
      .argument('<from>', 'store, backup or RDB file to read')
      .argument('<to>', 'empty store to write')
      .option(
        '--match <pattern>',
        'copy only these keys, into a store that may be in use; existing keys are kept, and a different one gives exit status 1 (repeatable)',
        (pattern: string, earlier: readonly string[] = []) => [...earlier, pattern],
      )
      .option('--overwrite', 'accept a target with keys, and replace keys of the same name')
      .addOption(
        new Option(
          '--delete-lost <count>',
          'let a rerun delete up to this many copied keys that the source no longer has',
        )
          .argParser(wholeNumber(0, Number.MAX_SAFE_INTEGER))
          .conflicts('match'),
      )
      .option('--checkpoint <file>', 'file for the progress, so that the same command can continue later')
      .option('--skip-functions', 'copy only the keys, and no function libraries')
      .option('--json', 'print JSON'),
  )
    .addHelpText(
      'after',
      '\nStores:' +
        '\n  redis://HOST:PORT[/DATABASE]              a cluster of this project, Redis or Valkey' +
        '\n  etcd://HOST:PORT,HOST:PORT[?prefix=TEXT]  etcd' +
        '\n  rediss://…, etcd://https://…              the same with TLS' +
        '\nWithout /DATABASE, all databases of the source are copied. A file gives the database that the target names.' +
        '\n\nPasswords: RAFTKV_FROM_USER with RAFTKV_FROM_PASSWORD or RAFTKV_FROM_PASSWORD_FILE,' +
        '\nand the same variables with RAFTKV_TO_ for the other store.',
    )
    .action(run);

/** Matches what is meant as the address of a server, also without its scheme. */
const ADDRESS = /:\/\/|^[^/\\]*:\d+(?:\/\d*)?$/;

const run = async (from: string, to: string, flags: MigrateFlags): Promise<void> => {
  if (from === to) throw new InvalidOperation('FROM and TO are the same store');
  // Checks both addresses before it connects to a store.
  const [server, target] = [
    ADDRESS.test(from) && !isFile(from) ? storeAt(from, 'FROM', flags) : null,
    storeAt(to, 'TO', flags),
  ];
  const copyFrom = (source: StoreEnd): Promise<void> =>
    withStore(target.open(), store => copy(source, store, flags));
  if (server === null) return withFileEnd(from, printError, copyFrom, target.database);
  await demandOwnPasswords([server, target]);
  // Within one server, all databases would include the target.
  await withStore(server.open(server.place === target.place ? 0 : undefined), copyFrom);
};

const withStore = async (
  opening: Promise<StoreEnd>,
  use: (store: StoreEnd) => Promise<void>,
): Promise<void> => {
  const store = await opening;
  await use(store).finally(() => store.close());
};

const copy = async (from: StoreEnd, to: StoreEnd, flags: MigrateFlags): Promise<void> => {
  const startedAt = performance.now();
  const progress = progressLine(process.stderr);
  const source = [from.name, ...(flags.match ?? [])].join(' --match ');
  const options = {
    from,
    to,
    progress,
    checkpoint: new MigrationCheckpoint(flags.checkpoint ?? defaultFile(source, to.name), source, to.name),
    overwrite: flags.overwrite === true,
    deletesLost: flags.deleteLost,
    skipsFunctions: flags.skipFunctions === true,
    onDelete: (what: string): void => {
      progress.end();
      printError(`deleting from the target what the source no longer has: ${what}`);
    },
  };
  const copying = flags.match === undefined ? migrate(options) : migrateMatching(options, flags.match);
  const result = await copying.finally(() => progress.end());
  const seconds = (performance.now() - startedAt) / 1000;
  for (const warning of result.warnings) printError(`warning: ${warning}`);
  const differing = 'differing' in result ? result.differing : null;
  if (differing?.length && !flags.overwrite) process.exitCode = EXIT_FAILED;
  if (flags.json) {
    printJson({
      from: from.name,
      to: to.name,
      ...result,
      ...(differing && { differing: differing.map(keyJson) }),
      byType: Object.fromEntries(result.byType),
      seconds,
    });
    return;
  }
  const rest = 'kept' in result ? keptText(result, options.overwrite) : functionsText(result);
  print(`${from.name} → ${to.name}: ${summary(result, seconds)}${rest}`);
};

interface NamedEnd {
  /** Address without database and prefix. */
  readonly place: string;
  /** The database that the address names. */
  readonly database?: number | undefined;
  /** @param database applies if the address names none */
  readonly open: (database?: number) => Promise<StoreEnd>;
  /** Returns the variable whose password this store would get although the password was not set for this store. Null if there is none. */
  readonly borrows: () => Promise<string | null>;
}

/** Ensures that a password without an assigned store is sent to at most one store. @throws OperationFailed */
const demandOwnPasswords = async ([from, to]: readonly [NamedEnd, NamedEnd]): Promise<void> => {
  if (from.place === to.place) return;
  const variable = await from.borrows();
  if (variable === null || variable !== (await to.borrows())) return;
  throw new OperationFailed(
    `both stores need a password, but ${variable} is only for one: set RAFTKV_FROM_PASSWORD and RAFTKV_TO_PASSWORD`,
  );
};

/** @throws InvalidOperation for an invalid address */
const storeAt = (text: string, store: 'FROM' | 'TO', flags: EtcdAccessFlags): NamedEnd => {
  if (/^rediss?:\/\//.test(text)) {
    const address = redisAddressOf(text, store);
    return {
      place: `${address.host}:${address.port}`,
      database: address.database,
      open: database => openRedis(database === undefined ? address : { database, ...address }),
      borrows: async () => ((await wantsWhenAsked(address)) ? PASSWORD_VARIABLE : null),
    };
  }
  const [, endpoints, prefix] = /^etcd:\/\/((?:https?:\/\/|[^/?])+)\/?(?:\?prefix=(.*))?$/.exec(text) ?? [];
  if (endpoints === undefined) {
    const hint = /^https?:\/\//.test(text) ? '; for etcd, put etcd:// in front of it' : '';
    throw new InvalidOperation(
      `expected redis://HOST:PORT or etcd://HOST:PORT,…[?prefix=TEXT], found ${JSON.stringify(withoutPassword(text))}${hint}`,
    );
  }
  const etcdPrefix = prefix === undefined ? {} : { etcdPrefix: decodedPrefix(prefix) };
  const own = credentialsFor(store, process.env);
  const options = etcdAccessOf(endpoints, { ...flags, ...etcdPrefix }, process.env, own);
  return {
    place: endpoints,
    open: async () => (await import('../../ops/migrate/etcd-end.ts')).openEtcd(text, options),
    borrows: async () =>
      options.password === undefined || own.password !== undefined ? null : ETCD_PASSWORD_VARIABLE,
  };
};

/** @throws InvalidOperation */
const decodedPrefix = (text: string): string => {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new InvalidOperation(`prefix ${JSON.stringify(text)}: write a percent sign as %25`);
  }
};

/** Name of the checkpoint file in the current directory. Each pair of stores has its own. */
const defaultFile = (from: string, to: string): string => {
  const pair = createHash('sha256').update(`${from}\n${to}`).digest('hex').slice(0, 8);
  return `raftkv-migrate-${pair}.json`;
};

const functionsText = ({ libraries, librariesLeft }: MigrationResult): string => {
  const copied = libraries.length === 0 ? '' : `\nfunction libraries in both stores: ${libraries.join(', ')}`;
  return librariesLeft === null ? copied : `${copied}\nfunction libraries were not copied: ${librariesLeft}`;
};

function keptText({ kept, differing }: MatchResult, overwrite: boolean): string {
  const { length } = differing;
  const head = overwrite
    ? `replaced ${plainCount(length, 'key')} that had another value or deadline:`
    : `the copy is incomplete: ${length} of them ${length === 1 ? 'differs' : 'differ'} from the source:`;
  const lines = [
    ...(kept === 0
      ? []
      : [`kept ${plainCount(kept, 'key')} that the target already had; --overwrite replaces existing keys`]),
    ...(length === 0 ? [] : [head, ...keyLines(differing)]),
  ];
  return lines.map(line => `\n${line}`).join('');
}

const summary = (result: Compared & Partial<MigrationResult>, seconds: number): string => {
  const { keys, byType, resumedAfter = 0, databases = [], sha256 } = result;
  const types = [...byType].map(([type, count]) => `${count} ${type}${type === 'hash' ? 'es' : 's'}`);
  const resumed = resumedAfter === 0 ? '' : ` (${resumedAfter} of them by an earlier run)`;
  const places = databases.some(database => database !== 0) ? `\ndatabases: ${databases.join(', ')}` : '';
  return (
    `${plainCount(keys, 'key')}${resumed} in ${seconds.toFixed(1)} s: ${types.join(', ')}${places}\n` +
    `read both stores again and compared them: sha256 ${sha256}`
  );
};
