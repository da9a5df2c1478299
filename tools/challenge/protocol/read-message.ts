/**
 * Reads one line of a program's standard output as a message.
 *
 * @module
 */
import { shorten } from '../../../src/base/text/shorten.ts';
import type { Json, Message, RpcBody } from './message.ts';

/** The message, or the problem in the form `expected …, found …`. */
export type ReadLine =
  { readonly ok: true; readonly message: Message } | { readonly ok: false; readonly problem: string };

export function readMessage(line: string): ReadLine {
  let value: unknown;
  if (line.trim() === '') return { ok: false, problem: EMPTY_LINE };
  // Fast check, because a program may print thousands of log lines here.
  if (!/^\s*\{/.test(line)) return wrong(ONE_LINE, line);
  try {
    value = JSON.parse(line);
  } catch {
    return joinedMessages(line) ?? wrong(ONE_LINE, line);
  }
  if (!isObject(value)) return wrong(ONE_LINE, line);
  for (const field of ['src', 'dest'] as const) {
    if (typeof value[field] !== 'string') return wrong(`${field} to be the name of a node`, line);
  }
  if (value.body === undefined) return wrong('a body', line);
  return { ok: true, message: value as unknown as Message };
}

const EMPTY_LINE =
  'expected a message, found an empty line: print one line break after each message, and print under a lock if several threads print';
const ONE_LINE = 'a message as one line of JSON (all other output belongs on standard error)';

/** Returns whether the body is a request or a reply, which both have a type. */
export const isRpcBody = (body: Json | undefined): body is RpcBody =>
  isObject(body) && typeof body.type === 'string';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const MAX_SHOWN = 120;

/** How programs print a message that they did not convert to one line of JSON, and what helps. */
const UNCONVERTED: readonly (readonly [RegExp, string])[] = [
  [/^\s*\{\s*$/, 'print it without line breaks and indentation'],
  [/^\s*\{\s*'/, 'json.dumps makes it JSON'],
  [/^\s*\{\s*\w+: /, 'JSON.stringify makes it JSON'],
  [/^\s*\{\s*(?::\w+|"\w+")\s*=>/, 'JSON.generate makes it JSON'],
  [/^\s*&?(?:map\[|\{n\d+ )/, 'json.Marshal makes it JSON'],
];

/** The end of one object, and the beginning of the next message. */
const JOINT = /\}\s*\{\s*"(?:src|dest|body|id)"/;
const SHOWN_AROUND_JOINT = 30;

/** `print` writes a text and its line break in two steps, and another thread can print between them. */
function joinedMessages(line: string): ReadLine | null {
  const at = line.search(JOINT);
  if (at === -1) return null;
  const joint = shown(line.slice(Math.max(0, at - SHOWN_AROUND_JOINT)), 2 * SHOWN_AROUND_JOINT);
  const cure = 'end each message with a line break, and print under a lock if several threads print';
  return {
    ok: false,
    problem: `expected one message on each line, found two messages on one line (…${joint}): ${cure}`,
  };
}

function wrong(expected: string, line: string): ReadLine {
  const [, cure] = UNCONVERTED.find(([pattern]) => pattern.test(line)) ?? [];
  const advice = cure === undefined ? '' : `: ${cure}`;
  return { ok: false, problem: `expected ${expected}, found ${shown(line)}${advice}` };
}

/** Shortens a line from another program and removes control characters, which a terminal could interpret. */
export function shown(line: string, max = MAX_SHOWN): string {
  const text = line.slice(0, max + 1).replace(/\p{Cc}/gu, ' ');
  if (text.trim() === '') return 'an empty line';
  return shorten(text, max);
}
