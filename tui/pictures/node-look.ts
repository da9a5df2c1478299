/**
 * Glyph, word and colour for the activity of a node. They are the same in every panel.
 *
 * @module
 */
import type { NodeLag, NodeStatus } from '../../src/contract/status/status.ts';
import { type Activity, activityOf } from '../state/samples.ts';
import type { Glyphs, StyleName } from '../theme/theme.ts';

export interface Look {
  readonly glyph: keyof Glyphs;
  readonly word: string;
  readonly style: StyleName;
}

const LOOKS: Readonly<Record<Activity, Look>> = {
  leader: { glyph: 'leader', word: 'leader', style: 'leader' },
  follower: { glyph: 'follower', word: 'follower', style: 'follower' },
  candidate: { glyph: 'candidate', word: 'candidate', style: 'candidate' },
  serving: { glyph: 'live', word: 'up', style: 'follower' },
  'pre-candidate': { glyph: 'preCandidate', word: 'pre-cand.', style: 'candidate' },
  paused: { glyph: 'paused', word: 'paused', style: 'paused' },
  down: { glyph: 'down', word: 'down', style: 'down' },
  faulty: { glyph: 'faulty', word: 'faulty', style: 'bad' },
  starting: { glyph: 'starting', word: 'starting', style: 'dim' },
  unknown: { glyph: 'unknown', word: 'unknown', style: 'dim' },
  removed: { glyph: 'removed', word: 'removed', style: 'dim' },
};

export const LEARNER: Look = { ...LOOKS.follower, word: 'learner', style: 'warning' };

/** Returns the look of a node now. A node that runs but has no vote or does not serve its data says so in place of its role. */
export function nodeLook(node: NodeStatus, isSilent = false): Look {
  const look = LOOKS[isSilent ? 'unknown' : activityOf(node)];
  const isLearner = !isSilent && node.state === 'up' && node.raft?.role === 'follower' && node.raft.lacksVote;
  if (isLearner && node.phase !== 'differs') return LEARNER;
  if (isSilent || node.phase === undefined || node.phase === 'serving') return look;
  // In an election, the role matters more than the wait for the first commit.
  if (node.phase === 'loading' && node.raft !== null && node.raft.role !== 'follower') return look;
  return { ...look, word: node.phase, style: node.phase === 'differs' ? 'bad' : 'warning' };
}

export function lookOf(activity: Activity): Look {
  return LOOKS[activity];
}

export const snapshotShare = ({ receivedBytes, totalBytes }: NonNullable<NodeLag['snapshot']>): string =>
  `${Math.floor((100 * receivedBytes) / totalBytes)}%`;

/** Returns the share of its election timeout that a node has left; null: its timer does not run. */
export function timerLeft({ state, raft }: NodeStatus): number | null {
  if (state !== 'up' || raft === null || raft.role === 'leader') return null;
  return raft.electionTimeoutMs === 0 ? 0 : 1 - raft.electionElapsedMs / raft.electionTimeoutMs;
}
