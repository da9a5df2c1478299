/**
 * Explains each storage error and what to do about it, for `raftkv repair`.
 *
 * @module
 */
import type { StorageErrorCode } from './storage-error.ts';

export interface Explanation {
  readonly meaning: string;
  readonly advice: string;
  /** Whether it helps to wipe the directory and let the node rejoin under a new incarnation. The other members must form a quorum. */
  readonly rebuildHelps: boolean;
}

const FROM_PEERS =
  'Start the cluster: it rebuilds the node from its peers, if a majority works without the node.';

const DAMAGED: Explanation = {
  meaning:
    'Bytes that were durable have changed. What this node promised (votes, acknowledged entries) may be ' +
    'in them, so they are not cut away and the node does not start.',
  advice: FROM_PEERS,
  rebuildHelps: true,
};

const MISSING: Explanation = {
  meaning: 'Files or entries that were durable are gone. The node cannot know what it promised.',
  advice: `Put the missing file back if you have it. Otherwise: ${FROM_PEERS}`,
  rebuildHelps: true,
};

const CALLER: Explanation = {
  meaning: 'The files are in order; something was asked of the storage that it cannot give.',
  advice: 'Nothing needs repair.',
  rebuildHelps: false,
};

const EXPLANATIONS: Readonly<Record<StorageErrorCode, Explanation>> = {
  'log-damaged': DAMAGED,
  'snapshot-damaged': DAMAGED,
  'meta-damaged': {
    meaning: 'The file that says whose directory this is, and counts its starts, has changed.',
    advice: FROM_PEERS,
    rebuildHelps: true,
  },
  'log-gap': MISSING,
  'log-short': {
    meaning: 'The end of the log is gone, although it was durable. It may have held acknowledged writes.',
    advice: `${FROM_PEERS} If no other copy exists, delete the node's file "synced" and the host's file "witness" to accept the loss.`,
    rebuildHelps: true,
  },
  'snapshot-missing': MISSING,
  'meta-missing': MISSING,
  'wrong-cluster': {
    meaning: 'The files belong to another cluster.',
    advice:
      "Put the node's own files back. Or move its directory aside, and the next start rebuilds it from an intact majority.",
    rebuildHelps: false,
  },
  'wrong-node': {
    meaning: 'The files belong to another member, or to an earlier incarnation of this one.',
    advice: `Put the node's own files back if you have them. Otherwise: ${FROM_PEERS}`,
    rebuildHelps: true,
  },
  'format-unknown': {
    meaning: 'The files were written by another version of the program.',
    advice: 'Start the version that wrote them, or a newer one that can read them.',
    rebuildHelps: false,
  },
  'storage-faulty': {
    meaning: 'A write or a sync failed. What the disk holds since then is unknown until it is read back.',
    advice: 'Check the disk, then restart the node: it recovers from what is really there.',
    rebuildHelps: false,
  },
  'log-compacted': CALLER,
  'log-unavailable': CALLER,
  'snapshot-misuse': CALLER,
  'storage-closed': CALLER,
};

export function explain(code: StorageErrorCode): Explanation {
  return EXPLANATIONS[code];
}
