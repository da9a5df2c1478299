/**
 * `raftkv serve --engine etcd`: runs only the gateway, in front of a running etcd cluster.
 *
 * @module
 */
import type { Command } from 'commander';
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { loadUsers } from '../../base/config/users.ts';
import { InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { print } from '../../base/console/terminal.ts';
import { messageOf } from '../../base/text/errors.ts';
import { healthOf } from '../../contract/status/node-health.ts';
import { portOrAuto } from '../../flags/arguments.ts';
import type { GatewayFacts } from '../../ops/metrics/gateway-metrics.ts';
import type { MetricsServer } from '../../ops/metrics/metrics-server.ts';
import { problemOfAlarms } from '../../store/engine/etcd/alarms.ts';
import { type EtcdAccessFlags, etcdAccessOf, withEtcdAccess } from './etcd-flags.ts';
import type { EtcdGateway } from './etcd-gateway.ts';
import { atTime, log } from './server-log.ts';

export interface EtcdFlags extends EtcdAccessFlags {
  readonly endpoints?: string;
  readonly port?: number | 'auto';
  readonly metricsPort?: number;
}

export const withEtcdOptions = (command: Command): Command =>
  withEtcdAccess(
    command
      .option('--endpoints <list>', 'with --engine etcd: addresses of a running etcd, as host:port,host:port')
      .option(
        '--port <port>',
        'first port for Redis clients, or auto for free ports (default: port_start)',
        portOrAuto,
      ),
  );

/** Runs the gateway until `stopped` settles. */
export const serveEtcd = async (
  config: ClusterConfig,
  flags: EtcdFlags,
  stopped: Promise<NodeJS.Signals>,
): Promise<void> => {
  if (flags.endpoints === undefined) throw new InvalidOperation('--engine etcd needs --endpoints or --spawn');
  const etcd = etcdAccessOf(flags.endpoints, flags, process.env);
  const { openEtcdGateway } = await import('./etcd-gateway.ts');
  const [host = 'localhost'] = config.servers;
  const port = flags.port === 'auto' ? 0 : (flags.port ?? config.portStart);
  const users = loadUsers(config, process.env, log);
  const hasLogin = (etcd.password ?? etcd.tls?.cert) !== undefined;
  if (hasLogin && users.length === 0 && config.tlsClients !== 'certified') {
    throw new InvalidOperation(
      'the gateway would lend its login at etcd to every local user: give it a password with RAFTKV_PASSWORD or password_file',
    );
  }
  if (config.sentinelPort !== undefined)
    log('sentinel_port: ignored, because a gateway for --endpoints has no nodes');
  let gateway: EtcdGateway | null = null;
  const metrics = await openMetrics(() => gateway, config, flags);
  try {
    gateway = await openEtcdGateway({ etcd, host, port, config, users, report: log });
    print(`ready: gateway at ${host}:${gateway.port} in front of ${shown(gateway)}${atTime()}`);
    log(`${await stopped}: stopping`);
  } finally {
    await metrics?.close();
    await gateway?.close();
  }
};

const openMetrics = async (
  currentGateway: () => EtcdGateway | null,
  config: ClusterConfig,
  flags: EtcdFlags,
): Promise<MetricsServer | null> => {
  const port = flags.metricsPort ?? config.metricsPort;
  if (port === 0) return null;
  const { gatewayMetrics } = await import('../../ops/metrics/gateway-metrics.ts');
  const { STARTING, serveMetrics } = await import('../../ops/metrics/metrics-server.ts');
  try {
    const server = await serveMetrics(config.metricsHost, port, {
      metrics: async () => {
        const gateway = currentGateway();
        return gateway === null ? '' : gatewayMetrics(factsOf(gateway));
      },
      health: async () => {
        const gateway = currentGateway();
        return gateway === null ? STARTING : gatewayHealth(gateway);
      },
    });
    print(`metrics: http://${config.metricsHost}:${server.port}/metrics and /health`);
    return server;
  } catch (error) {
    throw new OperationFailed(`cannot serve metrics on port ${port}: ${messageOf(error)}`);
  }
};

const gatewayHealth = ({ engine: { isLed, alarms } }: EtcdGateway) => {
  const status = isLed ? 'ok' : 'no-leader';
  const problem = problemOfAlarms(alarms);
  if (problem === undefined) return { isHealthy: isLed, facts: { status, engine: 'etcd' } };
  return {
    isHealthy: false,
    facts: { status: isLed ? 'read-only' : status, engine: 'etcd', problems: [healthOf(problem)] },
  };
};

const factsOf = ({ gateway, engine }: EtcdGateway): GatewayFacts => ({
  ...gateway.metrics(),
  conflicts: engine.conflicts,
  isLed: engine.isLed,
  alarms: engine.alarms,
  members: engine.members.map(member => ({
    endpoint: member.endpoint,
    isUp: member.reachable,
    isLeader: member.reachable && member.leader === member.member,
  })),
});

const shown = ({ engine }: EtcdGateway): string => {
  const reachable = engine.members.filter(member => member.reachable);
  const [first] = reachable;
  const version = first?.reachable === true ? first.version : '?';
  const endpoints = engine.members.map(({ endpoint }) => endpoint).join(', ');
  return `etcd ${version} at ${endpoints}, ${reachable.length} of ${engine.members.length} members reachable`;
};
