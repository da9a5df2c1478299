/**
 * SENTINEL: programs that find their master through sentinels can ask any node for the leader, and another node if the first one is down.
 *
 * @module
 */
import { error, NULL_ARRAY, type Reply } from '../../../store/kv/replies/reply.ts';
import { type Asker, announcedLeader, announcedNodes } from '../announced-nodes.ts';
import { MASTER_NAME } from '../channels/pubsub.ts';
import type { NodeEndpoint } from '../config/options.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { isHealthy, nodeId } from './cluster.ts';
import { dispatch } from './subcommands.ts';

const UNKNOWN_MASTER = error('ERR No such master with that name');

type Facts = Readonly<Record<string, string | number>>;

/** Returns a map in RESP3. All values are texts, as in the replies of a sentinel. */
const described = (facts: Facts): Reply => ({
  kind: 'map',
  items: Object.entries(facts).flatMap(([name, value]) => [name, String(value)]),
});

const stateOf = (role: 'master' | 'slave', endpoint: NodeEndpoint): Facts => ({
  ip: endpoint.host,
  port: endpoint.port,
  runid: nodeId(endpoint),
  // Clients avoid an instance that is down according to one sentinel (s_down) or to enough sentinels (o_down).
  flags: isHealthy(endpoint) ? role : `${role === 'master' ? 's_down,o_down' : 's_down'},${role}`,
  'role-reported': role,
});

const majorityOf = (nodes: readonly NodeEndpoint[]): number => Math.floor(nodes.length / 2) + 1;

/** Returns null if no leader is known. */
function leaderOf(gateway: GatewayServices, asker: Asker): NodeEndpoint | null {
  const leader = announcedLeader(gateway, asker);
  return (
    leader && (announcedNodes(gateway.settings, asker).find(({ node }) => node === leader.node) ?? leader)
  );
}

function master(gateway: GatewayServices, asker: Asker): Reply | null {
  const leader = leaderOf(gateway, asker);
  if (leader === null) return null;
  const others = gateway.settings.nodes.length - 1;
  return described({
    name: MASTER_NAME,
    ...stateOf('master', leader),
    'num-slaves': others,
    'num-other-sentinels': others,
    quorum: majorityOf(gateway.settings.nodes),
  });
}

function replicas(gateway: GatewayServices, asker: Asker): Reply {
  const leader = leaderOf(gateway, asker);
  return announcedNodes(gateway.settings, asker)
    .filter(({ node }) => node !== leader?.node)
    .map(endpoint =>
      described({
        name: `${endpoint.host}:${endpoint.port}`,
        ...stateOf('slave', endpoint),
        'master-link-status': leader === null ? 'err' : 'ok',
        'master-host': leader?.host ?? '?',
        'master-port': leader?.port ?? 0,
        'slave-priority': 100,
      }),
    );
}

/** Lists every other node, because every node answers SENTINEL commands. */
function sentinels({ settings }: GatewayServices, asker: Asker): Reply {
  return announcedNodes(settings, asker)
    .filter(({ node }) => node !== settings.node)
    .map(endpoint =>
      described({
        name: nodeId(endpoint),
        ip: endpoint.host,
        port: endpoint.port,
        runid: nodeId(endpoint),
        // A node that cannot serve still answers as a sentinel.
        flags: endpoint.isUp === false ? 's_down,sentinel' : 'sentinel',
      }),
    );
}

function address(gateway: GatewayServices, asker: Asker): Reply {
  const leader = leaderOf(gateway, asker);
  return leader === null ? NULL_ARRAY : [leader.host, String(leader.port)];
}

/** Answers questions about the only master. For any other name it replies with `otherwise`. */
const aboutMaster =
  (answer: (gateway: GatewayServices, asker: Asker) => Reply, otherwise: Reply = UNKNOWN_MASTER) =>
  ({ state }: Client, [name]: readonly string[], gateway: GatewayServices): Reply =>
    name === MASTER_NAME ? answer(gateway, state) : otherwise;

const REPLICAS = { arity: 3, summary: 'Returns the other nodes, as replicas', run: aboutMaster(replicas) };

export const SENTINEL_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'sentinel',
    arity: -2,
    group: 'cluster',
    summary:
      'GET-MASTER-ADDR-BY-NAME, MASTERS, MASTER, REPLICAS, SLAVES, SENTINELS: every node answers as a sentinel of one master, the leader',
    difference: `The master is called \`${MASTER_NAME}\`. Subscribers of \`+switch-master\` learn of a new leader. Sentinels cannot be configured.`,
    order: 'inline',
    run: dispatch('sentinel', {
      'GET-MASTER-ADDR-BY-NAME': {
        arity: 3,
        summary: 'Returns host and port of the leader',
        run: aboutMaster(address, NULL_ARRAY),
      },
      MASTERS: {
        arity: 2,
        summary: 'Returns the leader, if one is known',
        run: ({ state }, _args, gateway) => [master(gateway, state)].filter(found => found !== null),
      },
      MASTER: {
        arity: 3,
        summary: 'Returns the leader',
        run: aboutMaster((gateway, asker) => master(gateway, asker) ?? UNKNOWN_MASTER),
      },
      REPLICAS,
      SLAVES: REPLICAS,
      SENTINELS: { arity: 3, summary: 'Returns the other nodes, as sentinels', run: aboutMaster(sentinels) },
    }),
  },
];
