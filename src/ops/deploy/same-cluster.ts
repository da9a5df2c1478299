/**
 * Decides whether a config may change hosts that it does not name. A stored list of hosts proves nothing, because any config can name a
 * machine that has such a list.
 *
 * A config belongs to a cluster if it has the link secret of the deployed config, or else its link authority. Two clusters may share those,
 * so the config must also have the same `servers`, or name a member and share a password.
 *
 * @module
 */
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { ConfigError } from '../../base/config/config-error.ts';
import type { FILE_FIELDS } from '../../base/config/load-config.ts';
import { CONFIG_NAME, configForHosts, configIn, isOnHost } from './config-files.ts';
import { DeployError } from './deploy-error.ts';
import { type DeployTarget, runOn } from './deployment.ts';
import { DEPLOYED_FILE_SCRIPT } from './scripts.ts';

export interface ConfigSource {
  readonly config: ClusterConfig;
  /** Reads a file beside the config. A missing file is empty. */
  readonly read: (name: string) => Promise<Buffer>;
}

type FileField = Exclude<(typeof FILE_FIELDS)[number], 'sentinelPasswordFile'>;

/** @throws DeployError `refused` if a host is neither in the config nor proven to be of its cluster */
export async function demandSameCluster(target: DeployTarget): Promise<void> {
  const { config, hosts, installations = [] } = target;
  const unnamed = hosts.filter(host => !config.servers.includes(host));
  if (unnamed.length === 0) return;
  const clusterIds = new Map(
    installations.flatMap(each =>
      each.ok && each.value.clusterId !== null ? [[each.host, each.value.clusterId] as const] : [],
    ),
  );
  const proven = new Set<string>();
  for (const id of new Set(clusterIds.values())) {
    if (
      await isOwnCluster(
        target,
        hosts.filter(host => clusterIds.get(host) === id),
      )
    )
      proven.add(id);
  }
  const strangers = unnamed.filter(host => {
    const id = clusterIds.get(host);
    return id === undefined ? proven.size === 0 : !proven.has(id);
  });
  if (strangers.length === 0) return;
  throw new DeployError(
    'refused',
    `nothing was changed: the config does not name ${strangers.join(', ')}, and its secrets and servers do not show that it is of the same cluster. ` +
      'For another cluster, choose another --dir and other ports. For the same cluster, name its hosts in servers or after --only',
  );
}

async function isOwnCluster(target: DeployTarget, members: readonly string[]): Promise<boolean> {
  const { configFile } = target;
  const own: ConfigSource = {
    config: configIn(configForHosts(configFile), configFile),
    read: name => readFile(resolve(dirname(configFile), name)).catch(() => Buffer.alloc(0)),
  };
  const unnamed = members.filter(host => !own.config.servers.includes(host));
  // A named host may have got this config by mistake.
  for (const host of unnamed.length > 0 ? unnamed : members) {
    const deployed = await deployedOn(target, host);
    if (deployed !== null && (await isSameCluster(own, deployed, unnamed.length < members.length)))
      return true;
  }
  return false;
}

async function deployedOn(target: DeployTarget, host: string): Promise<ConfigSource | null> {
  const read = async (file: string): Promise<Buffer> => {
    const answers = await runOn(target, host, DEPLOYED_FILE_SCRIPT, { file });
    return Buffer.from(answers.get('bytes')?.[0] ?? '', 'hex');
  };
  try {
    return { config: configIn(await read(CONFIG_NAME), CONFIG_NAME), read };
  } catch (error) {
    if (error instanceof ConfigError) return null;
    throw error;
  }
}

export async function isSameCluster(
  own: ConfigSource,
  deployed: ConfigSource,
  namesMember: boolean,
): Promise<boolean> {
  const share = async (...fields: readonly FileField[]): Promise<boolean> => {
    if (fields.every(field => own.config[field] === '' && deployed.config[field] === '')) return true;
    const [ours, theirs] = await Promise.all([entriesOf(own, fields), entriesOf(deployed, fields)]);
    return ours.some(entry => theirs.includes(entry));
  };
  if (!(await share(deployed.config.linkSecretFile === '' ? 'linkTlsCaFile' : 'linkSecretFile')))
    return false;
  if (own.config.servers.join() === deployed.config.servers.join()) return true;
  return namesMember && (await share('passwordFile', 'usersFile'));
}

/** Returns the certificates or lines of the files, of which each step of a rotation keeps one. A file on the host is known by its path. */
async function entriesOf(
  { config, read }: ConfigSource,
  fields: readonly FileField[],
): Promise<readonly string[]> {
  const entries: string[] = [];
  for (const name of fields.map(field => config[field]).filter(name => name !== '')) {
    const text = isOnHost(name) ? name : String(await read(name)).replace(/[\r\0]/g, '');
    const lines = text.split('\n').map(line => line.replace(/^\s*accept:/, '').trim());
    entries.push(
      text.trim(),
      ...(text.match(/-----BEGIN [^-]+-----[^-]+/g) ?? lines.filter(line => !line.startsWith('#'))),
    );
  }
  return entries.filter(entry => entry !== '');
}
