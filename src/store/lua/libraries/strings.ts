/**
 * The `string` library.
 *
 * @module
 */
import type { Args, ArgumentReader } from '../arguments.ts';
import { format } from '../format.ts';
import { replaceCharged } from '../long-texts.ts';
import { isTrue, toText, typeName } from '../operations.ts';
import { hasSpecials, Matcher } from '../pattern.ts';
import { first, LuaFunction, LuaTable, NOTHING, type Result, type Value } from '../value.ts';
import { libraryOf } from './library.ts';

/** Memory of the function that `gmatch` returns. */
const ITERATOR_BYTES = 256;
const EXPANSION_STEPS = 3;
/** Memory of a long substring, which the engine keeps as a reference to the whole string. */
const SLICE_BYTES = 64;

export function stringLibrary(reader: ArgumentReader): LuaTable {
  const { operations } = reader;
  const { machine } = operations;

  const findPlain = (text: string, pattern: string, start: number): number => {
    // The engine skips ahead only by the last 250 characters of a pattern, and may compare the others at each position.
    const rate = machine.isLegacy ? 1 : 1 + (pattern.length >>> 8);
    if (!machine.isRevised) {
      machine.takeSteps(rate * (text.length >>> 5));
      return text.indexOf(pattern, start);
    }
    // Search only as far as the program can pay.
    const end = start + 32 * (Math.floor(machine.stepsLeft / rate) + 1);
    const at = text.slice(0, end).indexOf(pattern, start);
    machine.takeSteps(rate * (((at < 0 ? text.length : at + pattern.length) - start) >>> 5));
    return at;
  };

  /** Implements `find` and `match`. */
  const search = (args: Args, isFind: boolean): Result => {
    const text = reader.text(args, 0);
    const pattern = reader.text(args, 1);
    const start = Math.min(
      Math.max(offset(reader.optionalInteger(args, 2, 1), text.length) - 1, 0),
      text.length,
    );
    machine.chargeRead(pattern);
    if (isFind && (isTrue(args[3]) || !hasSpecials(pattern))) {
      const at = findPlain(text, pattern, start);
      return at < 0 ? undefined : [at + 1, at + pattern.length];
    }
    const matcher = new Matcher(machine, text, pattern);
    for (let at = start; at <= text.length; at++) {
      const end = matcher.matchAt(at);
      if (end >= 0) {
        if (!isFind) return matcher.captures(at, end);
        return [at + 1, end, ...(matcher.captureCount === 0 ? NOTHING : matcher.captures(at, end))];
      }
      if (matcher.isAnchored) break;
    }
    return undefined;
  };

  const gmatch = (args: Args): LuaFunction => {
    const text = reader.text(args, 0);
    const pattern = reader.text(args, 1);
    const matcher = new Matcher(machine, text, pattern, !machine.isRevised);
    machine.chargeBytes(ITERATOR_BYTES);
    let from = 0;
    return new LuaFunction(() => {
      for (let at = from; at <= text.length; at++) {
        const end = matcher.matchAt(at);
        if (end < 0) continue;
        from = end === at ? end + 1 : end;
        return matcher.captures(at, end);
      }
      return machine.isRevised ? NOTHING : undefined;
    });
  };

  /** Returns the text with which `gsub` replaces a match. */
  const replacement = (matcher: Matcher, by: Value, start: number, end: number, text: string): string => {
    const whole = text.slice(start, end);
    let found: Value;
    if (by instanceof LuaTable) found = operations.index(by, matcher.capture(0, start, end), null);
    else if (by instanceof LuaFunction) found = first(operations.callBack(by, matcher.captures(start, end)));
    else return expand(matcher, operations.toText(by) ?? '', start, end, whole);
    if (!isTrue(found)) return whole;
    const shown = operations.toText(found);
    if (shown === undefined) throw machine.error(`invalid replacement value (a ${typeName(found)})`);
    return shown;
  };

  const expand = (matcher: Matcher, template: string, start: number, end: number, whole: string): string => {
    if (!template.includes('%')) return template;
    machine.chargeSteps(template.length >>> 3);
    machine.surcharge(EXPANSION_STEPS + (template.length >>> 1));
    let length = template.length;
    const expanded = template.replace(/%([\s\S]?)/g, (match, char: string) => {
      let piece = char;
      if (char === '0') piece = whole;
      else if (/\d/.test(char)) piece = toText(matcher.capture(Number(char) - 1, start, end)) ?? '';
      length += piece.length - match.length;
      // Do not build a text that the program cannot pay for.
      return length > machine.bytes + template.length ? '' : piece;
    });
    if (expanded.length < length) machine.takeBytes(length);
    return expanded;
  };

  const gsub = (args: Args): Result => {
    const text = reader.text(args, 0);
    const pattern = reader.text(args, 1);
    const by = args[2];
    machine.chargeFlattening(by);
    const isUsable = toText(by) !== undefined || by instanceof LuaTable || by instanceof LuaFunction;
    if (!isUsable) throw reader.error(2, 'string/function/table expected');
    const limit = reader.optionalInteger(args, 3, text.length + 1);
    const matcher = new Matcher(machine, text, pattern);
    const pieces: string[] = [];
    let count = 0;
    let at = 0;
    while (count < limit) {
      const end = matcher.matchAt(at);
      if (end >= 0) {
        count++;
        const piece = replacement(matcher, by, at, end, text);
        machine.takeText(piece.length);
        pieces.push(piece);
      }
      if (end > at) at = end;
      else if (at < text.length) pieces.push(text.charAt(at++));
      else break;
      if (matcher.isAnchored) break;
    }
    pieces.push(text.slice(at));
    machine.takeText(text.length);
    return [pieces.join(''), count];
  };

  /** The engine would also change letters beyond ASCII, which C leaves alone. */
  const changeCase = (text: string, letters: RegExp, change: (text: string) => string): string => {
    machine.takeText(text.length);
    if (machine.isRevised && !/[\x80-\xff]/.test(text)) return change(text);
    return replaceCharged(machine, text, letters, change);
  };

  return libraryOf({
    byte: args => {
      const text = reader.text(args, 0);
      const from = offset(reader.optionalInteger(args, 1, 1), text.length);
      const start = Math.max(from, 1);
      const end = Math.min(offset(reader.optionalInteger(args, 2, from), text.length), text.length);
      if (start > end) return NOTHING;
      if (end - start >= 8000) throw machine.error('string slice too long');
      machine.chargeSteps((end - start) >>> 2);
      const codes: Value[] = [];
      for (let at = start - 1; at < end; at++) codes.push(text.charCodeAt(at));
      return codes;
    },
    char: args => {
      const codes = args.map((_, at) => {
        const code = reader.integer(args, at);
        if (code < 0 || code > 255) throw reader.error(at, 'invalid value');
        return code;
      });
      machine.takeText(codes.length);
      return Buffer.from(codes).toString('latin1');
    },
    dump: () => {
      throw machine.error('unable to dump given function');
    },
    find: args => search(args, true),
    format: args => format(reader, args),
    gfind: gmatch,
    gmatch,
    gsub,
    len: args => (typeof args[0] === 'string' ? args[0] : reader.text(args, 0)).length,
    lower: args => changeCase(reader.text(args, 0), /[A-Z]+/g, text => text.toLowerCase()),
    match: args => search(args, false),
    rep: args => {
      const text = reader.text(args, 0);
      const count = Math.max(reader.integer(args, 1), 0);
      machine.takeText(text.length * count);
      return text.repeat(count);
    },
    reverse: args => {
      const text = reader.text(args, 0);
      machine.takeSteps(text.length >>> 3);
      machine.takeText(text.length);
      return Buffer.from(text, 'latin1').reverse().toString('latin1');
    },
    sub: args => {
      const text = reader.text(args, 0);
      const start = Math.max(offset(reader.integer(args, 1), text.length), 1);
      const end = Math.min(offset(reader.optionalInteger(args, 2, -1), text.length), text.length);
      if (start > end) return '';
      const bytes = end - start + 25;
      machine.takeBytes(machine.isRevised ? Math.min(bytes, SLICE_BYTES) : bytes);
      return text.slice(start - 1, end);
    },
    upper: args => changeCase(reader.text(args, 0), /[a-z]+/g, text => text.toUpperCase()),
  });
}

/** Converts a negative position, which counts from the end. */
function offset(position: number, length: number): number {
  if (position >= 0) return position;
  return Math.max(position + length + 1, 0);
}
