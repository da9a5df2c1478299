/**
 * Faults of several steps, which create the situations that Raft's rules exist for. Single random faults almost never do. A shape knows only
 * the commands and the status of the cluster, and a correct cluster survives each.
 *
 * @module
 */
import type { ShapeName } from '../contract/faults/fault-kinds.ts';
import type { ClusterStatus } from '../contract/status/status.ts';
import type { Witness } from './load/witness.ts';

/** What a shape may do. The nemesis removes all its faults afterwards. */
export interface Stage {
  readonly leader: number;
  /** In random order. */
  readonly followers: readonly number[];
  readonly majority: number;
  readonly witness: Witness;
  /** Runs commands, one after the other. */
  set(...lines: readonly string[]): Promise<void>;
  /** Delays each fsync of these nodes for longer than the shape lasts. */
  stallDisks(nodes: readonly number[]): Promise<void>;
  /** Returns a duration for a command, such as `75ms`. All times are multiples of the longest election timeout. */
  time(timeouts: number): string;
  wait(timeouts: number): Promise<void>;
  /** Polls the status until `find` returns a value. Null: that has not happened in time. */
  until<Found>(timeouts: number, find: (status: ClusterStatus) => Found | null): Promise<Found | null>;
}

/** For an election that a correct cluster finishes. Only a slow machine needs this many timeouts. */
const ELECTION_LIMIT = 12;

const successorOf =
  (old: number) =>
  ({ leader }: ClusterStatus): number | null =>
    leader === old ? null : leader;

/** Returns the nodes with the newest logs first. */
const byLog = ({ nodes }: ClusterStatus): readonly number[] =>
  nodes
    .toSorted(
      ({ raft: a }, { raft: b }) =>
        (b?.lastTerm ?? 0) - (a?.lastTerm ?? 0) || (b?.lastIndex ?? 0) - (a?.lastIndex ?? 0),
    )
    .map(({ node }) => node);

/** Lets the leader step down, while no log changes and no node can campaign. Returns the nodes with the newest logs first. */
async function holdElection(stage: Stage): Promise<readonly number[]> {
  await stage.set('filter * * PreVote', 'filter * * AppendEntries', 'filter * * Heartbeat');
  await stage.wait(1);
  // A node that still trusts its leader would ignore the candidates.
  const quiet = await stage.until(3, status =>
    status.nodes.every(({ raft }) => raft?.leader === null) ? byLog(status) : null,
  );
  return quiet ?? (await stage.until(0, byLog)) ?? [];
}

/** Two candidates ask in the same term, and cannot hear each other. */
async function rivalCandidates(stage: Stage): Promise<void> {
  const [one, other] = await holdElection(stage);
  await stage.set(`cut ${one} ${other}`, `cut ${other} ${one}`, `delay * * ${stage.time(0.1)}`, 'clog * *');
  await stage.set(`filter ${one} * PreVote off`, `filter ${other} * PreVote off`);
  await stage.wait(1.2);
  await stage.set('clog * * off');
  await stage.wait(1);
}

/** The voters lose power in an election, before their disks have finished. */
async function powerCutInElection(stage: Stage): Promise<void> {
  const [candidate, ...others] = await holdElection(stage);
  const voters = others.slice(0, stage.majority - 1);
  await stage.stallDisks(voters);
  await stage.set(`filter ${candidate} * PreVote off`);
  await stage.until(
    3,
    ({ nodes }) => nodes.find(({ node, raft }) => node === candidate && raft?.role === 'leader') ?? null,
  );
  // One voter with a working disk restarts too, in the term of its vote.
  await stage.set('filter * * PreVote', `kill ${others.slice(0, stage.majority).join()}`);
  await stage.set(...voters.map(node => `disk ${node} ok`), 'revive all');
  await stage.wait(0.3);
}

/** A follower gets no entries, and is asked for a new write. Then the leader is cut off, and only that follower may campaign. */
async function staleCandidate(stage: Stage): Promise<void> {
  const { leader, followers, witness } = stage;
  const [stale = leader] = followers;
  await stage.set(`filter * ${stale} AppendEntries`);
  const read = witness.read(await witness.write(leader), stale);
  await stage.wait(0.3);
  await stage.set('filter * * PreVote', `filter ${stale} * PreVote off`, `isolate ${leader}`);
  await stage.until(3, successorOf(leader));
  await read;
}

/** The leader goes on with a minority. After an election, that minority hears the new leader's heartbeats before its entries. */
async function leaderInMinority(stage: Stage): Promise<void> {
  const { leader, followers, majority, witness } = stage;
  const minority = [leader, ...followers.slice(majority)];
  const others = followers.slice(0, majority);
  await stage.set(...others.map(node => `filter * ${node} AppendEntries`));
  const writes = Promise.all(minority.map(node => witness.write(node)));
  await stage.wait(0.3);
  await stage.set(`partition ${minority.join()}`, 'filter * * AppendEntries off');
  const successor = await stage.until(ELECTION_LIMIT, successorOf(leader));
  if (successor === null) return void (await writes);
  await stage.set(...minority.map(node => `filter * ${node} AppendEntries`), 'edit * * 0');
  await stage.wait(0.7);
  await Promise.all((await writes).map(key => witness.read(key, successor)));
}

/** The leader sleeps through an election and a write. A client waits at the old leader when it wakes up. */
async function sleepingLeader(stage: Stage): Promise<void> {
  const { leader, witness } = stage;
  await stage.set(`pause ${leader}`, `isolate ${leader}`);
  const successor = await stage.until(ELECTION_LIMIT, successorOf(leader));
  const read = witness.read(successor === null ? null : await witness.write(successor), leader);
  await stage.set(`resume ${leader}`);
  await read;
}

/** No follower hears that a write is committed. The next leader can commit nothing, and is asked for that write. */
async function unannouncedCommit(stage: Stage): Promise<void> {
  const { leader, witness } = stage;
  // One large step would look like a silent leader.
  await stage.set(`delay ${leader} * ${stage.time(0.2)}`, `delay ${leader} * ${stage.time(0.4)}`);
  const key = await witness.write(leader);
  await stage.set(`clog ${leader} *`, 'filter * * AppendEntriesReply');
  const successor = await stage.until(ELECTION_LIMIT, successorOf(leader));
  if (successor !== null) await witness.read(key, successor);
}

/** The leader is elected again with a backlog of its earlier term, which needs several messages on a slow link. */
async function oldBacklog(stage: Stage): Promise<void> {
  const { leader, witness } = stage;
  await stage.set('filter * * AppendEntries');
  await witness.fillBacklog(leader);
  await holdElection(stage);
  await stage.set(
    `delay * * ${stage.time(0.15)}`,
    'filter * * Heartbeat off',
    `filter ${leader} * PreVote off`,
  );
  await stage.until(ELECTION_LIMIT, status => (status.leader === leader ? leader : null));
  await stage.set('filter * * AppendEntries off');
  await stage.wait(1.5);
}

/** Messages arrive twice and out of order. The last entries that each follower gets are old ones. */
async function lateMessages(stage: Stage): Promise<void> {
  const { leader, followers, witness } = stage;
  await stage.set('duplicate * * 1', 'reorder * * 1', `delay * * ${stage.time(0.05)} ${stage.time(0.25)}`);
  await Promise.all([stage.wait(1), ...followers.map(node => witness.count(node))]);
  await stage.set(`filter ${leader} * AppendEntries`);
  await stage.wait(1);
}

/** All nodes lose power after their logs have grown into new files, while the disks of the followers stall. The followers restart first. */
async function powerCut(stage: Stage): Promise<void> {
  const { leader, followers, witness } = stage;
  await witness.fillLog(leader);
  const early = await witness.write(leader);
  await stage.stallDisks(followers);
  const late = witness.write(leader);
  await stage.wait(0.4);
  await stage.set('kill all', ...followers.map(node => `disk ${node} ok`), `revive ${followers.join()}`);
  const successor = await stage.until(ELECTION_LIMIT, successorOf(leader));
  for (const key of [early, await late]) if (successor !== null) await witness.read(key, successor);
}

export const SHAPES = {
  'rival-candidates': rivalCandidates,
  'power-cut-in-election': powerCutInElection,
  'stale-candidate': staleCandidate,
  'leader-in-minority': leaderInMinority,
  'sleeping-leader': sleepingLeader,
  'unannounced-commit': unannouncedCommit,
  'old-backlog': oldBacklog,
  'late-messages': lateMessages,
  'power-cut': powerCut,
} as const satisfies Record<ShapeName, (stage: Stage) => Promise<void>>;
