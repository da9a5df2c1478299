/**
 * Formats the status of a cluster for people: a headline and one line per node.
 *
 * @module
 */

import { bytes, duration } from '../../base/display/format.ts';
import { tableLines } from '../../base/display/table.ts';
import { bugText } from '../../base/text/bug-text.ts';
import { plainCount } from '../../base/text/count.ts';
import { limitRemedy, limitText } from '../../contract/status/data-limit.ts';
import { hasProblem, healthText } from '../../contract/status/node-health.ts';
import type { ClusterStatus, HostBugs, NodeStatus } from '../../contract/status/status.ts';
import { canServe } from '../control/status/can-serve.ts';
import {
  type HostRow,
  hasLeftWithHost,
  roleOfHost,
  unreachableNameText,
} from '../control/status/host-states.ts';
import { mayStopText, missingMajorityText } from '../control/status/majority-text.ts';
import { otherClusterText } from '../control/status/other-clusters.ts';
import { pauseText } from '../control/status/pause-text.ts';
import { isLearner, membersOf } from '../control/status/votes.ts';
import { linkLines } from './link-lines.ts';

export function roleOf(node: NodeStatus, status: ClusterStatus): string {
  if (isLearner(status, node)) return 'learner';
  return node.state === 'up' ? ((node.raft ?? node.inferred)?.role ?? '-') : '-';
}

const COLUMNS: readonly (readonly [
  title: string,
  cell: (node: NodeStatus, status: ClusterStatus) => string,
])[] = [
  ['node', node => String(node.node)],
  ['address', node => `${node.host}:${node.port}`],
  ['state', node => node.state],
  ['role', roleOf],
  ['term', node => String((node.raft ?? node.inferred)?.term ?? '-')],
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
    ...rows.map(
      ({ name, nodes, role, isLeader, isReached, isUnreachableAtName, canServe: serves, problem }) => [
        name,
        nodes.join(',') || '-',
        isLeader ? 'leader' : role,
        isUnreachableAtName ? 'dials out only' : isReached ? 'up' : 'down',
        serves ? 'yes' : `no: ${problem}`,
      ],
    ),
  ]).join('\n');

const bugLine = ({ host, count, first }: HostBugs): string =>
  `${host === undefined ? '' : `host ${host}: `}${plainCount(count, 'bug')} since the start, the first: ${bugText(first)}`;

/** A learner runs, but counts for no majority. */
function countText(status: ClusterStatus, members: readonly NodeStatus[]): string {
  const learners = members.filter(node => isLearner(status, node)).length;
  const up = members.filter(node => node.state === 'up' && node.isHanging !== true).length - learners;
  if (learners === 0) return `${up} of ${members.length} up, ${status.quorum} needed`;
  const voters = membersOf(status).voters.length;
  return `${up} of ${voters} voters up, ${status.quorum} needed, ${plainCount(learners, 'learner')}`;
}

/** Says why a node does not run, or how far it has caught up. */
function standingLines(status: ClusterStatus, member: NodeStatus): readonly string[] {
  const { node, state, lastError, raft, missingBytes, lag } = member;
  if (missingBytes !== undefined)
    return [
      `node ${node}: ${state}: ${lastError}`,
      `node ${node}: its rebuild needs ${bytes(missingBytes)} more free disk space; the log of its host says what may be deleted`,
    ];
  if (member.isHanging === true) return [`node ${node}: its thread hangs; restart the node`];
  if (state === 'faulty' || state === 'down')
    return lastError === null ? [] : [`node ${node}: ${state}: ${lastError}`];
  const leading = status.nodes.find(each => each.node === status.leader)?.raft;
  const toGo = lag?.bytes === undefined || lag.bytes === 0 ? '' : `, ${bytes(lag.bytes)} to go`;
  const lines = isLearner(status, member)
    ? [
        `node ${node}: learner without a vote, has entry ${raft?.lastIndex} of ${leading?.lastIndex ?? status.commit}${toGo}`,
      ]
    : member.isBehind === true && (toGo !== '' || canServe(status, member))
      ? [`node ${node}: behind, has applied entry ${raft?.applied} of ${status.commit}${toGo}`]
      : [];
  if (lag?.snapshot === undefined) return lines;
  const { receivedBytes, totalBytes } = lag.snapshot;
  return [
    ...lines,
    `node ${node}: receives a snapshot, ${bytes(receivedBytes)} of ${bytes(totalBytes)} so far`,
  ];
}

const pauseLines = ({ node, state, gateway }: NodeStatus): readonly string[] =>
  state === 'up' && gateway?.pause !== undefined ? [`node ${node}: ${pauseText(gateway.pause)}`] : [];

function injectedLines({
  node,
  diskFault = null,
  clockOffsetMs = 0,
  clockRate = 1,
}: NodeStatus): readonly string[] {
  const faults = [
    ...(diskFault === null ? [] : [`disk ${diskFault}`]),
    ...(clockOffsetMs === 0 && clockRate === 1
      ? []
      : [`clock offset ${clockOffsetMs} ms, rate ${clockRate}`]),
  ];
  return faults.map(fault => `node ${node}: injected fault: ${fault}`);
}

function majorityLines(status: ClusterStatus): readonly string[] {
  // An external program need not report its voters.
  if (status.program !== undefined) return [];
  const text = status.leader === null ? missingMajorityText(status) : mayStopText(status);
  return text === null ? [] : [text];
}

/** A single host has only its own limit, so the status names that only in a full store. */
function limitLines({ nodes, leader, hosts }: ClusterStatus): readonly string[] {
  const knowing = nodes.filter(({ dataLimit }) => dataLimit !== undefined);
  const limit = (knowing.find(({ node }) => node === leader) ?? knowing[0])?.dataLimit;
  if (limit === undefined || (hosts === undefined && !limit.isReached)) return [];
  return [`data limit ${limitText(limit)}${limit.isReached ? `, is reached: ${limitRemedy(limit)}` : ''}`];
}

/** The nodes of a host share its history. The node that has looked last knows the latest beginning. */
function historyLines({ nodes, hosts, atMs }: ClusterStatus): readonly string[] {
  const reaches = (hosts ?? [null]).flatMap(host => {
    const own = nodes.filter(({ node }) => host?.nodes.includes(node) ?? true);
    const starts = own.flatMap(({ historySinceMs }) => historySinceMs ?? []);
    const where = host === null ? '' : ` on ${host.name}`;
    return starts.length === 0 ? [] : [duration(atMs - Math.max(...starts)) + where];
  });
  return reaches.length === 0 ? [] : [`undo can go back ${reaches.join(', ')}`];
}

export const statusText = (status: ClusterStatus): string => {
  // The nodes of a host that has not started yet are no members, so they are not down either.
  const added = (status.hosts ?? []).flatMap(host =>
    status.leader !== null && roleOfHost(status, host) === 'added' ? host.nodes : [],
  );
  const members = status.nodes.filter(node => node.state !== 'removed' && !added.includes(node.node));
  const cellOf = (node: NodeStatus, [title, cell]: (typeof COLUMNS)[number]): string =>
    title === 'state' && node.state === 'down' && added.includes(node.node) ? 'added' : cell(node, status);
  const headline = [
    status.leader === null ? 'no leader' : `leader ${status.leader}`,
    `term ${status.term}${status.leaderSource === 'inferred' ? ' (inferred)' : ''}`,
    `commit ${status.commit}`,
    countText(status, members),
    status.durable ? 'durable' : 'in memory',
    levelText(status),
    ...(status.speed === undefined || status.speed === 1 ? [] : [`speed ${status.speed}`]),
  ].join(' · ');
  const shown = status.nodes.filter(node => !hasLeftWithHost(status, node));
  const lines = tableLines([
    COLUMNS.map(([title]) => title),
    ...shown.map(node => COLUMNS.map(column => cellOf(node, column))),
  ]);
  const standings = members.flatMap(member => standingLines(status, member));
  const troubles = members.flatMap(({ node, state, health }) =>
    state === 'up' && hasProblem(health) ? [`node ${node}: ${healthText(health)}`] : [],
  );
  const phases = members.flatMap(({ node, phase = 'serving' }) =>
    phase === 'serving' ? [] : [`node ${node}: phase ${phase}`],
  );
  const others = (status.otherClusters ?? []).map(otherClusterText);
  const bugs = (status.bugs ?? []).map(bugLine);
  const lostNames = (status.hosts ?? []).flatMap(({ name, isUnreachableAtName }) =>
    isUnreachableAtName ? [unreachableNameText(name)] : [],
  );
  const links = linkLines(
    status.links,
    members.map(({ node }) => node),
  );
  const starved = members.flatMap(({ node, timerLagMs }) =>
    timerLagMs === undefined ? [] : [`node ${node}: starved of CPU, timers are up to ${timerLagMs} ms late`],
  );
  const failedSnapshots = members.flatMap(({ node, snapshotError }) =>
    snapshotError === undefined
      ? []
      : [`node ${node}: could not make a snapshot, so its log grows: ${snapshotError}`],
  );
  return [
    headline,
    ...others,
    ...bugs,
    ...lines,
    ...majorityLines(status),
    ...limitLines(status),
    ...historyLines(status),
    ...lostNames,
    ...standings,
    ...members.flatMap(pauseLines),
    ...troubles,
    ...failedSnapshots,
    ...starved,
    ...phases,
    ...members.flatMap(injectedLines),
    ...links,
  ].join('\n');
};
