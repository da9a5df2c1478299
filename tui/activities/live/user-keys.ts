/**
 * Follows the keys that the user writes from this screen. Each key is read regularly, and its value is checked against
 * the replies that the user received.
 *
 * @module
 */
import { checkLinearizable, type Operation, type Violation } from '../../../src/harness/check.ts';

/** A command of the user and its reply. */
export interface UserCommand {
  readonly operation: Operation;
  /** The command as the log contains it: the name first, in lower case. */
  readonly words: readonly string[];
}

export interface UserKeyAccess {
  /** Reads the key, and retries until a node replies. Resolves with null if the key holds no text, or can change without a command. */
  readonly read: (key: string) => Promise<Operation | null>;
  /** Whether the log contains other changes of the key than the given commands, from this time on. */
  readonly isChangedByOthers: (
    key: string,
    own: readonly (readonly string[])[],
    sinceNs: number,
  ) => Promise<boolean>;
}

interface Followed {
  operations: readonly Operation[];
  own: readonly (readonly string[])[];
  /** Time of the last read; 0: none. */
  knownNs: number;
  /** The history begins with a value that was known at this time. */
  fromNs: number;
  /** Set until the first read, if the first command may have found a value with a TTL. */
  mayExpire: boolean;
  /** The user's write whose value the first of the operations stands for. A proof shows that write. */
  origin: Operation | null;
}

/** Maximum number of followed keys. Beyond it, the key with the oldest write is dropped. */
const MAX_KEYS = 200;
/** The name of the check's own reads in a proof. */
export const READER = 'checker';
const READ_AT_ONCE = 10;
const LIMITS = { maxSteps: 300_000, maxMemo: 100_000 };

export class UserKeys {
  readonly #keys = new Map<string, Followed>();

  note({ operation, words }: UserCommand): void {
    const [, key = ''] = words;
    const known = this.#keys.get(key);
    this.#keys.delete(key);
    const { operations, own, knownNs } = known ?? { operations: [], own: [], knownNs: 0 };
    const fromNs = known?.fromNs ?? operation.returnNs ?? 0;
    const late =
      known === undefined ? firstOf(operation) : operation.callNs < fromNs ? lateOf(operation) : operation;
    if (known === undefined && late === null) return;
    this.#keys.set(key, {
      operations: late === null ? operations : [...operations, late],
      own: [...own, words],
      knownNs,
      fromNs,
      mayExpire: known?.mayExpire ?? (operation.op === 'get' || operation.op === 'incr'),
      origin: known === undefined ? asFirstWrite(operation) : known.origin,
    });
    const [oldest] = this.#keys.keys();
    if (this.#keys.size > MAX_KEYS && oldest !== undefined) this.#keys.delete(oldest);
  }

  /** Reads and judges some of the keys, starting with those whose last read is the oldest. */
  async check({ read, isChangedByOthers }: UserKeyAccess): Promise<{
    readonly operations: number;
    readonly violation: Violation | null;
  }> {
    let checked = 0;
    for (const [key, followed] of [...this.#keys].sort(byAge).slice(0, READ_AT_ONCE)) {
      const seen = await read(key);
      if (seen === null) {
        this.#keys.delete(key);
        continue;
      }
      // The user may have sent further commands in the meantime.
      const { operations, own, mayExpire, origin } = this.#keys.get(key) ?? followed;
      const violation = violationIn([...operations, seen]);
      const hasExpired =
        violation !== null &&
        mayExpire &&
        violationIn([...operations, expiryAfter(operations[0] ?? seen), seen]) === null;
      const sinceNs = Math.min(
        ...[...operations, seen].map(({ ok, callNs }) => (ok === true ? callNs : Infinity)),
      );
      const isWrong = violation !== null && !hasExpired && !(await isChangedByOthers(key, own, sinceNs));
      if (violation === null)
        checked += operations.filter(({ callNs }) => callNs > followed.knownNs).length + 1;
      this.#keys.set(key, fromNowOn(seen, this.#keys.get(key) ?? followed));
      if (!isWrong) continue;
      const ofUser = origin === null ? null : violationIn([origin, ...operations.slice(1), seen]);
      return { operations: checked, violation: ofUser ?? violation };
    }
    return { operations: checked, violation: null };
  }
}

/** Returns an INCR whose reply also fits a missing key, so that a proof can begin with it. */
const asFirstWrite = (operation: Operation): Operation | null =>
  operation.op === 'incr' && Number(operation.output) === operation.value ? operation : null;

const violationIn = (operations: readonly Operation[]): Violation | null =>
  checkLinearizable(operations, { ...LIMITS, zeroNs: operations[0]?.callNs ?? 0 }).violations[0] ?? null;

/** An expiry deletes the key at some time, and so explains no other change of its value. */
const expiryAfter = ({ key, callNs }: Operation): Operation => ({
  client: -1,
  op: 'del',
  key,
  callNs,
  ok: 'unknown',
  returnNs: null,
});

const byAge = ([, one]: [string, Followed], [, other]: [string, Followed]): number =>
  one.knownNs - other.knownNs;

/** Starts a new history with the value that was read. Writes with an unknown outcome are kept, because they may still take effect. */
function fromNowOn(seen: Operation, { operations, origin }: Followed): Followed {
  const value = typeof seen.output === 'string' ? seen.output : null;
  const { output: _, ...read } = seen;
  const held: Operation = value === null ? { ...read, op: 'del' } : { ...read, op: 'put', value };
  const open = operations.filter(({ ok, returnNs }) => ok === 'unknown' || (returnNs ?? 0) > seen.callNs);
  const ofUser = origin === null ? operations : [origin, ...operations.slice(1)];
  const write = ofUser.findLast(({ op }) => op !== 'get');
  const isHeld = write?.op === 'put' && write.ok === true && write.value === value && !open.includes(write);
  return {
    origin: isHeld && write.clientName !== READER ? write : null,
    operations: [held, ...open.flatMap(operation => lateOf(operation) ?? [])],
    own: [],
    knownNs: seen.returnNs ?? 0,
    fromNs: seen.returnNs ?? 0,
    mayExpire: false,
  };
}

/**
 * Converts the first operation on a key. The earlier value is unknown, so only the value after the operation counts.
 * Returns null if that value is unknown too.
 */
function firstOf(operation: Operation): Operation | null {
  const { output, value, ...rest } = operation;
  if (operation.ok !== true) return null;
  switch (operation.op) {
    case 'put':
      return operation;
    case 'del':
      return rest;
    case 'append':
      return null;
    case 'cas':
      return output === true && Array.isArray(value) ? { ...rest, op: 'put', value: value[1] ?? null } : null;
    default:
      return output == null ? { ...rest, op: 'del' } : { ...rest, op: 'put', value: String(output) };
  }
}

/**
 * Converts an operation that overlaps with the last read. A write may have taken effect before or after this read, so
 * its outcome becomes unknown. A read is dropped.
 */
function lateOf(operation: Operation): Operation | null {
  if (operation.op === 'get') return null;
  const { output: _, ...write } = operation;
  return { ...write, ok: 'unknown', returnNs: null };
}
