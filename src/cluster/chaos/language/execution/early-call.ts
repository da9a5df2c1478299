/**
 * A key command that may come before the first election of an external program. The program may be a store without elections, so the command
 * leaves at once, and only its outcome shows that it came too early.
 *
 * @module
 */
import { activeFaultsOf } from '../../../../contract/faults/active-faults.js';
import type { ConnectionAnswer } from '../../../common/actions/action.js';
import { ControlError } from '../../../common/rpc/control-error.js';
import type { ClusterControl } from '../../../control/cluster-control.js';

export interface Answer extends Pick<ConnectionAnswer, 'result'> {
  /** Null if the node is not known, or if the owner has abandoned the call. */
  readonly node: number | null;
  /** Whether a Raft has ignored the command while it had no leader yet. */
  readonly isTooEarly?: boolean;
}

/** The line of such a command is undecided. */
export class SentTooEarly extends ControlError {
  constructor() {
    super('no-leader', 'the command got no result before the first election: begin with `wait until leader`');
  }
}

/** The node has promised that the command had no effect. A client fault has another text. */
const REFUSED = /^CLUSTERDOWN n\d+ answered /;

/**
 * Sends a command, and sends it again after the first election if a node has refused it before.
 *
 * @param waitFor returns the answer of a call that its owner has abandoned meanwhile
 */
export async function askBeforeElection(
  control: ClusterControl,
  ask: (isRepeated: boolean) => Promise<Answer>,
  waitFor: (election: Promise<undefined>) => Promise<Answer | undefined>,
): Promise<Answer> {
  const election = control.awaitFirstElection?.()?.then(() => undefined);
  if (election === undefined) return ask(false);
  const isRaft = (): boolean => control.status().leaderSource !== 'unknown';
  if (isRaft()) return (await waitFor(election)) ?? ask(false);
  const answer = await ask(false);
  const { reply, unknown = false } = answer.result ?? {};
  if (reply?.type === 'error' && REFUSED.test(reply.value)) return (await waitFor(election)) ?? ask(true);
  if (!unknown || answer.node === null || activeFaultsOf(control.status()).size > 0) return answer;
  return (await waitFor(election)) ?? { ...answer, isTooEarly: isRaft() };
}
