import type { Entry } from '../store/entry.ts';

/** Memory estimate of the first level. It must not change, because sessions store replies in the replicated state. */
export function firstEstimate({ key, value }: Entry): number {
  return 160 + key.length + (typeof value === 'string' ? value.length : value.byteSize + 48 * value.size);
}
