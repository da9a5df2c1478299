/**
 * What another server tells about its memory, and whether a write could make it evict keys. `try` and `test --target` share this guard.
 *
 * @module
 */

/** The server's `maxmemory-policy`, or `unknown` if the server does not tell whether it evicts. */
export type EvictionPolicy = 'unknown' | `${'allkeys' | 'volatile'}-${string}`;

export interface ServerMemory {
  /** Null if the server evicts nothing. */
  readonly policy: EvictionPolicy | null;
  /** `maxmemory`: infinite without a limit, null if the server does not tell. */
  readonly limitBytes: number | null;
  readonly usedBytes: number | null;
  /** `evicted_keys`. */
  readonly evicted: number | null;
}

/** Replies count as used memory. Below this share of `maxmemory`, even a reply with all data makes the server evict nothing. */
export const SAFE_SHARE = 0.5;

export const fieldIn = (info: string, field: string): string | null =>
  new RegExp(`^${field}:(\\S+)`, 'm').exec(info)?.[1] ?? null;

/**
 * @param info the reply to INFO; empty if the server refuses INFO
 * @param limit the setting `maxmemory`; null if the server refuses CONFIG GET
 * @param policy the setting `maxmemory-policy`
 */
export function memoryIn(info: string, limit: string | null, policy: string | null): ServerMemory {
  const number = (text: string | null): number | null => (text === null ? null : Number(text));
  const limitBytes = number(fieldIn(info, 'maxmemory') ?? limit);
  return {
    policy: limitBytes === 0 ? null : policyOf(fieldIn(info, 'maxmemory_policy') ?? policy),
    limitBytes: limitBytes === 0 ? Number.POSITIVE_INFINITY : limitBytes,
    usedBytes: number(fieldIn(info, 'used_memory')),
    evicted: number(fieldIn(info, 'evicted_keys')),
  };
}

function policyOf(name: string | null): EvictionPolicy | null {
  if (name === 'noeviction') return null;
  return /^(?:allkeys|volatile)-[a-z]+$/.test(name ?? '') ? (name as EvictionPolicy) : 'unknown';
}

/** Returns the memory that is left below `maxmemory`, or null if the server does not tell. */
export const freeBytesOf = ({
  limitBytes,
  usedBytes,
}: Pick<ServerMemory, 'limitBytes' | 'usedBytes'>): number | null => {
  if (limitBytes === Number.POSITIVE_INFINITY) return limitBytes;
  return limitBytes === null || usedBytes === null ? null : Math.max(0, limitBytes - usedBytes);
};

export const evictsText = (policy: EvictionPolicy): string =>
  policy === 'unknown'
    ? 'the server does not tell whether it evicts keys (INFO, CONFIG GET)'
    : `the server evicts keys (${policy})`;

/**
 * Returns why writes could evict keys, or null if the server evicts nothing or is far from its limit.
 *
 * @param writes what would evict the keys, such as `the test`
 */
export function evictionRisk({ policy, usedBytes, limitBytes }: ServerMemory, writes: string): string | null {
  if (policy === null) return null;
  if (policy === 'unknown') return evictsText(policy);
  if (usedBytes === null || limitBytes === null)
    return `${evictsText(policy)} and does not tell its free memory (INFO)`;
  if (usedBytes < SAFE_SHARE * limitBytes) return null;
  const percent = Math.round((100 * usedBytes) / limitBytes);
  return `${evictsText(policy)} and uses ${percent} % of maxmemory, so ${writes} could evict other keys`;
}
