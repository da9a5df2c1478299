/**
 * Calculates from the commands of a finished script when faults were active.
 *
 * @module
 */

import { FAULT_TABLE } from '../../../contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../../../contract/faults/fault-period.ts';
import type { DrawnFault, RandomOutcome } from '../language/random-fault.ts';
import type { ScriptStep } from './run-script.ts';

type Domain = 'nodes' | 'paused' | 'links' | 'clock' | 'disk' | 'clients';

/** What a command does to the faults. `kind` selects the colour in a report. */
type Effect =
  | { readonly does: 'start'; readonly domain: Domain; readonly kind: string }
  | { readonly does: 'end'; readonly domain: Domain }
  | { readonly does: 'last'; readonly forMs: number; readonly kind: string };

const start = (domain: Domain, kind: string): Effect => ({ does: 'start', domain, kind });
const end = (domain: Domain): Effect => ({ does: 'end', domain });
const last = (forMs: number, kind: string): Effect => ({ does: 'last', forMs, kind });

/** The actions that start or end no period. The compiler rejects a new action until it stands here or in `effectOf`. */
type WithoutPeriod =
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
  | 'say'
  | 'scan'
  | 'seed'
  | 'show-clients'
  | 'show-matrix'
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

const plannedEffectOf = (action: ScriptStep['action']): Effect | null =>
  effectOf({ action, elapsedMs: 0, result: { kind: 'done', text: '' } });

export const endsFault = (action: ScriptStep['action']): boolean => plannedEffectOf(action)?.does === 'end';

export const startsFault = (action: ScriptStep['action']): boolean =>
  plannedEffectOf(action) !== null && !endsFault(action);

/** Returns the faults of a `random` step, and none for any other step. */
export function drawnFaultsOf({
  action,
  result,
}: Pick<ScriptStep, 'action' | 'result'>): readonly DrawnFault[] {
  if (action.kind !== 'random' || result.kind !== 'done') return [];
  return (result.data as RandomOutcome | undefined)?.faults ?? [];
}

function effectOf({
  action,
  elapsedMs,
  result,
}: Pick<ScriptStep, 'action' | 'elapsedMs' | 'result'>): Effect | null {
  if (result.kind !== 'done' || result.hasFailed === true) return null;
  switch (action.kind) {
    case 'kill':
      return start('nodes', 'kill');
    case 'revive':
      return end('nodes');
    case 'restart':
      return last(elapsedMs, 'kill');
    case 'pause':
      return start('paused', 'pause');
    case 'resume':
      return end('paused');
    case 'partition':
    case 'isolate':
    case 'bridge':
    case 'ring':
    case 'upload':
    case 'matrix':
      return start('links', 'partition');
    case 'edit':
      return start('links', 'drop');
    case 'filter':
      return action.on ? start('links', 'drop') : end('links');
    case 'clog':
      return action.on ? start('links', 'delay') : end('links');
    case 'bandwidth':
      return action.bytesPerSecond > 0 ? start('links', 'delay') : end('links');
    case 'delay':
    case 'duplicate':
    case 'reorder':
      return start('links', 'delay');
    case 'heal':
    case 'reset':
      return end('links');
    case 'clock':
      return action.offsetMs === 0 && action.rate === 1 ? end('clock') : start('clock', 'clock');
    case 'damage':
      return last(elapsedMs, 'disk');
    case 'disk':
      return action.fault.kind === 'ok' ? end('disk') : start('disk', 'disk');
    case 'clients-fault': {
      const forMs = (result.data as { readonly forMs?: number | null } | undefined)?.forMs ?? null;
      return forMs === null ? start('clients', 'other') : last(forMs, 'other');
    }
    case 'clients-break':
      return last(0, 'other');
    case 'clients-heal':
      return end('clients');
    case 'random':
      return last(elapsedMs, 'other');
    default:
      action.kind satisfies WithoutPeriod;
      return null;
  }
}

/**
 * Returns the periods of all faults. A fault lasts until a command repairs its part. `revive 1` thus ends all kills, which is inexact but
 * sufficient for charts.
 *
 * @param untilMs end of the script
 */
export function faultPeriods(steps: readonly ScriptStep[], untilMs: number): readonly FaultPeriod[] {
  const periods: FaultPeriod[] = [];
  const open = new Map<Domain, Omit<FaultPeriod, 'toMs'>[]>();
  const close = (domain: Domain, toMs: number): void => {
    for (const fault of open.get(domain) ?? []) periods.push({ ...fault, toMs });
    open.delete(domain);
  };
  for (const step of steps) {
    const effect = effectOf(step);
    const { command: line, atMs: fromMs, elapsedMs } = step;
    const answer = step.result.text;
    for (const drawn of drawnFaultsOf(step))
      periods.push({
        kind: FAULT_TABLE[drawn.kind].shownAs,
        line: drawn.line,
        fromMs: fromMs + drawn.fromMs,
        toMs: fromMs + drawn.toMs,
      });
    if (effect?.does === 'end') close(effect.domain, fromMs + elapsedMs);
    else if (effect?.does === 'last') {
      periods.push({
        kind: effect.kind,
        line,
        answer,
        fromMs,
        toMs: Math.min(untilMs, fromMs + effect.forMs),
      });
    } else if (effect !== null) {
      const faults = open.get(effect.domain) ?? [];
      faults.push({ kind: effect.kind, line, answer, fromMs });
      open.set(effect.domain, faults);
    }
  }
  for (const domain of open.keys()) close(domain, untilMs);
  return periods.sort((a, b) => a.fromMs - b.fromMs);
}
