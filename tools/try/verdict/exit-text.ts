/**
 * Describes how a program ended, and quotes the last error that it printed. No text of the program excuses a failure.
 *
 * @module
 */
import type { RunEnd } from './run.ts';

/** Printed by Node.js if an event emitter emits `error` without a listener. */
const UNHANDLED_ERROR = /Unhandled 'error' event/;
/** Matches an error that Node.js, Python or another runtime prints at the start of a line, or pytest after `E`. */
const ERROR = /^(?:E )?\s*(?:\[?(?:Uncaught )?)((?:[\w$.]+\.)?(?:[A-Z][\w$]*)?(?:Error|Exception)\b[^\n]*)/gm;
const LONGEST = 160;

export function lastErrorIn(output: string): string | undefined {
  const [line, error] = [...output.matchAll(ERROR)].at(-1) ?? [];
  // Node.js prints an error without a stack in brackets. A colon announces details in further lines.
  const text = line?.trimStart().startsWith('[') ? error?.trim().replace(/\]$/, '') : error?.trim();
  return text?.replace(/[.:]+$/, '').slice(0, LONGEST);
}

export function exitText({ how, exitCode, elapsedMs, output, text }: RunEnd): string {
  if (text !== undefined) return text;
  if (how === 'limit')
    return `the program did not finish within ${Math.floor(elapsedMs / 1000)} s, and was stopped`;
  const ended = `the program ended with exit status ${exitCode}`;
  const error = lastErrorIn(output);
  const named = error === undefined ? '' : `: ${error}`;
  if (UNHANDLED_ERROR.test(output)) {
    return `${ended}, because the program does not handle the event “error” of its client; add client.on('error', …)${named}`;
  }
  return `${ended}${named}`;
}
