/**
 * Creates recordings by hand. Each line is a call, in the order of their start.
 *
 * @module
 */

import type {
  CallOutcome,
  RecordedCall,
  RecordedEvent,
} from '../../../../../src/contract/calls/recorded-call.ts';
import { recordedReply } from '../../../../../src/contract/calls/recorded-reply.ts';
import { recordedReplyText } from '../../../../../src/contract/calls/reply-text.ts';
import { error, OK, type Reply, simple } from '../../../../../src/store/kv/replies/reply.ts';

interface Details {
  readonly connection?: number;
  readonly node?: number;
  readonly outcome?: CallOutcome;
  readonly fault?: number;
  /** The reply that the client received; null if there was none. */
  readonly told?: string | null;
  /** The same as a value, instead of `told`. */
  readonly reply?: Reply;
  readonly tookMs?: number;
  /** Whether the command is in the same log entry as the previous one. */
  readonly sharesEntry?: true;
}

/** Start time of the recording. */
export const BEGAN_AT_MS = 1_700_000_000_000;

/** Tests write replies as redis-cli prints them. */
function replyWritten(text: string): Reply {
  if (text.startsWith('(error) ')) return error(text.slice('(error) '.length));
  if (text.startsWith('(double) ')) return { kind: 'decimal', text: text.slice('(double) '.length) };
  if (!/^[("[]/.test(text)) return simple(text);
  const json = text.replace(/"(?:[^"\\]|\\.)*"|\(nil\)|\(integer\) |\bOK\b/g, part =>
    part === '(nil)' ? 'null' : part === '(integer) ' ? '' : part === 'OK' ? JSON.stringify(OK) : part,
  );
  return JSON.parse(json) as Reply;
}

export class Recording {
  /** A new array after each event, because the judge remembers what it has computed from an array. */
  events: RecordedEvent[] = [];
  #index = 0;

  /** Adds a call. `line` contains words without quotes. The client receives `OK` after a millisecond unless `details` say otherwise. */
  call(atMs: number, line: string, details: Details = {}): this {
    const { connection = 1, node = 0, outcome = 'done', fault = null, told = 'OK', tookMs = 1 } = details;
    const args = line.split(' ');
    const reply =
      told === null ? null : recordedReply(details.reply === undefined ? replyWritten(told) : details.reply);
    const call: RecordedCall = {
      kind: 'call',
      atMs: BEGAN_AT_MS + atMs,
      node,
      connection,
      clientName: '',
      user: 'default',
      database: 0,
      args,
      lengths: args.map(({ length }) => length),
      outcome,
      reply,
      told: reply === null ? null : recordedReplyText(reply),
      toldAtMs: told === null ? null : BEGAN_AT_MS + atMs + tookMs,
      fault,
      ...(outcome === 'done' ? { index: details.sharesEntry ? this.#index : ++this.#index } : {}),
    };
    this.events = [...this.events, call];
    return this;
  }

  /** Adds a call that was executed but whose client received no reply. */
  lost(atMs: number, line: string, details: Details = {}): this {
    return this.call(atMs, line, { told: null, fault: 7, ...details });
  }

  /** Gives each call so far a source line, as a hook does. */
  withLines(): this {
    this.events = this.events.map(event =>
      event.kind === 'call' ? { ...event, source: `app.js:${event.args[0]?.length}` } : event,
    );
    return this;
  }

  opened(atMs: number, connection: number): this {
    const address = `127.0.0.1:${40_000 + connection}`;
    const about = { clientName: '', user: 'default', node: 0, address };
    this.events = [...this.events, { kind: 'opened', atMs: BEGAN_AT_MS + atMs, connection, ...about }];
    return this;
  }

  closed(atMs: number, connection: number, by: 'client' | 'fault' = 'fault'): this {
    const address = `127.0.0.1:${40_000 + connection}`;
    const about = { clientName: '', user: 'default', node: 0, address, by };
    this.events = [...this.events, { kind: 'closed', atMs: BEGAN_AT_MS + atMs, connection, ...about }];
    return this;
  }
}
