/**
 * Converts errors of nodes and of the control plane to the error codes of `ClusterControl`.
 *
 * @module
 */

import { withVerdict } from '../../../base/text/bug-log.ts';
import { bugText } from '../../../base/text/bug-text.ts';
import { ControlError, type ControlErrorCode } from './control-error.ts';
import { describeError } from './rpc.ts';

const CONTROL_CODES: ReadonlySet<string> = new Set<ControlErrorCode>([
  'bad-node',
  'bad-matrix',
  'bad-value',
  'node-down',
  'node-up',
  'no-leader',
  'no-quorum',
  'timeout',
  'refused',
  'outdated',
  'unsupported',
  'port-in-use',
  'unresolved-pops',
  'hosts-missed',
]);

const isControlCode = (code: string): code is ControlErrorCode => CONTROL_CODES.has(code);

/** Converts the code of a failed line. */
export const controlCodeOf = (code: string): ControlErrorCode =>
  isControlCode(code) || code === 'bug' ? code : 'refused';

/** Replaces any rejection by a ControlError. @throws ControlError */
export async function asControlError<Result>(result: Promise<Result>): Promise<Result> {
  try {
    return await result;
  } catch (error) {
    throw toControlError(error);
  }
}

function toControlError(error: unknown): ControlError {
  const { code, message, bug } = describeError(error);
  if (isControlCode(code)) return new ControlError(code, message);
  if (code === 'rpc-timeout') return new ControlError('timeout', message);
  if (code === 'node-gone') return new ControlError('node-down', message);
  if (bug !== undefined) return withVerdict(new ControlError('bug', bugText(bug)), bug);
  return new ControlError('refused', message);
}
