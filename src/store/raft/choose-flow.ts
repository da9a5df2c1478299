/**
 * Creates the flow control of a node, with its read-only view of the leader.
 *
 * @module
 */
import type { Flow, Leader } from './flow/flow.ts';
import { PacedFlow } from './flow/paced-flow.ts';
import { plainFlow } from './flow/plain-flow.ts';
import { LogSlice } from './log/log-slice.ts';
import { broadcastHeartbeat, sendAppend, sendMissing, sendSlice } from './replication.ts';
import type { RaftState } from './state.ts';

export function chooseFlow(state: RaftState): Flow {
  const { id, config, log, tracker, reads } = state;
  const leader: Leader = {
    id,
    config,
    log,
    get role() {
      return state.role;
    },
    get term() {
      return state.term;
    },
    get now() {
      return state.now;
    },
    get electionElapsed() {
      return state.electionElapsed;
    },
    get members() {
      return tracker.members;
    },
    get configuration() {
      return tracker.configuration;
    },
    get hasWaitingReads() {
      return reads.isWaiting;
    },
    read: (from, to, maxBytes = Number.POSITIVE_INFINITY) => LogSlice.read(log, from, to, maxBytes),
    send: (member, slice) => sendSlice(state, member, slice),
    sendAppend: (member, allowEmpty) => sendAppend(state, member, allowEmpty),
    sendMissing: member => sendMissing(state, member),
    broadcastHeartbeat: () => broadcastHeartbeat(state),
  };
  return config.flow === 'paced' ? new PacedFlow(leader) : plainFlow(leader);
}
