/**
 * The conditions under which the proxy can undo a write to a server that has data. Each check throws `Unprovable` with its reason.
 *
 * @module
 */
import { randomUUID } from 'node:crypto';
import { evictionRisk, freeBytesOf } from '../../../../src/base/client/server-memory.ts';
import { count } from '../../../../src/base/text/count.ts';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import { moduleTypeOf } from './key-state.ts';
import type { LedgerEntry } from './ledger.ts';
import { placeText } from './restore-texts.ts';
import type { ServerData } from './server-data.ts';
import type { ServerState } from './server-state.ts';
import { riskySetting } from './write-effect.ts';

/** Thrown instead of a write whose undo cannot be proved. The message continues "refused SET, because". */
export class Unprovable extends Error {}

/** During RESTORE, the server holds the argument, the old value and the new value. */
const RESTORE_FACTOR = 3;
/** The types of JSON, Bloom filters and vector sets. Other dumps can be incomplete: that of a time series lacks its compaction rules. */
const WHOLE_DUMPS = /^(?:ReJSON-RL|MBbloom--|MBbloomCF|CMSk-TYPE|TopK-TYPE|TDIS-TYPE|vectorset)$/;

export function checkMemory(state: ServerState): void {
  const risk = evictionRisk(state, 'a write or its copy');
  if (risk !== null) throw new Unprovable(risk);
}

/** Sends the commands of a restore with a key that does not exist. RESTORE is checked later, with the first key that needs it. */
export async function checkRights(data: ServerData): Promise<void> {
  const key = `raftkv-${randomUUID()}`;
  // Without EXEC, the connection would stay in the transaction.
  for (const words of [['WATCH', key], ['UNWATCH'], ['DEL', key], ['EXEC']]) {
    const outcome = await data.execute(...words);
    if (outcome.kind === 'ok' || /^NOPERM.* access .*key|without MULTI/.test(outcome.error.message)) continue;
    throw new Unprovable(`the server refuses ${words[0]}, which a restore needs: ${outcome.error.message}`);
  }
  const [multi] = await Promise.all([data.execute('MULTI'), data.execute('EXEC')]);
  if (multi.kind !== 'ok')
    throw new Unprovable(`the server refuses MULTI, which a restore needs: ${multi.error.message}`);
}

export function checkRestart({ appendOnly, hasSavePoints, keys }: ServerState): void {
  if (appendOnly !== 'off' || hasSavePoints === true) return;
  const what = hasSavePoints === null ? 'does not tell whether it saves them' : 'saves none of them to disk';
  throw new Unprovable(`the server has ${count(keys, 'key')} and ${what}, so a restart could delete them`);
}

export function checkSetting(args: CommandArguments): void {
  const name = riskySetting(args);
  if (name !== null) throw new Unprovable(`the setting ${name} protects the data, and is not undone`);
}

/** FLUSHALL also empties `dump.rdb`, so the proxy must be able to write that file again. */
export async function checkFlushAll(
  data: ServerData,
  { hasSavePoints, appendOnly }: ServerState,
): Promise<void> {
  if (hasSavePoints === false || appendOnly !== 'off') return;
  const outcome = await data.execute('BGSAVE', 'no-such-option');
  if (outcome.kind === 'ok' || /syntax/.test(outcome.error.message)) return;
  throw new Unprovable(`it empties dump.rdb, and the server refuses BGSAVE: ${outcome.error.message}`);
}

/** Checks that the copy of a key brings the whole key back. */
export function checkCopy(entry: LedgerEntry, state: ServerState): void {
  const dump = entry.copy?.value;
  if (dump == null || entry.database < 0) return;
  const fail = (why: string): never => {
    throw new Unprovable(`it could change ${placeText(entry)}, ${why}`);
  };
  const type = moduleTypeOf(dump);
  if (type !== null && !WHOLE_DUMPS.test(type)) fail(`whose module type ${type} may not survive RESTORE`);
  const size = count(dump.length, 'byte');
  if (dump.length > state.maxArgumentBytes)
    fail(`whose ${size} are too many for RESTORE (proto-max-bulk-len, client-query-buffer-limit)`);
  if (RESTORE_FACTOR * dump.length > (freeBytesOf(state) ?? Number.POSITIVE_INFINITY))
    fail(`and the server has too little free memory to restore its ${size} (maxmemory)`);
}
