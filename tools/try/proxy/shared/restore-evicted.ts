/**
 * Restores the keys that the program wrote, and those that the server has evicted to make room for them.
 *
 * @module
 */
import type { Copier } from './copier.ts';
import type { Evictions } from './evictions.ts';
import type { LedgerEntry } from './ledger.ts';
import { type RestoreResult, restoreKeys } from './restore-keys.ts';
import type { ServerData } from './server-data.ts';
import { readServerState } from './server-state.ts';

/** A server at its limit also evicts while the proxy restores. Keys that are gone after this many passes keep their copies on disk. */
const PASSES = 3;

/** `evicted` counts the keys that the server says it has evicted. */
export async function restoreWithEvicted(
  data: ServerData,
  copier: Copier,
  evictions: Evictions,
): Promise<RestoreResult & { readonly evicted: number }> {
  const result: RestoreResult & { evicted: number } = { restored: [], kept: [], failed: [], evicted: 0 };
  const mayEvict = evictions.policy !== null;
  const newlyGone = async (): Promise<readonly LedgerEntry[]> => {
    // If the server is gone, each key fails with the reason.
    const evicted = await readServerState(data).then(
      state => evictions.update(state),
      () => 0,
    );
    result.evicted += evicted ?? 0;
    if (evicted === null ? !mayEvict : evicted === 0) return [];
    const named = new Set([...result.kept, ...result.failed].map(({ entry }) => entry));
    return (await copier.vanished().catch(() => [])).filter(entry => !named.has(entry));
  };
  let gone = await newlyGone();
  for (let pass = 0; pass === 0 || (pass < PASSES && gone.length > 0); pass++) {
    for (const entry of gone) entry.isNamed = true;
    const only = pass === 0 ? null : new Set(gone);
    const { restored, kept, failed } = await restoreKeys(data, copier.ledger, {
      settle: () => copier.settle(),
      only,
    });
    Object.assign(result, {
      restored: [...result.restored, ...restored],
      kept: [...result.kept, ...kept],
      failed: [...result.failed, ...failed],
    });
    gone = await newlyGone();
  }
  for (const entry of gone) result.kept.push({ entry, reason: 'evicted' });
  return result;
}
