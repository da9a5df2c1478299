/**
 * Matches Lua's string patterns as `lstrlib.c` does. Each attempt costs a step, so backtracking cannot run forever.
 *
 * @module
 */
import type { Machine } from './machine.ts';
import type { Value } from './value.ts';

const MAX_CAPTURES = 32;
const MAX_DEPTH = 200;
const MATCHER_STEPS = 10;
/** Special values in place of a capture's length: an unclosed capture and a position capture. */
const OPEN = -1;
const POSITION = -2;

const PERCENT = 37;
const ANCHOR = 94;
const DOLLAR = 36;

export class Matcher {
  readonly isAnchored: boolean;
  readonly #machine: Machine;
  readonly #text: string;
  readonly #pattern: string;
  #level = 0;
  readonly #starts: number[] = [];
  readonly #lengths: number[] = [];
  #depth = 0;

  /** @param mayAnchor false: a `^` at the start of the pattern is an ordinary character */
  constructor(machine: Machine, text: string, pattern: string, mayAnchor = true) {
    machine.takeSteps(MATCHER_STEPS);
    this.#machine = machine;
    this.#text = text;
    this.#pattern = pattern;
    this.isAnchored = mayAnchor && pattern.charCodeAt(0) === ANCHOR;
  }

  /** Matches only at `start`. Returns the end of the match, or −1. */
  matchAt(start: number): number {
    this.#level = 0;
    this.#depth = 0;
    return this.#match(start, this.isAnchored ? 1 : 0);
  }

  get captureCount(): number {
    return this.#level;
  }

  /** Returns a capture. In a pattern without captures, the whole match from `start` to `end` is the first capture. */
  capture(at: number, start: number, end: number): Value {
    if (at >= this.#level) {
      if (at === 0) return this.#text.slice(start, end);
      throw this.#machine.error('invalid capture index');
    }
    const length = this.#lengths[at] ?? OPEN;
    const from = this.#starts[at] ?? 0;
    if (length === OPEN) throw this.#machine.error('unfinished capture');
    return length === POSITION ? from + 1 : this.#text.slice(from, from + length);
  }

  /** Returns all captures, or the whole match if the pattern has none. */
  captures(start: number, end: number): Value[] {
    const count = this.#level === 0 ? 1 : this.#level;
    const values: Value[] = [];
    for (let at = 0; at < count; at++) values.push(this.capture(at, start, end));
    return values;
  }

  #match(start: number, from: number): number {
    if (++this.#depth > MAX_DEPTH) throw this.#machine.stackOverflow('pattern too complex');
    const end = this.#matchHere(start, from);
    this.#depth--;
    return end;
  }

  #matchHere(start: number, from: number): number {
    const pattern = this.#pattern;
    let s = start;
    let p = from;
    for (;;) {
      this.#machine.takeSteps(2);
      if (p >= pattern.length) return s;
      const code = pattern.charCodeAt(p);
      if (code === 40) {
        return pattern.charCodeAt(p + 1) === 41
          ? this.#startCapture(s, p + 2, POSITION)
          : this.#startCapture(s, p + 1, OPEN);
      }
      if (code === 41) return this.#endCapture(s, p + 1);
      if (code === DOLLAR && p + 1 === pattern.length) return s === this.#text.length ? s : -1;
      if (code === PERCENT) {
        const next = pattern.charCodeAt(p + 1);
        if (next === 98) {
          s = this.#matchBalance(s, p + 2);
          if (s < 0) return -1;
          p += 4;
          continue;
        }
        if (next === 102) {
          p += 2;
          if (pattern.charCodeAt(p) !== 91) throw this.#machine.error("missing '[' after '%f' in pattern");
          const classEnd = this.#classEnd(p);
          const before = s === 0 ? 0 : this.#text.charCodeAt(s - 1);
          const here = s < this.#text.length ? this.#text.charCodeAt(s) : 0;
          if (this.#isInSet(before, p, classEnd - 1) || !this.#isInSet(here, p, classEnd - 1)) return -1;
          p = classEnd;
          continue;
        }
        if (next >= 48 && next <= 57) {
          s = this.#matchBack(s, next);
          if (s < 0) return -1;
          p += 2;
          continue;
        }
      }
      const classEnd = this.#classEnd(p);
      const suffix = pattern.charCodeAt(classEnd);
      if (suffix === 63) {
        if (this.#isSingleMatch(s, p, classEnd)) {
          const found = this.#match(s + 1, classEnd + 1);
          if (found >= 0) return found;
        }
        p = classEnd + 1;
        continue;
      }
      if (suffix === 42) return this.#expandGreedy(s, p, classEnd);
      if (suffix === 43)
        return this.#isSingleMatch(s, p, classEnd) ? this.#expandGreedy(s + 1, p, classEnd) : -1;
      if (suffix === 45) return this.#expandLazy(s, p, classEnd);
      if (!this.#isSingleMatch(s, p, classEnd)) return -1;
      s++;
      p = classEnd;
    }
  }

  /** Returns the end of the single character class at `p`. */
  #classEnd(p: number): number {
    const pattern = this.#pattern;
    const code = pattern.charCodeAt(p);
    if (code === PERCENT) {
      if (p + 1 >= pattern.length) throw this.#machine.error("malformed pattern (ends with '%')");
      return p + 2;
    }
    if (code !== 91) return p + 1;
    let at = p + 1;
    if (pattern.charCodeAt(at) === ANCHOR) at++;
    do {
      if (at >= pattern.length) {
        this.#machine.chargeSteps((at - p) >>> 4);
        throw this.#machine.error("malformed pattern (missing ']')");
      }
      if (pattern.charCodeAt(at++) === PERCENT && at < pattern.length) at++;
    } while (pattern.charCodeAt(at) !== 93);
    this.#machine.chargeSteps((at - p) >>> 4);
    return at + 1;
  }

  #isSingleMatch(s: number, p: number, classEnd: number): boolean {
    if (s >= this.#text.length) return false;
    const code = this.#text.charCodeAt(s);
    const pattern = this.#pattern.charCodeAt(p);
    if (pattern === 46) return true;
    if (pattern === PERCENT) return isInClass(code, this.#pattern.charCodeAt(p + 1));
    return pattern === 91 ? this.#isInSet(code, p, classEnd - 1) : pattern === code;
  }

  /** `p` is the position of `[`, and `end` is the position of its `]`. */
  #isInSet(code: number, p: number, end: number): boolean {
    const pattern = this.#pattern;
    this.#machine.chargeSteps((end - p) >>> 4);
    let at = p + 1;
    const isNegated = pattern.charCodeAt(at) === ANCHOR;
    if (isNegated) at++;
    for (; at < end; at++) {
      const here = pattern.charCodeAt(at);
      if (here === PERCENT) {
        at++;
        if (isInClass(code, pattern.charCodeAt(at))) return !isNegated;
      } else if (pattern.charCodeAt(at + 1) === 45 && at + 2 < end) {
        if (here <= code && code <= pattern.charCodeAt(at + 2)) return !isNegated;
        at += 2;
      } else if (here === code) {
        return !isNegated;
      }
    }
    return isNegated;
  }

  #matchBalance(s: number, p: number): number {
    if (p + 1 >= this.#pattern.length) throw this.#machine.error('unbalanced pattern');
    const text = this.#text;
    const open = this.#pattern.charCodeAt(p);
    const close = this.#pattern.charCodeAt(p + 1);
    if (text.charCodeAt(s) !== open) return -1;
    let depth = 1;
    for (let at = s + 1; at < text.length; at++) {
      this.#machine.takeSteps(1);
      const code = text.charCodeAt(at);
      if (code === close) {
        if (--depth === 0) return at + 1;
      } else if (code === open) {
        depth++;
      }
    }
    return -1;
  }

  #expandGreedy(s: number, p: number, classEnd: number): number {
    let count = 0;
    while (this.#isSingleMatch(s + count, p, classEnd)) count++;
    this.#machine.takeSteps(count >>> 1);
    for (; count >= 0; count--) {
      const found = this.#match(s + count, classEnd + 1);
      if (found >= 0) return found;
    }
    return -1;
  }

  #expandLazy(s: number, p: number, classEnd: number): number {
    for (let at = s; ; at++) {
      const found = this.#match(at, classEnd + 1);
      if (found >= 0) return found;
      if (!this.#isSingleMatch(at, p, classEnd)) return -1;
    }
  }

  #startCapture(s: number, p: number, what: number): number {
    if (this.#level >= MAX_CAPTURES) throw this.#machine.error('too many captures');
    this.#starts[this.#level] = s;
    this.#lengths[this.#level] = what;
    this.#level++;
    const found = this.#match(s, p);
    if (found < 0) this.#level--;
    return found;
  }

  #endCapture(s: number, p: number): number {
    let at = this.#level - 1;
    while (at >= 0 && this.#lengths[at] !== OPEN) at--;
    if (at < 0) throw this.#machine.error('invalid pattern capture');
    this.#lengths[at] = s - (this.#starts[at] ?? 0);
    const found = this.#match(s, p);
    if (found < 0) this.#lengths[at] = OPEN;
    return found;
  }

  #matchBack(s: number, digit: number): number {
    const at = digit - 49;
    const length = this.#lengths[at] ?? OPEN;
    if (at < 0 || at >= this.#level || length === OPEN) throw this.#machine.error('invalid capture index');
    const start = this.#starts[at] ?? 0;
    const captured = this.#text.slice(start, start + Math.max(length, 0));
    this.#machine.takeSteps(captured.length >>> 3);
    return this.#text.startsWith(captured, s) ? s + captured.length : -1;
  }
}

/** Whether the pattern contains special characters, so that it does not simply match itself. */
export function hasSpecials(pattern: string): boolean {
  return /[\^$*+?.([%-]/.test(pattern);
}

/** Tests the class `%letter`. A capital letter negates the class. A character that is not a class matches itself. */
function isInClass(code: number, letter: number): boolean {
  const answer = isOfKind(code, letter | 32);
  if (answer === null) return letter === code;
  return (letter & 32) === 0 ? !answer : answer;
}

function isOfKind(code: number, letter: number): boolean | null {
  switch (letter) {
    case 97:
      return isLetter(code);
    case 99:
      return code < 32 || code === 127;
    case 100:
      return isDigit(code);
    case 108:
      return code >= 97 && code <= 122;
    case 112:
      return code > 32 && code < 127 && !isLetter(code) && !isDigit(code);
    case 115:
      return code === 32 || (code >= 9 && code <= 13);
    case 117:
      return code >= 65 && code <= 90;
    case 119:
      return isLetter(code) || isDigit(code);
    case 120:
      return isDigit(code) || ((code | 32) >= 97 && (code | 32) <= 102);
    case 122:
      return code === 0;
    default:
      return null;
  }
}

function isLetter(code: number): boolean {
  const lower = code | 32;
  return lower >= 97 && lower <= 122;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}
