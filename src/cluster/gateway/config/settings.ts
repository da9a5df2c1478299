/**
 * The gateway options with their defaults. Settings that `CONFIG SET` can change are not readonly.
 *
 * @module
 */

import { listenHost } from '../../../base/addresses/listen-addresses.ts';
import { DEFAULT_CONFIG } from '../../../base/config/cluster-config.ts';
import type { Engine } from '../../../store/engine/engine.ts';
import { type DataLimit, NO_STORE_LIMIT, type StoreLimit } from '../../../store/kv/limits.ts';
import { OVER_MAXMEMORY } from '../../../store/kv/replies/error-replies.ts';
import type { ErrorReply } from '../../../store/kv/replies/reply.ts';
import type { Sharing } from '../../node-worker/node-gateway.ts';
import {
  DEFAULT_GATEWAY_LIMITS,
  type GatewayLimits,
  type GatewayOptions,
  type NodeEndpoint,
} from './options.ts';
import { Users } from './users.ts';

export interface Settings {
  readonly node: number;
  readonly host: string;
  readonly listenHost: string;
  port: number;
  readonly nodes: readonly NodeEndpoint[];
  readonly hasTls: boolean;
  readonly isDurable: boolean;
  /** Whether the node refuses the commands and settings with which a client asks for durability. */
  readonly refusesSaving: boolean;
  readonly purgesLog: boolean;
  redirect: boolean;
  readonly firstDatabase: number;
  /** Whether the gateway answers CLUSTER commands and followers report themselves as replicas. */
  cluster: boolean;
  leaseReads: boolean;
  readonly users: Users;
  limits: GatewayLimits;
  /** Number of file descriptors that the clients of the whole process may use. */
  clientDescriptors: number;
  /** Duration from which a command enters the slow log, in microseconds. A negative value disables the slow log. */
  slowLogMicros: number;
  slowLogEntries: number;
  /** Duration from which an event is recorded for LATENCY; 0 disables the recording. */
  latencyThresholdMs: number;
  /** Time after which idle clients are disconnected; 0 means never. */
  idleSeconds: number;
  /** Data limit that applies only at this gateway; 0 means no limit. */
  maxMemoryBytes: number;
  /** Idle time after which TCP keepalive checks whether a client's machine still exists; 0 means never. */
  keepAliveSeconds: number;
  /**
   * Host that clients receive for nodes that listen on all addresses. This is needed where the local address is unknown outside, as in a
   * container. If empty, clients receive the address to which they connected.
   */
  announcedHost: string;
  /** Number of other nodes that must store a write before the reply. The value is never higher than what every write reaches anyway. */
  minReplicas: number;
  /** Maximum number of keys that are tracked for client-side caching; 0 means no limit. */
  trackedKeys: number;
  /** Values of the Redis settings that have no effect here. */
  kept: ReadonlyMap<string, string>;
  /** Letters of `notify-keyspace-events` from the config, or from a client while the log cannot hold them. Null if neither has set them. */
  keyEvents: string | null;
  readonly sentinelName: string;
  readonly hasSentinelPort: boolean;
  readonly dataLimit: StoreLimit;
  readonly sharing: Sharing | null;
  readonly dataBytes: () => number;
  /** The settings before the first `CONFIG SET`; null if there was none. */
  original: Readonly<Settings> | null;
}

/** Returns the effective limit for the data of the cluster, for comparison with the data size; 0 means no limit. */
export const memoryLimitOf = ({ maxMemoryBytes, dataLimit: { bytes } }: Settings): number =>
  Math.min(maxMemoryBytes || bytes, bytes || maxMemoryBytes);

/**
 * Returns the error for commands that would add data, or null if there is room. The limit comes from the config, or from CONFIG SET
 * maxmemory on this gateway.
 */
export function fullnessOf({ dataLimit, maxMemoryBytes, dataBytes }: Settings): ErrorReply | null {
  return dataLimit.refusal() ?? (maxMemoryBytes > 0 && dataBytes() >= maxMemoryBytes ? OVER_MAXMEMORY : null);
}

/** Returns the limit that the replicas apply to a batch of this gateway. */
export function batchLimitOf({ dataLimit, maxMemoryBytes, dataBytes }: Settings): DataLimit {
  const limit = dataLimit.forBatch();
  if (maxMemoryBytes === 0) return limit;
  const bytes = Math.min(maxMemoryBytes, limit.bytes || maxMemoryBytes);
  return { ...limit, bytes, isFull: limit.isFull || dataBytes() >= maxMemoryBytes };
}

/** Returns the letters of `notify-keyspace-events`, or null if nobody has set them. Those in the log come first. */
export const keyEventsAt = (settings: Settings, engine: Pick<Engine, 'keyEvents'>): string | null =>
  engine.keyEvents?.() ?? settings.keyEvents;

/** Undoes every `CONFIG SET` of this gateway. */
export function restoreSettings(settings: Settings): void {
  if (settings.original !== null) Object.assign(settings, settings.original);
}

export function settingsOf(options: GatewayOptions): Settings {
  return {
    node: options.node,
    host: options.host,
    listenHost: listenHost(options, options.host),
    port: options.port,
    nodes: options.nodes,
    hasTls: options.tls !== undefined,
    isDurable: options.isDurable ?? true,
    refusesSaving: options.isDurable === false && options.isThrowaway !== true,
    purgesLog: options.purgesLog ?? false,
    redirect: options.redirect ?? false,
    firstDatabase: options.firstDatabase ?? 0,
    cluster: options.cluster ?? true,
    leaseReads: options.leaseReads ?? false,
    users: new Users(options.users ?? []),
    limits: limitsOf(options.limits ?? {}),
    clientDescriptors: Number.POSITIVE_INFINITY,
    slowLogMicros: 100_000,
    slowLogEntries: 128,
    latencyThresholdMs: 0,
    idleSeconds: 0,
    maxMemoryBytes: 0,
    keepAliveSeconds: 300,
    announcedHost: options.announcedHost ?? '',
    minReplicas: 0,
    dataLimit: options.dataLimit ?? NO_STORE_LIMIT,
    sharing: options.sharing ?? null,
    trackedKeys: 1_000_000,
    kept: new Map(),
    keyEvents: options.keyEvents ?? null,
    sentinelName: options.sentinelName ?? DEFAULT_CONFIG.sentinelName,
    hasSentinelPort: options.hasSentinelPort ?? false,
    dataBytes: options.dataBytes ?? (() => 0),
    original: null,
  };
}

/** The parser must accept every value that the size limits allow. */
function limitsOf(given: Partial<GatewayLimits>): GatewayLimits {
  const { parser, ...limits } = { ...DEFAULT_GATEWAY_LIMITS, ...given };
  const { sizes } = limits;
  const { bulkBytes: usualBulkBytes, frameBytes: usualFrameBytes, ...others } = parser;
  const bulkBytes = Math.max(usualBulkBytes, sizes.valueBytes, sizes.keyBytes);
  const frameBytes = Math.max(usualFrameBytes, 2 * bulkBytes);
  return { parser: given.parser ?? { bulkBytes, frameBytes, ...others }, ...limits };
}
