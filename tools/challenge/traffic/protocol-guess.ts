/**
 * Infers from the traffic of a healthy cluster what the program's message types mean.
 *
 * @module
 */
import { carries, type PeerMessage, receiversOf } from './traffic.ts';

export interface ProtocolGuess {
  /** The leader whose messages were observed. */
  readonly leader: string;
  /** Kinds of messages that only a leader sends: AppendEntries and heartbeats. Empty if all messages look the same. */
  readonly leaderKinds: readonly string[];
  /** Kinds of messages with which a leader sent a snapshot. */
  readonly snapshotKinds: readonly string[];
  /** Kinds of requests that a candidate sends, in their order. With pre-vote there are two. */
  readonly campaignKinds: readonly string[];
  /** Whether written values can be recognised in messages. */
  readonly showsValues: boolean;
  readonly heartbeatMs: number;
}

interface Observed {
  readonly leader: string;
  readonly followers: number;
  /** Traffic from the start until the first acknowledged write. */
  readonly election: readonly PeerMessage[];
  /** Traffic of one write at the leader, and of a few heartbeats. */
  readonly steady: readonly PeerMessage[];
  readonly value: number;
}

export function guessProtocol({ leader, followers, election, steady, value }: Observed): ProtocolGuess {
  const sent = steady.filter(({ from }) => from === leader);
  const ofFollowers = new Set(steady.filter(({ from }) => from !== leader).map(({ kind }) => kind));
  const leaderKinds = broadcastKinds(sent, followers).filter(kind => !ofFollowers.has(kind));
  const before = election.filter(({ from }) => from === leader);
  const wonAt = before.findIndex(({ kind }) => leaderKinds.includes(kind));
  const campaign = before.slice(0, Math.max(0, wonAt));
  // The very first message is a request. So is the one that won the election. They differ if the program uses pre-vote.
  const requests = [election[0]?.kind, winningKind(campaign, followers) ?? election[0]?.kind];
  const campaignKinds = [...new Set(requests)].filter(kind => kind !== undefined);
  const areDistinct = leaderKinds.length > 0 && !campaignKinds.some(kind => leaderKinds.includes(kind));
  const times = sent.filter(({ to }) => to === sent[0]?.to).map(({ atMs }) => atMs);
  return {
    leader,
    leaderKinds,
    snapshotKinds: [],
    campaignKinds: areDistinct ? campaignKinds : [],
    showsValues: sent.some(message => carries(message, value)),
    heartbeatMs: Math.max(10, ...times.slice(1).map((atMs, at) => atMs - (times[at] ?? 0))),
  };
}

/** Returns the kinds that went to all followers, in the order of their first use. */
const broadcastKinds = (sent: readonly PeerMessage[], followers: number): readonly string[] =>
  [...new Set(sent.map(({ kind }) => kind))].filter(
    kind => receiversOf(sent.filter(message => message.kind === kind)) === followers,
  );

/** Returns the last kind that the winner sent to all others in a row. Replies to its rivals go to one node at a time. */
const winningKind = (campaign: readonly PeerMessage[], followers: number): string | undefined =>
  campaign.findLast(({ kind }, at) => {
    const burst = campaign.slice(at, at + followers).filter(message => message.kind === kind);
    return receiversOf(burst) === followers;
  })?.kind;
