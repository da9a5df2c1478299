/**
 * Collects the entries of a stream and their order from the whole history of its key.
 *
 * Operations name an entry as `ID=TEXT`, where TEXT is the argument of `xadd`. If an `xadd` has no reply, its id is unknown at first. The first reply
 * that contains the text reveals the id, and proves that the entry had been added by then.
 *
 * @module
 */
import type { Operation } from '../../history/history.ts';
import { ModelError } from '../effect.ts';

/** Returned for an entry that was never added, or that has another id. */
export const NOWHERE = -1;
/** The place before the first entry. */
export const START = -1;

const ENTRY = /^(\d+-\d+)=(.*)$/s;
/** Number of words per entry in the output of `xpending`: the entry, its consumer, and the number of deliveries. */
export const PENDING_WORDS = 3;

type Words = readonly string[];

/** Returns the arguments or output of an operation as a list of words. */
export function wordsOf({ op, key }: Operation, words: unknown): Words {
  if (Array.isArray(words)) return words.map(String);
  throw new ModelError(`${op} of key ${key} needs a list`);
}

/** Number of words in `value` before the entries. */
const WORDS_BEFORE: Readonly<Record<string, number>> = { xack: 1, xclaim: 2, xdel: 0 };

/** Returns the entries in the arguments of a call. */
export const entriesGiven = (operation: Operation): Words => {
  const before = WORDS_BEFORE[operation.op];
  return before === undefined ? [] : wordsOf(operation, operation.value).slice(before);
};

const RETURNS_ENTRIES: ReadonlySet<string> = new Set([
  'xrange',
  'xreadgroup',
  'xclaim',
  'xautoclaim',
  'xpending',
]);

/** Returns the entries in the output of a call. */
export function repliedEntries(operation: Operation): Words {
  const { op, ok, output } = operation;
  if (ok !== true || !RETURNS_ENTRIES.has(op)) return [];
  const words = wordsOf(operation, output ?? []);
  return op === 'xpending' ? words.filter((_, place) => place % PENDING_WORDS === 0) : words;
}

export function partsOf({ op, key }: Operation, entry: string): readonly [id: string, text: string] {
  const [, id, text] = ENTRY.exec(entry) ?? [];
  if (id === undefined || text === undefined) {
    throw new ModelError(`${op} of key ${key}: expected ID=TEXT, found ${entry}`);
  }
  return [id, text];
}

/** Compares two ids in the order of Redis. */
export function compareIds(a: string, b: string): number {
  const [[ms = 0, sequence = 0], [otherMs = 0, otherSequence = 0]] = [a, b].map(id =>
    id.split('-').map(Number),
  ) as [number[], number[]];
  return ms - otherMs || sequence - otherSequence;
}

interface Entry {
  readonly number: number;
  id: string | null;
  /** Whether a reply proves that the entry was added. */
  isCertain: boolean;
  /** Time of the first reply that contains the entry. */
  repliedNs: number;
  /** Position of the entry among all entries with known ids. */
  place: Place | null;
}

interface Place {
  readonly at: number;
  /** Place of the last entry before this one that was certainly added. That entry must come first. */
  readonly after: number;
}

export class StreamEntries {
  readonly #byText = new Map<string, Entry>();

  /** @throws ModelError if entries of the history cannot be told apart */
  constructor(history: readonly Operation[]) {
    const operations = history.filter(({ ok }) => ok !== false);
    for (const operation of operations) if (operation.op === 'xadd') this.#add(operation);
    for (const operation of operations) {
      for (const named of repliedEntries(operation)) {
        const entry = this.#learn(operation, named);
        if (entry === undefined) continue;
        entry.isCertain = true;
        entry.repliedNs = Math.min(entry.repliedNs, operation.returnNs ?? Number.POSITIVE_INFINITY);
      }
    }
    for (const operation of operations) {
      for (const named of entriesGiven(operation)) this.#learn(operation, named);
    }
    this.#putInOrder();
  }

  /** Returns the number of the entry, or `NOWHERE`. */
  find(operation: Operation, named: string): number {
    const [id, text] = partsOf(operation, named);
    const entry = this.#byText.get(text);
    return entry === undefined || entry.id !== id ? NOWHERE : entry.number;
  }

  /** Returns the entry that an `xadd` call adds. */
  added(operation: Operation): Readonly<Entry> {
    const entry = this.#byText.get(String(operation.value));
    if (entry === undefined) throw new ModelError(`xadd of key ${operation.key} adds nothing`);
    return entry;
  }

  #add({ key, value, ok, output }: Operation): void {
    if (typeof value !== 'string' && typeof value !== 'number') {
      throw new ModelError(`xadd of key ${key} needs a text`);
    }
    const text = String(value);
    if (this.#byText.has(text)) {
      throw new ModelError(
        `key ${key}: ${JSON.stringify(text)} is added twice, but a stream is judged by entries that differ`,
      );
    }
    this.#byText.set(text, {
      number: this.#byText.size,
      id: ok === true && typeof output === 'string' ? output : null,
      isCertain: ok === true,
      repliedNs: Number.POSITIVE_INFINITY,
      place: null,
    });
  }

  #learn(operation: Operation, named: string): Entry | undefined {
    const [id, text] = partsOf(operation, named);
    const entry = this.#byText.get(text);
    if (entry !== undefined) entry.id ??= id;
    return entry;
  }

  #putInOrder(): void {
    const known = [...this.#byText.values()].filter(({ id }) => id !== null);
    const certain = new Set(known.filter(({ isCertain }) => isCertain).map(({ id }) => id));
    const ids = [...new Set(known.map(({ id }) => id ?? ''))].sort(compareIds);
    const places = new Map<string, Place>();
    let after = START;
    for (const [at, id] of ids.entries()) {
      places.set(id, { at, after });
      if (certain.has(id)) after = at;
    }
    for (const entry of known) entry.place = places.get(entry.id ?? '') ?? null;
  }
}
