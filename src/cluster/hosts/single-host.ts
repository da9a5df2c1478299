/**
 * The links of a host whose config has one server. That host may have added others, and lost its disk since.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { linkSecretSource, loadAcceptedLinkSecrets, loadLinkSecret } from '../../base/config/link-secret.ts';
import { loadConfig } from '../../base/config/load-config.ts';
import { OperationFailed } from '../../base/console/cli-error.ts';
import { noteBug } from '../../base/text/bug-log.ts';
import { messageOf } from '../../base/text/errors.ts';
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

/** The config of this start is current, and its file may have been standard input. @throws ConfigError, TextError */
function readLinks(spec: RuntimeSpec, growth: GrowthSpec): HostsSpec {
  const secret = growth.configFile === null ? growth.secret : loadLinkSecret(spec.config, process.env);
  return linkSettingsOf(spec, { ...growth, configFile: null, ...(secret === undefined ? {} : { secret }) });
}

/** Returns the link settings of a host with data, or null if the host cannot have links. */
export function linksAtStart(spec: RuntimeSpec): HostsSpec | null {
  try {
    return spec.growth === undefined ? null : readLinks(spec, spec.growth);
  } catch (error) {
    noteBug(error);
    // The data say that this host is alone, so it does not need these files. `hosts add` reports them.
    return null;
  }
}

/** A host without data needs its secret and certificates, because only they let it hear the members of its cluster. @throws OperationFailed */
async function usableLinks(spec: RuntimeSpec, growth: GrowthSpec): Promise<HostsSpec> {
  let place = '';
  try {
    const links = readLinks(spec, growth);
    if (!isSecured(links)) return links;
    const { linkSecurity } = await import('./link-security.ts');
    linkSecurity(null, links.tls, []);
    place = `${linkSecretSource(spec.config, process.env)}: `;
    linkSecurity(links.secret, null, [], links.acceptedSecrets);
    return links;
  } catch (error) {
    throw new OperationFailed(
      `${place}${messageOf(error)}. This host has no data, so it cannot tell whether it belongs to a cluster that still runs. ` +
        'Restore the link secret or certificates. To start a new cluster without them, remove their settings',
    );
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
  if (growth === undefined || dataDirectory === null) return null;
  const links = await usableLinks(spec, growth);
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
