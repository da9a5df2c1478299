/**
 * A key command that may come before the first election of an external program. The program may be a store without elections, so the command
 * leaves at once, and only its outcome shows that it came too early.
 *
 * @module
 */
import { activeFaultsOf } from '../../../../contract/faults/active-faults.ts';
import type { ConnectionAnswer } from '../../../common/actions/action.ts';
import type { ClusterControl } from '../../../control/cluster-control.ts';

export interface Answer extends Pick<ConnectionAnswer, 'result'> {
  /** Null if the node is not known, or if the owner has abandoned the call. */
  readonly node: number | null;
}

/** The node has promised that the command had no effect. A client fault has another text. */
const REFUSED = /^CLUSTERDOWN n\d+ answered /;

/** Every command but a plain write begins with a read, and has had no effect without its result. */
const UNREAD = /^CLUSTERDOWN n\d+ did not answer read /;

/** A second execution of this command changes nothing, unless another write comes between the two. */
const isPlainWrite = (args: readonly string[]): boolean => args.length === 3 && /^set$/i.test(args[0] ?? '');

/** A node passes a command on within this time. A Raft that only then begins its first election has won it before the command times out. */
const PASSED_ON_MS = 500;

/**
 * Sends a command, and sends it again after the first election if a node has refused or ignored it before. An open call is reported as
 * sent, so it always leaves at once, and does not outlast a fault that it has met. Any other call keeps the script from healing its fault.
 *
 * @param ask gets the answer to the first try, if there was one
 * @param waitFor returns the answer of a call that its owner has abandoned meanwhile
 */
export async function askBeforeElection(
  control: ClusterControl,
  { args, isOpen }: { readonly args: readonly string[]; readonly isOpen: boolean },
  ask: (first?: Answer) => Promise<Answer>,
  waitFor: (election: Promise<undefined>) => Promise<Answer | undefined>,
): Promise<Answer> {
  const election = control.awaitFirstElection?.()?.then(() => undefined);
  if (election === undefined) return ask();
  const isRaft = (): boolean => control.status().leaderSource !== 'unknown';
  const hasFault = (): boolean => activeFaultsOf(control.status()).size > 0;
  if (isRaft() && !isOpen) return (await waitFor(election)) ?? ask();
  let hasSent = false;
  const look = setTimeout(() => {
    // The link from a node to itself counts the messages of clients.
    hasSent = control.status().links.some(({ from, to, counters }) => from !== to && counters.sent > 0);
  }, PASSED_ON_MS);
  const answer = await ask().finally(() => clearTimeout(look));
  const { reply, unknown = false } = answer.result ?? {};
  const error = reply?.type === 'error' ? reply.value : '';
  const isRefused = REFUSED.test(error);
  if (isRefused && !isOpen) return (await waitFor(election)) ?? ask(answer);
  const isIgnored =
    !isOpen && answer.node !== null && (UNREAD.test(error) || (unknown && isPlainWrite(args)));
  // Nodes that talk without electing are no Raft. The fault has then stopped the command, and no election will end the wait.
  const isFinal = hasFault() && (isOpen || (hasSent && !isRaft()));
  if (!(isRefused || isIgnored) || isFinal) return answer;
  return (await waitFor(election)) ?? (isRaft() ? ask(answer) : answer);
}
