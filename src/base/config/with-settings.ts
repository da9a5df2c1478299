/**
 * Adds the `config KEY VALUE` lines of a script to a config, and gives a config its lines.
 *
 * @module
 */
import { found } from '../text/found.ts';
import { type ClusterConfig, DEFAULT_CONFIG, type RaftSwitches } from './cluster-config.ts';
import { ConfigError } from './config-error.ts';
import { CONFIG_KEYS, fieldOfKey, parseConfig } from './parse-config.ts';

interface Setting {
  /** Line number in the script, starting at 1. */
  readonly line: number;
  readonly key: string;
  readonly value: string;
}

const SWITCHES: ReadonlyMap<string, keyof RaftSwitches> = new Map([
  ['pre_vote', 'preVote'],
  ['check_quorum', 'checkQuorum'],
  ['concede', 'concedes'],
]);

/** Returns null for a text that is neither yes nor no. */
export function switchValue(text: string): boolean | null {
  if (/^(yes|on|true|1)$/i.test(text)) return true;
  return /^(no|off|false|0)$/i.test(text) ? false : null;
}

/** @param path path of the script, for error messages @throws ConfigError with the line of the script */
export function withSettings(settings: readonly Setting[], path: string, base: ClusterConfig): ClusterConfig {
  const lines: string[] = [];
  let config = base;
  for (const { line, key, value } of settings) {
    const field = SWITCHES.get(key);
    const isOn = switchValue(value);
    if (field === undefined) lines[line - 1] = `${key}: ${value}`;
    else if (isOn === null)
      throw new ConfigError('bad-config', path, line, `${key}: expected yes or no, found ${found(value)}`);
    else config = { ...config, switches: { ...config.switches, [field]: isOn } };
  }
  if (lines.length > 0) config = parseConfig(Array.from(lines, line => line ?? '').join('\n'), path, config);
  if (config.reads === 'lease' && config.switches?.checkQuorum === false)
    throw new ConfigError('bad-config', path, 0, 'reads: lease needs check_quorum');
  return config;
}

/** The fields of a config that a simulated cluster obeys. */
export const SIMULATED_FIELDS: ReadonlySet<string> = new Set([
  'heartbeatMs',
  'electionTimeoutMinMs',
  'electionTimeoutMaxMs',
  'rpcTimeoutMs',
  'snapshotEntries',
  'messageBytes',
  'reads',
  'maxKeyBytes',
  'maxValueBytes',
  'maxScriptSteps',
  'maxScriptMb',
  'maxClients',
  'dataLimitMb',
  'afterDiskError',
  'maxLevel',
  'followerWrites',
  'clusterEnabled',
] satisfies (keyof ClusterConfig)[]);

/** Returns the settings with which a script repeats the behaviour of a cluster. A script has its own default timeouts, so these are always among them. */
export function settingsOf(config: ClusterConfig): readonly Omit<Setting, 'line'>[] {
  const keys = CONFIG_KEYS.flatMap(key => {
    const field = fieldOfKey(key);
    if (!SIMULATED_FIELDS.has(field)) return [];
    if (field.endsWith('Ms')) return { key, value: `${config[field]}ms` };
    return config[field] === DEFAULT_CONFIG[field] ? [] : { key, value: String(config[field]) };
  });
  const switches = [...SWITCHES].filter(([, field]) => config.switches?.[field] === false);
  return [...keys, ...switches.map(([key]) => ({ key, value: 'no' }))];
}
