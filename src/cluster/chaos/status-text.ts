/**
 * Formats the status of a cluster for people: a headline and one line per node.
 *
 * @module
 */

import { tableLines } from '../../base/display/table.js';
import type { ClusterStatus, NodeStatus } from '../../contract/status/status.js';
import { type HostRow, hasLeftWithHost, roleOfHost } from '../control/status/host-states.js';
import { otherClusterText } from '../control/status/other-clusters.js';
import { linkLines } from './link-lines.js';

const COLUMNS: readonly (readonly [title: string, cell: (node: NodeStatus) => string])[] = [
  ['node', node => String(node.node)],
  ['address', node => `${node.host}:${node.port}`],
  ['state', node => node.state],
  ['role', node => (node.state === 'up' ? (node.raft?.role ?? '-') : '-')],
  ['term', node => String(node.raft?.term ?? '-')],
  ['log', node => String(node.raft?.lastIndex ?? '-')],
  ['commit', node => String(node.raft?.commit ?? '-')],
  ['applied', node => String(node.raft?.applied ?? '-')],
  ['keys', node => String(node.keys)],
  ['clients', node => String(node.clients)],
];

const levelText = ({ level = 1, heldBackBy = [] }: ClusterStatus): string =>
  `format level ${level}${heldBackBy.length === 0 ? '' : `, held there by ${heldBackBy.join(', ')}`}`;

export const hostsText = (rows: readonly HostRow[]): string =>
  tableLines([
    ['host', 'nodes', 'role', 'link', 'serves'],
    ...rows.map(({ name, nodes, role, isLeader, isReached, canServe, problem }) => [
      name,
      nodes.join(',') || '-',
      isLeader ? 'leader' : role,
      isReached ? 'up' : 'down',
      canServe ? 'yes' : `no: ${problem}`,
    ]),
  ]).join('\n');

export const statusText = (status: ClusterStatus): string => {
  // The nodes of a host that has not started yet are no members, so they are not down either.
  const added = (status.hosts ?? []).flatMap(host =>
    status.leader !== null && roleOfHost(status, host) === 'added' ? host.nodes : [],
  );
  const members = status.nodes.filter(node => node.state !== 'removed' && !added.includes(node.node));
  const cellOf = (node: NodeStatus, [title, cell]: (typeof COLUMNS)[number]): string =>
    title === 'state' && node.state === 'down' && added.includes(node.node) ? 'added' : cell(node);
  const up = members.filter(node => node.state === 'up').length;
  const headline = [
    status.leader === null ? 'no leader' : `leader ${status.leader}`,
    `term ${status.term}`,
    `commit ${status.commit}`,
    `${up} of ${members.length} up, ${status.quorum} needed`,
    status.durable ? 'durable' : 'in memory',
    levelText(status),
    ...(status.speed === undefined || status.speed === 1 ? [] : [`speed ${status.speed}`]),
  ].join(' · ');
  const shown = status.nodes.filter(node => !hasLeftWithHost(status, node));
  const lines = tableLines([
    COLUMNS.map(([title]) => title),
    ...shown.map(node => COLUMNS.map(column => cellOf(node, column))),
  ]);
  // The table already shows nodes that are down.
  const troubles = members.flatMap(({ node, state, health }) =>
    state !== 'up' || health === undefined || health.state === 'ok'
      ? []
      : [`node ${node}: health ${health.state}, writes are refused: ${health.cause}`],
  );
  const phases = members.flatMap(({ node, phase = 'serving' }) =>
    phase === 'serving' ? [] : [`node ${node}: phase ${phase}`],
  );
  const others = (status.otherClusters ?? []).map(otherClusterText);
  const links = linkLines(
    status.links,
    members.map(({ node }) => node),
  );
  const starved = members.flatMap(({ node, timerLagMs }) =>
    timerLagMs === undefined ? [] : [`node ${node}: starved of CPU, timers are up to ${timerLagMs} ms late`],
  );
  return [headline, ...others, ...lines, ...troubles, ...starved, ...phases, ...links].join('\n');
};
