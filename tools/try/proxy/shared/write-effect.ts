/**
 * Tells which data a command can change.
 *
 * @module
 */
import { BLOCKING_COMMANDS, READ_COMMANDS } from '../../../../src/base/command-names.ts';
import type { CommandTable } from '../../../../src/cluster/gateway/gateway-command.ts';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import { isCommandWith } from '../../../../src/store/kv/command-facts.ts';
import { type Command, keysByUse } from '../../../../src/store/kv/execution/command.ts';

export interface Place {
  readonly database: number;
  /** With one character per byte. */
  readonly key: string;
}

/** The function libraries of a server are copied and restored together, like one key. */
export const FUNCTIONS: Place = { database: -1, key: 'functions' };

export type WriteEffect =
  | { readonly kind: 'keys'; readonly places: readonly Place[] }
  /** `databases` is null for all of them. */
  | { readonly kind: 'flush'; readonly databases: readonly number[] | null }
  | { readonly kind: 'swap'; readonly databases: readonly number[] }
  /** `places` are the keys that the call names. */
  | { readonly kind: 'script'; readonly places: readonly Place[] }
  /** Only the server knows the keys. `places` are those at fixed positions. `isOpaque`: the command may also write keys that it does not name. */
  | { readonly kind: 'unknown'; readonly places: readonly Place[]; readonly isOpaque?: boolean }
  /** The server ends or replaces all its data, at a time that nobody can foresee. */
  | { readonly kind: 'replace' };

/** What COMMAND says about a command that this project does not have. */
export interface ServerCommand {
  /** In lower case. After `rename-command`, this is the original name. */
  readonly name: string;
  readonly writes: boolean;
  readonly isOfModule: boolean;
  /** Whether the arguments decide where the keys are. */
  readonly hasMovableKeys: boolean;
  readonly firstKey: number;
  /** Negative: counted from the end. */
  readonly lastKey: number;
  readonly step: number;
}

const CHANGES_FUNCTIONS = /^(?:load|delete|flush|restore)$/i;
const DEBUG_WRITES =
  /^(?:reload|loadaof|flushall|populate|restart|crash-and-recover|segfault|panic|oom|assert)$/i;
/** Settings that decide whether keys are evicted, saved or restorable. */
const RISKY_SETTINGS =
  /^(?:maxmemory(?:-policy)?|save|appendonly|appendfsync|dir|dbfilename|proto-max-bulk-len|client-query-buffer-limit)$/i;
/** Commands that are missing from the table of this project, or that have another meaning there. */
const ASK_SERVER = /^(?:migrate|restore-asking)$/;
/**
 * Commands of the modules in Redis 8 that write only the keys that they name. Others write more: TS.ADD fills the series of compaction rules,
 * and FT.ADD creates a key for each word.
 */
const NAMES_ALL_KEYS = /^(?:(?:json|bf|cf|cms|topk|tdigest)\.|v(?:add|rem|setattr)$)/;

export class WriteEffects {
  readonly #table: CommandTable;
  /** All commands of the server, by their names in lower case. Null if the server has not listed them. */
  known: Map<string, ServerCommand> | null = null;

  constructor(table: CommandTable) {
    this.#table = table;
  }

  /** Returns null if the command changes no data. */
  of(args: CommandArguments, database: number): WriteEffect | null {
    const name = (args[0] ?? '').toLowerCase();
    const [, first = '', second = ''] = args;
    switch (name) {
      case 'flushdb':
        return { kind: 'flush', databases: [database] };
      case 'flushall':
        return { kind: 'flush', databases: null };
      case 'swapdb':
        return isNumber(first) && isNumber(second)
          ? { kind: 'swap', databases: [Number(first), Number(second)] }
          : null;
      case 'move':
        if (!isNumber(second)) return null;
        return { kind: 'keys', places: [database, Number(second)].map(at => ({ database: at, key: first })) };
      case 'copy':
        return { kind: 'keys', places: [{ database: destinationOf(args) ?? database, key: second }] };
      case 'function':
        return CHANGES_FUNCTIONS.test(first) ? { kind: 'keys', places: [FUNCTIONS] } : null;
      case 'script':
        return null;
      case 'config':
        return riskySetting(args) === null ? null : { kind: 'keys', places: [] };
      case 'replicaof':
      case 'slaveof':
        return first.toLowerCase() === 'no' ? null : { kind: 'replace' };
      case 'shutdown':
      case 'failover':
        return first.toLowerCase() === 'abort' ? null : { kind: 'replace' };
      case 'debug':
        return DEBUG_WRITES.test(first) ? { kind: 'replace' } : null;
      default:
        return this.#ofRow(name, args, database);
    }
  }

  /** Returns the names of the commands that only read keys, and answer at once. */
  reads(): ReadonlySet<string> {
    return new Set(READ_COMMANDS.filter(name => !BLOCKING_COMMANDS.includes(name)));
  }

  /** Whether a command with this name can write no other key than its first argument. */
  writesOnlyFirst(name: string): boolean {
    const entry = this.#table.find(name);
    if (entry?.kind !== 'store') return name === 'time' || name === 'publish';
    if (entry.command.access === 'read') return true;
    const effect = this.of([name, '1', '2', '3', '4', '5', '6'], 0);
    const isOneKey = effect?.kind === 'keys' && effect.places.map(({ key }) => key).join() === '1';
    return isOneKey && entry.command.keys?.others === undefined;
  }

  /** Whether a command with this name, in lower case, writes only in the database of its caller. An unknown name may be a renamed FLUSHALL. */
  staysInDatabase(name: string): boolean {
    if (isCommandWith(name, 'crosses-databases')) return false;
    return this.#table.find(name) !== undefined || name.includes('.') || this.known?.get(name)?.name === name;
  }

  #ofRow(name: string, args: CommandArguments, database: number): WriteEffect | null {
    const entry = ASK_SERVER.test(name) ? undefined : this.#table.find(name);
    if (entry === undefined) return this.#ofServer(name, args, database);
    if (entry.kind === 'once') return this.of(args.slice(3), database);
    if (entry.kind !== 'store' || entry.command.access !== 'write') return null;
    if (entry.command.script !== undefined)
      return { kind: 'script', places: placesOf(args.slice(3, 3 + Number(args[2])), database) };
    const { written = [] } = keysByUse(entry.command, args.slice(1));
    const keys = [...new Set([...written, ...storedKeys(entry.command, args)])];
    return keys.length === 0 ? null : { kind: 'keys', places: placesOf(keys, database) };
  }

  #ofServer(name: string, args: CommandArguments, database: number): WriteEffect | null {
    if (this.known === null) return { kind: 'unknown', places: [] };
    const row = this.known.get(`${name}|${args[1]?.toLowerCase()}`) ?? this.known.get(name);
    // The list lacks renamed commands, and those of a module that was loaded later.
    if (row === undefined) return { kind: 'unknown', places: [] };
    const original = row.name.split('|')[0] ?? name;
    if (original !== name && this.known.get(original)?.name === original)
      return this.of([original, ...args.slice(1)], database);
    if (!row.writes) return null;
    const last = row.lastKey < 0 ? args.length + row.lastKey : row.lastKey;
    const isKey = (at: number): boolean =>
      row.firstKey > 0 && at >= row.firstKey && at <= last && (at - row.firstKey) % row.step === 0;
    const places = placesOf(
      // With the option KEYS, MIGRATE has an empty word in the place of its key.
      args.filter((word, at) => isKey(at) && (word !== '' || name !== 'migrate')),
      database,
    );
    if (row.isOfModule && !NAMES_ALL_KEYS.test(name)) return { kind: 'unknown', places, isOpaque: true };
    return { kind: row.hasMovableKeys || row.firstKey === 0 ? 'unknown' : 'keys', places };
  }
}

export const placesOf = (keys: readonly string[], database: number): readonly Place[] =>
  keys.map(key => ({ database, key }));

/** Returns the name of a setting that the command changes and that can cost keys, or null. */
export function riskySetting([name, action, ...settings]: CommandArguments): string | null {
  if (`${name} ${action}`.toLowerCase() !== 'config set') return null;
  const endsEviction = (at: number): boolean =>
    /^maxmemory(?: 0|-policy noeviction)$/i.test(`${settings[at]} ${settings[at + 1]}`);
  return settings.find((word, at) => at % 2 === 0 && RISKY_SETTINGS.test(word) && !endsEviction(at)) ?? null;
}

const isNumber = (word: string): boolean => /^\d{1,9}$/.test(word);

/** The last `DB` option of COPY counts. */
function destinationOf(args: CommandArguments): number | null {
  const at = args.findLastIndex((word, place) => place > 2 && word.toLowerCase() === 'db');
  const number = at < 0 ? '' : (args[at + 1] ?? '');
  return isNumber(number) ? Number(number) : null;
}

/** SORT and GEORADIUS accept several STORE options and write to the last one. Each word that may be such a key counts. */
function storedKeys({ reading }: Command, args: CommandArguments): readonly string[] {
  if (reading === undefined) return [];
  return args.filter((_, at) => at > 2 && /^store(?:dist)?$/i.test(args[at - 1] ?? ''));
}
