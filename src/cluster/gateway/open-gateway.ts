/**
 * Opens a gateway as the client interface of a node.
 *
 * @module
 */

import { SharedCertificates } from '../common/certificates/shared-certificates.ts';
import { clientLimits } from '../common/threads/client-limits.ts';
import type { OpenNodeGateway } from '../node-worker/node-gateway.ts';
import { Gateway } from './gateway.ts';
import { LocalClients } from './local-clients.ts';

export const openGateway: OpenNodeGateway = async context => {
  const { engine, spec, addresses, admin, others, reportCalls, backups, report } = context;
  const { dataLimit, sharing, dataBytes, onClosing } = context;
  const own = spec.addresses.find(({ node }) => node === spec.node);
  const { announceHost, maxClients, followerWrites, clusterEnabled, reads } = spec.config;
  const tls = spec.certificates === undefined ? null : new SharedCertificates(spec.certificates);
  const gateway = new Gateway(
    {
      node: spec.node,
      system: context.system,
      host: own?.host ?? 'localhost',
      port: own?.port ?? 0,
      listen: spec.config.listen,
      announcedHost: announceHost,
      nodes: addresses,
      redirect: followerWrites === 'redirect',
      cluster: clusterEnabled === 'yes',
      sentinelName: spec.config.sentinelName,
      hasSentinelPort: spec.config.sentinelPort !== undefined,
      keyEvents: spec.config.notifyKeyspaceEvents,
      requestTimeoutMs: spec.config.rpcTimeoutMs,
      leaseReads: reads === 'lease',
      users: spec.users,
      isDurable: spec.disk.kind === 'real',
      isThrowaway: spec.isThrowaway ?? false,
      purgesLog: spec.disk.kind === 'real' && spec.config.historyMb === 0,
      firstDatabase: spec.firstDatabase ?? 0,
      ...(tls === null ? {} : { tls }),
      limits: {
        clients: maxClients,
        sizes: clientLimits(spec.config),
      },
      others,
      reportCalls,
      backups,
      dataLimit,
      sharing,
      dataBytes,
      onClosing,
      pulse: spec.pulse,
      notify: report,
    },
    engine,
    admin,
  );
  // This must happen before the first client can connect.
  gateway.clients.setClientFaults(spec.clientFaults);
  gateway.clients.recordCalls(spec.recordsCalls);
  gateway.clients.countWritesIn(spec.writeCounts);
  // With port 0 in the config, a revived node prefers its earlier port, but another process may have taken that port.
  if (spec.hasGateway) await gateway.listen(spec.config.portStart === 0);
  const local = new LocalClients(spec.node, gateway);
  return {
    port: spec.hasGateway ? gateway.port : 0,
    clientCount: () => gateway.clientCount,
    counters: () => gateway.counters(),
    durations: () => gateway.metrics().durations,
    clients: gateway.clients,
    connection: (action, onSent) => local.perform(action, onSent),
    hold: isHeld => gateway.hold(isHeld),
    lookForFreeze: hasWorked => gateway.freezes.look(hasWorked),
    drain: (limitMs, graceMs) => gateway.drain(limitMs, graceMs),
    sendReplies: limitMs => gateway.sendReplies(limitMs),
    dismissClients: () => gateway.dismissClients(),
    setCertificates: state => tls?.set(state),
    setDiskFull: isFull => gateway.setDiskFull(isFull),
    unresolved: () => gateway.unresolved,
    reopen: () => gateway.reopen(),
    close: () => gateway.close(),
  };
};
