/**
 * Optional HTTP server for monitoring: `/metrics` for Prometheus, `/health` for load balancers, and `/live` for
 * supervisors that restart a hanging process.
 *
 * `/health` reports the health of the cluster: 200 while a node of this host can serve and take writes, otherwise 503. `/live` reports
 * 200 even while the process waits for the other hosts.
 *
 * No reply waits for the disk. The runtime's thread does, so its silence makes the nodes of this host `stalled`.
 *
 * @module
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { programVersion } from '../../base/config/program-version.ts';
import { noteBug } from '../../base/text/bug-log.ts';
import { NodeGone, RpcTimeout } from '../../cluster/common/rpc/rpc.ts';
import { canServe } from '../../cluster/control/status/can-serve.ts';
import { isDisputed } from '../../cluster/control/status/other-clusters.ts';
import {
  canStore,
  hasProblem,
  isDiskProblem,
  healthOf as nodeHealthOf,
} from '../../contract/status/node-health.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { clusterMetrics, METRICS_CONTENT_TYPE, metricsOfStart } from './cluster-metrics.ts';
import { diskMetrics, processMetrics } from './host-metrics.ts';
import { RecentAnswer } from './recent-answer.ts';

export interface MetricsServerOptions {
  readonly host: string;
  /** 0: any free port. */
  readonly port: number;
  /** Returns null while the cluster is starting. */
  readonly status: () => Promise<ClusterStatus | null>;
  /** Shows how far the nodes are behind while the cluster is starting. Returns null until they run. */
  readonly startingStatus?: () => Promise<ClusterStatus | null>;
  /**
   * Limits the metrics to the nodes of this host. In a cluster of several hosts, each host reports only its own nodes.
   * Default: all nodes.
   */
  readonly nodesOf?: string;
  /** Absent if the data is only in memory. */
  readonly dataDirectory?: string;
}

export interface MetricsServer {
  readonly port: number;
  close(): Promise<void>;
}

/** Further connections are closed at once. */
const MAX_CONNECTIONS = 64;
const REQUEST_TIMEOUT_MS = 5_000;
/** The server also asks for the status between requests, so that the first request after a hang knows its duration. */
const REFRESH_INTERVAL_MS = 1_000;
/** The same time after which a node without progress is stalled. */
const SILENT_LIMIT_MS = 5_000;

interface Answer {
  readonly code: number;
  readonly type: string;
  readonly body: string;
}

/** Provides the data for the HTTP replies. */
export interface MetricsSource {
  /** Returns the metrics in the text format of Prometheus. */
  metrics(): Promise<string>;
  health(): Promise<Health>;
}

export interface Health {
  readonly isHealthy: boolean;
  /** Values for the JSON reply. */
  readonly facts: Readonly<Record<string, unknown>>;
}

export interface ClusterMetricsServer extends MetricsServer {
  /** Takes the status now. Call this when the cluster has started. */
  refresh(): Promise<void>;
}

/** Serves the metrics and the health of a cluster. @throws Error with the code of the socket, such as `EADDRINUSE` */
export async function startMetricsServer({
  host,
  port,
  status,
  startingStatus = async () => null,
  nodesOf,
  dataDirectory,
}: MetricsServerOptions): Promise<ClusterMetricsServer> {
  // A timeout does not end the silence. Otherwise the status from before the hang would count as recent again.
  const untilAnswered = (): Promise<ClusterStatus | null> =>
    status().catch(error => (error instanceof RpcTimeout ? untilAnswered() : Promise.reject(error)));
  const statuses = new RecentAnswer(untilAnswered, null);
  const startingStatuses = new RecentAnswer(startingStatus, null);
  const disk = new RecentAnswer(
    async () => (dataDirectory === undefined ? '' : diskMetrics(dataDirectory)),
    '',
  );
  const currentStatus = async (): Promise<ClusterStatus | null> => {
    const last = await statuses.get();
    return last !== null && statuses.silentMs >= SILENT_LIMIT_MS ? asStalled(last, nodesOf) : last;
  };
  const server = await serveMetrics(host, port, {
    metrics: async () => {
      const [now, ofDisk] = await Promise.all([currentStatus(), disk.get()]);
      if (now === null) return (await metricsOfStart(await startingStatuses.get(), nodesOf)) + ofDisk;
      return (await clusterMetrics(now, nodesOf)) + ofDisk;
    },
    health: async () => {
      const now = await currentStatus();
      return now === null ? STARTING : healthOf(now, nodesOf);
    },
  });
  // The next request meets the same error, and reports it.
  const refresh = (): Promise<void> =>
    statuses.get().then(
      () => {},
      () => {},
    );
  const timer = setInterval(() => void refresh(), REFRESH_INTERVAL_MS).unref();
  const close = (): Promise<void> => {
    clearInterval(timer);
    return server.close();
  };
  return { port: server.port, refresh, close };
}

/** Returns what is known about a host whose runtime has stopped answering after this status. */
function asStalled(last: ClusterStatus, host: string | undefined): ClusterStatus {
  const health = nodeHealthOf(undefined, true);
  const nodes = last.nodes.map(node =>
    node.state === 'up' && node.host === (host ?? node.host) ? { ...node, health } : node,
  );
  return { ...last, leader: null, nodes };
}

export const STARTING: Health = { isHealthy: false, facts: { status: 'starting' } };

/** Adds the metrics of the process to those of `source`. @throws Error with the code of the socket, such as `EADDRINUSE` */
export async function serveMetrics(
  host: string,
  port: number,
  source: MetricsSource,
): Promise<MetricsServer> {
  // An upgrade may replace the program's files while this process runs.
  const version = programVersion();
  const withProcess: MetricsSource = {
    metrics: async () => (await source.metrics().catch(withoutMetrics)) + (await processMetrics(version)),
    health: () => source.health(),
  };
  const server = createServer({ requestTimeout: REQUEST_TIMEOUT_MS }, (request, response) => {
    void answer(request, withProcess).then(given => send(response, given, request.method === 'HEAD'));
  });
  server.maxConnections = MAX_CONNECTIONS;
  await listen(server, host, port);
  const address = server.address();
  return {
    port: address !== null && typeof address === 'object' ? address.port : port,
    close: () => close(server),
  };
}

/** After a bug, the scrape must still succeed, or Prometheus would not see the count of bugs. */
function withoutMetrics(error: unknown): string {
  if (noteBug(error, 'unexpected') === null || error instanceof NodeGone) throw error;
  return '';
}

function listen(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ host, port }, () => {
      server.removeListener('error', reject);
      // Ignore later errors, such as too many open files: only this scrape fails, and the cluster keeps running.
      server.on('error', () => undefined);
      resolve();
    });
  });
}

function close(server: Server): Promise<void> {
  const closed = new Promise<void>(resolve => server.close(() => resolve()));
  server.closeAllConnections();
  return closed;
}

const text = (code: number, body: string): Answer => ({ code, type: 'text/plain; charset=utf-8', body });
const json = (code: number, data: unknown): Answer => ({
  code,
  type: 'application/json',
  body: `${JSON.stringify(data)}\n`,
});

/** HAProxy sends its health checks with OPTIONS. */
const METHODS = new Set(['GET', 'HEAD', 'OPTIONS']);

async function answer(request: IncomingMessage, source: MetricsSource): Promise<Answer> {
  if (!METHODS.has(request.method ?? '')) return text(405, 'GET, HEAD and OPTIONS only\n');
  const path = (request.url ?? '/').split('?', 1)[0];
  if (path === '/live') return json(200, { status: 'alive' });
  if (path !== '/metrics' && path !== '/health') return text(404, 'there are /metrics, /health and /live\n');
  try {
    if (path === '/metrics') return { code: 200, type: METRICS_CONTENT_TYPE, body: await source.metrics() };
    const { isHealthy, facts } = await source.health();
    return json(isHealthy ? 200 : 503, facts);
  } catch (error) {
    noteBug(error, 'unexpected');
    return json(503, { status: 'down' });
  }
}

/** @param host undefined: all nodes run on this host */
export function healthOf(cluster: ClusterStatus, host: string | undefined): Health {
  const { leader, term, quorum, nodes, program, otherClusters } = cluster;
  const up = nodes.filter(({ state }) => state === 'up').length;
  // An external program may have no leader.
  const needsLeader = program === undefined || nodes.some(({ raft }) => raft !== null);
  const isServing = needsLeader ? leader !== null : up >= quorum;
  const writable = nodes.filter(canStore);
  const sick = nodes.filter(({ state, health }) => state !== 'removed' && hasProblem(health));
  const isOwn = (node: { readonly host: string }): boolean => host === undefined || node.host === host;
  const hasOwnDiskTrouble = sick.some(node => isOwn(node) && isDiskProblem(node.health?.state));
  // The nodes of an external program report neither a phase nor their leader.
  const takesClients = program !== undefined || nodes.some(node => isOwn(node) && canServe(cluster, node));
  const isReadOnly = writable.length < quorum || (hasOwnDiskTrouble && !writable.some(isOwn));
  const isDegraded = sick.some(({ state }) => state === 'up');
  const working = isDegraded ? 'degraded' : takesClients ? 'ok' : 'unavailable';
  const serving = isReadOnly ? 'read-only' : working;
  const running = isServing ? serving : needsLeader ? 'no-leader' : 'no-quorum';
  const isStopped = cluster.speed === 0;
  const status = isStopped ? 'time-stopped' : running;
  const problems = sick.map(({ node, health }) => ({ node, ...health }));
  const facts = { status, leader, term, quorum, nodesUp: up, problems };
  return {
    isHealthy: !isStopped && isServing && !isReadOnly && takesClients && !isDisputed(cluster),
    facts: otherClusters === undefined ? facts : { ...facts, status: 'two-clusters', otherClusters },
  };
}

function send(response: ServerResponse, { code, type, body }: Answer, headOnly: boolean): void {
  response.writeHead(code, {
    'content-type': type,
    'content-length': Buffer.byteLength(body),
    'cache-control': 'no-store',
  });
  response.end(headOnly ? undefined : body);
}
