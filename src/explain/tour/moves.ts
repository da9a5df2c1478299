/**
 * Moves that several scenes begin with.
 *
 * @module
 */
import { nodeNames } from '../../base/display/format.ts';
import { followersOf, leaderOf, raftOf, SceneFailure, type Stage } from './stage.ts';

/** A busy machine may delay heartbeats and cause an unwanted election. */
const MAX_ATTEMPTS = 5;
/** At this rate of its clock, a leader does not check in time whether it still leads. */
const CRAWLING_CLOCK = 0.02;

/** Repeats an attempt until it returns a result. @throws SceneFailure with `failure` */
export async function retried<Result>(
  failure: string,
  attempt: () => Promise<Result | null>,
): Promise<Result> {
  for (let left = MAX_ATTEMPTS; left > 0; left--) {
    const result = await attempt();
    if (result !== null) return result;
  }
  throw new SceneFailure(failure);
}

/** Begins a sentence about one node or several: `n1 is`, `n1, n2 are`. */
export const nodesAre = (nodes: readonly number[]): string =>
  `${nodeNames(nodes.toSorted((one, other) => one - other))} ${nodes.length === 1 ? 'is' : 'are'}`;

/** The first of the entries that only one node has. */
export interface LoneEntry {
  readonly node: number;
  readonly index: number;
  readonly term: number;
}

/**
 * Lets the leader append writes that reach no other node. Elections stay forbidden afterwards.
 *
 * Each attempt begins with a repaired cluster. With `isReady`, the scene has repaired it for the first attempt. The `unseen` writes come
 * last, and the picture has no lines for their calls.
 *
 * @throws SceneFailure
 */
export function writeAlone(
  stage: Stage,
  writes: readonly string[],
  { unseen = [], isReady = false }: { readonly unseen?: readonly string[]; readonly isReady?: boolean } = {},
): Promise<LoneEntry> {
  let attempts = 0;
  return retried('leaders changed too often', async () => {
    if (attempts++ > 0 || !isReady) await stage.restore();
    const before = await stage.status();
    const node = leaderOf(before);
    const { lastIndex, term } = raftOf(before, node);
    await stage.forbidElections();
    await stage.run(`filter ${node} * AppendEntries`);
    for (const [at, write] of [...writes, ...unseen].entries()) {
      stage.start(`try via ${node} ${write}`, at < writes.length ? 'tui' : 'api');
      if (!(await stage.comes(`last of ${node} > ${lastIndex + at}`))) return null;
    }
    // The leader may have stepped down because it received no replies. That is fine, because no other node has led since.
    const after = raftOf(await stage.status(), node);
    return after.term === term && after.commit <= lastIndex ? { node, index: lastIndex + 1, term } : null;
  });
}

/** Leaves the leader in the largest minority, with a clock so slow that it still believes that it leads. Returns the leader first. */
export async function cutOffLeader(stage: Stage): Promise<readonly [number, ...number[]]> {
  const status = await stage.status();
  const leader = leaderOf(status);
  const others = followersOf(status);
  const minority = [leader, ...others.slice(0, others.length - status.quorum)] as const;
  // Nodes that the command does not name belong to the other group. Removed nodes therefore need not be named.
  const cut = minority.length === 1 ? `isolate ${leader}` : `partition ${minority.join(',')}`;
  await stage.run(`clock ${leader} 0 ${CRAWLING_CLOCK}`, cut);
  return minority;
}
