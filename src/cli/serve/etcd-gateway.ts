/**
 * Opens a gateway in front of an etcd cluster.
 *
 * @module
 */

import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { UserAccount } from '../../base/config/users.ts';
import { OperationFailed } from '../../base/console/cli-error.ts';
import { CertificateHolder } from '../../cluster/common/certificates/certificate-holder.ts';
import { gatewayUse } from '../../cluster/common/certificates/certificate-uses.ts';
import { clientLimits } from '../../cluster/common/threads/client-limits.ts';
import { THIS_SYSTEM } from '../../cluster/common/threads/this-system.ts';
import { Gateway } from '../../cluster/gateway/gateway.ts';
import { EtcdEngine } from '../../store/engine/etcd/etcd-engine.ts';
import { EtcdFailure } from '../../store/engine/etcd/etcd-failure.ts';
import { ETCD_DEFAULTS, type EtcdOptions } from '../../store/engine/etcd/options.ts';
import { alarmsText } from '../remote/gateway-status.ts';

export interface EtcdGatewayOptions {
  readonly etcd: EtcdOptions;
  readonly host: string;
  /** 0 selects any free port. */
  readonly port: number;
  /** Limits and certificates of the gateway. */
  readonly config: Pick<
    ClusterConfig,
    | 'listen'
    | 'maxClients'
    | 'maxKeyBytes'
    | 'maxValueBytes'
    | 'maxScriptSteps'
    | 'maxScriptMb'
    | 'tlsCertFile'
    | 'tlsKeyFile'
    | 'tlsCaFile'
    | 'tlsClients'
    | 'sentinelName'
    | 'notifyKeyspaceEvents'
  >;
  readonly users: readonly UserAccount[];
  /** Reports messages to the operator of the server. */
  readonly report?: (text: string) => void;
  /** Maximum time to wait for a member that knows a leader. Default 10 seconds. */
  readonly waitMs?: number;
}

export interface EtcdGateway {
  readonly port: number;
  readonly engine: EtcdEngine;
  readonly gateway: Gateway;
  close(): Promise<void>;
}

const WAIT_MS = 10_000;
/** Space for the key and other data in an etcd request, which must also contain the value. */
const REQUEST_MARGIN_BYTES = 4 * 1024;

/** @throws OperationFailed if etcd has no leader in time, GatewayError if the gateway cannot listen */
export async function openEtcdGateway(options: EtcdGatewayOptions): Promise<EtcdGateway> {
  const { config, host, report = () => {} } = options;
  const certificates = config.tlsCertFile === '' ? null : new CertificateHolder(gatewayUse(config, host));
  const engine = new EtcdEngine({ ...options.etcd, report, readLimits: clientLimits(options.config).script });
  const gateway = new Gateway(
    { ...gatewayOptions(options), ...(certificates !== null && { tls: certificates.shared }) },
    engine,
  );
  engine.onAlarms(() => options.report?.(alarmsText(engine.alarms)));
  try {
    await engine.start();
    await engine.untilLed(options.waitMs ?? WAIT_MS);
    await gateway.listen();
  } catch (error) {
    engine.close();
    throw error instanceof EtcdFailure ? new OperationFailed(error.message) : error;
  }
  await certificates?.watch(report);
  engine.setGateway({ node: 0, host: options.host, port: gateway.port });
  return {
    port: gateway.port,
    engine,
    gateway,
    close: async () => {
      certificates?.close();
      await gateway.close();
      await engine.messages.withdraw();
      engine.close();
    },
  };
}

function gatewayOptions({ etcd, host, port, config, users, report }: EtcdGatewayOptions) {
  const { maxClients, maxValueBytes } = config;
  const maxBytes = (etcd.maxRequestBytes ?? ETCD_DEFAULTS.maxRequestBytes) - REQUEST_MARGIN_BYTES;
  return {
    system: THIS_SYSTEM,
    node: 0,
    host,
    port,
    listen: config.listen,
    nodes: [{ node: 0, host, port }],
    users,
    sentinelName: config.sentinelName,
    keyEvents: config.notifyKeyspaceEvents,
    ...(report === undefined ? {} : { notify: report }),
    limits: {
      clients: maxClients,
      sizes: { ...clientLimits(config), valueBytes: Math.min(maxValueBytes, maxBytes) },
    },
  };
}
