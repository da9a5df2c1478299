/**
 * Converts a change of a supervised node to its entry in the event log.
 *
 * @module
 */
import { CONTRADICTION_CODES } from '../../contract/status/damage.ts';
import type { EventDetail, NodeFinding } from '../../contract/status/event-detail.ts';
import { needsRebuild } from '../data/node-start.ts';
import type { LifecycleEvent } from './supervisor.ts';

const OUT_OF_MEMORY = 'ERR_WORKER_OUT_OF_MEMORY';
/** Errors that an entry of the log may cause again at every start. */
const REPLAY_CODES: ReadonlySet<string | null> = new Set(['entry-crashes', OUT_OF_MEMORY]);

function causeOf(code: string | null): { readonly isOutOfMemory?: true; readonly finding?: NodeFinding } {
  if (code === OUT_OF_MEMORY) return { isOutOfMemory: true };
  const finding = findingOf(code);
  return finding === null ? {} : { finding };
}

/** Returns null if the error says nothing about the node's state. */
export function findingOf(code: string | null): NodeFinding | null {
  if (CONTRADICTION_CODES.has(code)) return 'contradiction';
  return needsRebuild(code) ? 'bad-files' : null;
}

export function lifecycleDetail(event: LifecycleEvent): EventDetail {
  switch (event.kind) {
    case 'up':
      return { code: 'started' };
    case 'crashed':
      return { code: 'crashed', error: event.error, ...causeOf(event.code) };
    case 'faulty':
      return {
        code: 'faulty',
        error: event.error,
        mayBeEntry: REPLAY_CODES.has(event.code),
        ...causeOf(event.code),
      };
    default:
      return { code: event.kind };
  }
}
