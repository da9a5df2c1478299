/**
 * Reads the content of new log entries from each node, while the Log panel may show it.
 *
 * @module
 */
import { OWN_LOAD_KEY } from '../../src/cluster/control/clients/own-load.ts';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { LogRun } from '../../src/store/node/status/log-digest.ts';
import { type LogDigests, runsOf, type Stretch, unreadStretch, withRuns } from '../state/log-digests.ts';
import { type Poll, poll } from './poll.ts';

const LOOK_MS = 200;
/** While only the load writes, most looks are left out. */
const LOOKS_PER_ROUTINE_READ = 10;
/** A server of an older version, or one that denies the request, is asked again after this many looks. */
const LOOKS_AFTER_REFUSAL = 50;

export interface LogInterest {
  readonly status: ClusterStatus;
  readonly known: LogDigests | null;
  /** The indexes of the user's writes, and of the places at which the logs begin to differ. */
  readonly wanted: readonly number[];
  /** Changes whenever something other than the load may have written. */
  readonly version: string;
  readonly hasLoad: boolean;
}

export interface LogWatchContext {
  readonly handle: Pick<ClusterHandle, 'execute'>;
  /** Returns null if the screen shows no content of entries. */
  readonly logInterest: () => LogInterest | null;
  readonly show: (changed: { readonly logDigests: LogDigests }) => void;
}

/** Returns null if the node has not answered. */
async function read(
  handle: LogWatchContext['handle'],
  { node, from, to }: Stretch,
): Promise<readonly LogRun[] | null> {
  // An attached cluster may have closed its connection.
  const result = await handle
    .execute(`debug digest:${from}:${to}:${OWN_LOAD_KEY} ${node}`, 'tui')
    .catch(() => null);
  return result?.kind === 'done' ? (JSON.parse(result.text) as readonly LogRun[]) : null;
}

export function watchLogs({ handle, logInterest, show }: LogWatchContext): Poll {
  /** A node that hangs must not delay the others. */
  const asked = new Set<number>();
  /** By node, the version at its last read, and the look at which the next read is due anyway. */
  const pauses = new Map<number, { readonly version: string | null; readonly untilLook: number }>();
  let looks = 0;

  async function ask(stretch: Stretch, { status, version, hasLoad }: LogInterest): Promise<void> {
    const { node } = stretch;
    asked.add(node);
    const reported = await read(handle, stretch).finally(() => asked.delete(node));
    const isRoutine =
      hasLoad &&
      reported?.length === 1 &&
      reported[0]?.digest.kind === 'routine' &&
      reported[0].to === stretch.to;
    if (reported === null) pauses.set(node, { version: null, untilLook: looks + LOOKS_AFTER_REFUSAL });
    else if (isRoutine && stretch.to === status.nodes[node]?.raft?.lastIndex)
      pauses.set(node, { version, untilLook: looks + LOOKS_PER_ROUTINE_READ });
    else pauses.delete(node);
    const now = logInterest();
    if (reported === null || reported.length === 0 || now?.status.startedAtMs !== status.startedAtMs) return;
    const { startedAtMs } = status;
    const runs = new Map(now.known?.startedAtMs === startedAtMs ? now.known.runs : []);
    show({ logDigests: { startedAtMs, runs: runs.set(node, withRuns(runs.get(node) ?? [], reported)) } });
  }

  return poll(LOOK_MS, async () => {
    looks++;
    const interest = logInterest();
    if (interest === null) return;
    const { status, known, wanted, version } = interest;
    for (const node of status.nodes) {
      if (node.state !== 'up') pauses.delete(node.node);
      const pause = pauses.get(node.node);
      const isPaused =
        pause !== undefined && looks < pause.untilLook && (pause.version ?? version) === version;
      const stretch =
        isPaused || asked.has(node.node)
          ? null
          : unreadStretch(node, runsOf(known, status, node.node), wanted);
      if (stretch !== null) void ask(stretch, interest);
    }
  });
}
