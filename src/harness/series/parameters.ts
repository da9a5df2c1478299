/**
 * Parses `--vary NAME=VALUE,VALUE`: the parameters of a series, and what each value changes.
 *
 * @module
 */

import { type ClusterConfig, MAX_LOCAL_NODES } from '../../base/config/cluster-config.ts';
import { ConfigError } from '../../base/config/config-error.ts';
import { choice, Expected, integer, type Reader } from '../../base/config/config-values.ts';
import { loadConfig, loadMatrix } from '../../base/config/load-config.ts';
import type { MatrixRows } from '../../base/config/matrix-file.ts';
import { CONFIG_KEYS, readSetting } from '../../base/config/parse-config.ts';
import { switchValue } from '../../base/config/with-settings.ts';
import { RefusedOption } from '../../base/console/cli-error.ts';
import { closest } from '../../base/text/closest.ts';
import { found } from '../../base/text/found.ts';
import { bandwidthOf, EXPECTED_BANDWIDTH } from '../../contract/bandwidth.ts';
import { MAX_CLIENTS, MAX_RATE, MAX_VALUE_BYTES } from '../test-kinds.ts';
import type { CellScript } from './cell-script.ts';

export type Engine = 'raftkv' | 'etcd';
/** The nodes to which the clients connect, by their role when the load begins. */
export type ClientPlace = 'all' | 'leader' | 'followers';

/** What one value sets. */
export interface Change {
  readonly engine?: Engine;
  readonly nodes?: number;
  readonly clients?: number;
  readonly clientsAt?: ClientPlace;
  readonly loss?: number;
  readonly delayMs?: number;
  readonly jitterMs?: number;
  readonly bytesPerSecond?: number;
  readonly down?: number;
  readonly diskWriteMs?: number;
  readonly preVote?: boolean;
  readonly checkQuorum?: boolean;
  readonly concedes?: boolean;
  readonly rate?: number;
  readonly callTimeoutMs?: number;
  /** The heartbeat interval as a share of the shortest election timeout. */
  readonly heartbeatShare?: number;
  readonly readShare?: number;
  readonly valueBytes?: number;
  readonly matrix?: { readonly file: string; readonly rows: MatrixRows };
  /** The content of a config file. */
  readonly config?: ClusterConfig;
  /** Single keys of the config. They replace those of the file. */
  readonly keys?: Partial<ClusterConfig>;
  /** Variables of the script, by name. */
  readonly variables?: Readonly<Record<string, string>>;
  readonly script?: CellScript;
}

export interface ParameterValue {
  /** The value as the user wrote it. */
  readonly text: string;
  /** Position on the axis of a plot. Null if the value is not a number. */
  readonly position: number | null;
  readonly change: Change;
}

export interface Parameter {
  readonly name: string;
  readonly values: readonly ParameterValue[];
}

const share: Reader<number> = text => {
  const [, digits, percent] = /^(\d+\.?\d*|\.\d+)\s*(%?)$/.exec(text) ?? [];
  const value = Number(percent === '%' ? `${digits}e-2` : digits);
  return value <= 1 ? value : new Expected('a share from 0 to 1, or a percentage such as 20%');
};

const MAX_DELAY_MS = 60_000;

/** A number without a unit means milliseconds, as in the chaos language. */
const delay: Reader<number> = text => {
  const [, digits, unit] = /^(\d+\.?\d*|\.\d+)\s*(ms|s|)$/i.exec(text) ?? [];
  const value = Number(unit?.toLowerCase() === 's' ? `${digits}e3` : digits);
  // The config has its times in seconds, so a user may mean seconds here too.
  if (unit === '' && value > 0 && value < 1) return new Expected(`a unit: ${digits}s or ${digits}ms`);
  return value <= MAX_DELAY_MS ? value : new Expected('a time up to 60s, such as 5ms');
};

const MIN_CALL_TIMEOUT_MS = 10;

const callTimeout: Reader<number> = text => {
  const ms = delay(text);
  return ms instanceof Expected || ms >= MIN_CALL_TIMEOUT_MS
    ? ms
    : new Expected(`at least ${MIN_CALL_TIMEOUT_MS}ms`);
};

/** Returns a reader for a value that sets one field. */
const field =
  <Name extends keyof Change>(name: Name, read: Reader<NonNullable<Change[Name]>>): Reader<Change> =>
  text => {
    const value = read(text);
    return value instanceof Expected ? value : { [name]: value };
  };

const isOn: Reader<boolean> = text => switchValue(text) ?? new Expected('yes or no');

/** Reads both election timeouts, such as `150-300ms`. A unit at the end applies to both. */
const timeoutRange: Reader<Change> = text => {
  const [, start, startUnit, end, unit] = /^([\d.]+)\s*(ms|s)?\s*[-–]\s*([\d.]+)\s*(ms|s)$/i.exec(text) ?? [];
  if (unit === undefined)
    return new Expected(
      'a range with a unit, such as 150-300ms (for one end, vary election_timeout_start or election_timeout_end)',
    );
  const min = readSetting('election_timeout_start', `${start}${startUnit ?? unit}`);
  const max = readSetting('election_timeout_end', `${end}${unit}`);
  if (min instanceof Expected) return min;
  return max instanceof Expected ? max : { keys: { ...min, ...max } };
};

const heartbeat: Reader<Change> = text =>
  text.endsWith('%')
    ? field('heartbeatShare', share)(text)
    : field('keys', time => readSetting('heartbeat_timeout', time))(text);

const nodes = field('nodes', integer(1, MAX_LOCAL_NODES, 'a number of nodes'));

/** @throws ConfigError */
export const matrixChange = (file: string): Change => ({ matrix: { file, rows: loadMatrix(file) } });

/** @throws ConfigError */
export const configChange = (file: string): Change => ({ config: loadConfig({ path: file }).config });

const READERS: ReadonlyMap<string, Reader<Change>> = new Map([
  ['loss', field('loss', share)],
  ['delay', field('delayMs', delay)],
  ['jitter', field('jitterMs', delay)],
  ['bandwidth', field('bytesPerSecond', text => bandwidthOf(text) ?? new Expected(EXPECTED_BANDWIDTH))],
  ['nodes', nodes],
  ['down', field('down', integer(0, MAX_LOCAL_NODES - 1, 'a number of dead followers'))],
  ['clients', field('clients', integer(1, MAX_CLIENTS, 'a number of clients'))],
  ['clients_at', field('clientsAt', choice('all', 'leader', 'followers'))],
  ['rate', field('rate', integer(1, MAX_RATE, 'a number of calls per second'))],
  ['timeout', field('callTimeoutMs', callTimeout)],
  ['ratio', field('readShare', share)],
  ['value_size', field('valueBytes', integer(1, MAX_VALUE_BYTES, 'a number of bytes'))],
  ['election_timeout', timeoutRange],
  ['pre_vote', field('preVote', isOn)],
  ['check_quorum', field('checkQuorum', isOn)],
  ['concede', field('concedes', isOn)],
  ['disk_write', field('diskWriteMs', delay)],
  ['matrix', matrixChange],
  ['config', configChange],
  ['engine', field('engine', choice('raftkv', 'etcd'))],
]);

export const PARAMETER_NAMES: readonly string[] = [...READERS.keys()];

/** Keys of the config that say where a cluster listens. Every cell runs on free ports of this machine, so they would change nothing. */
const ADDRESS_KEY =
  /^(servers|listen|port_start|announce_host|control_port|direct_port|sentinel_.*|metrics_.*|link_.*)$/;

/** @throws RefusedOption */
function readerOf(name: string, variables: readonly string[]): Reader<Change> {
  const own = READERS.get(name);
  if (own !== undefined) return own;
  if (ADDRESS_KEY.test(name) && CONFIG_KEYS.some(key => key === name))
    throw new RefusedOption(
      `--vary ${name} would change nothing: every cell runs on free ports of this machine`,
    );
  if (name === 'heartbeat_timeout') return heartbeat;
  const key = CONFIG_KEYS.find(known => known === name);
  if (key !== undefined) return field('keys', text => readSetting(key, text));
  const keys = CONFIG_KEYS.filter(known => !ADDRESS_KEY.test(known));
  const names = [...variables, ...PARAMETER_NAMES, ...keys];
  const longer = names.filter(known => name.length > 3 && known.includes(name));
  const near = longer.length > 0 ? longer.join(' or ') : closest(name, names);
  throw new RefusedOption(
    `--vary: unknown name ${found(name)}${near === null ? '' : ` (did you mean ${near}?)`}\n` +
      `Valid names: ${PARAMETER_NAMES.join(', ')}\nKeys of the config: ${keys.join(', ')}` +
      (variables.length === 0 ? '' : `\nVariables of the script: ${variables.join(', ')}`),
  );
}

/** Returns the number that a change sets, or null if it sets something else. */
function positionOf(change: Change): number | null {
  // No limit lies beyond every bandwidth.
  if (change.bytesPerSecond === 0) return null;
  const [value, ...others] = Object.values(change.keys ?? change);
  return typeof value === 'number' && others.length === 0 ? value : null;
}

const UNIT_FACTORS: Readonly<Record<string, number>> = { '': 1, '%': 0.01, ms: 1, s: 1_000, m: 60_000 };

/** The script decides what a value means. A number, a percentage or a time still gets its place on an axis. */
function variableValue(name: string, text: string): ParameterValue {
  if (/[\p{Cc}#]/u.test(text))
    throw new RefusedOption(`--vary ${name}: expected one line without a comment, found ${found(text)}`);
  const [, digits, unit = ''] = /^(\d+\.?\d*|\.\d+)(%|ms|s|m)?$/.exec(text) ?? [];
  const position = digits === undefined ? null : Number(digits) * (UNIT_FACTORS[unit] ?? 1);
  return { text, position, change: { variables: { [name]: text } } };
}

const COMMA_HINT = `separate the values with commas. In PowerShell, put the whole argument in quotes, as in --vary 'loss=0,0.2'`;

/** Returns whether the text is several valid values with spaces between them. PowerShell can turn commas into spaces. */
function lacksCommas(text: string, read: Reader<Change>): boolean {
  const parts = text.split(/\s+/);
  try {
    return parts.length > 1 && parts.every(part => !(read(part) instanceof Expected));
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

function settingValue(name: string, text: string, read: Reader<Change>): ParameterValue {
  if (lacksCommas(text, read)) throw new RefusedOption(`--vary ${name}: found ${found(text)}: ${COMMA_HINT}`);
  const change = read(text);
  if (change instanceof Expected)
    throw new RefusedOption(`--vary ${name}: expected ${change.what}, found ${found(text)}`);
  return { text, position: positionOf(change), change };
}

/** Returns the name in `NAME=VALUES`, as a series spells it. A variable of the script hides a setting of the same name. */
export function parameterName(argument: string, variables: readonly string[]): string {
  const given = argument.split('=', 1).join('').trim();
  if (variables.includes(given)) return given;
  const name = given.toLowerCase().replaceAll('-', '_');
  return name === 'num_of_nodes_in_each_aws' ? 'nodes' : name;
}

/** @throws RefusedOption, or ConfigError for a file */
function parseParameter(argument: string, variables: readonly string[]): Parameter {
  const [, list] = /^[^=]+=(.*)$/s.exec(argument) ?? [];
  if (list === undefined)
    throw new RefusedOption(
      `--vary: expected NAME=VALUE,VALUE, such as loss=0,0.2, found ${found(argument)}`,
    );
  const name = parameterName(argument, variables);
  const read = variables.includes(name) ? null : readerOf(name, variables);
  const values: ParameterValue[] = [];
  for (const text of list.split(',').map(part => part.trim())) {
    if (text === '') throw new RefusedOption(`--vary ${name}: a value is missing in ${found(argument)}`);
    const value = read === null ? variableValue(name, text) : settingValue(name, text, read);
    const isRepeated = values.some(
      other => other.text === text || (value.position !== null && other.position === value.position),
    );
    if (isRepeated) throw new RefusedOption(`--vary ${name}: the value ${found(text)} is given twice`);
    values.push(value);
  }
  return { name, values };
}

/**
 * Parses the arguments of all `--vary` options.
 *
 * @param variables the names that the script of the experiment uses
 * @throws RefusedOption, or ConfigError for a file
 */
export function parseParameters(
  given: readonly string[],
  variables: readonly string[] = [],
): readonly Parameter[] {
  const parameters = given.map(argument => parseParameter(argument, variables));
  const names = parameters.map(({ name }) => name);
  const repeated = names.find((name, index) => names.indexOf(name) !== index);
  if (repeated !== undefined)
    throw new RefusedOption(`--vary ${repeated} is given twice: list all its values in one option`);
  const end = names.find(name => name.startsWith('election_timeout_'));
  if (end !== undefined && names.includes('election_timeout'))
    throw new RefusedOption(`use either --vary election_timeout or --vary ${end}`);
  return parameters;
}
