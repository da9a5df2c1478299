/**
 * The flow control of etcd-io/raft: every member gets new entries at once, within a window of fixed size. After a loss, the leader probes.
 *
 * @module
 */
import type { Flow, Leader } from './flow.ts';

const ignore = (): void => {};
const never = (): boolean => false;

export const plainFlow = (leader: Leader): Flow => ({
  repeatsEntries: false,
  defersEntries: false,
  awaitsBatchTick: false,
  messageBytes: () => leader.config.maxSizePerMessageBytes,
  heldIndex: member => (member.state === 'snapshot' ? member.pendingSnapshot : null),
  windowOf: () => null,
  heartbeatAnswered(member, _readSequence, isBehind) {
    if (isBehind) leader.sendAppend(member, true);
  },
  sendMore: member => leader.sendMissing(member),
  stepBack: (member, rejected) => member.backUp(rejected, member.match),
  isDeferred: never,
  holdsNewEntries: never,
  expectsReply: never,
  isReplyOptional: never,
  sendInstead: never,
  beginRead: never,
  repeatRead: never,
  reset: ignore,
  tick: ignore,
  batchTick: ignore,
  checkedQuorum: ignore,
  appended: ignore,
  sending: ignore,
  entered: ignore,
  heard: ignore,
  readsConfirmed: ignore,
  acknowledged: ignore,
  awaited: ignore,
  endDeferral: ignore,
  resend: ignore,
  resendTo: ignore,
  lossProven: ignore,
  verify: ignore,
});
