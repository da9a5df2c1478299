/**
 * Writes the actions of own nodes to a trace, with the same events as this project's own nodes, so that it can be replayed.
 *
 * Additional events are `message` for each message sent, `deliver` for each time it arrived, and `log` for each line on standard error.
 *
 * @module
 */
import type { TraceFields, TraceFile } from '../../../src/cluster/common/trace-file.ts';
import type { Json, Message } from '../protocol/message.ts';
import { LogTerms } from './log-terms.ts';
import type { ReportedState } from './reported-state.ts';

const FLUSH_MS = 50;
/** Maximum length of a text. Longer texts are truncated, because traces are meant to be read. */
const MAX_TEXT = 2_000;

export class NodeTrace {
  readonly #file: TraceFile;
  readonly #timer: NodeJS.Timeout;

  constructor(file: TraceFile) {
    this.#file = file;
    this.#timer = setInterval(() => file.flush(), FLUSH_MS);
    this.#timer.unref();
  }

  started(node: number, program: string): void {
    this.#file.add(node, { ev: 'start', term: 0, vote: 0, last: 0, snap: 0, program });
  }

  ended(node: number): void {
    this.#file.add(node, { ev: 'crash' });
  }

  /** `to` is the node at the other end of the link. For clients and services, it is the sender itself. */
  sent(from: number, to: number, id: number, { src, dest, body }: Message): void {
    this.#file.add(from, { ev: 'message', id, to, src, dest, body: short(body) });
  }

  /** @param message begins with its `id` */
  delivered(to: number, message: Uint8Array): void {
    const [, id] = /^ ?\{"id":(\d+)/.exec(Buffer.from(message.subarray(0, 32)).toString('latin1')) ?? [];
    this.#file.add(to, { ev: 'deliver', id: Number(id) });
  }

  logged(node: number, line: string): void {
    this.#file.add(node, { ev: 'log', line: line.slice(0, MAX_TEXT) });
  }

  told(node: number, before: ReportedState | null, after: ReportedState): void {
    for (const change of changesOf(node, before, after)) this.#file.add(node, change);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#file.close();
  }
}

function short(body: Json): Json {
  const text = JSON.stringify(body);
  return text.length <= MAX_TEXT ? body : `${text.slice(0, MAX_TEXT)}…`;
}

/** Returns the events that lead from one state to another, in a possible order. */
export function changesOf(
  node: number,
  before: ReportedState | null,
  after: ReportedState,
): readonly TraceFields[] {
  const { role, term, vote, terms, commit, applied } = after;
  const changes: TraceFields[] = [];
  const ledBefore = before?.role === 'leader';
  const isSameReign = ledBefore && role === 'leader' && before.term === term;
  if (role !== before?.role || term !== before.term)
    changes.push({ ev: 'report', kind: 'became', role, term, leader: role === 'leader' ? node : null });
  if (ledBefore && !isSameReign) changes.push({ ev: 'step-down', term: before.term });
  if (term !== (before?.term ?? 0)) changes.push({ ev: 'term', term });
  const candidate = vote === null ? (role === 'follower' ? null : node) : Number(vote.slice(1));
  const isNewVote = vote !== before?.vote || term !== before.term || role !== before.role;
  // The event contains the raft id of the candidate, which is the node number + 1.
  if (candidate !== null && isNewVote) changes.push({ ev: 'vote', term, for: candidate + 1 });
  if (candidate !== null && candidate !== node && (vote !== before?.vote || term !== before.term))
    changes.push({ ev: 'report', kind: 'granted', candidate, term, isPreVote: false });
  if (role === 'leader' && !isSameReign) changes.push({ ev: 'leader', term });
  const old = before?.terms ?? LogTerms.NONE;
  const same = old.match(terms);
  if (same < old.length) changes.push({ ev: 'truncate', from: same + 1 });
  for (let at = same + 1; at <= terms.length; at++) {
    changes.push({ ev: 'append', index: at, term: terms.at(at) });
  }
  if (commit !== (before?.commit ?? 0)) changes.push({ ev: 'commit', index: commit });
  if (applied !== (before?.applied ?? 0)) changes.push({ ev: 'apply', index: applied });
  return changes;
}
