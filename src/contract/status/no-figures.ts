import type { NodeFigures } from './status.ts';

/** The figures of a node that has measured nothing. */
export const NO_FIGURES: NodeFigures = {
  heapBytes: 0,
  busy: 0,
  mailboxDepth: 0,
  clients: 0,
  keys: 0,
  dataBytes: 0,
  stateHash: '',
  hashedIndex: 0,
  syncMsP50: 0,
  syncMsP99: 0,
  writes: 0,
  reads: 0,
};
