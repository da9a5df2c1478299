/**
 * Converts replies of commands to Lua values, and return values of scripts to replies.
 *
 * @module
 */

import { replaceCharged } from '../../lua/long-texts.ts';
import type { Machine } from '../../lua/machine.ts';
import type { Value } from '../../lua/value.ts';
import { LuaTable } from '../../lua/value.ts';
import { ownText } from '../bytes/latin1.ts';
import { doubleFormatAt } from '../double-format.ts';
import { limitError } from '../replies/limit-errors.ts';
import {
  error,
  isArrayReply,
  LIST_BYTES,
  pairsOf,
  type Reply,
  simple,
  type TaggedReply,
} from '../replies/reply.ts';

export type Protocol = 2 | 3;

export interface Script {
  readonly machine: Machine;
  /** Protocol version that the script has selected with `redis.setresp`. */
  readonly protocol: Protocol;
}

/** Maximum nesting depth of tables in a reply. */
const MAX_DEPTH = 1000;
const TOO_DEEP = limitError('ERR reached lua stack limit');
const SMALLEST_INTEGER = -(2n ** 63n);

/** What decides the form in which a script sees a reply. */
interface ReplyView {
  readonly protocol: Protocol;
  readonly level: number;
}

export function toLua(reply: Reply, view: ReplyView): Value {
  if (typeof reply === 'string' || typeof reply === 'number') return reply;
  if (typeof reply === 'bigint') return Number(reply);
  if (reply === null) return view.protocol === 2 ? false : undefined;
  if (isArrayReply(reply)) return new LuaTable(reply.map(item => toLua(item, view)));
  return taggedToLua(reply, view);
}

function taggedToLua(reply: TaggedReply, view: ReplyView): Value {
  const { protocol } = view;
  switch (reply.kind) {
    case 'simple':
      return tableOf('ok', reply.text);
    case 'error':
      return tableOf('err', reply.text);
    case 'null-array':
      return protocol === 2 ? false : undefined;
    case 'boolean':
      return protocol === 2 ? Number(reply.value) : reply.value;
    case 'double':
      return protocol === 2 ? doubleFormatAt(view.level)(reply.value) : tableOf('double', reply.value);
    case 'decimal':
      return protocol === 2 ? reply.text : tableOf('double', Number(reply.text));
    case 'verbatim': {
      if (protocol === 2) return reply.text;
      const parts = tableOf('string', reply.text);
      parts.set('format', reply.format);
      return tableOf('verbatim_string', parts);
    }
    case 'pairs':
    case 'named':
      if (reply.kind === 'named' && protocol === 3) return toLua({ kind: 'map', items: reply.items }, view);
      return toLua(reply.kind === 'pairs' && protocol === 2 ? reply.items : pairsOf(reply.items), view);
    case 'map':
    case 'set': {
      if (protocol === 2) return new LuaTable(reply.items.map(item => toLua(item, view)));
      const inner = new LuaTable();
      const stride = reply.kind === 'map' ? 2 : 1;
      for (let at = 0; at < reply.items.length; at += stride) {
        const key = toLua(reply.items[at] ?? null, view);
        if (key !== undefined) inner.set(key, stride === 1 ? true : toLua(reply.items[at + 1] ?? null, view));
      }
      return tableOf(reply.kind, inner);
    }
  }
}

export function tableOf(key: string, value: Value): LuaTable {
  const table = new LuaTable();
  table.set(key, value);
  return table;
}

/** A table that contains itself results in the same error as in Redis. */
export function toReply(value: Value, script: Script): Reply {
  try {
    return converted(value, script, 0);
  } catch (problem) {
    if (problem === TOO_DEEP) return TOO_DEEP;
    throw problem;
  }
}

function converted(value: Value, script: Script, depth: number): Reply {
  script.machine.takeSteps(1);
  script.machine.chargeFlattening(value);
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return integerOf(value);
  if (typeof value === 'boolean') {
    if (script.protocol === 3) return { kind: 'boolean', value };
    return value ? 1 : null;
  }
  if (!(value instanceof LuaTable)) return null;
  if (depth > MAX_DEPTH) throw TOO_DEEP;
  // A table can hold the same table many times, and the reply has a copy for each time.
  script.machine.chargeBytes(LIST_BYTES);
  return taggedReply(value, script, depth) ?? arrayReply(value, script, depth);
}

/** Converts a table with a special field, such as `{ok = …}`. */
function taggedReply(table: LuaTable, script: Script, depth: number): Reply | undefined {
  const text = (name: string): string | undefined => {
    const value = table.get(name);
    script.machine.chargeFlattening(value);
    return typeof value === 'string' ? value : undefined;
  };
  const failure = text('err');
  if (failure !== undefined) return error(oneLine(failure, script));
  const status = text('ok');
  if (status !== undefined) return simple(oneLine(status, script));
  const double = table.get('double');
  if (typeof double === 'number') return { kind: 'double', value: double };
  const number = text('big_number');
  if (number !== undefined) return number;
  const verbatim = table.get('verbatim_string');
  if (verbatim instanceof LuaTable) {
    const [format, string] = [verbatim.get('format'), verbatim.get('string')];
    if (typeof format === 'string' && typeof string === 'string') {
      script.machine.chargeFlattening(format);
      script.machine.chargeFlattening(string);
      return { kind: 'verbatim', format: format.slice(0, 3).padEnd(3), text: string };
    }
  }
  const map = table.get('map');
  if (map instanceof LuaTable) return { kind: 'map', items: fieldsOf(map, script, depth, true) };
  const set = table.get('set');
  if (set instanceof LuaTable) return { kind: 'set', items: fieldsOf(set, script, depth, false) };
  return undefined;
}

function oneLine(text: string, { machine }: Script): string {
  machine.chargeBytes(text.length);
  return replaceCharged(machine, text, /[\r\n]/g, () => ' ');
}

function fieldsOf(table: LuaTable, script: Script, depth: number, withValues: boolean): Reply[] {
  script.machine.chargeSteps(table.placeCount >>> 4);
  const items: Reply[] = [];
  for (let place = 0; place < table.placeCount; place++) {
    const value = table.valueAt(place);
    if (value === undefined) continue;
    items.push(converted(table.keyAt(place), script, depth + 1));
    if (withValues) items.push(converted(value, script, depth + 1));
  }
  return items;
}

/** Fast path for texts at the start of the array, because large results consist almost entirely of texts. */
function textsAtStart({ array }: LuaTable, { machine }: Script): Reply[] {
  let count = 0;
  while (typeof array[count] === 'string') machine.chargeFlattening(array[count++]);
  return array.slice(0, count) as string[];
}

/** Converts the array up to the first nil. */
function arrayReply(table: LuaTable, script: Script, depth: number): Reply {
  const items = textsAtStart(table, script);
  script.machine.takeSteps(items.length);
  const texts = items.length;
  for (let at = texts + 1; ; at++) {
    const value = table.get(at);
    // An array that has grown reserves memory for more items. Its copy does not.
    if (value === undefined) return items.length === texts ? items : items.slice();
    items.push(converted(value, script, depth + 1));
  }
}

/** Rounds towards zero. A number outside of 64 bits becomes the smallest integer, as on x86. */
function integerOf(value: number): number | bigint {
  if (Number.isSafeInteger(value)) return value + 0;
  if (!(Math.abs(value) < 2 ** 63)) return SMALLEST_INTEGER;
  const whole = Math.trunc(value) + 0;
  return Number.isSafeInteger(whole) ? whole : BigInt(whole);
}

/** Returns an equal reply whose texts keep no longer strings alive. */
export function ownReply(reply: Reply): Reply {
  if (typeof reply === 'string') return ownText(reply);
  if (typeof reply !== 'object' || reply === null) return reply;
  if (isArrayReply(reply)) return reply.map(ownReply);
  if ('items' in reply) return { ...reply, items: reply.items.map(ownReply) };
  return 'text' in reply ? { ...reply, text: ownText(reply.text) } : reply;
}
