/**
 * Decides which commands are the mistake. A command must meet all conditions that the user has given.
 *
 * @module
 */
import { bytesOfText } from '../../base/stored-text.ts';
import {
  isInSpan,
  type LogPlace,
  type LogSpan,
  type Moment,
  placeText,
} from '../../cluster/data/log-place.ts';
import { keysIn, type StoredCommand } from '../../cluster/data/stored-entry.ts';
import { commandNamed } from '../../store/kv/commands/all-commands.ts';
import { globMatcher } from '../../store/kv/glob.ts';
import { isUndoKey, markerIn } from './marker.ts';

export interface Selection {
  readonly places: readonly LogPlace[];
  /** Names of commands, markers of earlier undos, and patterns of keys. */
  readonly patterns: readonly string[];
  readonly since?: Moment | undefined;
  /** Whether `since` was typed with a date, or as a duration. */
  readonly isDated?: boolean;
  readonly until?: Moment | undefined;
  /** Identifies the selection as it was typed. A time such as `10m` means another moment in each run. */
  readonly id: string;
}

/** Which of its changes belong to the mistake, for one command. */
export type KeyFilter = (key: string) => boolean;

export const ALL_KEYS: KeyFilter = () => true;
export const NO_KEYS: KeyFilter = () => false;

/** A glob would make `s*` select each SET, so a name must be whole. */
const isName = (pattern: string): boolean => isUndoKey(pattern) || commandNamed(pattern)?.access === 'write';

/** Whether the selection takes back earlier undos, and nothing else. */
export function isOfUndos({ patterns }: Selection): boolean {
  const names = patterns.filter(isName);
  return names.length > 0 && names.every(isUndoKey);
}

/** Whether nothing says where the mistake begins, so that the selection reaches back as far as the history. */
export const isOpenEnded = (selection: Selection): boolean =>
  selection.places.length === 0 && selection.since === undefined && !isOfUndos(selection);

/**
 * Whether no slip can have given the selection its start. `5` may be meant as minutes, `5.30` as a time, and `06:58` in another time zone.
 *
 * @param exists whether the log has a command at this place
 */
export function hasCertainStart(selection: Selection, exists: (place: LogPlace) => boolean): boolean {
  const { places, since, isDated = false } = selection;
  const namesCommand = (moment: Moment): boolean => 'index' in moment && moment.command !== undefined;
  if (isDated || isOfUndos(selection) || (places.length > 0 && places.every(namesCommand))) return true;
  return since !== undefined && 'index' in since && namesCommand(since) && exists(since);
}

function namesItsKeys([name = '']: StoredCommand): boolean {
  const command = commandNamed(name);
  return command?.keys != null && command.script === undefined;
}

export class Selector {
  readonly isOpenEnded: boolean;
  readonly #span: LogSpan;
  readonly #places: ReadonlySet<string>;
  readonly #names: ReadonlySet<string>;
  readonly #keys: KeyFilter;

  constructor(selection: Selection, span: LogSpan) {
    const { places, patterns } = selection;
    this.isOpenEnded = isOpenEnded(selection);
    this.#span = span;
    this.#places = new Set(places.map(placeText));
    this.#names = new Set(patterns.filter(isName).map(name => name.toLowerCase()));
    const globs = patterns.filter(each => !isName(each)).map(each => globMatcher(bytesOfText(each)));
    this.#keys = globs.length === 0 ? ALL_KEYS : key => globs.some(matches => matches(key));
  }

  /** @param place lacks `command` for the changes of blocked clients, which the log does not have as commands */
  keysOf(place: LogPlace, commands: () => readonly StoredCommand[]): KeyFilter {
    const { index, command = 0 } = place;
    if (!isInSpan(this.#span, index, command)) return NO_KEYS;
    const places = this.#places;
    if (places.size > 0 && !(command > 0 && (places.has(placeText(place)) || places.has(String(index)))))
      return NO_KEYS;
    return this.#names.size === 0 ? this.#keys : this.#keysByName(commands());
  }

  #keysByName(commands: readonly StoredCommand[]): KeyFilter {
    // The commands of an undo count only by its marker. Otherwise a second `--match del` would select what the first one has deleted.
    const marker = markerIn(commands);
    if (marker !== null) return this.#names.has(marker) ? this.#keys : NO_KEYS;
    const named = commands.filter(([name = '']) => this.#names.has(name));
    if (named.length === 0) return NO_KEYS;
    if (this.#keys === ALL_KEYS || !named.every(namesItsKeys)) return this.#keys;
    // In a transaction, the name and the pattern must hold for the same command.
    const keys = new Set(named.flatMap(keysIn));
    return key => keys.has(key) && this.#keys(key);
  }
}
