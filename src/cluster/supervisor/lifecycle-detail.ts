/**
 * Converts a change of a supervised node to its entry in the event log.
 *
 * @module
 */
import type { EventDetail } from '../../contract/status/event-detail.ts';
import type { LifecycleEvent } from './supervisor.ts';

const OUT_OF_MEMORY = 'ERR_WORKER_OUT_OF_MEMORY';
/** Errors that an entry of the log may cause again at every start. */
const REPLAY_CODES: ReadonlySet<string | null> = new Set(['entry-crashes', OUT_OF_MEMORY]);

const memoryOf = (code: string | null): { readonly isOutOfMemory?: true } =>
  code === OUT_OF_MEMORY ? { isOutOfMemory: true } : {};

export function lifecycleDetail(event: LifecycleEvent): EventDetail {
  switch (event.kind) {
    case 'up':
      return { code: 'started' };
    case 'crashed':
      return { code: 'crashed', error: event.error, ...memoryOf(event.code) };
    case 'faulty':
      return {
        code: 'faulty',
        error: event.error,
        mayBeEntry: REPLAY_CODES.has(event.code),
        ...memoryOf(event.code),
      };
    default:
      return { code: event.kind };
  }
}
