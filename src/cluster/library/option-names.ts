/**
 * The names of the options that start a cluster, so that other names are rejected.
 *
 * @module
 */
import { type ClusterConfig, CONFIG_CHOICES, DEFAULT_CONFIG } from '../../base/config/cluster-config.ts';
import { choiceProblem, type OptionNames, rejectUnknown } from '../../base/config/given-options.ts';
import { InvalidValue } from '../../base/text/invalid-value.ts';
import { DEFAULT_RESTART_POLICY } from '../supervisor/restart-policy.ts';
import type { ClusterOptions } from './cluster-options.ts';

const CLUSTER_OPTIONS: OptionNames<ClusterOptions> = {
  nodes: true,
  config: true,
  dataDirectory: true,
  mustExist: true,
  existsFile: true,
  seed: true,
  traceFile: true,
  matrix: true,
  encoding: true,
  restartPolicy: true,
  threads: true,
  gateway: true,
  users: true,
  firstDatabase: true,
  isThrowaway: true,
  breakable: true,
  maxHeapMb: true,
  host: true,
  join: true,
  linkSecret: true,
  acceptedLinkSecrets: true,
  onNotice: true,
  onNoticeData: true,
  onChange: true,
  onRunning: true,
  campaignsAtStart: true,
  configFile: true,
  signal: true,
  waitForLeader: true,
  testNodeEntry: true,
};

const CONFIG_OPTIONS: OptionNames<ClusterConfig> = {
  ...DEFAULT_CONFIG,
  switches: true,
  directPort: true,
  listen: true,
  sentinelPort: true,
  sentinelPasswordFile: true,
  notifyKeyspaceEvents: true,
};

/** @param more further options of the function with the name `place` @throws InvalidValue */
export function rejectUnknownOptions(place: string, options: ClusterOptions, more: object = {}): void {
  rejectUnknown(place, options, { ...CLUSTER_OPTIONS, ...more });
  rejectUnknown(`config of ${place}`, options.config, CONFIG_OPTIONS);
  rejectUnknown(`restartPolicy of ${place}`, options.restartPolicy, DEFAULT_RESTART_POLICY);
  for (const [name, choices] of Object.entries(CONFIG_CHOICES)) {
    const value = options.config?.[name as keyof ClusterConfig];
    const problem = value === undefined ? null : choiceProblem(`config.${name}`, value, choices);
    if (problem !== null) throw new InvalidValue(problem);
  }
}
