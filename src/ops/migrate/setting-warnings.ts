/**
 * A migration copies no settings. Two of them change what programs see: key events, and eviction.
 *
 * @module
 */
import type { StoreEnd } from './store-end.ts';

/** Returns a warning for each of these settings that will differ at the target. */
export async function settingWarnings(from: StoreEnd, to: StoreEnd): Promise<readonly string[]> {
  const source = await from.settings?.();
  if (source === undefined) return [];
  const target = await to.settings?.();
  if (source === null || (target === null && (source.keyEvents !== '' || source.eviction !== null))) {
    const store = source === null ? 'source' : 'target';
    return [
      `key events and eviction were not compared, because the ${store} refuses CONFIG GET (the right +config|get)`,
    ];
  }
  const warnings: string[] = [];
  if (source.keyEvents !== '' && source.keyEvents !== target?.keyEvents) {
    const remedy =
      target === undefined
        ? "put these letters into notify_keyspace_events of the gateway's config"
        : 'send the same CONFIG SET to the target';
    warnings.push(
      `the source has notify-keyspace-events ${JSON.stringify(source.keyEvents)}, which was not copied: ${remedy}`,
    );
  }
  if (source.eviction !== null && source.eviction !== target?.eviction) {
    const effect = target?.eviction
      ? `the target has ${target.eviction}`
      : 'the target evicts no key, and refuses writes when it is full';
    warnings.push(`the source has maxmemory-policy ${source.eviction}, but ${effect}`);
  }
  return warnings;
}
