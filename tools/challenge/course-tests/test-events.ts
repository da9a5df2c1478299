/**
 * Reads the events that `course/go/0tests` records in a run of a test.
 *
 * @module
 */
import { idOf, type Json } from '../protocol/message.ts';
import { agrees, answerFieldOf, type FlatFields, flatFieldsOf, termOf } from '../traffic/fields.ts';

/** In an RPC, `from` is always the caller. */
export type NodeTestEvent = { readonly atMs: number; readonly from: number } & (
  | { readonly kind: 'started'; readonly persisted: readonly string[] }
  /** An entry appears in a message for the first time. In all messages, `value` stands for its command. */
  | { readonly kind: 'entry'; readonly value: number; readonly index: number; readonly command: string }
  | { readonly kind: 'crashed' }
  /** `isIgnored`: `CommandValid` is false, so the tester takes the message for no command. */
  | {
      readonly kind: 'applied';
      readonly index: number;
      readonly command: string;
      readonly isIgnored: boolean;
    }
  /** `lost`: `Call` has returned false. */
  | { readonly kind: 'delivered' | 'returned' | 'lost'; readonly id: number }
  | {
      readonly kind: 'request' | 'reply';
      readonly to: number;
      readonly id: number;
      readonly method: string;
      readonly body: Readonly<Record<string, Json>>;
      readonly sender: string;
    }
);

/** A call of `Start` by the tester, with its results. */
export interface StartCall {
  readonly kind: 'start';
  readonly atMs: number;
  readonly command: string;
  readonly index: number;
  readonly term: number;
  readonly isLeader: boolean;
}

export type TestEvent =
  | NodeTestEvent
  | StartCall
  /** `listens`: the events show what the tester receives from `applyCh`. `full`: the recording ends before the run. */
  | { readonly kind: 'listens' | 'full'; readonly atMs: number };

/** A crash can cut the last line short. */
export const eventsIn = (lines: readonly string[]): readonly TestEvent[] =>
  lines.filter(line => line.endsWith('}')).map(line => JSON.parse(line) as TestEvent);

export interface Rpc {
  readonly atMs: number;
  readonly from: string;
  readonly to: string;
  readonly method: string;
  readonly body: Json;
  readonly fields: FlatFields;
  readonly term: number | null;
  /** The student's line that made the call. */
  readonly sender: string;
  /** What the receiver did. `answered`: its reply shows neither yes nor no. */
  handling: 'not delivered' | 'running' | 'agreed' | 'refused' | 'answered';
  /** What the caller saw. */
  call: 'open' | 'returned' | 'lost';
  /** Absent while the call is open. */
  endedAtMs?: number;
}

function handlingOf(reply: Json): Rpc['handling'] {
  const fields = flatFieldsOf(reply);
  const field = answerFieldOf(fields);
  if (field === null) return 'answered';
  return agrees(fields, field) ? 'agreed' : 'refused';
}

/** Returns the RPCs between different nodes, as they stood at the end of the run. */
export function rpcsIn(events: readonly TestEvent[]): readonly Rpc[] {
  const rpcs = new Map<number, Rpc>();
  for (const event of events) {
    if (event.kind === 'request' && event.from !== event.to) {
      const { id, atMs, method, body, sender } = event;
      const fields = flatFieldsOf(body);
      const request = { atMs, from: idOf(event.from), to: idOf(event.to), method, body, fields, sender };
      rpcs.set(id, { ...request, term: termOf(fields), handling: 'not delivered', call: 'open' });
    }
    const rpc = 'id' in event ? rpcs.get(event.id) : undefined;
    if (rpc === undefined) continue;
    if (event.kind === 'delivered') rpc.handling = 'running';
    else if (event.kind === 'reply') rpc.handling = handlingOf(event.body);
    else if (event.kind === 'returned' || event.kind === 'lost') {
      rpc.call = event.kind;
      rpc.endedAtMs = event.atMs;
    }
  }
  return [...rpcs.values()];
}
