/**
 * Keyspace events: the events that `notify-keyspace-events` enables, and their names in Redis.
 *
 * @module
 */

import { commandNamed } from '../../../store/kv/commands/all-commands.ts';
import type { CommandFamily } from '../../../store/kv/execution/command.ts';

/** The event classes that `A` stands for, as in Redis: all classes except `m` and `n`. `K` and `E` choose the channels, not the events. */
const CLASSES_OF_A = 'g$lshzxetd';
const CLASSES = `${CLASSES_OF_A}mnKEA`;

export const ALL_EVENTS = 'AKE';

/** Returns null if the text contains an unknown letter. */
export function parseEventClasses(text: string): ReadonlySet<string> | null {
  const classes = new Set<string>();
  for (const letter of text) {
    if (!CLASSES.includes(letter)) return null;
    for (const each of letter === 'A' ? CLASSES_OF_A : letter) classes.add(each);
  }
  return classes;
}

/** Formats event classes like Redis, which omits `n` after `A`. */
export function formatEventClasses(classes: ReadonlySet<string>): string {
  const isAll = Array.from(CLASSES_OF_A).every(letter => classes.has(letter));
  const letters = `${isAll ? 'A' : `${CLASSES_OF_A}n`}KEm`;
  return [...letters].filter(letter => letter === 'A' || classes.has(letter)).join('');
}

export interface KeyEvent {
  readonly name: string;
  /** The letter of the event class. */
  readonly class: string;
}

/** Classes of events that are not named after a command, or that belong to another class than the family of that command. */
const CLASSES_BY_EVENT: ReadonlyMap<string, string> = new Map(
  Object.entries({
    $: 'pfadd',
    l: 'sortstore',
    h: 'hexpired',
    z: 'zincr geosearchstore georadiusstore',
    t: 'xgroup-create xgroup-setid xgroup-destroy xgroup-createconsumer xgroup-delconsumer',
    x: 'expired',
    n: 'new',
  }).flatMap(([letter, names]) => names.split(' ').map(name => [name, letter] as const)),
);

const CLASSES_BY_FAMILY: Partial<Record<CommandFamily, string>> = {
  string: '$',
  list: 'l',
  set: 's',
  hash: 'h',
  'sorted-set': 'z',
  stream: 't',
};

/**
 * Returns the events that Redis reports for a change, in order.
 *
 * @param event event name from the store
 * @param cause name of the command that caused the change
 * @param args arguments of that command
 */
export function keyEventsOf(
  key: string,
  event: string,
  cause: string,
  args: readonly string[],
): readonly KeyEvent[] {
  const command = commandNamed(event === 'del' ? cause : event);
  if (event === 'del') return [namedEvent(command?.removalEvent ?? event)];
  const events = command?.events ?? [event];
  return (typeof events === 'function' ? events(args, key) : events).map(namedEvent);
}

export function namedEvent(name: string): KeyEvent {
  const family = commandNamed(name)?.family;
  const ofFamily = family === undefined ? undefined : CLASSES_BY_FAMILY[family];
  return { name, class: CLASSES_BY_EVENT.get(name) ?? ofFamily ?? 'g' };
}
