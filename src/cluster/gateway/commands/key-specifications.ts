/**
 * The positions and access flags of the keys in a command, in the format of COMMAND INFO. Proxies and clients use them to find
 * the keys even in commands that they do not know.
 *
 * @module
 */
import type { Command } from '../../../store/kv/execution/command.ts';
import type { KeyPositions } from '../../../store/kv/execution/key-places.ts';
import { type Reply, simple } from '../../../store/kv/replies/reply.ts';

const CHANGED = 'RW access update';

/** The flags of a command whose row has none. */
const DEFAULT_FLAGS = { read: 'RO access', write: CHANGED } as const;

/**
 * Returns the access flags of one key, as COMMAND GETKEYSANDFLAGS reports them.
 *
 * @param args arguments without the command name
 * @param at position of the key among the keys of the command
 */
export function keyFlags(
  { name, access, keyFlags: flags = DEFAULT_FLAGS[access] }: Command,
  args: readonly string[],
  at: number,
): readonly string[] {
  // SET reads the old value only with the GET option.
  if (name === 'set' && args.slice(2).some(option => option.toUpperCase() === 'GET'))
    return CHANGED.split(' ');
  const ofKeys = flags.split('|');
  return (ofKeys[Math.min(at, ofKeys.length - 1)] ?? flags).split(' ');
}

const map = (facts: Readonly<Record<string, Reply>>): Reply => ({
  kind: 'map',
  items: Object.entries(facts).flat(),
});

const search = (type: string, spec: Readonly<Record<string, Reply>>): Reply => map({ type, spec: map(spec) });

const UNKNOWN = search('unknown', {});

function beginning(text: string): Reply {
  if (text === '?') return UNKNOWN;
  const [keyword = '', from] = text.split(':');
  return from === undefined
    ? search('index', { index: Number(text) })
    : search('keyword', { keyword, startfrom: Number(from) });
}

function keysFrom(text: string): Reply {
  if (text === '?') return UNKNOWN;
  const [first = 0, second = 0, third = 0] = text.replace('#', '').split(',').map(Number);
  return text.startsWith('#')
    ? search('keynum', { keynumidx: first, firstkey: second, keystep: third })
    : search('range', { lastkey: first, keystep: second, limit: third });
}

/**
 * Returns the places of the keys as `BEGIN KEYS`, separated by `|`.
 *
 * BEGIN is the position of an argument, or `WORD:PLACE` for a keyword that is searched from that position on. KEYS is `LAST,STEP,LIMIT` for
 * a range, or `#COUNT,FIRST,STEP` after an argument that contains the number of keys. `?` stands for an unknown position. Flags may stand
 * in front, followed by `@`.
 */
function placesOf({ first, last, step, specification }: KeyPositions, groups: number): readonly string[] {
  if (specification !== undefined) return specification.split(' | ');
  const end = first + groups - 1;
  const alone = Array.from({ length: groups - 1 }, (_, at) => `${first + at} 0,1,0`);
  return [...alone, `${end} ${last < 0 ? last : last - end},${step},0`];
}

/** Returns an empty list for a command without keys, or whose subcommands have the keys. */
export function keySpecifications(command: Command): readonly Reply[] {
  const {
    access,
    keys,
    hasSubcommands,
    variableKeyFlags: variable,
    keyFlags = DEFAULT_FLAGS[access],
  } = command;
  if (keys === null || hasSubcommands === true) return [];
  const groups = variable === undefined ? keyFlags.split('|') : [`${variable} variable_flags`];
  return placesOf(keys, groups.length).map((each, at) => {
    const [place = '', own] = each.split(' @ ').reverse();
    const flags = own ?? groups[at] ?? groups.at(-1) ?? '';
    const [begin = '', found = ''] = place.split(' ');
    return map({
      flags: { kind: 'set', items: flags.split(' ').map(simple) },
      begin_search: beginning(begin),
      find_keys: keysFrom(found),
    });
  });
}
