/**
 * Parsers for command-line arguments that several commands share.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { InvalidArgumentError } from 'commander';
import { parseHostPort } from '../base/addresses/host-port.ts';
import type { NodeAddress } from '../base/client/index.ts';
import { type ClusterConfig, nodeCountOf } from '../base/config/cluster-config.ts';
import { ConfigError } from '../base/config/config-error.ts';
import { type LoadedConfig, loadConfig, loadMatrix } from '../base/config/load-config.ts';
import { InvalidOperation } from '../base/console/cli-error.ts';

/** Returns a commander parser for integers in a range. */
export const wholeNumber =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`expected a number ${min}–${max}`);
    }
    return value;
  };

/** Returns names that are separated by commas or spaces. */
export const namesIn = (text: string): readonly string[] => text.split(/[\s,]+/).filter(name => name !== '');

/** `auto` selects free ports. */
export const portOrAuto = (text: string): number | 'auto' =>
  text === 'auto' ? 'auto' : wholeNumber(0, 65_535)(text);

export const CONFIG_ARGUMENT_HELP =
  'config file (default: ./config.txt, else the one shipped: 10 nodes on localhost)';

/** @param remark called with an explanation if an unlikely value was interpreted */
export const configOf = (path?: string, nodes?: number, remark?: (text: string) => void): LoadedConfig => {
  if (path !== undefined && ADDRESS.test(path) && !existsSync(path)) {
    const problem = 'expected the config file of the cluster, found an address: use --connect HOST:PORT';
    throw new ConfigError('file-unreadable', path, 0, problem);
  }
  return loadConfig({ path, nodes, remark });
};

/** Returns the config file, which may be the first argument or the value of `--config`. @throws InvalidOperation for both */
export const configPathOf = (argument?: string, option?: string): string | undefined => {
  if (argument === undefined || option === undefined) return argument ?? option;
  throw new InvalidOperation(`the config file is given twice: ${argument} and --config ${option}`);
};

/** Matches the address of a node. */
const ADDRESS = /^(\w+:\/\/.*|[\w.-]+:\d{1,5}|\[[\da-f:]+\]:\d{1,5})$/i;

export const matrixOf = (path: string, config: ClusterConfig) => loadMatrix(path, nodeCountOf(config));

/** Parses `OLD=NEW`, a host and its new address, and adds it to the earlier ones. */
export const readName = (
  text: string,
  names: ReadonlyMap<string, string> = new Map(),
): ReadonlyMap<string, string> => {
  const [, old = '', name = ''] = /^([\w.:-]+)=([\w.:-]+)$/.exec(text) ?? [];
  if (old === '') throw new InvalidArgumentError(`expected OLD=NEW, found ${text}`);
  if (names.has(old)) throw new InvalidArgumentError(`${old} is given twice`);
  return new Map([...names, [old, name]]);
};

/** Parses the value of `--connect`. @throws InvalidOperation */
export const addressOf = (text: string): NodeAddress => {
  const address = parseHostPort(text);
  if (address === null) throw new InvalidOperation(`--connect: expected HOST:PORT, found ${text}`);
  return address;
};
