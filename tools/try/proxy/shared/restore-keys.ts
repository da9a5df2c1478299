/**
 * Gives keys their earlier values back, if the program wrote them and nobody else has. WATCH makes sure that no write comes in between.
 *
 * @module
 */
import { type ClientArgument, plain } from '../../../../src/base/client/index.ts';
import { codeOf, messageOf } from '../../../../src/base/text/errors.ts';
import { fingerprintOf, isUnchanged, type KeyState, MISSING } from './key-state.ts';
import { isUsed, type Ledger, type LedgerEntry } from './ledger.ts';
import { batchesOf, type Library, type ServerData } from './server-data.ts';
import { FUNCTIONS } from './write-effect.ts';

/**
 * Why a key keeps its present value. `changed`: another client wrote it, too. `unsure`: nobody knows who wrote it. `no-copy`: the program
 * wrote it in a way that the proxy did not foresee. `evicted`: the server has no memory for it. `missing`: it is gone for
 * another reason, such as a restart.
 */
export type KeptReason = 'changed' | 'unsure' | 'no-copy' | 'evicted' | 'missing';

export interface RestoreResult {
  readonly restored: LedgerEntry[];
  readonly kept: { readonly entry: LedgerEntry; readonly reason: KeptReason }[];
  /** Keys that should be restored, but the server did not do it. */
  readonly failed: { readonly entry: LedgerEntry; readonly error: string }[];
}

export interface RestoreOptions {
  /** Resolves when the entries know of all commands that the server has executed. */
  readonly settle?: () => Promise<void>;
  /** Whether a key gets its copy back whoever has written it. */
  readonly force?: boolean;
  /** Null or missing: all keys. */
  readonly only?: ReadonlySet<LedgerEntry> | null;
}

/** Number of attempts for a key that changes while it is restored. */
const ATTEMPTS = 3;
/** Size of the values in one transaction. The server counts a whole transaction against `client-query-buffer-limit`, at least 1 MB. */
const TRANSACTION_BYTES = 256 * 1024;

/** Never throws: an error becomes a failed key, and the other keys are still restored. */
export async function restoreKeys(
  data: ServerData,
  ledger: Ledger,
  options: RestoreOptions = {},
): Promise<RestoreResult> {
  const restorer = new Restorer(data, ledger, options);
  if (options.only == null) await addCreatedKeys(data, ledger);
  const databases = new Set(ledger.entries().map(({ database }) => database));
  for (const database of databases) {
    const entries = ledger
      .entries([database])
      .filter(entry => options.only?.has(entry) ?? mayBeWritten(entry, ledger));
    // New keys come first, because deleting them makes room on a server that is short of memory.
    const isNew = (entry: LedgerEntry): boolean => entry.copy?.value === null;
    for (const part of [entries.filter(isNew), entries.filter(entry => !isNew(entry))]) {
      for (const batch of [...batchesOf(part)].flatMap(withinBytes)) await restorer.restore(database, batch);
    }
  }
  return restorer.result;
}

/** A script may have created keys that MONITOR has not shown. They are named, but not deleted. */
export async function addCreatedKeys(data: ServerData, ledger: Ledger): Promise<void> {
  for (const database of ledger.unobserved)
    for (const key of await data.keys(database).catch(() => [])) ledger.entry({ database, key });
}

function withinBytes(entries: readonly LedgerEntry[]): readonly (readonly LedgerEntry[])[] {
  const parts: LedgerEntry[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const entry of entries) {
    const size = entry.key.length + (entry.copy?.value?.length ?? 0);
    bytes += size;
    if (bytes > TRANSACTION_BYTES) {
      parts.push([]);
      bytes = size;
    }
    parts.at(-1)?.push(entry);
  }
  return parts;
}

export const mayBeWritten = (entry: LedgerEntry, ledger: Ledger): boolean =>
  isUsed(entry) || (!entry.isMonitored && ledger.unobserved.has(entry.database));

class Restorer {
  readonly result: RestoreResult = { restored: [], kept: [], failed: [] };
  readonly #data: ServerData;
  readonly #ledger: Ledger;
  readonly #options: RestoreOptions;
  #isGone = false;

  constructor(data: ServerData, ledger: Ledger, options: RestoreOptions) {
    this.#ledger = ledger;
    this.#data = data;
    this.#options = options;
  }

  /** @param entries of one database */
  async restore(database: number, entries: readonly LedgerEntry[], attempt = 1): Promise<void> {
    let open = entries;
    try {
      open = await this.#choose(database, entries);
      if (open.length > 0)
        open = await (database === FUNCTIONS.database ? this.#putFunctions(open) : this.#put(open));
    } catch (error) {
      // The server closes the connection when a value is too long. The other keys need a new one.
      const wasCut = !this.#data.isOpen && (await this.#reconnect(error));
      const isOneKeysFault = open.length > 1 && (wasCut || /^DUMP|NOPERM.*key/.test(messageOf(error)));
      if (!isOneKeysFault) {
        for (const entry of open) this.result.failed.push({ entry, error: messageOf(error) });
        return;
      }
    }
    if (open.length > 1) {
      const half = open.length >> 1;
      await this.restore(database, open.slice(0, half));
      await this.restore(database, open.slice(half));
    } else if (open.length === 1 && attempt < ATTEMPTS) await this.restore(database, open, attempt + 1);
    else for (const entry of open) this.result.kept.push({ entry, reason: 'changed' });
  }

  /** Returns whether there is a new connection. A server that does not answer gets none, because each attempt would take as long. */
  async #reconnect(error: unknown): Promise<boolean> {
    this.#isGone ||= codeOf(error) === 'timeout';
    if (!this.#isGone) this.#isGone = !(await this.#data.open().catch(() => false));
    return !this.#isGone;
  }

  /** Watches the keys, and returns those that have to be restored. */
  async #choose(database: number, entries: readonly LedgerEntry[]): Promise<readonly LedgerEntry[]> {
    const data = this.#data;
    const watching =
      database === FUNCTIONS.database
        ? []
        : [data.select(database), data.call('UNWATCH'), data.call('WATCH', ...entries.map(({ key }) => key))];
    const [states] = await Promise.all([data.states(entries), this.#options.settle?.(), ...watching]);
    return entries.filter((entry, at) => {
      const state = states[at] ?? MISSING;
      const found = verdictOf(entry, state, this.#options.force === true);
      const mayHoldMoved = isList(state) && this.#ledger.movedUnseen.has(database);
      const mayBeNew = found === 'nothing' && state.value !== null && this.#ledger.copiedLate.has(entry);
      const verdict = (found === 'restore' && mayHoldMoved) || mayBeNew ? 'unsure' : found;
      if (verdict !== 'restore' && verdict !== 'nothing') this.result.kept.push({ entry, reason: verdict });
      return verdict === 'restore';
    });
  }

  /** Returns the keys that need another attempt, because the transaction was not executed. */
  async #put(entries: readonly LedgerEntry[]): Promise<readonly LedgerEntry[]> {
    const data = this.#data;
    // WATCH has selected the database. The commands are sent at once, so that no other command joins the transaction.
    const multi = data.execute('MULTI');
    const sent = entries.map(entry => data.execute(...commandFor(entry)));
    const [exec, queued] = await Promise.all([data.execute('EXEC'), Promise.all(sent), multi]);
    if (exec.kind !== 'ok' && exec.error.code !== 'reply') {
      const first = queued.find(outcome => outcome.kind !== 'ok');
      throw (first ?? exec).error;
    }
    const replies = exec.kind === 'ok' && exec.reply.kind === 'array' ? exec.reply.items : null;
    const hasRefusals = queued.some(outcome => outcome.kind !== 'ok');
    return entries.filter((entry, at) => {
      const reply = replies?.[at];
      const refusal = [queued[at], hasRefusals ? undefined : exec].find(
        outcome => outcome && outcome.kind !== 'ok',
      );
      if (refusal !== undefined && refusal.kind !== 'ok')
        this.result.failed.push({ entry, error: refusal.error.message });
      else if (reply?.kind === 'error') this.result.failed.push({ entry, error: String(plain(reply)) });
      else if (reply === undefined) return true;
      else this.result.restored.push(entry);
      return false;
    });
  }

  async #putFunctions(entries: readonly LedgerEntry[]): Promise<readonly LedgerEntry[]> {
    const [entry] = entries;
    const wanted = new Map(JSON.parse(entry?.copy?.value?.toString() ?? '[]') as readonly Library[]);
    const present = new Map(await this.#data.libraries());
    for (const name of present.keys())
      if (!wanted.has(name)) await this.#data.call('FUNCTION', 'DELETE', name);
    for (const [name, code] of wanted) {
      if (present.get(name) !== code) await this.#data.call('FUNCTION', 'LOAD', 'REPLACE', code);
    }
    this.result.restored.push(...entries);
    return [];
  }
}

/** The first byte of DUMP for the encodings of a list. */
const LIST_TYPES = new Set([1, 10, 14, 18]);
const isList = ({ value }: KeyState): boolean => LIST_TYPES.has(value?.[0] ?? 0);

function verdictOf(entry: LedgerEntry, state: KeyState, force: boolean): KeptReason | 'restore' | 'nothing' {
  if (entry.copy === null) return isUsed(entry) ? 'no-copy' : 'unsure';
  const copy = fingerprintOf(entry.copy);
  const now = fingerprintOf(state);
  const { left, otherWrites } = entry;
  // The program may have deleted what another client wrote after the copy.
  if (isUnchanged(copy, now) && (otherWrites === 0 || left !== null || force)) return 'nothing';
  if (force) return 'restore';
  // MONITOR does not show the BLMOVE of a client that was blocked before MONITOR began.
  if (left !== null && isList(state) && !isUnchanged(left, now) && otherWrites === 0) return 'changed';
  if (otherWrites === 0 && (entry.isMonitored || (left !== null && isUnchanged(left, now)))) return 'restore';
  if (left === null) return otherWrites > 0 ? 'changed' : 'unsure';
  // A command such as SET NX may have changed nothing. The present value is then that of the other client alone.
  return isUnchanged(copy, left) ? 'nothing' : 'changed';
}

function commandFor({ key, copy }: LedgerEntry): readonly ClientArgument[] {
  const { value, expiresAtMs } = copy ?? MISSING;
  return value === null ? ['DEL', key] : ['RESTORE', key, String(expiresAtMs), value, 'REPLACE', 'ABSTTL'];
}
