/**
 * The subcommands of SENTINEL, for the sentinel port and for the nodes' own ports. They reveal only addresses, roles and health.
 *
 * @module
 */
import { error, NULL_ARRAY, type Reply, simple } from '../../../store/kv/replies/reply.ts';
import { nodeId } from '../announced-nodes.ts';
import { countUp, quorumOf, type Sentinel, type Topology, type WatchedNode } from './sentinel-watch.ts';

export interface SentinelSubcommand {
  /** Number of words, with the command and the subcommand. */
  readonly arity: number;
  readonly summary: string;
  /** @param name the name of the master that the client asks about */
  readonly answer: (topology: Topology, sentinel: Sentinel, name?: string) => Reply;
}

const UNKNOWN_MASTER = error('ERR No such master with that name');

type Fields = Readonly<Record<string, string | number>>;

/** Returns a map in RESP3. All values are texts. Some clients read the first five fields by their position. */
const described = (fields: Fields): Reply => ({
  kind: 'map',
  items: Object.entries(fields).flatMap(([name, value]) => [name, String(value)]),
});

/** Clients avoid an instance that is down for one sentinel (`s_down`) or for a quorum (`o_down`). rueidis reads only `s-down-time`. */
function stateOf(role: 'master' | 'slave' | 'sentinel', node: WatchedNode): Fields {
  const isGone = node.isUp === false;
  // A node that cannot serve still answers as a sentinel.
  const downMs = role === 'sentinel' && !isGone ? null : node.downMs;
  const down = downMs === null ? [] : role === 'master' ? ['s_down', 'o_down'] : ['s_down'];
  return {
    runid: nodeId(node),
    flags: [...down, role, ...(isGone ? ['disconnected'] : [])].join(),
    ...Object.fromEntries(down.map(flag => [`${flag.replace('_', '-')}-time`, downMs])),
    ...(role !== 'sentinel' && { 'role-reported': role }),
  };
}

export function masterOf({ nodes, master }: Topology, sentinel: Sentinel): WatchedNode | null {
  const found = nodes.find(({ node }) => node === master);
  return found === undefined ? null : sentinel.announce(found);
}

export function idOf({ nodes }: Topology, sentinel: Sentinel): string {
  const own = nodes.find(({ node }) => node === sentinel.node);
  return own === undefined ? '' : nodeId(sentinel.announce(own));
}

function master(topology: Topology, sentinel: Sentinel): Reply | null {
  const node = masterOf(topology, sentinel);
  if (node === null) return null;
  const others = topology.nodes.length - 1;
  return described({
    name: sentinel.name,
    ip: node.host,
    port: node.port,
    ...stateOf('master', node),
    'config-epoch': topology.term,
    'num-slaves': others,
    'num-other-sentinels': others,
    quorum: quorumOf(topology.nodes),
  });
}

function replicas(topology: Topology, sentinel: Sentinel): Reply {
  const leader = masterOf(topology, sentinel);
  return topology.nodes
    .filter(({ node }) => node !== topology.master)
    .map(sentinel.announce)
    .map(node =>
      described({
        name: `${node.host}:${node.port}`,
        ip: node.host,
        port: node.port,
        ...stateOf('slave', node),
        'master-link-status': leader?.downMs === null && node.downMs === null ? 'ok' : 'err',
        'master-host': leader?.host ?? '?',
        'master-port': leader?.port ?? 0,
        'slave-priority': 100,
        'slave-repl-offset': node.appliedIndex ?? 0,
      }),
    );
}

const sentinels = ({ nodes }: Topology, sentinel: Sentinel): Reply =>
  nodes
    .filter(({ node }) => node !== sentinel.node)
    .map(sentinel.announce)
    .map(node =>
      described({
        name: nodeId(node),
        ip: node.host,
        port: sentinel.portOf(node),
        ...stateOf('sentinel', node),
      }),
    );

function address(topology: Topology, sentinel: Sentinel): Reply {
  const node = masterOf(topology, sentinel);
  return node === null ? NULL_ARRAY : [node.host, String(node.port)];
}

function checkQuorum({ nodes }: Topology): Reply {
  const usable = `${countUp(nodes)} usable Sentinels.`;
  return countUp(nodes) >= quorumOf(nodes)
    ? simple(`OK ${usable} Quorum and failover authorization can be reached`)
    : error(
        `NOQUORUM ${usable} Not enough available Sentinels to reach the majority and authorize a failover`,
      );
}

/** Answers a question about the only master. For any other name, it replies with `otherwise`. */
const aboutMaster = (
  summary: string,
  answer: (topology: Topology, sentinel: Sentinel) => Reply,
  otherwise: Reply = UNKNOWN_MASTER,
): SentinelSubcommand => ({
  arity: 3,
  summary,
  answer: (topology, sentinel, name) => (name === sentinel.name ? answer(topology, sentinel) : otherwise),
});

const REPLICAS = aboutMaster('Returns the other nodes, as replicas', replicas);

export const SENTINEL_SUBCOMMANDS: ReadonlyMap<string, SentinelSubcommand> = new Map(
  Object.entries({
    'GET-MASTER-ADDR-BY-NAME': aboutMaster('Returns host and port of the leader', address, NULL_ARRAY),
    MASTERS: {
      arity: 2,
      summary: 'Returns the leader, if one is known',
      answer: (topology, sentinel) => [master(topology, sentinel)].filter(found => found !== null),
    },
    MASTER: aboutMaster(
      'Returns the leader',
      (topology, sentinel) => master(topology, sentinel) ?? UNKNOWN_MASTER,
    ),
    REPLICAS,
    SLAVES: REPLICAS,
    SENTINELS: aboutMaster('Returns the other nodes, as sentinels', sentinels),
    CKQUORUM: aboutMaster('Checks that a majority of the nodes is up', checkQuorum),
    MYID: { arity: 2, summary: 'Returns the id of this sentinel', answer: idOf },
  } satisfies Record<string, SentinelSubcommand>),
);
