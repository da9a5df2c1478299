/**
 * Options with which a command puts the proxy in front of a Redis server that already exists.
 *
 * @module
 */
import type { Command } from 'commander';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import { wholeNumber } from '../../../src/flags/arguments.ts';
import type { SourceFlags, SpawnFlags, TargetFlags } from '../proxy/target-options.ts';

export const withSpawnFlags = (command: Command): Command =>
  command
    .option(
      '--spawn <line>',
      'start a private real server with this shell command, such as redis-server or valkey-server, and reset it before each run',
    )
    .option(
      '--rdb <file>',
      'with --spawn: begin each run with the data of this dump.rdb; the file is only read',
    );

export const withSourceFlags = (command: Command): Command =>
  command
    .option(
      '--from <url>',
      'begin each run with a private copy of the data of this running Redis server, which is only read; with --database, only of that database; password in RAFTKV_FROM_PASSWORD',
    )
    .option('--match <pattern>', 'with --from: copy only the keys that match this pattern, such as user:*')
    .option(
      '--program-uses-url',
      'with --from: the program connects only to the address that try gives it, so try starts even if it cannot protect that server, and neither waits for it to stop nor watches its counters',
    );

/** @throws InvalidOperation for options that have no meaning with or without `--from` */
export function checkSourceFlags(
  flags: SourceFlags & SpawnFlags & TargetFlags & { readonly flush?: true },
): void {
  if (flags.from === undefined) {
    if (flags.match !== undefined) throw new InvalidOperation('--match needs --from');
    if (flags.programUsesUrl) throw new InvalidOperation('--program-uses-url needs --from');
    return;
  }
  const others = {
    target: flags.target,
    rdb: flags.rdb,
    flush: flags.flush,
    'restart-command': flags.restartCommand,
  };
  const [given] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (given !== undefined) throw new InvalidOperation(`--${given} cannot be used with --from`);
}

/** @throws InvalidOperation for options that have no meaning with or without `--spawn` */
export function checkSpawnFlags(
  flags: SpawnFlags & TargetFlags & { readonly nodes?: number; readonly flush?: true },
): void {
  if (flags.spawn === undefined) {
    if (flags.rdb !== undefined) throw new InvalidOperation('--rdb needs --spawn');
    return;
  }
  if (flags.spawn.trim() === '')
    throw new InvalidOperation('--spawn: expected a command such as redis-server');
  const others = {
    target: flags.target,
    nodes: flags.nodes,
    flush: flags.flush,
    'restart-command': flags.restartCommand,
  };
  const [given] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (given !== undefined) throw new InvalidOperation(`--${given} cannot be used with --spawn`);
}

export const withTargetFlags = (command: Command, condition = ''): Command =>
  command
    .option(
      '--target <url>',
      `${condition}address of a running Redis server that receives all commands, such as redis://HOST:PORT; password in RAFTKV_TARGET_PASSWORD. To test a program on a copy of its data, run \`raftkv try --from URL -- COMMAND\``,
    )
    .option(
      '--database <number>',
      'number of the database in which clients begin (default: the one in the address)',
      wholeNumber(0, 99_999),
    )
    .option(
      '--restart-command <line>',
      'with --target: shell command that restarts the server, for faults that do so',
    );

/** @throws InvalidOperation for options that have no meaning without `--target` */
export function checkTargetFlags({ target, database, restartCommand }: TargetFlags): void {
  if (target !== undefined) return;
  if (database !== undefined) throw new InvalidOperation('--database needs --target');
  if (restartCommand !== undefined) throw new InvalidOperation('--restart-command needs --target');
}
