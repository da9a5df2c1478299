/**
 * The target of a deployment: the hosts, the files and the time limits.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { DeployError } from './deploy-error.ts';
import { type Answers, RemoteHost, type SshAccess } from './remote-host.ts';

export interface DeployTarget {
  readonly config: ClusterConfig;
  /** Absolute path of the config. */
  readonly configFile: string;
  /** Names of the servers to work on: all or some of them. */
  readonly hosts: readonly string[];
  /** The hosts of the cluster, if its data names them. */
  readonly listed?: readonly string[];
  /** What the hosts have answered when they were asked for that list. */
  readonly installations?: readonly HostResult<Installation>[];
  /** Directory on the host: an absolute path, or a path relative to the home directory. `%h` stands for the name of the host. */
  readonly directory: string;
  /** The Node.js executable on the hosts. */
  readonly node: string;
  readonly access: SshAccess;
  /** Former name of each host whose address has changed. */
  readonly formerNames: ReadonlyMap<string, string>;
  /** Time limit for one host to become ready, or to stop. */
  readonly limitMs: number;
}

export interface Installation {
  /** The cluster of which the host is a member. Null if it has no readable data, or was removed. */
  readonly clusterId: string | null;
  /** Whether the host has a link secret from `deploy`, or data of a cluster with several hosts. */
  readonly hasLinks: boolean;
}

/** Number of hosts that are processed at the same time. */
const HOSTS_AT_ONCE = 8;

/** Runs a script on a host, unless that host has failed to tell whose data it has. @throws DeployError */
export async function runOn(
  target: DeployTarget,
  host: string,
  script: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<Answers> {
  const installation = target.installations?.find(each => each.host === host);
  if (installation?.ok === false) throw installation.error;
  return await new RemoteHost(host, target.access).run(script, {
    ...variablesOf(target, host),
    ...variables,
  });
}

/** Returns the variables that every script receives. */
function variablesOf(target: DeployTarget, host: string): Readonly<Record<string, string>> {
  const former = target.formerNames.get(host);
  return {
    dir: directoryOn(target, host),
    host,
    member: target.listed?.find(other => other !== host) ?? '',
    owner: ownerOf(host, target),
    former: former === undefined ? '' : ownerOf(former, target),
    node: target.node,
    limit: String(Math.max(1, Math.round(target.limitMs / 1000))),
    lines: '50',
  };
}

const ownerOf = (host: string, { config }: DeployTarget): string =>
  `host ${host} of the cluster with ports from ${config.portStart}`;

/** @throws DeployError `local` if the directory is not usable */
function directoryOn({ directory }: DeployTarget, host: string): string {
  const path = directory
    .replaceAll('%h', host)
    .replace(/^~\//, '')
    .replace(/(?<=.)\/+$/, '');
  if (path === '' || path === '~' || path === '/' || /[\0\n]/.test(path)) {
    throw new DeployError('local', `--dir: expected a directory of its own, found ${directory}`);
  }
  return path;
}

/** @throws DeployError `local` if neither the config nor the cluster has such a server */
export function checkHosts({ config, hosts, listed = [] }: DeployTarget): void {
  const unknown = hosts.find(host => !config.servers.includes(host) && !listed.includes(host));
  if (unknown === undefined) return;
  throw new DeployError('local', `expected one of ${config.servers.join(', ')}, found ${unknown}`);
}

export type HostResult<T> =
  | { readonly host: string; readonly ok: true; readonly value: T }
  | { readonly host: string; readonly ok: false; readonly error: DeployError };

/**
 * Runs `work` on every host, several hosts at a time. An error on one host does not stop the others. The results have
 * the order of `hosts`.
 */
export async function onEachHost<T>(
  hosts: readonly string[],
  work: (host: string) => Promise<T>,
): Promise<readonly HostResult<T>[]> {
  const results = new Map<string, HostResult<T>>();
  const queue = [...hosts];
  const lane = async (): Promise<void> => {
    for (let host = queue.shift(); host !== undefined; host = queue.shift()) {
      results.set(host, await settled(host, work));
    }
  };
  await Promise.all(Array.from({ length: HOSTS_AT_ONCE }, lane));
  return hosts.flatMap(host => results.get(host) ?? []);
}

async function settled<T>(host: string, work: (host: string) => Promise<T>): Promise<HostResult<T>> {
  try {
    return { host, ok: true, value: await work(host) };
  } catch (error) {
    if (error instanceof DeployError) return { host, ok: false, error };
    throw error;
  }
}
