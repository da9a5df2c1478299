/**
 * Converts the status of a cluster to the text format of Prometheus.
 *
 * The totals of a node restart from 0 when the node restarts. Prometheus recognises this as a counter reset.
 *
 * @module
 */
import { Counter, Gauge, Registry } from '@prometheus-io/client';
import { hasLeftWithHost } from '../../cluster/control/status/host-states.ts';
import type { ClusterStatus, LinkStatus, NodeStatus } from '../../contract/status/status.ts';
import { histogramsOf } from './histograms.ts';

/** `total`: a counter that only grows, until a reset. */
type Kind = 'gauge' | 'total';

interface NodeMetric {
  readonly name: string;
  readonly kind: Kind;
  readonly help: string;
  /** Returns null if the value is unknown. The metric is then omitted. */
  readonly read: (node: NodeStatus, cluster: ClusterStatus) => number | null;
}

const ofRaft =
  (pick: (raft: NonNullable<NodeStatus['raft']>) => number): NodeMetric['read'] =>
  ({ raft }) =>
    raft === null ? null : pick(raft);

const ofGateway =
  (name: Exclude<keyof NonNullable<NodeStatus['gateway']>, 'pause'>): NodeMetric['read'] =>
  ({ gateway }) =>
    gateway?.[name] ?? null;

const gauge = (name: string, help: string, read: NodeMetric['read']): NodeMetric => ({
  name: `raftkv_${name}`,
  kind: 'gauge',
  help,
  read,
});
const total = (name: string, help: string, read: NodeMetric['read']): NodeMetric => ({
  name: `raftkv_${name}_total`,
  kind: 'total',
  help,
  read,
});

/** The supervisor knows these also for a dead node. */
const SUPERVISOR_METRICS: readonly NodeMetric[] = [
  gauge('node_up', '1 while the node runs', ({ state }) => (state === 'up' ? 1 : 0)),
  total('node_restarts', 'Times the node was started again', ({ restarts }) => restarts),
];

/** A host is starting until its nodes have caught up, so it reports these also during its start. */
const CATCH_UP_METRICS: readonly NodeMetric[] = [
  gauge(
    'raft_lag_bytes',
    'Bytes of snapshot and log that a node that catches up has not received; otherwise 0',
    ({ lag }) => lag?.bytes ?? 0,
  ),
  gauge(
    'snapshot_received_ratio',
    'Share of a snapshot that has arrived, while the node receives one',
    ({ lag }) => (lag?.snapshot === undefined ? null : lag.snapshot.receivedBytes / lag.snapshot.totalBytes),
  ),
];

/** A dead node has none of these, although the status keeps its last report. A paused node still has its data and its totals. */
const NODE_METRICS: readonly NodeMetric[] = [
  gauge('node_is_leader', '1 while the node runs and takes itself for the leader', ({ raft, state }) =>
    raft === null ? null : Number(state === 'up' && raft.role === 'leader'),
  ),
  gauge(
    'raft_term',
    'Current term',
    ofRaft(({ term }) => term),
  ),
  gauge(
    'raft_commit_index',
    'Highest index known to be committed',
    ofRaft(({ commit }) => commit),
  ),
  gauge(
    'raft_applied_index',
    'Highest index applied to the store',
    ofRaft(({ applied }) => applied),
  ),
  gauge(
    'raft_last_index',
    'Last index of the log',
    ofRaft(({ lastIndex }) => lastIndex),
  ),
  gauge(
    'raft_snapshot_index',
    'Index of the newest snapshot',
    ofRaft(({ snapshotIndex }) => snapshotIndex),
  ),
  gauge('raft_lag_entries', 'Committed entries that the node has not applied', ({ raft }, { commit }) =>
    raft === null ? null : Math.max(0, commit - raft.applied),
  ),
  ...CATCH_UP_METRICS,
  gauge(
    'node_is_behind',
    '1 while the node has not applied an entry that was committed seconds ago',
    ({ isBehind }) => (isBehind ? 1 : 0),
  ),
  gauge('node_heap_bytes', 'Used heap of the node’s thread', ({ heapBytes }) => heapBytes),
  gauge('node_busy_ratio', 'Share of time the node’s thread was busy', ({ busy }) => busy),
  gauge(
    'node_timer_lag_seconds',
    'Delay of the timers of a node that lacks CPU; otherwise 0',
    ({ timerLagMs = 0 }) => timerLagMs / 1000,
  ),
  gauge('node_mailbox_frames', 'Frames waiting for the node', ({ mailboxDepth }) => mailboxDepth),
  gauge('node_clients', 'Connected clients', ({ clients }) => clients),
  gauge('store_keys', 'Keys in the store', ({ keys }) => keys),
  gauge('store_data_bytes', 'Bytes that keys and values take', ({ dataBytes }) => dataBytes),
  gauge('store_limit_bytes', 'Data limit of the cluster', ({ dataLimit }) => dataLimit?.bytes || null),
  gauge(
    'store_used_ratio',
    'Used share of the data limit; writes get -OOM from 1',
    ({ dataLimitShare }) => dataLimitShare ?? null,
  ),
  gauge(
    'history_seconds',
    'Time that an undo can go back on the node’s host',
    ({ historySinceMs }, { atMs }) =>
      historySinceMs === undefined ? null : Math.max(0, atMs - historySinceMs) / 1000,
  ),
  gauge('disk_sync_seconds_p50', 'Median time of a sync', ({ syncMsP50 }) => syncMsP50 / 1000),
  gauge(
    'disk_sync_seconds_p99',
    '99th percentile of the time of a sync',
    ({ syncMsP99 }) => syncMsP99 / 1000,
  ),
  gauge(
    'clock_offset_seconds',
    'Offset that a test has injected into the node’s clock',
    ({ clockOffsetMs }) => clockOffsetMs / 1000,
  ),
  total('writes', 'Writes executed for clients of the node', ({ writes }) => writes),
  total('reads', 'Reads executed for clients of the node', ({ reads }) => reads),
  total('gateway_connections', 'Connections accepted', ofGateway('connections')),
  total('gateway_rejected_connections', 'Connections over the limit', ofGateway('rejectedConnections')),
  total('gateway_refused_commands', 'Commands certainly not executed', ofGateway('refused')),
  total('gateway_unknown_outcomes', 'Commands whose outcome is unknown', ofGateway('unknown')),
  total('gateway_protocol_errors', 'Connections closed for what they sent', ofGateway('protocolErrors')),
  total('gateway_slow_readers', 'Connections closed for not reading', ofGateway('slowReadersClosed')),
  total('gateway_auth_failures', 'Wrong passwords', ofGateway('authFailures')),
  total('gateway_tls_failures', 'TLS handshakes that failed', ofGateway('tlsFailures')),
  gauge('gateway_in_flight_bytes', 'Commands accepted and not answered', ofGateway('inFlightBytes')),
  gauge('gateway_held_input_bytes', 'Input not executed yet', ofGateway('heldInputBytes')),
];

interface LinkMetric {
  readonly name: string;
  readonly help: string;
  readonly read: (link: LinkStatus) => number;
}

const LINK_METRICS: readonly LinkMetric[] = [
  {
    name: 'raftkv_link_sent_messages_total',
    help: 'Messages given to the link',
    read: link => link.counters.sent,
  },
  {
    name: 'raftkv_link_delivered_messages_total',
    help: 'Messages delivered',
    read: link => link.counters.delivered,
  },
  {
    name: 'raftkv_link_dropped_messages_total',
    help: 'Messages dropped by the matrix or a filter',
    read: link => link.counters.dropped,
  },
  {
    name: 'raftkv_link_sent_bytes_total',
    help: 'Bytes given to the link',
    read: link => link.counters.bytes,
  },
];

interface ClusterMetric {
  readonly name: string;
  readonly help: string;
  readonly read: (status: ClusterStatus) => number;
}

const CLUSTER_METRICS: readonly [ClusterMetric, ...ClusterMetric[]] = [
  {
    name: 'raftkv_has_leader',
    help: '1 while a majority follows a leader',
    read: ({ leader }) => (leader === null ? 0 : 1),
  },
  { name: 'raftkv_quorum_nodes', help: 'Size of a majority', read: ({ quorum }) => quorum },
  {
    name: 'raftkv_write_latency_seconds_p50',
    help: 'Median latency of writes over the last second',
    read: ({ latencyMsP50 }) => latencyMsP50 / 1000,
  },
  {
    name: 'raftkv_write_latency_seconds_p99',
    help: '99th percentile of the latency of writes over the last second',
    read: ({ latencyMsP99 }) => latencyMsP99 / 1000,
  },
];

export const METRICS_CONTENT_TYPE = Registry.PROMETHEUS_CONTENT_TYPE;

/**
 * Returns the metrics of a host that is starting. It serves no client yet, so it reports no leader, and alerts rely on that.
 *
 * @param status null until the nodes run
 */
export function metricsOfStart(status: ClusterStatus | null, host?: string): Promise<string> {
  const registry = new Registry();
  const [{ name, help }] = CLUSTER_METRICS;
  new Gauge({ name, help, registers: [registry] }).set(0);
  if (status !== null) {
    const running = status.nodes.filter(node => node.state === 'up' && node.host === (host ?? node.host));
    for (const metric of CATCH_UP_METRICS) addNodeMetric(registry, metric, running, status);
  }
  return registry.metrics();
}

function addNodeMetric(
  registry: Registry,
  { name, help, kind, read }: NodeMetric,
  nodes: readonly NodeStatus[],
  status: ClusterStatus,
): void {
  const shape = { name, help, registers: [registry], labelNames: ['node'] };
  const record = kind === 'gauge' ? intoGauge(shape) : intoCounter(shape);
  for (const node of nodes) {
    const value = read(node, status);
    if (value !== null) record({ node: String(node.node) }, value);
  }
}

/**
 * Returns all metrics for one scrape.
 *
 * @param host limits the metrics to the nodes of this host. Each host reports only its own nodes, so that sums over all
 * hosts count nothing twice. Default: all nodes
 */
export async function clusterMetrics(status: ClusterStatus, host?: string): Promise<string> {
  const registry = new Registry();
  const registers = [registry];
  for (const { name, help, read } of CLUSTER_METRICS) {
    new Gauge({ name, help, registers }).set(read(status));
  }
  const recordCluster = intoGauge({
    name: 'raftkv_cluster_info',
    help: '1 for the id of the cluster',
    registers,
    labelNames: ['cluster_id'],
  });
  if (status.clusterId !== undefined) recordCluster({ cluster_id: status.clusterId }, 1);
  const isOwn = (node: NodeStatus): boolean => host === undefined || node.host === host;
  const nodes = status.nodes.filter(node => node.state !== 'removed' && isOwn(node));
  const own = new Set(status.nodes.filter(isOwn).map(({ node }) => node));
  const alive = nodes.filter(({ state }) => state === 'up' || state === 'paused');
  for (const metric of SUPERVISOR_METRICS) addNodeMetric(registry, metric, nodes, status);
  for (const metric of NODE_METRICS) addNodeMetric(registry, metric, alive, status);
  const health = new Gauge({
    name: 'raftkv_node_health',
    help: '1 for the health state of the node',
    registers,
    labelNames: ['node', 'state'],
  });
  for (const { node, health: own } of nodes) health.set({ node: String(node), state: own?.state ?? 'ok' }, 1);
  const phases = new Gauge({
    name: 'raftkv_node_phase',
    help: '1 for the phase of a running node: loading, serving, draining or differs',
    registers,
    labelNames: ['node', 'phase'],
  });
  for (const { node, phase } of nodes) if (phase !== undefined) phases.set({ node: String(node), phase }, 1);
  const recordReached = intoGauge({
    name: 'raftkv_host_reached',
    help: '1 while this host has a link to the host, for each host of the cluster',
    registers,
    labelNames: ['host'],
  });
  for (const { name, isReached } of status.hosts ?? []) recordReached({ host: name }, isReached ? 1 : 0);
  const recordReachable = intoGauge({
    name: 'raftkv_host_name_reachable',
    help: '0 while this host dials the other hosts, but none of them can reach it at its name',
    registers,
    labelNames: ['host'],
  });
  for (const { name, isUnreachableAtName } of status.hosts ?? [])
    if (name === (host ?? name)) recordReachable({ host: name }, isUnreachableAtName ? 0 : 1);
  for (const [name, owner, atMs] of [
    ['raftkv_link_certificate_expiry_timestamp_seconds', 'links', status.linkCertificateExpiresAtMs],
    ['raftkv_tls_certificate_expiry_timestamp_seconds', 'client ports', status.certificateExpiresAtMs],
  ] as const) {
    const help = `Unix time at which the certificate of this host’s ${owner}, or its authority, expires`;
    const expiry = new Gauge({ name, help, registers });
    // The default sample of 0 would look like an expired certificate.
    if (atMs === undefined) expiry.remove();
    else expiry.set(atMs / 1000);
  }
  const gone = new Set(status.nodes.filter(node => hasLeftWithHost(status, node)).map(({ node }) => node));
  const links = status.links.filter(({ from, to }) => from !== to && own.has(from) && !gone.has(to));
  for (const { name, help, read } of LINK_METRICS) {
    const record = intoCounter({ name, help, registers, labelNames: ['from', 'to'] });
    for (const link of links) record({ from: String(link.from), to: String(link.to) }, read(link));
  }
  return (await registry.metrics()) + histogramsOf(alive);
}

interface Shape {
  readonly name: string;
  readonly help: string;
  readonly registers: Registry[];
  readonly labelNames: string[];
}

type RecordValue = (labels: Readonly<Record<string, string>>, value: number) => void;

function intoGauge(shape: Shape): RecordValue {
  const metric = new Gauge(shape);
  return (labels, value) => metric.set(labels, value);
}

function intoCounter(shape: Shape): RecordValue {
  const metric = new Counter(shape);
  return (labels, value) => metric.inc(labels, value);
}
