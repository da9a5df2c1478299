/**
 * All scenes of `raftkv challenge raft`, by level and in the order of the paper's topics.
 *
 * @module
 */
import {
  deposedLeaderReads,
  deposedLeaderWrites,
  evenSplit,
  forwardedAfterRestart,
  forwardedTwice,
  newLeaderReads,
  noFaults,
} from './catalog/client-scenes.ts';
import { afterRestart, withPasts } from './catalog/combined.ts';
import {
  duplicateVotes,
  lateVotes,
  longerOlderLog,
  newTerm,
  restartBetweenVotes,
  shorterLog,
  twoVotes,
} from './catalog/election-scenes.ts';
import {
  conflictingLog,
  farBehind,
  figure8,
  lateAcks,
  lateAppend,
  oldTermAppend,
  restartAfterAck,
  restartAfterMany,
  restartInNewTerm,
  restartWithConflict,
} from './catalog/log-scenes.ts';
import {
  forwardedAfterSnapshot,
  lateSnapshot,
  restartAfterSnapshot,
  snapshotCatchUp,
  voteAfterSnapshot,
} from './catalog/snapshot-scenes.ts';
import type { Scene } from './scene.ts';

export const RAFT_CHALLENGE = { id: 'raft', title: 'Raft, in directed scenes' } as const;

export const NO_FAULTS = noFaults.name;

export const SCENES: readonly Scene[] = [
  ...[noFaults, newTerm, twoVotes, duplicateVotes, lateVotes, evenSplit],
  ...[
    deposedLeaderWrites,
    farBehind,
    withPasts(conflictingLog),
    withPasts(lateAppend),
    lateAcks,
    oldTermAppend,
  ],
  ...[withPasts(shorterLog), longerOlderLog, figure8],
  ...[withPasts(deposedLeaderReads), newLeaderReads],
  ...[restartAfterAck, restartAfterMany, restartBetweenVotes, restartInNewTerm],
  { ...afterRestart(conflictingLog, [restartAfterAck.name]), variations: [restartWithConflict] },
  ...[lateAppend, shorterLog].map(scene => afterRestart(scene, [restartAfterAck.name])),
  ...[snapshotCatchUp, lateSnapshot, voteAfterSnapshot, restartAfterSnapshot, forwardedAfterSnapshot],
  ...[forwardedTwice, forwardedAfterRestart],
];
