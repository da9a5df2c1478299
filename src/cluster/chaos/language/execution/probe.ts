/**
 * Asks the store on behalf of a condition. A probe is the operator's command, so it uses up no client fault and enters no history.
 *
 * @module
 */
import { messageOf } from '../../../../base/text/errors.ts';
import type { KvResult } from '../../../common/actions/action.ts';
import { unsent } from '../../../common/actions/unanswered.ts';
import type { ExecutionContext } from './execution-context.ts';

/** A leader that has not answered after this time may be cut off. A healthy cluster gets only one entry for each probe. */
const ASK_OTHERS_AFTER_MS = 100;

/** Never rejects. */
export async function probeNode(
  args: readonly string[],
  node: number,
  { control }: ExecutionContext,
  options: { readonly isStale?: true } = {},
): Promise<KvResult> {
  try {
    return await control.perform({ kind: 'kv', node, args, isWhole: true, ...options });
  } catch (error) {
    return unsent(messageOf(error));
  }
}

const isAnswered = ({ ok, reply }: KvResult): boolean => ok || reply !== undefined;

/** Returns the first reply of any node, or else the failure of the first node that was asked. */
export async function probeCluster(args: readonly string[], context: ExecutionContext): Promise<KvResult> {
  const { leader, nodes } = context.control.status();
  const ofLeader = leader === null ? [] : [probeNode(args, leader, context)];
  const early =
    leader === null ? undefined : await Promise.race([...ofLeader, context.sleep(ASK_OTHERS_AFTER_MS)]);
  if (early !== undefined && isAnswered(early)) return early;
  const others = nodes.filter(({ node, state }) => node !== leader && state === 'up');
  const probes = [...ofLeader, ...others.map(({ node }) => probeNode(args, node, context))];
  return new Promise(resolve => {
    for (const probe of probes) void probe.then(result => isAnswered(result) && resolve(result));
    void Promise.all(probes).then(([first]) => resolve(first ?? unsent('no node is up')));
  });
}
