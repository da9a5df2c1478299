/**
 * The scripts and function libraries that clients have loaded. Their texts are part of the replicated state.
 *
 * @module
 */
import { hashText, mix } from '../values/content-hash.ts';
import { sha1 } from './sha1.ts';

/** Maximum number of scripts that were stored by EVAL instead of SCRIPT LOAD. Beyond it, the oldest one is removed, as in Redis 7.4 and later. */
const MAX_PASSING_SCRIPTS = 500;
/** Measured memory in bytes beyond the characters of texts and names. */
const OVERHEAD = { script: 180, library: 400, function: 110 } as const;

export interface LoadedScript {
  readonly text: string;
  /** Whether the script was loaded with SCRIPT LOAD. Such a script is kept until SCRIPT FLUSH. */
  readonly isKept: boolean;
}

export interface LoadedLibrary {
  readonly name: string;
  readonly text: string;
  /** Names of the functions. */
  readonly functions: readonly string[];
}

/** A short text can compute many long names of functions. Each is kept twice. */
const bytesOf = ({ name, text, functions }: LoadedLibrary): number =>
  functions.reduce((sum, each) => sum + 2 * each.length, text.length + name.length);

export interface ScriptsCopy {
  readonly scripts: readonly LoadedScript[];
  readonly libraries: readonly LoadedLibrary[];
}

/** A script or library, with its place in the order of all additions. */
type Added = { readonly ordinal: number } & ((LoadedScript & { readonly name: string }) | LoadedLibrary);

export class LoadedScripts {
  /** Scripts by their SHA-1, in the order in which they were added. */
  readonly #scripts = new Map<string, Added & LoadedScript>();
  readonly #libraries = new Map<string, Added & LoadedLibrary>();
  /** Library of each function, by the function's name in lower case, because calls ignore case. */
  readonly #owners = new Map<string, LoadedLibrary>();
  /** The scripts that EVAL has stored, in the same order. An eviction need not pass the others, whose number has no limit. */
  readonly #passing = new Map<string, Added & LoadedScript>();
  #passingBytes = 0;
  #byteSize = 0;
  #additions = 0;
  /** What was removed since `save`. */
  #removed: Added[] | null = null;
  /** Null after a change. */
  #hash: number | null = null;

  get byteSize(): number {
    return this.#byteSize;
  }

  /** The memory that `byteSize` leaves out. */
  get extraBytes(): number {
    const libraries = OVERHEAD.library * this.#libraries.size + OVERHEAD.function * this.#owners.size;
    return OVERHEAD.script * this.#scripts.size + libraries;
  }

  get isEmpty(): boolean {
    return this.#scripts.size === 0 && this.#libraries.size === 0;
  }

  /** Hash of all scripts and libraries, including their order. */
  hash(): number {
    this.#hash ??= this.#computeHash();
    return this.#hash;
  }

  #computeHash(): number {
    let hash = 0;
    for (const [name, { isKept }] of this.#scripts) hash = mix(mix(hash, hashText(name)), isKept ? 1 : 2);
    for (const { name, text } of this.#libraries.values())
      hash = mix(mix(hash, hashText(name)), hashText(text));
    return hash;
  }

  text(name: string): string | undefined {
    return this.#scripts.get(name)?.text;
  }

  /** `name` is the SHA-1 of `text`. */
  add(name: string, text: string, isKept: boolean): void {
    const present = this.#scripts.get(name);
    if (present !== undefined && (present.isKept || !isKept)) return;
    if (present !== undefined) this.#remove(name, present);
    const script = { text, isKept, name, ordinal: ++this.#additions };
    this.#scripts.set(name, script);
    this.#hash = null;
    this.#byteSize += text.length + name.length;
    if (isKept) return;
    this.#passing.set(name, script);
    this.#passingBytes += text.length + name.length;
    this.evict(Number.POSITIVE_INFINITY);
  }

  /** Removes the oldest scripts that EVAL has stored, until the others take at most `maxBytes`. */
  evict(maxBytes: number): void {
    const hasRoom = (): boolean =>
      this.#passing.size <= MAX_PASSING_SCRIPTS && this.#passingBytes <= maxBytes;
    if (hasRoom()) return;
    for (const [oldest, script] of this.#passing) {
      this.#remove(oldest, script);
      if (hasRoom()) return;
    }
  }

  /** Returns a function that restores the current scripts and libraries. */
  save(): () => void {
    const additions = this.#additions;
    const removed: Added[] = [];
    this.#removed = removed;
    return () => {
      const saved = [...this.#scripts.values(), ...this.#libraries.values(), ...removed]
        .filter(({ ordinal }) => ordinal <= additions)
        .sort((one, other) => one.ordinal - other.ordinal);
      this.clearScripts();
      this.clearLibraries();
      for (const each of saved) {
        if ('functions' in each) this.setLibrary(each);
        else this.add(each.name, each.text, each.isKept);
      }
    };
  }

  endSave(): void {
    this.#removed = null;
  }

  clearScripts(): void {
    for (const [name, script] of this.#scripts) this.#remove(name, script);
  }

  libraries(): readonly LoadedLibrary[] {
    return [...this.#libraries.values()];
  }

  library(name: string): LoadedLibrary | undefined {
    return this.#libraries.get(name);
  }

  /** Returns the library that contains the function. */
  ownerOf(functionName: string): LoadedLibrary | undefined {
    return this.#owners.get(functionName.toLowerCase());
  }

  setLibrary(given: LoadedLibrary): void {
    const library = { ...given, ordinal: ++this.#additions };
    this.deleteLibrary(library.name);
    this.#libraries.set(library.name, library);
    for (const name of library.functions) this.#owners.set(name.toLowerCase(), library);
    this.#byteSize += bytesOf(library);
    this.#hash = null;
  }

  deleteLibrary(name: string): boolean {
    const library = this.#libraries.get(name);
    if (library === undefined) return false;
    for (const each of library.functions) this.#owners.delete(each.toLowerCase());
    this.#removed?.push(library);
    this.#byteSize -= bytesOf(library);
    this.#hash = null;
    return this.#libraries.delete(name);
  }

  clearLibraries(): void {
    for (const name of this.#libraries.keys()) this.deleteLibrary(name);
  }

  /** Returns a copy for a snapshot. */
  copy(): ScriptsCopy {
    return { scripts: [...this.#scripts.values()], libraries: this.libraries() };
  }

  /** Adds a script from a snapshot. The scripts must come in their order. */
  load(script: LoadedScript): void {
    this.add(sha1(script.text), script.text, script.isKept);
  }

  #remove(name: string, script: Added & LoadedScript): void {
    const { text, isKept } = script;
    this.#removed?.push(script);
    this.#scripts.delete(name);
    this.#hash = null;
    this.#byteSize -= text.length + name.length;
    if (isKept) return;
    this.#passing.delete(name);
    this.#passingBytes -= text.length + name.length;
  }
}
