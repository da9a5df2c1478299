/**
 * CLUSTER, READONLY and READWRITE: how cluster-mode clients find the leader. The leader appears as the master of all slots, and every other
 * node as its replica.
 *
 * @module
 */
import { type ErrorReply, error, OK, type Reply, verbatim } from '../../../store/kv/replies/reply.ts';
import { announcedLeader, announcedNode, announcedNodes, isHealthy, nodeId } from '../announced-nodes.ts';
import type { NodeEndpoint } from '../config/options.ts';
import type { Settings } from '../config/settings.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { keySlot, SLOT_COUNT } from '../key-slot.ts';
import { dispatch } from './subcommands.ts';

const NO_LEADER: ErrorReply = error('CLUSTERDOWN no leader is known');
const DISABLED: ErrorReply = error('ERR This instance has cluster support disabled');

/**
 * The mode that INFO and HELLO report. Clients that read `cluster` refuse databases other than 0 and commands with keys in several slots.
 * Both work here unless followers redirect clients.
 */
export const modeOf = ({ redirect }: Settings): string => (redirect ? 'cluster' : 'standalone');

interface Topology {
  readonly leader: NodeEndpoint | null;
  readonly followers: readonly NodeEndpoint[];
}

function topologyOf(gateway: GatewayServices, { state }: Client): Topology {
  const leader = announcedLeader(gateway, state);
  return {
    leader,
    followers: announcedNodes(gateway.settings, state).filter(({ node }) => node !== leader?.node),
  };
}

export function self({ settings }: GatewayServices): NodeEndpoint {
  const { node, host, port, nodes } = settings;
  return announcedNode(nodes.find(other => other.node === node) ?? { node, host, port }, settings, null);
}

function slots(client: Client, _args: readonly string[], gateway: GatewayServices): Reply {
  const { leader, followers } = topologyOf(gateway, client);
  if (leader === null) return NO_LEADER;
  const describe = (endpoint: NodeEndpoint): Reply => [endpoint.host, endpoint.port, nodeId(endpoint), []];
  // As in Redis, failed replicas are left out, because clients send reads to every replica in the list.
  return [[0, SLOT_COUNT - 1, describe(leader), ...followers.filter(isHealthy).map(describe)]];
}

function shards(client: Client, _args: readonly string[], gateway: GatewayServices): Reply {
  const { leader, followers } = topologyOf(gateway, client);
  if (leader === null) return NO_LEADER;
  const describe = (endpoint: NodeEndpoint, role: string): Reply => ({
    kind: 'map',
    items: [
      'id',
      nodeId(endpoint),
      'port',
      endpoint.port,
      'ip',
      endpoint.host,
      'endpoint',
      endpoint.host,
      'role',
      role,
      'replication-offset',
      0,
      'health',
      role === 'master' || isHealthy(endpoint) ? 'online' : 'fail',
    ],
  });
  const nodes = [describe(leader, 'master'), ...followers.map(follower => describe(follower, 'replica'))];
  return [{ kind: 'map', items: ['slots', [0, SLOT_COUNT - 1], 'nodes', nodes] }];
}

/**
 * Returns the node to list as the failed master while there is no leader. Redis lists a failed master until another node replaces it. A
 * client that receives only replicas may never ask again (redis-rb 4). The previous leader is unknown here, so a node that is down takes
 * its place in the list.
 */
const lostMaster = (nodes: readonly NodeEndpoint[], me: number): NodeEndpoint | undefined =>
  nodes.find(({ isUp }) => isUp === false) ?? nodes.find(({ node }) => node !== me);

function nodesText(client: Client, _args: readonly string[], gateway: GatewayServices): Reply {
  const { leader, followers } = topologyOf(gateway, client);
  const me = self(gateway).node;
  const master = leader ?? lostMaster(followers, me) ?? null;
  const line = (endpoint: NodeEndpoint): string => {
    const isMaster = endpoint === master;
    const isOnline = isMaster ? leader !== null : endpoint.node === me || isHealthy(endpoint);
    const flags = `${endpoint.node === me ? 'myself,' : ''}${isMaster ? 'master' : 'slave'}${isOnline ? '' : ',fail'}`;
    const link = isOnline ? 'connected' : 'disconnected';
    const address = `${endpoint.host}:${endpoint.port}@${endpoint.port}`;
    const follows = isMaster || master === null ? '-' : nodeId(master);
    const owned = isMaster ? ` 0-${SLOT_COUNT - 1}` : '';
    return `${nodeId(endpoint)} ${address} ${flags} ${follows} 0 0 ${endpoint.node} ${link}${owned}\n`;
  };
  const others = followers.filter(follower => follower !== master);
  return verbatim([...(master === null ? [] : [master]), ...others].map(line).join(''));
}

function info(client: Client, _args: readonly string[], gateway: GatewayServices): Reply {
  const { leader } = topologyOf(gateway, client);
  const served = leader === null ? 0 : SLOT_COUNT;
  const lines = [
    `cluster_enabled:1`,
    `cluster_state:${leader === null ? 'fail' : 'ok'}`,
    `cluster_slots_assigned:${SLOT_COUNT}`,
    `cluster_slots_ok:${served}`,
    `cluster_slots_pfail:0`,
    `cluster_slots_fail:${SLOT_COUNT - served}`,
    `cluster_known_nodes:${gateway.settings.nodes.length}`,
    `cluster_size:1`,
    `cluster_current_epoch:0`,
    `cluster_my_epoch:0`,
  ];
  return verbatim(lines.map(text => `${text}\r\n`).join(''));
}

const answer = dispatch('cluster', {
  INFO: { arity: 2, summary: 'Returns the state of the cluster', run: info },
  SLOTS: { arity: 2, summary: 'Returns the slots of each node', run: slots },
  SHARDS: { arity: 2, summary: 'Returns the nodes of each slot range, with their roles', run: shards },
  NODES: { arity: 2, summary: 'Returns one line per node', run: nodesText },
  MYID: {
    arity: 2,
    summary: 'Returns the id of this node',
    run: (_client, _args, gateway) => nodeId(self(gateway)),
  },
  KEYSLOT: { arity: 3, summary: 'Returns the slot of a key', run: (_client, args) => keySlot(args[0] ?? '') },
});

export const CLUSTER_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'cluster',
    arity: -2,
    group: 'cluster',
    summary:
      'INFO, SLOTS, SHARDS, NODES, MYID, KEYSLOT: the leader as master of all slots, others as its replicas',
    difference:
      'Slots cannot be changed, because there is one Raft group. Rejected with `cluster_enabled: no`.',
    order: 'inline',
    run: (client, args, gateway) => (gateway.settings.cluster ? answer(client, args, gateway) : DISABLED),
  },
  {
    name: 'readonly',
    arity: 1,
    group: 'cluster',
    summary: 'Lets this node answer reads from its own, possibly old data',
    order: 'exclusive',
    run: ({ state }) => {
      state.readOnly = true;
      return OK;
    },
  },
  {
    name: 'readwrite',
    arity: 1,
    group: 'cluster',
    summary: 'Makes reads linearizable again',
    order: 'exclusive',
    run: ({ state }) => {
      state.readOnly = false;
      return OK;
    },
  },
];
