/**
 * Moves that several scenes begin with.
 *
 * @module
 */
import { followersOf, leaderOf, raftOf, SceneFailure, type Stage } from './stage.js';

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

/** The first of the entries that only one node has. */
export interface LoneEntry {
  readonly node: number;
  readonly index: number;
  readonly term: number;
}

/**
 * Lets the leader append writes that reach no other node. Elections stay forbidden afterwards.
 *
 * Each attempt begins with a repaired cluster on which `prepare` has run. With `isReady`, the scene has done that for the first attempt.
 *
 * @throws SceneFailure
 */
export function writeAlone(
  stage: Stage,
  writes: readonly string[],
  {
    prepare = [],
    isReady = false,
  }: { readonly prepare?: readonly string[]; readonly isReady?: boolean } = {},
): Promise<LoneEntry> {
  let attempts = 0;
  return retried('leaders changed too often', async () => {
    if (attempts++ > 0 || !isReady) await stage.restore(...prepare);
    const before = await stage.status();
    const node = leaderOf(before);
    const { lastIndex, term } = raftOf(before, node);
    await stage.forbidElections();
    await stage.run(`filter ${node} * AppendEntries`);
    for (const [at, write] of writes.entries()) {
      stage.start(`try via ${node} ${write}`);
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
