/**
 * Opens the window of an explanation, and keeps it current. The window keeps its subject, and derives its text from the state.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import { explain } from '../explain/explain.ts';
import { entryHolders } from '../explain/explain-entry.ts';
import { isRecorded } from '../state/cursor.ts';
import type { EventLine } from '../state/event-lines.ts';
import type { SessionEvent } from '../state/session-event.ts';
import type { State, Subject } from '../state/state.ts';
import { only, type ReadEffect, type Transition, withEffect } from '../state/step.ts';

/** Asks when the nodes have stored the entry of a committed write. */
function timesRequest({ fate, reply, atMs, sentAtMs = atMs }: EventLine): ReadEffect | null {
  if (fate?.outcome.kind !== 'committed') return null;
  const { index, term } = fate.outcome.entry;
  const replied = reply?.index == null ? {} : { repliedAtMs: atMs + Math.floor(reply.elapsedMs) };
  return { kind: 'read-life', life: `times:${index}:${term}`, sinceMs: sentAtMs, ...replied };
}

/** Returns what the open window needs from the cluster besides the status. The session repeats the request while the window is open. */
export function wantedDetails(state: State): ReadEffect | null {
  const { mode, status, events } = state;
  if (mode.kind === 'calls') return { kind: 'read-calls' };
  const subject = mode.kind === 'text' ? mode.subject : undefined;
  switch (subject?.kind) {
    case 'key':
      return { kind: 'read-key', key: subject.key };
    case 'call':
      return { kind: 'read-life', life: `call:${subject.id}`, sinceMs: 0 };
    case 'event': {
      const line = events.lines.find(({ id }) => id === subject.id);
      return line === undefined ? null : timesRequest(line);
    }
    case 'entry': {
      const nodes = status === null || isRecorded(state) ? [] : entryHolders(subject.at, status);
      return nodes.length === 0 ? null : { kind: 'read-entry', at: subject.at, nodes };
    }
    default:
      return null;
  }
}

export function openExplanation(state: State, subject: Subject | null): Transition {
  const text = subject === null ? null : explain(subject, state);
  if (subject === null || text === null) return only(state);
  const opened: State = { ...state, mode: { kind: 'text', ...text, subject, scroll: 0, fromPrompt: false } };
  const request = wantedDetails(opened);
  return request === null ? only(opened) : withEffect(opened, request);
}

type Details = Extract<SessionEvent, { kind: 'entry' | 'key' | 'life' }>;

function answers(details: Details, request: ReadEffect | null): boolean {
  if (details.kind === 'key') return request?.kind === 'read-key' && request.key === details.key;
  if (details.kind === 'life') return request?.kind === 'read-life' && request.life === details.life;
  return request?.kind === 'read-entry' && isDeepStrictEqual(request.at, details.at);
}

/** The window that has requested the details may have been closed or replaced in the meantime. */
export function takeDetails(state: State, details: Details): State {
  const { mode } = state;
  if (mode.kind !== 'text' || mode.subject === undefined || !answers(details, wantedDetails(state)))
    return state;
  if (details.kind === 'life' && details.hasFailed && 'details' in mode.subject) return withLastText(state);
  const read = details.kind === 'entry' ? { knowledge: details.knowledge } : { details: details.lines };
  const subject = { ...mode.subject, ...read };
  return isDeepStrictEqual(subject, mode.subject) ? state : { ...state, mode: { ...mode, subject } };
}

/** Under load, the cluster forgets a call within seconds. The user can still read its window to the end. */
function withLastText(state: State): State {
  if (state.mode.kind !== 'text' || state.mode.subject?.kind !== 'call') return state;
  const { subject: _forgotten, ...mode } = state.mode;
  return { ...state, mode: { ...mode, asOfMs: state.status?.atMs ?? state.nowMs } };
}

/** Explains the subject of the open window again. If the subject is gone, such as a disconnected client, its last text stays with its time. */
export function withFreshExplanation(state: State): State {
  if (state.mode.kind !== 'text' || state.mode.subject === undefined) return state;
  const { asOfMs = state.status?.atMs ?? state.nowMs, ...rest } = state.mode;
  const mode = { ...rest, ...(explain(state.mode.subject, state) ?? { asOfMs }) };
  return isDeepStrictEqual(mode, state.mode) ? state : { ...state, mode };
}
