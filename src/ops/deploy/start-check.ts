/**
 * Runs on a host, in the new release: checks whether a server could start with its options, while the old server still runs. The checks
 * call the code of the start, and write nothing.
 *
 * @module
 */
import { X509Certificate } from 'node:crypto';
import { createServer } from 'node:net';
import { dirname } from 'node:path';
import { checkServerIdentity } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import {
  isLoopback,
  isWildcard,
  listenAddresses,
  listenAdvice,
  listenHost,
} from '../../base/addresses/listen-addresses.ts';
import { type ClusterConfig, controlEndpointsOf, linkPortOf } from '../../base/config/cluster-config.ts';
import { loadAcceptedLinkSecrets, loadLinkSecret } from '../../base/config/link-secret.ts';
import { loadConfig } from '../../base/config/load-config.ts';
import { OperationFailed } from '../../base/console/cli-error.ts';
import { readProc } from '../../base/system/proc-files.ts';
import { codeOf } from '../../base/text/errors.ts';
import {
  type CertificateUse,
  certificateProblem,
  gatewayUse,
  linkUse,
  trustingItself,
} from '../../cluster/common/certificates/certificate-uses.ts';
import { handshakeProblem } from '../../cluster/common/certificates/trial-handshake.ts';
import { demandRoom } from '../../cluster/common/threads/memory-plan.ts';
import { DataDirectory } from '../../cluster/data/data-directory.ts';
import { RealFiles } from '../../cluster/data/directory-files.ts';
import { foundersOf } from '../../cluster/data/host-names.ts';
import { clusterFileFault } from '../../cluster/data/rebuild-cluster-file.ts';
import { storedBytes } from '../../cluster/data/stored-size.ts';
import { type LinkSecurity, linkEnds, linkSecurity } from '../../cluster/hosts/link-security.ts';
import { type ClusterOptions, resolveOptions } from '../../cluster/library/cluster-options.ts';
import { type HostsSpec, linkTlsOf } from '../../cluster/runtime/hosts-spec.ts';
import { newestLevelOf } from '../../cluster/runtime/placement.ts';
import type { RuntimeSpec } from '../../cluster/runtime/runtime-protocol.ts';
import type { CheckReply, CheckRequest } from './server-protocol.ts';

/** Whether the host had the same certificates at its last start. */
type IsDeployed = (useOf: (config: ClusterConfig) => CertificateUse | null) => boolean;

/** @throws the error of the start, or OperationFailed */
export async function checkStart(
  options: ClusterOptions,
  { isInstallOnly, running, linkedConfigFile, hasEditedFiles }: CheckRequest,
): Promise<CheckReply> {
  const spec = resolveOptions(options);
  const { config, hosts } = spec;
  const host = options.host ?? '';
  const before = running === null ? null : ifReadable(() => loadConfig({ path: running.configFile }).config);
  const isDeployed: IsDeployed = useOf => {
    const use = useOf(config);
    const isOutside = (file: string): boolean =>
      file !== '' && !file.startsWith(dirname(options.configFile ?? ''));
    if (use === null || (hasEditedFiles && Object.values(use.files).some(isOutside))) return false;
    const path = running?.configFile ?? linkedConfigFile;
    return isDeepStrictEqual(
      use.read(),
      ifReadable(() => useOf(loadConfig({ path }).config)?.read()),
    );
  };
  checkData(spec);
  const warning = await checkGatewayCertificate(config, before, host, isDeployed);
  const links =
    hosts === null
      ? null
      : await checkedLinks(hosts, isInstallOnly ? [] : linkEnds(config, host, config.servers), isDeployed);
  const open = listenHost(config, host);
  if (!isInstallOnly && spec.users.length === 0 && !isLoopback(open))
    throw new OperationFailed(`${open} is outside loopback, so the config needs password_file or users_file`);
  // Without the config of a running server, the ports of that server are unknown.
  if (!isInstallOnly && (running === null || before !== null)) await checkPorts(spec, before, open);
  if (links === null || running === null || before === null) return { linkConflict: null, warning };
  if (linkPortOf(config) !== linkPortOf(before)) return { linkConflict: 'link_port differs', warning };
  const old = ifReadable(() => runningLinks(before, running.pid));
  return { linkConflict: old === null ? null : await linkConflictOf(links, old), warning };
}

/** The files of the running server may be gone, and must not block their own repair. */
function ifReadable<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}

function refuse(problem: string | null): void {
  if (problem !== null) throw new OperationFailed(problem);
}

class UnchangedFiles extends RealFiles {
  override create(): void {}
  override write(): void {}
  override createNode(): void {}
}

function checkData({ dataDirectory, config, hosts, nodes }: RuntimeSpec): void {
  if (dataDirectory === null || !DataDirectory.exists(dataDirectory)) return;
  demandRoom(config.nodesPerServer, storedBytes(dataDirectory));
  const files = new UnchangedFiles(dataDirectory);
  if (hosts === null) DataDirectory.open(files, nodes, '', newestLevelOf(config));
  // Only the other hosts can repair a cluster file, or confirm a new address.
  else if (clusterFileFault(files) === null) {
    const stored = DataDirectory.existing(files);
    DataDirectory.open(
      files,
      foundersOf(stored.hosts, config),
      stored.host || hosts.self,
      newestLevelOf(config),
    );
  }
}

/** Tries the certificate as a renewal. Returns a warning if only some clients would refuse it, or if they get it already. */
async function checkGatewayCertificate(
  config: ClusterConfig,
  before: ClusterConfig | null,
  host: string,
  isDeployed: IsDeployed,
): Promise<string | null> {
  if (config.tlsCertFile === '') return null;
  const use = gatewayUse(config, host);
  const material = use.read();
  const current = before?.tlsCertFile ? ifReadable(() => gatewayUse(before, host).read()) : null;
  const problem = await certificateProblem(use, material, current);
  if (problem === null) return (await use.doubt?.(material, current)) ?? null;
  if (isDeployed(each => gatewayUse(each, host))) return `${problem}: clients that verify it will refuse it`;
  for (const alias of current === null ? [] : aliasesIn(current.cert, config)) {
    if ((await certificateProblem(gatewayUse(config, alias), material, current)) === null)
      return `tls_cert no longer names ${host}: clients must connect to a name such as ${alias}`;
  }
  const isValidAlone = (await certificateProblem(use, material)) === null;
  const advice = `. If your clients accept this certificate, run deploy --stop --only ${host} first`;
  throw new OperationFailed(isValidAlone ? problem + advice : problem);
}

/** Returns the other DNS names under which clients on other machines accept this certificate, such as that of a load balancer. */
function aliasesIn(cert: string, { servers }: ClusterConfig): readonly string[] {
  const peer = new X509Certificate(cert).toLegacyObject();
  const names: readonly string[] = peer.subjectaltname?.match(/(?<=DNS:)[^,]+/g) ?? [];
  return names.filter(
    name => !servers.includes(name) && !isLoopback(name) && checkServerIdentity(name, peer) === undefined,
  );
}

async function checkedLinks(
  { self, secret, tls, acceptedSecrets }: HostsSpec,
  names: readonly string[],
  isDeployed: IsDeployed,
): Promise<LinkSecurity> {
  const links = linkSecurity(secret, tls, names, acceptedSecrets);
  if (tls === null || links.tls === null) return links;
  const isKept = isDeployed(config => {
    const files = linkTlsOf(config);
    return files && linkUse(files, self);
  });
  refuse(await certificateProblem(linkUse(tls, self), isKept ? trustingItself(links.tls) : links.tls));
  return links;
}

/** Without `link_secret_file`, the server may have inherited a link secret from the login. */
function runningLinks(config: ClusterConfig, pid: number): LinkSecurity {
  const text = Buffer.from(readProc(`${pid}/environ`), 'latin1').toString();
  const variables = [...text.matchAll(/(?:^|\0)(RAFTKV_LINK_\w+)=([^\0]*)/g)];
  const environment = Object.fromEntries(variables.map(([, name = '', value]) => [name, value]));
  return linkSecurity(
    loadLinkSecret(config, environment),
    linkTlsOf(config),
    [],
    loadAcceptedLinkSecrets(config, environment),
  );
}

/** Either side of a link may dial, so each must accept the other. */
async function linkConflictOf(next: LinkSecurity, old: LinkSecurity): Promise<string | null> {
  const accepts = ({ secret, acceptedSecrets = [] }: LinkSecurity, dialer: LinkSecurity): boolean =>
    [secret, ...acceptedSecrets].some(each => each.equals(dialer.secret));
  if (!accepts(next, old) || !accepts(old, next)) return 'the running server has another link secret';
  if (isDeepStrictEqual(next.tls, old.tls)) return null;
  if (next.tls === null || old.tls === null) return 'only one of the two configs has link_tls_cert';
  // The running certificate stands for those of the peers. It lacks the name of a host that gets a new address.
  const refusal = await handshakeProblem(
    { ...old.tls, requestCert: true },
    { ...next.tls, checkServerIdentity: () => undefined },
  );
  return refusal && `the new and the running link certificates fail a handshake (${refusal})`;
}

const nodePorts = ({ portStart, nodesPerServer }: ClusterConfig): readonly number[] =>
  Array.from({ length: nodesPerServer }, (_, node) => portStart + node);

const sentinelPorts = (config: ClusterConfig): readonly number[] =>
  config.sentinelPort === undefined ? [] : nodePorts({ ...config, portStart: config.sentinelPort });

/** Checks the ports without which a start fails. @param host the address on which the server listens */
async function checkPorts(
  { config, hosts, dataDirectory }: RuntimeSpec,
  before: ClusterConfig | null,
  host: string,
): Promise<void> {
  const { metricsHost, metricsPort } = config;
  const freed =
    before === null
      ? []
      : [
          ...nodePorts(before),
          linkPortOf(before),
          before.metricsPort,
          controlEndpointsOf(before)[0]?.port,
          ...sentinelPorts(before),
        ];
  const check = async (key: string, name: string, port: number): Promise<void> => {
    const errors = await Promise.all(
      (await listenAddresses(name)).map(address => listenError(address, port)),
    );
    const works = errors.some(code => code === null || (code === 'EADDRINUSE' && freed.includes(port)));
    const place = port === 0 ? name : `${name}, port ${port}`;
    const advice = key.startsWith('metrics') ? '' : listenAdvice(errors[0]);
    if (!works) refuse(`${key}: cannot listen on ${place} (${errors[0]})${advice}`);
  };
  const hostKey = config.listen ? 'listen' : 'servers';
  // Later, the nodes may have moved, and the marker of the directory allows no other ports.
  const isFirstStart = dataDirectory !== null && !DataDirectory.exists(dataDirectory);
  for (const port of isFirstStart ? nodePorts(config) : [])
    await check(`${hostKey} and port_start`, host, port);
  await check(hostKey, host, 0);
  if (hosts !== null) await check('link_port', host, linkPortOf(config));
  for (const port of sentinelPorts(config)) await check('sentinel_port', host, port);
  if (metricsPort === 0) return;
  if (
    hosts !== null &&
    metricsPort === linkPortOf(config) &&
    (metricsHost === host || isWildcard(metricsHost) || isWildcard(host))
  )
    refuse(`metrics_port: ${metricsPort} is the link port`);
  await check('metrics_host and metrics_port', metricsHost, metricsPort);
}

const listenError = (host: string, port: number): Promise<string | null> =>
  new Promise(resolve => {
    const server = createServer(socket => socket.destroy());
    server.once('error', error => resolve(codeOf(error) ?? error.message));
    server.listen({ host, port }, () => server.close(() => resolve(null)));
  });
