/**
 * Reports protocol violations of a program. Each kind is reported at once and then only from time to time. Otherwise an error that occurs a
 * thousand times a second would hide everything else.
 *
 * @module
 */
import type { Message } from './message.ts';
import { isRpcBody } from './read-message.ts';

const INTERVAL_MS = 5_000;
const REMEMBERED_IDS = 10_000;

export type ProtocolErrorCode =
  /** A line that is no valid message, or names an unknown sender or receiver. Maelstrom stops reading a node at such a line. */
  | 'invalid-message'
  /** A valid message that breaks another rule of the protocol, such as a second reply. */
  | 'protocol'
  /** More lines than are read, or thousands of errors. */
  | 'flood';

export interface ProtocolError {
  readonly code: ProtocolErrorCode;
  readonly text: string;
}

/** Number of errors of one kind between two reports that counts as a flood. */
const MANY_ERRORS = 1_000;

interface Reported {
  atMs: number;
  since: number;
}

/** Checks one process of a node, from its start to its end. */
export class ProtocolErrorLog {
  readonly #report: (mistake: ProtocolError) => void;
  readonly #reported = new Map<string, Reported>();
  /** The newest messages with an id: their type and receiver by id. */
  readonly #sent = new Map<number, string>();
  #hasReportedIds = false;
  /** Number of lines on standard output so far. */
  lines = 0;
  /** The first error as it was reported. Null if there was none. */
  firstProtocolError: string | null = null;
  /** The last message that had a type, for example `init_ok for n0`. */
  lastSent: string | null = null;

  constructor(report: (mistake: ProtocolError) => void) {
    this.#report = report;
  }

  /** Reports an error. `text` begins with `expected`, or describes the behaviour. Errors that begin with the same words are of one kind. */
  mistake(text: string, code: ProtocolErrorCode = 'protocol'): void {
    const kind = text.slice(0, 24);
    const nowMs = performance.now();
    const reported = this.#reported.get(kind);
    if (reported !== undefined && nowMs - reported.atMs < INTERVAL_MS) {
      reported.since++;
      return;
    }
    const others =
      reported === undefined || reported.since === 0 ? '' : ` (and ${reported.since} more like this)`;
    this.#reported.set(kind, { atMs: nowMs, since: 0 });
    const line = `line ${this.lines}: ${text}${others}`;
    this.firstProtocolError ??= line;
    this.#report({ code: (reported?.since ?? 0) >= MANY_ERRORS ? 'flood' : code, text: line });
  }

  /** Checks the id of a message. Sending the same message again is not an error, because messages get lost. */
  see({ dest, body }: Message): void {
    if (!isRpcBody(body)) return;
    const what = `${body.type} for ${dest}`;
    this.lastSent = what;
    if (typeof body.msg_id !== 'number') return;
    const id = body.msg_id;
    const before = this.#sent.get(id);
    if (before !== undefined && before !== what && !this.#hasReportedIds) {
      // Many programs always do this and still work, so one report is enough.
      this.#hasReportedIds = true;
      this.mistake(
        `expected a msg_id of its own for each message, found ${id} for ${before} and for ${what}`,
      );
    }
    this.#sent.set(id, what);
    if (this.#sent.size <= REMEMBERED_IDS) return;
    for (const oldest of this.#sent.keys()) {
      this.#sent.delete(oldest);
      break;
    }
  }
}
