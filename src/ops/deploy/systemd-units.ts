/**
 * Creates systemd units that start the servers: one unit for each host, using the directory that `raftkv deploy` fills.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { found } from '../../base/text/found.ts';
import { DeployError } from './deploy-error.ts';
import { systemdItem, systemdPath, systemdWord } from './quote.ts';

export interface UnitOptions {
  readonly config: ClusterConfig;
  readonly host: string;
  /** Absolute path of the directory on the host. */
  readonly directory: string;
  /** Absolute path of the Node.js executable on the host. */
  readonly node: string;
  /** Path of the command line program, relative to a release. */
  readonly entry: string;
  /** Another host of a cluster that exists. With it, a host that has lost its data never founds a second cluster. */
  readonly member?: string | undefined;
  /** User that runs the server; null: root. */
  readonly user: string | null;
}

/** Returns the name of the unit. Colons of an IPv6 address are valid in file names and unit names. */
export const unitNameOf = (host: string): string => `raftkv-${host}.service`;

/** @throws DeployError `local` for a value that cannot be written in one line of a unit */
export function systemdUnit({ config, host, directory, node, entry, member, user }: UnitOptions): string {
  demandPath('--dir', directory);
  demandPath('--node', node);
  if (user !== null && !/^\w[\w.@-]*\$?$/.test(user)) {
    throw new DeployError('local', `--user: expected the name of a user, found ${found(user)}`);
  }
  const command = [
    node,
    `${directory}/current/${entry}`,
    'serve',
    `${directory}/config/config.txt`,
    '--host',
    host,
    ...(member === undefined ? [] : ['--join', member]),
    '--data',
    `${directory}/data`,
  ];
  const last = config.portStart + config.nodesPerServer - 1;
  const lines = [
    '[Unit]',
    `Description=raftkv on ${systemdPath(host)}, ports ${config.portStart} to ${last}`,
    'After=network-online.target',
    'Wants=network-online.target',
    '',
    '[Service]',
    'Type=exec',
    ...(user === null ? [] : [`User=${user}`]),
    `WorkingDirectory=${systemdPath(directory)}`,
    `Environment=${systemdItem(`RAFTKV_EXISTS_FILE=${directory}/run/cluster-exists`)}`,
    `ExecStart=${command.map(systemdWord).join(' ')}`,
    '# A stop is an orderly end; a node that was killed instead recovers from its disk.',
    'KillSignal=SIGTERM',
    'TimeoutStopSec=60',
    'Restart=on-failure',
    'RestartSec=2',
    'LimitNOFILE=65536',
    'UMask=0077',
    'NoNewPrivileges=yes',
    'PrivateTmp=yes',
    'ProtectSystem=strict',
    `ReadWritePaths=${systemdItem(directory)}`,
    'ProtectKernelTunables=yes',
    'ProtectControlGroups=yes',
    'RestrictSUIDSGID=yes',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  ];
  return `${lines.join('\n')}\n`;
}

/**
 * Rejects control characters, because a line break would start another line of the unit. A backslash at the end would
 * continue the line, and systemd removes trailing blanks.
 */
function demandPath(option: string, path: string): void {
  if (!/\p{Cc}|[\s\\]$/u.test(path)) return;
  throw new DeployError(
    'local',
    `${option}: expected a path without control characters that ends in neither a blank nor a backslash, found ${found(path)}`,
  );
}
