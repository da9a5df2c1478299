/**
 * Reads the source of a Lua script to tell how much data must be copied before it runs. In doubt the answer is the larger one.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { type CommandSource, commandsIn } from './script-commands.ts';
import type { WriteEffects } from './write-effect.ts';

/** `unseen`: the proxy has not seen the source. */
export type ScriptReach = 'named-keys' | 'database' | 'server' | 'unseen';

/** The commands that a script can call, or its reach if that does not depend on them. */
type Reading = 'named-keys' | 'server' | readonly CommandSource[];

/** Above this number of scripts, the proxy forgets the oldest one. */
const MAX_SCRIPTS = 10_000;
/** `redis.call('set', KEYS[1]` up to the end of the key. */
const PLAIN_CALL = /\b(?:redis|server)\.p?call\(\s*(['"])(\w+)\1\s*(?:,\s*KEYS\[\d+\]\s*)?(?=[,)])/g;
/** `redis.call('del', KEYS[1], KEYS[2])`, with no other arguments. */
const CALL_OF_KEYS = /\b(?:redis|server)\.p?call\(\s*(['"])(\w+)\1(?:\s*,\s*KEYS\[\d+\])+\s*\)/g;
const HARMLESS =
  /\b(?:redis|server)\.(?:error_reply|status_reply|sha1hex|register_function|log|LOG_\w+|setresp)\b/g;
/** A key that is only read: no assignment follows, also none to several variables. */
const READ_KEY = /#KEYS\b|\bKEYS\[\d+\](?![\w\s,.[\]]*=(?!=))/g;
const REACHES_SERVER = /\b(?:redis|server|KEYS|_G|[gs]etfenv|load|loadstring|raw[gs]et)\b/;

function takesOnlyKeys(name: string): boolean {
  const { keys, arity } = commandNamed(name) ?? {};
  return keys?.first === 1 && keys.step === 1 && (keys.last === -1 || arity === keys.last + 1);
}

export class ScriptReaches {
  readonly #effects: WriteEffects;
  /** By the SHA-1 of the source. */
  readonly #readings = new Map<string, Reading>();
  /** Whether the program has sent a library that can leave its database. It may be on its way to the server. */
  #hasFarLibrary = false;

  constructor(effects: WriteEffects) {
    this.#effects = effects;
  }

  /** Must be called with each SCRIPT and FUNCTION command. */
  learn(args: CommandArguments): void {
    const command = `${args[0]} ${args[1]}`.toLowerCase();
    const source = args.at(-1) ?? '';
    if (command === 'script load') this.#readingOf(source);
    if (command === 'function restore' || (command === 'function load' && !this.#isLocalLibrary(source)))
      this.#hasFarLibrary = true;
  }

  /** @param args a call of EVAL, EVALSHA or FCALL */
  of(args: CommandArguments): ScriptReach {
    const [name = '', script = '', keys = ''] = args;
    if (name.toLowerCase() === 'fcall') return 'unseen';
    const reading =
      name.toLowerCase() === 'eval' ? this.#readingOf(script) : this.#readings.get(script.toLowerCase());
    return reading === undefined ? 'unseen' : this.#reachOf(reading, args.slice(3 + Number(keys)));
  }

  /** @param libraries the sources of all function libraries of the server */
  ofFunctions(libraries: readonly string[]): ScriptReach {
    const isLocal = !this.#hasFarLibrary && libraries.every(source => this.#isLocalLibrary(source));
    return isLocal ? 'database' : 'server';
  }

  #isLocalLibrary(source: string): boolean {
    return this.#reachOf(this.#readingOf(source), []) !== 'server';
  }

  #reachOf(reading: Reading, argv: readonly string[]): ScriptReach {
    if (typeof reading === 'string') return reading;
    const names = reading.flatMap(source => (typeof source === 'string' ? source : (argv[source - 1] ?? [])));
    return names.every(name => this.#effects.staysInDatabase(name.toLowerCase())) ? 'database' : 'server';
  }

  #readingOf(source: string): Reading {
    const digest = createHash('sha1').update(source, 'latin1').digest('hex');
    const reading = this.#readings.get(digest) ?? this.#read(source);
    this.#readings.set(digest, reading);
    const [oldest = ''] = this.#readings.keys();
    if (this.#readings.size > MAX_SCRIPTS) this.#readings.delete(oldest);
    return reading;
  }

  #read(source: string): Reading {
    const rest = source
      .replace(CALL_OF_KEYS, (call, _quote, name: string) => (takesOnlyKeys(name) ? '()' : call))
      .replace(PLAIN_CALL, (call, _quote, name: string) =>
        this.#isPlain(call, name.toLowerCase()) ? '(' : call,
      )
      .replace(HARMLESS, '')
      .replace(READ_KEY, '');
    return REACHES_SERVER.test(rest) ? (commandsIn(source) ?? 'server') : 'named-keys';
  }

  #isPlain(call: string, name: string): boolean {
    if (!this.#effects.writesOnlyFirst(name)) return false;
    return call.includes('KEYS[') || this.#effects.of([name, 'key', '1'], 0) === null;
  }
}
