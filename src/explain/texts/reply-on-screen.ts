/**
 * Words the reply of a command for a screen that calls the nodes `n0`, `n1` and so on.
 *
 * @module
 */
import { nodeNames } from '../../base/display/format.ts';
import type { CommandResult, FaultTargets } from '../../cluster/control/handle.ts';

/** Names the nodes of a fault as the screen does, because `killed: 1` reads like a count. Other replies stay as they are. */
export function replyOnScreen(result: CommandResult): string {
  const { done, groups } = (result.kind === 'done' ? (result.data ?? {}) : {}) as Partial<FaultTargets>;
  return done === undefined || groups === undefined
    ? result.text
    : `${done} ${groups.map(nodeNames).join(' | ')}`;
}
