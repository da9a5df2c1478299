/**
 * Makes a leader send a snapshot, without knowing when the program takes one.
 *
 * @module
 */

import { type PeerMessage, valuesOf } from '../../traffic/traffic.ts';
import type { Director } from '../director.ts';
import { without } from '../node-names.ts';
import { SceneEnd, Stalled } from '../scene-end.ts';

/** Numbers of writes that a follower misses. Programs commonly take a snapshot every 10 to 1,000 entries. */
const MISSED_WRITES = [60, 250, 1_100];
/** A round that would take longer is not played. */
const LONGEST_ROUND_MS = 15_000;
/** A message of a new kind with so much in it is a snapshot, whatever its name. */
const BULK = { values: 10, letters: 400 } as const;
const NAMED = /snap/i;

export interface Installation {
  readonly leader: string;
  /** The messages with the snapshot, or with its parts. */
  readonly snapshots: readonly PeerMessage[];
  /** The third node of the majority that the leader and the follower belong to. */
  readonly partner: string;
}

/**
 * A reply to a snapshot has its name, too, but comes after it. Only the first message of a kind shows that order, because a leader that
 * sends its snapshots to all followers has replies before it sends the next one.
 */
function isReplyToSnapshot(message: PeerMessage, traffic: readonly PeerMessage[]): boolean {
  const first = traffic.find(({ kind }) => kind === message.kind) ?? message;
  return traffic.some(({ to, kind, order }) => order < first.order && to === first.from && NAMED.test(kind));
}

/** Returns a function that recognises snapshots, and adds their kind to the protocol. */
export function snapshotTest(director: Director): (message: PeerMessage) => boolean {
  const calm = director.cluster.traffic.filter(({ order }) => order < (director.faultsFrom ?? 0));
  const usualKinds = new Set(calm.map(({ kind }) => kind));
  return message => {
    const { from, kind, line } = message;
    const { cluster, protocol } = director;
    if (protocol.snapshotKinds.includes(kind)) return true;
    if (usualKinds.has(kind)) return false;
    const last = cluster.traffic.findLast(
      one => one.from === from && (director.isOfLeader(one) || protocol.campaignKinds.includes(one.kind)),
    );
    const leads = last !== undefined && director.isOfLeader(last);
    const isBulk = line.length > BULK.letters || valuesOf(message).size >= BULK.values;
    // A new leader may begin with a snapshot.
    if (!(NAMED.test(kind) ? !isReplyToSnapshot(message, cluster.traffic) : leads && isBulk)) return false;
    director.protocol = { ...protocol, snapshotKinds: [...protocol.snapshotKinds, kind] };
    return true;
  };
}

/**
 * Cuts a follower off until the leader has discarded the entries that it lacks, and lets it catch up. Only the given nodes take part.
 *
 * @throws SceneEnd `not-applicable` if the follower only ever receives entries
 */
export async function sendSnapshot(
  director: Director,
  behind: string,
  nodes = director.cluster.nodes,
): Promise<Installation> {
  const { cluster, knowledge } = director;
  const isSnapshot = snapshotTest(director);
  let [leader] = director.cast;
  let missed = 0;
  for (const count of MISSED_WRITES.filter(one => one >= (knowledge.writesForSnapshot ?? 0))) {
    const startedMs = cluster.host.nowMs();
    leader = await leaveBehind(director, behind, nodes, count, missed === 0 ? leader : null);
    const [partner = ''] = without(nodes, behind, leader);
    const majority = [behind, leader, partner];
    const snapshots: PeerMessage[] = [];
    director.connect(majority);
    const { admits } = cluster;
    cluster.admits = message => {
      if (message.to === behind && admits(message) && isSnapshot(message)) snapshots.push(message);
      return admits(message);
    };
    try {
      leader = await director.leaderAmong(majority);
    } catch (error) {
      // A correct leader may need very long to go back through so many entries.
      if (error instanceof Stalled && missed > 0 && snapshots.length === 0) break;
      throw error;
    }
    if (snapshots.length > 0) {
      knowledge.writesForSnapshot = count;
      cluster.note(`${behind} receives a snapshot`);
      return { leader, snapshots, partner: without(majority, leader, behind)[0] ?? partner };
    }
    missed = count;
    const next = MISSED_WRITES.find(one => one > count) ?? count;
    if (((cluster.host.nowMs() - startedMs - director.electionMs) * next) / count > LONGEST_ROUND_MS) break;
  }
  if (knowledge.writesForSnapshot !== null)
    throw new SceneEnd('not-reached', `${behind} received no snapshot this time`);
  const text =
    director.protocol.leaderKinds.length === 0
      ? 'no snapshot was seen: all messages have the same "type"'
      : `no snapshot was seen: a follower that had missed ${missed} entries received them as entries`;
  throw new SceneEnd('not-applicable', text);
}

/** Commits writes without one follower. @param known the leader, if it is known to lead the other nodes @returns the leader */
export async function leaveBehind(
  director: Director,
  behind: string,
  nodes: readonly string[],
  count: number,
  known: string | null,
): Promise<string> {
  const others = without(nodes, behind);
  director.connect(others);
  const leader = known ?? (await director.leaderAmong(others));
  // The snapshot must also replace a value that the follower has.
  await director.commit(leader, director.firstKey);
  await director.commitMany(leader, count);
  // Programs often take their snapshots in the background.
  await director.allow(1);
  return leader;
}
