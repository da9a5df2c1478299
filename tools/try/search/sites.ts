/**
 * Groups calls into call sites. A site is a command with a pattern of its key, its script, and its source line where that is known.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import { printBytes } from '../../../src/base/stored-text.ts';
import { scriptFormOf } from '../../../src/store/kv/command-facts.ts';
import type { ProgramCall } from './calls.ts';
import { FirstKeys, isJumbled, SEPARATOR } from './random-words.ts';

export interface Site {
  /** Equal for the same site in every run. */
  readonly id: string;
  /** Such as `INCR rate:*`. */
  readonly label: string;
  /** Pattern with the syntax of KEYS; null if the calls have no key. */
  readonly key: string | null;
  /** `file:line`; null if it is not known. */
  readonly source: string | null;
}

/** Number of keys that must differ only in their last part before they count as one pattern, such as `rate:ann` and `rate:bob`. */
const MIN_SIBLINGS = 3;
const HASH_CHARACTERS = 7;
const LAST_PART = /(?<=[:/.])[^:/.]+$/;
/** Parts of a key that are probably different in the next run: long numbers, and letters mixed with digits. */
const RANDOM = /\d{5}|\d[a-z]+\d|\d[a-z]{2}|[\w-]{20}/i;

const isRandom = (part: string): boolean => RANDOM.test(part) || isJumbled(part);

const escaped = (text: string): string => text.replace(/[*?[\]\\]/g, '\\$&');

const patternOf = (key: string, isVariable: (part: string) => boolean): string =>
  key
    .split(SEPARATOR)
    .map(part => (isVariable(part) ? '*' : escaped(part)))
    .join('');

/** Returns the narrowest pattern that will probably match the same key in the next run. */
export const narrowPattern = (key: string): string => patternOf(key, isRandom);

/** Returns the pattern for all keys that differ from this one only in their ids. */
export const widePattern = (key: string): string => patternOf(key, part => /\d/.test(part) || isRandom(part));

/** Returns the leading parts of a key that are words, such as `app:user:` for `app:user:7:name`. Random keys have none. */
const namespaceOf = (key: string): string =>
  /^(?:[a-z][a-z_-]{0,18}[:/.])*/i.exec(patternOf(key, isJumbled))?.[0] ?? '';

const placeOf = ({ event, main }: ProgramCall): string => `${event.source} ${main.name}`;

const firstWordOf = (namespace: string): string => /^[^:/.]*[:/.]/.exec(namespace)?.[0] ?? '';

/** Calls with a source line are one site if they have the same line, command, script and namespace. */
const lineIdOf = (call: ProgramCall, namespace: string): string =>
  JSON.stringify([call.event.source, call.main.name, call.transaction === null, scriptOf(call), namespace]);

/** Returns the short hash of the script, or the name of the function. Empty for other calls. */
export function scriptOf({ event: { args }, main, transaction }: ProgramCall): string {
  const [, script = ''] = args;
  const form = scriptFormOf(main.name);
  if (transaction !== null || form === undefined) return '';
  if (form === 'function') return script;
  const hash = form === 'hash' ? script : createHash('sha1').update(script, 'latin1').digest('hex');
  return hash.slice(0, HASH_CHARACTERS).toLowerCase();
}

export class Sites {
  readonly #sites = new Map<string, Site>();
  /** Patterns that end in `*` because many keys have their beginning, each after the name of its command. */
  readonly #families = new Set<string>();
  /** The key pattern of each site with a source line. */
  readonly #lineKeys = new Map<string, string>();
  /** Lines that send keys of several namespaces in one pipeline. They loop over data, so only the first word is a namespace. */
  readonly #loops = new Set<string>();
  readonly #firstKeys: FirstKeys<Site> | null;
  /** Sites of the first run whose keys have turned out to be random, and sites that a later run has reached. */
  readonly #random = new Set<Site>();
  readonly #reached = new Set<Site>();
  /** The calls of the first run. A suite also plans each test on its part of them. */
  readonly #first = new WeakSet<ProgramCall['event']>();
  #hasBegun = false;

  /** @param isSuite whether the first run is that of a whole test suite, and the later ones are those of its tests */
  constructor(isSuite = false) {
    this.#firstKeys = isSuite ? new FirstKeys() : null;
  }

  get all(): readonly Site[] {
    return [...this.#sites.values()].filter(site => this.#reached.has(site) || !this.#random.has(site));
  }

  /** Returns the site of each call. Sites that are new join the list. The first run decides which keys share a pattern. */
  of(calls: readonly ProgramCall[]): ReadonlyMap<ProgramCall, Site> {
    if (!this.#hasBegun) this.#findFamilies(calls);
    if (!this.#hasBegun) this.#findLoops(calls);
    const keys = new Map(calls.map(call => [call, this.#keyOf(call)]));
    this.#findLineKeys(keys);
    const sites = new Map(calls.map(call => [call, this.#siteOf(call, keys.get(call))]));
    for (const [call, site] of sites) {
      if (!this.#hasBegun) {
        this.#firstKeys?.add(placeOf(call), keys.get(call) ?? '', site);
        this.#first.add(call.event);
      } else if (!this.#first.has(call.event)) this.#reached.add(site);
    }
    this.#hasBegun = true;
    return sites;
  }

  #keyOf(call: ProgramCall): string | undefined {
    const [key] = call.main.keys;
    const found = key === undefined ? undefined : this.#firstKeys?.match(placeOf(call), key);
    for (const site of found?.owners ?? []) this.#random.add(site);
    return found?.key ?? key;
  }

  #findFamilies(calls: readonly ProgramCall[]): void {
    const members = new Map<string, Set<string>>();
    for (const { main } of calls) {
      const pattern = widePattern(main.keys[0] ?? '');
      const family = `${main.name} ${pattern.replace(LAST_PART, '*')}`;
      const known = (members.get(family) ?? new Set<string>()).add(pattern);
      members.set(family, known);
      if (known.size >= MIN_SIBLINGS) this.#families.add(family);
    }
  }

  #findLoops(calls: readonly ProgramCall[]): void {
    const batches = new Map<number, Map<string, string>>();
    for (const call of calls) {
      const { connection, origin } = call.event;
      const batch =
        (origin?.joinsBatch === true ? batches.get(connection) : undefined) ?? new Map<string, string>();
      const namespace = namespaceOf(call.main.keys[0] ?? '');
      const id = lineIdOf(call, firstWordOf(namespace));
      if ((batch.get(id) ?? namespace) !== namespace) this.#loops.add(id);
      batches.set(connection, batch.set(id, namespace));
    }
  }

  #namespaceOf(call: ProgramCall, key = ''): string {
    const namespace = namespaceOf(key);
    return this.#loops.has(lineIdOf(call, firstWordOf(namespace))) ? firstWordOf(namespace) : namespace;
  }

  #findLineKeys(keys: ReadonlyMap<ProgramCall, string | undefined>): void {
    for (const [call, key] of keys) {
      if (key === undefined || call.event.source === undefined) continue;
      const namespace = this.#namespaceOf(call, key);
      const id = lineIdOf(call, namespace);
      const isSame = (this.#lineKeys.get(id) ?? widePattern(key)) === widePattern(key);
      this.#lineKeys.set(id, isSame ? widePattern(key) : `${escaped(namespace)}*`);
    }
  }

  #siteOf(call: ProgramCall, ownKey: string | undefined): Site {
    const { name } = call.main;
    const pattern = ownKey === undefined ? null : widePattern(ownKey);
    const family = pattern?.replace(LAST_PART, '*') ?? null;
    const lineId = call.event.source === undefined ? null : lineIdOf(call, this.#namespaceOf(call, ownKey));
    const key =
      this.#lineKeys.get(lineId ?? '') ?? (this.#families.has(`${name} ${family}`) ? family : pattern);
    const words = [name.toUpperCase(), scriptOf(call), key ?? ''].filter(word => word !== '');
    const command = printBytes(words.join(' '));
    const label = call.transaction === null ? command : `MULTI ${command} …`;
    const source = call.event.source ?? null;
    const id = lineId ?? label;
    const site = this.#sites.getOrInsertComputed(id, () => ({ id, label, key, source }));
    return site;
  }
}
