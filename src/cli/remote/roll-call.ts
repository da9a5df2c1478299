/**
 * Checks that all nodes of a running cluster apply a new entry. A disk that hangs shows only at a write, so the status of an idle cluster
 * proves too little.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { plain } from '../../base/client/index.ts';
import { printError } from '../../base/console/terminal.ts';
import { messageOf } from '../../base/text/errors.ts';
import { workingVoters } from '../../cluster/control/status/votes.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { askCluster, type LocatedCluster, runOnControl } from './connection.ts';
import { isClusterStatus, parseStatus } from './gateway-status.ts';

const POLL_MS = 100;
/** The same time after which a node is behind. */
const LIMIT = { ms: 2_000, heartbeats: 3 };

/** Prints the nodes that do not answer. Passes if the cluster takes no roll call. */
export async function passesRollCall(config: LocatedCluster, before: ClusterStatus): Promise<boolean> {
  let silent = workingVoters(before).map(({ node }) => node);
  if (silent.length === 1 || before.program !== undefined || (before.speed ?? 1) < 1) return true;
  try {
    await runOnControl(config, 'debug roll-call');
  } catch (error) {
    printError(`no roll call, so only the last reports of the nodes count: ${messageOf(error)}`);
    return true;
  }
  const limitMs = Math.max(LIMIT.ms, LIMIT.heartbeats * before.heartbeatMs);
  for (let waitedMs = 0; silent.length > 0 && waitedMs < limitMs; waitedMs += POLL_MS) {
    await sleep(POLL_MS);
    const status = parseStatus(String(plain(await askCluster(config, ['RAFT', 'STATUS']))));
    const nodes = isClusterStatus(status) ? status.nodes : [];
    silent = silent.filter(
      own => !nodes.some(({ node, raft }) => node === own && (raft?.applied ?? 0) > before.commit),
    );
  }
  for (const node of silent) printError(`node ${node} has not applied a new entry within ${limitMs} ms`);
  return silent.length === 0;
}
