/**
 * The links of a host whose config has one server. That host may have added others, and lost its disk since.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CommentAsSecret, loadAcceptedLinkSecrets, loadLinkSecret } from '../../base/config/link-secret.ts';
import { loadConfig } from '../../base/config/load-config.ts';
import { noteBug } from '../../base/text/bug-log.ts';
import { formerClusterOf, heardOfCluster, START_EMPTY } from '../data/empty-directory.ts';
import { type GrowthSpec, type HostsSpec, linkTlsOf } from '../runtime/hosts-spec.ts';
import type { RuntimeSpec } from '../runtime/runtime-protocol.ts';

/** Members probe a host without a link once per second. */
const MEMBERS_WITHIN_MS = 2_000;

/** @throws ConfigError */
export function linkSettingsOf(spec: RuntimeSpec, { configFile, secret }: GrowthSpec): HostsSpec {
  const config = configFile === null ? spec.config : loadConfig({ path: configFile }).config;
  const environment = configFile === null ? {} : process.env;
  return {
    self: spec.config.servers[0] ?? '',
    secret: configFile === null && secret !== undefined ? secret : loadLinkSecret(config, environment),
    acceptedSecrets: loadAcceptedLinkSecrets(config, environment),
    tls: linkTlsOf(config),
  };
}

/** Returns the link settings of this start, or null if the host cannot have links. @throws CommentAsSecret */
export function linksAtStart(spec: RuntimeSpec): HostsSpec | null {
  const { growth, config } = spec;
  if (growth === undefined) return null;
  try {
    // The config of this start is current, and its file may have been standard input.
    const fromEnvironment = growth.configFile === null ? growth.secret : loadLinkSecret(config, process.env);
    const settings = {
      ...growth,
      configFile: null,
      ...(fromEnvironment === undefined ? {} : { secret: fromEnvironment }),
    };
    return linkSettingsOf(spec, settings);
  } catch (error) {
    if (error instanceof CommentAsSecret) throw error;
    noteBug(error);
    // A single host has never needed these files. `hosts add` reports them.
    return null;
  }
}

/** Outside loopback, only a host with a secret or certificates can have added others. */
export const isSecured = ({ secret, tls }: HostsSpec): boolean => secret !== null || tls !== null;

/**
 * Call this before a single host without data founds a cluster. A host that is prepared for others first listens for members.
 * @param isStated whether the operator has stated that the cluster exists
 * @returns the settings with which it must join their cluster instead, or null
 */
export async function linksToMembers(spec: RuntimeSpec, isStated = false): Promise<HostsSpec | null> {
  const { growth, dataDirectory, config } = spec;
  const links = linksAtStart(spec);
  if (growth === undefined || dataDirectory === null || links === null) return null;
  if (isStated && isSecured(links)) return links;
  if (heardOfCluster(dataDirectory) !== null || formerClusterOf(dataDirectory)?.hosts) return links;
  const isPrepared = isSecured(links) || growth.isExpected;
  if (!isPrepared && !existsSync(join(dataDirectory, START_EMPTY))) return null;
  // Loaded only when needed, so that a cluster on one host starts faster.
  const { hearGreetings } = await import('./hear-greetings.ts');
  let member: string | null = null;
  await hearGreetings({ config, links, asked: [], withinMs: MEMBERS_WITHIN_MS }, ({ host, clusterId }) => {
    if (clusterId !== '') member = host;
    return member !== null;
  });
  return member === null ? null : { ...links, join: member };
}
