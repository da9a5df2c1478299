/**
 * INFO: the sections that Redis clients read, and a section about Raft.
 *
 * @module
 */

import { isDiskProblem } from '../../../contract/status/node-health.ts';
import { type Reply, verbatim } from '../../../store/kv/replies/reply.ts';
import { REDIS_VERSION } from '../../../store/kv/scripts/redis-library.ts';
import type { Asker } from '../announced-nodes.ts';
import { nodeId } from '../announced-nodes.ts';
import { memoryLimitOf } from '../config/settings.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { toWire } from '../wire-text.ts';
import { modeOf, self } from './cluster.ts';
import { lastSaveSeconds } from './durability.ts';
import { activeBytes, clientBytes } from './memory.ts';
import { isFacts, replicationOf } from './replication.ts';

/**
 * Statistics of Redis for things that never happen here. No process is forked to save data or to rewrite a log, no memory is defragmented,
 * nothing is freed later, and replicas read the one log of the cluster.
 *
 * Monitoring programs read each of these statistics by its name and treat a missing one as a failure.
 */
const NEVER = {
  memory: {
    active_defrag_running: 0,
    lazyfree_pending_objects: 0,
    lazyfreed_objects: 0,
    mem_not_counted_for_evict: 0,
    mem_replication_backlog: 0,
    mem_clients_slaves: 0,
    // A script leaves no memory behind when it ends, and INFO is never answered while a script runs.
    used_memory_lua: 0,
  },
  persistence: {
    rdb_last_bgsave_time_sec: -1,
    rdb_current_bgsave_time_sec: -1,
    rdb_last_cow_size: 0,
    aof_rewrite_in_progress: 0,
    aof_rewrite_scheduled: 0,
    aof_last_rewrite_time_sec: -1,
    aof_current_rewrite_time_sec: -1,
    aof_last_bgrewrite_status: 'ok',
    aof_last_cow_size: 0,
    aof_pending_rewrite: 0,
    aof_pending_bio_fsync: 0,
    aof_delayed_fsync: 0,
  },
  stats: {
    evicted_keys: 0,
    expired_stale_perc: '0.00',
    expired_time_cap_reached_count: 0,
    latest_fork_usec: 0,
    total_forks: 0,
    migrate_cached_sockets: 0,
    slave_expires_tracked_keys: 0,
    sync_partial_ok: 0,
    sync_partial_err: 0,
    active_defrag_hits: 0,
    active_defrag_misses: 0,
    active_defrag_key_hits: 0,
    active_defrag_key_misses: 0,
  },
  replication: { master_failover_state: 'no-failover', second_repl_offset: -1 },
  cpu: { used_cpu_sys_children: '0.000000', used_cpu_user_children: '0.000000' },
} as const;

type Fields = Readonly<Record<string, string | number>>;
/** Returns null if there is nothing to report. INFO then omits the section. */
type Section = (gateway: GatewayServices, keys: number | null, asker: Asker) => Fields | null;

function server(gateway: GatewayServices): Fields {
  const { settings, startedAtMs, system } = gateway;
  const { os, bits, id, executable } = system.process();
  return {
    redis_version: REDIS_VERSION.text,
    server_name: 'raftkv',
    redis_mode: modeOf(settings),
    redis_git_sha1: '00000000',
    redis_git_dirty: 0,
    os,
    arch_bits: bits,
    multiplexing_api: 'libuv',
    process_id: id,
    run_id: nodeId(self(gateway)),
    tcp_port: settings.port,
    server_time_usec: Date.now() * 1000,
    uptime_in_seconds: Math.floor((Date.now() - startedAtMs) / 1000),
    uptime_in_days: Math.floor((Date.now() - startedAtMs) / 86_400_000),
    executable,
    config_file: '',
  };
}

function clients({ clients: connected, settings, waiting, tracking, pause }: GatewayServices): Fields {
  const all = [...connected.values()];
  const paused = pause.status;
  return {
    connected_clients: connected.size,
    client_recent_max_input_buffer: largest(all.map(({ inputBytes }) => inputBytes)),
    client_recent_max_output_buffer: largest(all.map(({ outputBytes }) => outputBytes)),
    maxclients: settings.limits.clients,
    tracking_clients: tracking.clientCount,
    blocked_clients: waiting.settled,
    total_blocking_keys: waiting.keyCount,
    // The fields of Valkey.
    paused_reason: paused === null ? 'none' : 'client_pause',
    paused_actions: paused?.mode ?? 'none',
    paused_timeout_milliseconds: paused?.leftMs ?? 0,
  };
}

/** Avoids `Math.max(...numbers)`, because there can be more clients than a call accepts arguments. */
const largest = (numbers: readonly number[]): number => numbers.reduce((a, b) => Math.max(a, b), 0);

const ratio = (part: number, whole: number): string => (whole > 0 ? part / whole : 0).toFixed(2);
const percent = (part: number, whole: number): string => `${ratio(100 * part, whole)}%`;

function memory(gateway: GatewayServices): Fields {
  const { inFlightBytes, settings } = gateway;
  const figures = gateway.system.memory();
  const {
    usedBytes: allocated,
    residentBytes: resident,
    peakResidentBytes: peak,
    totalBytes: total,
  } = figures;
  const active = activeBytes(figures);
  const limit = memoryLimitOf(settings);
  const data = settings.dataBytes();
  return {
    used_memory: allocated,
    used_memory_human: humanBytes(allocated),
    used_memory_rss: resident,
    used_memory_rss_human: humanBytes(resident),
    used_memory_peak: peak,
    used_memory_peak_human: humanBytes(peak),
    used_memory_peak_perc: percent(allocated, peak),
    used_memory_overhead: Math.max(0, allocated - data),
    used_memory_startup: figures.startBytes,
    used_memory_dataset: data,
    used_memory_dataset_perc: percent(data, allocated),
    allocator_allocated: allocated,
    allocator_active: active,
    allocator_resident: resident,
    total_system_memory: total,
    total_system_memory_human: humanBytes(total),
    maxmemory: limit,
    maxmemory_human: humanBytes(limit),
    maxmemory_policy: 'noeviction',
    allocator_frag_ratio: ratio(active, allocated),
    allocator_frag_bytes: active - allocated,
    allocator_rss_ratio: ratio(resident, active),
    allocator_rss_bytes: resident - active,
    rss_overhead_ratio: '1.00',
    rss_overhead_bytes: 0,
    // Memory of this node's thread only. Most of the resident memory can belong to the other nodes in the process.
    mem_fragmentation_ratio: ratio(active, allocated),
    mem_fragmentation_bytes: active - allocated,
    mem_clients_normal: clientBytes(gateway),
    mem_allocator: 'v8',
    ...NEVER.memory,
    used_memory_external: figures.externalBytes,
    used_memory_array_buffers: figures.bufferBytes,
    in_flight_bytes: inFlightBytes(),
  };
}

/** There is no file to load, because a gateway listens only after its node has started. With a disk, every acknowledged write is already on it. */
const persistence: Section = gateway => ({
  loading: 0,
  async_loading: 0,
  rdb_changes_since_last_save: 0,
  rdb_bgsave_in_progress: 0,
  rdb_last_save_time: lastSaveSeconds(gateway),
  rdb_last_bgsave_status: diskStatus(gateway.engine),
  aof_enabled: Number(gateway.settings.isDurable),
  aof_last_write_status: diskStatus(gateway.engine),
  ...NEVER.persistence,
});

const diskStatus = (engine: GatewayServices['engine']): string =>
  isDiskProblem(engine.describe().healthState) ? 'err' : 'ok';

function stats({ engine, metrics, pubsub, tracking }: GatewayServices): Fields {
  const { commands, traffic, rates } = metrics;
  const { received, sent } = traffic;
  const [commandRate = 0, inputRate = 0, outputRate = 0] = rates.perSecond(Date.now(), [
    commands,
    received,
    sent,
  ]);
  const found = engine.tally?.();
  const { snapshotsSent } = engine.describe();
  return {
    ...(found !== undefined && {
      keyspace_hits: found.hits,
      keyspace_misses: found.misses,
      expired_keys: found.expired,
    }),
    total_connections_received: metrics.connections,
    rejected_connections: metrics.rejectedConnections,
    total_commands_processed: commands,
    instantaneous_ops_per_sec: Math.round(commandRate),
    total_net_input_bytes: received,
    total_net_output_bytes: sent,
    instantaneous_input_kbps: (inputRate / 1024).toFixed(2),
    instantaneous_output_kbps: (outputRate / 1024).toFixed(2),
    ...NEVER.stats,
    ...(typeof snapshotsSent === 'number' && { sync_full: snapshotsSent }),
    total_error_replies: metrics.errors.total,
    writes: metrics.writes,
    reads: metrics.reads,
    refused: metrics.refused,
    outcome_unknown: metrics.unknown,
    protocol_errors: metrics.protocolErrors,
    auth_failures: metrics.authFailures,
    tls_failures: metrics.tlsFailures,
    tls_reloads: metrics.tlsReloads,
    tls_reload_failures: metrics.tlsReloadFailures,
    slow_readers_closed: metrics.slowReadersClosed,
    pubsub_channels: pubsub.ownCount('channel'),
    pubsub_patterns: pubsub.ownCount('pattern'),
    pubsubshard_channels: pubsub.ownCount('shard'),
    tracking_total_keys: tracking.keyCount,
    tracking_total_prefixes: tracking.prefixCount,
  };
}

function raft({ engine, settings }: GatewayServices): Fields | null {
  const facts = engine.describe();
  if (facts.engine !== undefined) return null;
  const fields: Record<string, string | number> = {
    raft_node: settings.node,
    raft_leader: engine.leader()?.node ?? 'none',
  };
  addFields(fields, 'raft', facts);
  return fields;
}

/** Returns facts about the store if it is not this project's own Raft store. */
function otherEngine({ engine }: GatewayServices): Fields | null {
  const { engine: name, ...facts } = engine.describe();
  if (typeof name !== 'string') return null;
  const fields: Record<string, string | number> = { engine: name };
  addFields(fields, name, facts);
  return fields;
}

/** Adds the facts that an engine reports about itself. Nested facts become separate fields with a common prefix. */
function addFields(
  fields: Record<string, string | number>,
  prefix: string,
  facts: Readonly<Record<string, unknown>>,
): void {
  for (const [name, value] of Object.entries(facts)) {
    const isPlain = typeof value === 'number' || typeof value === 'string';
    if (isFacts(value)) addFields(fields, prefix, value);
    else fields[`${prefix}_${snakeCase(name)}`] = isPlain ? value : JSON.stringify(value);
  }
}

const snakeCase = (name: string): string => name.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`);

/**
 * Describes the log as the replication backlog. A replica whose missing entries are still in the log receives those entries; any other
 * replica receives a snapshot.
 */
function backlog(first: number, commit: number): Fields {
  const length = Math.max(0, commit - first + 1);
  return {
    repl_backlog_active: 1,
    repl_backlog_size: length,
    repl_backlog_first_byte_offset: first,
    repl_backlog_histlen: length,
  };
}

function replication(gateway: GatewayServices, _keys: number | null, asker: Asker): Fields {
  const { isLeader, leader, commit, applied, first, replicas } = replicationOf(gateway, asker);
  const offset = {
    ...(commit !== null && { master_repl_offset: commit }),
    ...NEVER.replication,
    ...(commit !== null && first !== null && backlog(first, commit)),
  };
  if (!isLeader) {
    return {
      role: 'slave',
      master_host: leader?.host ?? '',
      master_port: leader?.port ?? 0,
      master_link_status: leader === null ? 'down' : 'up',
      master_last_io_seconds_ago: leader === null ? -1 : 0,
      master_sync_in_progress: 0,
      ...(applied !== null && { slave_repl_offset: applied }),
      slave_priority: 100,
      slave_read_only: 0,
      connected_slaves: 0,
      ...offset,
    };
  }
  const lines = replicas.map(({ host, port, match }, at) => [
    `slave${at}`,
    `ip=${host},port=${port},state=online,offset=${match},lag=0`,
  ]);
  return { role: 'master', connected_slaves: replicas.length, ...Object.fromEntries(lines), ...offset };
}

const keyspace: Section = ({ engine }, counted) => {
  const databases = engine.keyspace?.() ?? [
    { database: 0, keys: counted ?? 0, expires: 0, hashesWithExpiry: 0 },
  ];
  const used = databases.filter(({ keys }) => keys > 0);
  return Object.fromEntries(
    used.map(({ database, keys, expires, hashesWithExpiry }) => [
      `db${database}`,
      `keys=${keys},expires=${expires},avg_ttl=0,subexpiry=${hashesWithExpiry}`,
    ]),
  );
};

function cpu(gateway: GatewayServices): Fields {
  const { user, system } = gateway.system.cpuMicroseconds();
  return {
    used_cpu_sys: (system / 1e6).toFixed(6),
    used_cpu_user: (user / 1e6).toFixed(6),
    ...NEVER.cpu,
  };
}

const commandStats: Section = ({ metrics }) =>
  Object.fromEntries(
    metrics.commandStats.all().map(([name, { calls, micros, rejected, failed }]) => {
      const each = (micros / Math.max(calls, 1)).toFixed(2);
      const times = `calls=${calls},usec=${Math.round(micros)},usec_per_call=${each}`;
      return [`cmdstat_${name}`, `${times},rejected_calls=${rejected},failed_calls=${failed}`];
    }),
  );

const errorStats: Section = ({ metrics }) =>
  Object.fromEntries(metrics.errors.all().map(([code, count]) => [`errorstat_${code}`, `count=${count}`]));

/** Formats a size like Redis, for example `1.50M`. */
function humanBytes(bytes: number): string {
  const units = ['B', 'K', 'M', 'G', 'T'];
  const step = bytes < 1024 ? 0 : Math.min(Math.floor(Math.log2(bytes) / 10), units.length - 1);
  return step === 0 ? `${bytes}B` : `${(bytes / 1024 ** step).toFixed(2)}${units[step]}`;
}

const SECTIONS: Readonly<Record<string, Section>> = {
  Server: server,
  Clients: clients,
  Memory: memory,
  Persistence: persistence,
  Stats: stats,
  Replication: replication,
  CPU: cpu,
  Raft: raft,
  Engine: otherEngine,
  Commandstats: commandStats,
  Errorstats: errorStats,
  Cluster: ({ settings }) => ({ cluster_enabled: settings.cluster ? 1 : 0 }),
  Keyspace: keyspace,
};

const ALL_SECTIONS: ReadonlySet<string> = new Set(['all', 'everything']);
/** Sections that INFO returns only if the client asks for them by name or for all sections. */
const RARE_SECTIONS: ReadonlySet<string> = new Set(['Commandstats']);

async function info(client: Client, args: readonly string[], gateway: GatewayServices): Promise<Reply> {
  const wanted = new Set(args.map(name => name.toLowerCase()));
  const isAll = [...wanted].some(name => ALL_SECTIONS.has(name));
  const isDefault = wanted.size === 0 || wanted.has('default');
  const names = Object.keys(SECTIONS).filter(
    name => isAll || wanted.has(name.toLowerCase()) || (isDefault && !RARE_SECTIONS.has(name)),
  );
  const keys = names.includes('Keyspace') ? await countKeys(client) : null;
  const parts = names.flatMap(name => {
    const fields = SECTIONS[name]?.(gateway, keys, client.state) ?? null;
    if (fields === null) return [];
    const lines = Object.entries(fields).map(([field, value]) => `${field}:${value}\r\n`);
    return [`# ${name}\r\n${lines.join('')}`];
  });
  return verbatim(toWire(parts.join('\r\n')));
}

/** Returns null if the store cannot be read at the moment. INFO must work without a quorum. */
async function countKeys(client: Client): Promise<number | null> {
  const [size] = await client.read([['dbsize']], 'stale');
  return typeof size === 'number' ? size : null;
}

export const INFO_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'info',
    arity: -1,
    group: 'server',
    summary: 'Returns information and statistics about this node',
    difference:
      'Describes this node. Values that do not exist here, such as forks, are 0. Instantaneous values are means since the previous INFO. Commandstats counts a transaction as one EXEC and a script as one EVAL.',
    order: 'exclusive',
    run: info,
  },
];
