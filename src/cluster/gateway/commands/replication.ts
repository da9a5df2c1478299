/**
 * Presents the leader as a master and the other nodes as its replicas, for ROLE and INFO. Replication offsets are positions in the log.
 *
 * @module
 */
import type { LeaderHint } from '../../../store/engine/engine.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import { type Asker, announcedLeader, announcedNodes, isHealthy } from '../announced-nodes.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';

export interface Replica {
  readonly host: string;
  readonly port: number;
  /** Last log index that the replica has stored, as far as the leader knows; 0 if the leader does not know. */
  readonly match: number;
}

export interface Replication {
  readonly isLeader: boolean;
  readonly leader: LeaderHint | null;
  /** Null if the engine does not report the value. The same holds for the fields below. */
  readonly commit: number | null;
  readonly applied: number | null;
  /** Index of the oldest entry that is still in the log. */
  readonly first: number | null;
  /** Replicas that are up. The list is empty at a node that is not the leader. */
  readonly replicas: readonly Replica[];
}

export const isFacts = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const numberOrNull = (value: unknown): number | null => (typeof value === 'number' ? value : null);

/**
 * Whether this node reports itself as a master. With cluster support off, every node does. Clients that write only to masters would
 * otherwise refuse a follower, although a follower accepts writes like any node.
 */
export const isMaster = ({ engine, settings }: GatewayServices): boolean =>
  !settings.cluster || engine.leader()?.node === settings.node;

export function replicationOf(gateway: GatewayServices, asker: Asker): Replication {
  const { engine, settings } = gateway;
  const leader = announcedLeader(gateway, asker);
  const { raft } = engine.describe();
  const { commit, applied, firstIndex, progress } = isFacts(raft) ? raft : {};
  const isLeader = isMaster(gateway);
  const known = Array.isArray(progress) ? progress.filter(isFacts) : [];
  const others = announcedNodes(settings, asker).filter(
    node => settings.cluster && isLeader && node.node !== settings.node && isHealthy(node),
  );
  const replicas = others.map(({ node, host, port }) => ({
    host,
    port,
    match: numberOrNull(known.find(each => each.node === node)?.match) ?? 0,
  }));
  return {
    isLeader,
    leader,
    commit: numberOrNull(commit),
    applied: numberOrNull(applied),
    first: numberOrNull(firstIndex),
    replicas,
  };
}

function role({ state }: Client, _args: readonly string[], gateway: GatewayServices): Reply {
  const { isLeader, leader, commit, applied, replicas } = replicationOf(gateway, state);
  if (isLeader) {
    const known = replicas.map(({ host, port, match }) => [host, String(port), String(match)]);
    return ['master', commit ?? 0, known];
  }
  return [
    'slave',
    leader?.host ?? '',
    leader?.port ?? 0,
    leader === null ? 'connect' : 'connected',
    applied ?? 0,
  ];
}

export const REPLICATION_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'role',
    arity: 1,
    group: 'server',
    summary: 'Returns whether this node is the leader, with its replicas or its leader',
    difference:
      'Offsets are positions in the log. With `cluster_enabled: no`, every node reports that it is a master.',
    order: 'exclusive',
    run: role,
  },
];
