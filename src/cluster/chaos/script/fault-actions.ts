/**
 * Tells which actions are meant to set a fault, and which to remove one.
 *
 * @module
 */

import type { DrawnFault, RandomOutcome } from '../language/random-fault.ts';
import type { ScriptStep } from './run-script.ts';

/** The actions that neither set nor remove a fault. The compiler rejects a new action until it stands here or in `effectOf`. */
type WithoutFault =
  | 'add'
  | 'call'
  | 'cas'
  | 'debug'
  | 'del'
  | 'expect'
  | 'follow'
  | 'get'
  | 'help'
  | 'hosts'
  | 'incr'
  | 'lease'
  | 'let'
  | 'list-hosts'
  | 'put'
  | 'random-stop'
  | 'export'
  | 'record'
  | 'record-stop'
  | 'redis'
  | 'remove'
  | 'rule'
  | 'say'
  | 'scan'
  | 'seed'
  | 'show-clients'
  | 'show-matrix'
  | 'show-rules'
  | 'show-speed'
  | 'snapshot'
  | 'speed'
  | 'start'
  | 'status'
  | 'step'
  | 'timeout'
  | 'transfer'
  | 'via'
  | 'wait'
  | 'wait-until'
  | 'workload'
  | 'workload-stop';

export const endsFault = (action: ScriptStep['action']): boolean => effectOf(action) === 'end';

export const startsFault = (action: ScriptStep['action']): boolean => effectOf(action) === 'start';

/** Returns the faults of a `random` step, and none for any other step. */
export function drawnFaultsOf({
  action,
  result,
}: Pick<ScriptStep, 'action' | 'result'>): readonly DrawnFault[] {
  if (action.kind !== 'random' || result.kind !== 'done') return [];
  return (result.data as RandomOutcome | undefined)?.faults ?? [];
}

function effectOf(action: ScriptStep['action']): 'start' | 'end' | null {
  switch (action.kind) {
    case 'kill':
    case 'restart':
    case 'pause':
    case 'partition':
    case 'isolate':
    case 'bridge':
    case 'ring':
    case 'upload':
    case 'matrix':
    case 'edit':
    case 'delay':
    case 'duplicate':
    case 'reorder':
    case 'damage':
    case 'clients-fault':
    case 'clients-break':
    case 'random':
      return 'start';
    case 'revive':
    case 'resume':
    case 'heal':
    case 'reset':
    case 'clients-heal':
      return 'end';
    case 'filter':
    case 'clog':
      return action.on ? 'start' : 'end';
    case 'bandwidth':
      return action.bytesPerSecond > 0 ? 'start' : 'end';
    case 'clock':
      return action.offsetMs === 0 && action.rate === 1 ? 'end' : 'start';
    case 'disk':
      return action.fault.kind === 'ok' ? 'end' : 'start';
    default:
      action.kind satisfies WithoutFault;
      return null;
  }
}
