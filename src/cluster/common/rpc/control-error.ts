/**
 * The error type of all operations on a running cluster.
 *
 * @module
 */
import { choiceProblem } from '../../../base/config/given-options.ts';

export type ControlErrorCode =
  | 'bad-node'
  | 'bad-matrix'
  | 'bad-value'
  | 'node-down'
  | 'node-up'
  | 'no-leader'
  | 'no-quorum'
  | 'timeout'
  | 'refused'
  /** Another change of the hosts came first. Nothing was changed. */
  | 'outdated'
  | 'unsupported'
  | 'port-in-use'
  /** The node was removed, but its blocking pops may have lost elements. */
  | 'unresolved-pops'
  /** The change was made on this host, but not on all other hosts. */
  | 'hosts-missed'
  /** raftkv has a bug. The change may have been made, also in part. */
  | 'bug';

/** Thrown if an operation on a running cluster fails. `code` names the reason. */
export class ControlError extends Error {
  override readonly name = 'ControlError';
  readonly code: ControlErrorCode;
  constructor(code: ControlErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** @throws ControlError `bad-value` if the value is none of the choices */
export function demandChoice(name: string, value: unknown, choices: readonly string[]): void {
  const problem = choiceProblem(name, value, choices);
  if (problem !== null) throw new ControlError('bad-value', problem);
}

/** Call this for an argument that goes to another thread. A `TypeError` there would count as a bug. @throws ControlError `bad-value` */
export function demandType(name: string, value: unknown, type: 'string' | 'object' | 'array'): void {
  const found = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
  if (found !== type)
    throw new ControlError('bad-value', `${name}: expected the type ${type}, found ${found}`);
}
