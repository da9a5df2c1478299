/**
 * One state that a correct store may have during a conversation. It is plain data, so that the referee can copy and compare it.
 *
 * @module
 */
import type { GuaranteeName } from '../../guarantees/guarantees.ts';
import type { Command } from '../turns.ts';
import type { Entry } from './database.ts';
import type { Expected, Reply } from './replies.ts';

/** A push that a subscriber may get once. */
export interface Delivery {
  readonly push: readonly string[];
  state: 'allowed' | 'owed' | 'overtaken' | 'received';
  /** The place of the message among all messages, if that place is certain. */
  readonly place: number | null;
}

export interface Client {
  readonly node: number;
  protocol: 2 | 3;
  database: string;
  /** Null outside a transaction. */
  queued: Command[] | null;
  hasQueueError: boolean;
  /** Whether the store has rejected a MULTI or WATCH inside this transaction. Valkey then aborts the transaction, and Redis does not. */
  hasMisplacedCommand: boolean;
  /** Slots, see `slotOf`. */
  readonly watched: Set<string>;
  /** A watched key that has changed. */
  conflict: string | null;
  /** The options of CLIENT TRACKING ON. */
  tracking: Command | null;
  cachesNext: boolean;
  /** Slots. */
  readonly cached: Set<string>;
  /** The keys whose invalidation is owed. */
  readonly outdated: Set<string>;
  subscriptions: (readonly [kind: string, name: string])[];
  readonly deliveries: Delivery[];
}

export interface Waiter {
  readonly client: number;
  readonly database: string;
  readonly command: Command;
  readonly callNs: number;
  /** When the store last showed that it holds the wait. */
  confirmedNs: number;
  /** A command that is still on its way may arrive before any later command. */
  hasArrived: boolean;
  hasLeft: boolean;
  wasBlocked: boolean;
  hasCaughtUp: boolean;
  /** The reply that is on its way, and the start of the call that has caused it. */
  served: { readonly reply: Expected; readonly key: string; readonly sinceNs: number } | null;
}

export interface World {
  readonly databases: Map<string, Map<string, Entry>>;
  readonly clients: Map<number, Client>;
  /** Clients that have left or were reset. The store may still count their subscriptions. */
  readonly departed: Client[];
  /** Those that have arrived are in the order of their arrival. */
  waiters: Waiter[];
  /** The replies that blocked clients have got since the last `send`. */
  woken: Reply[];
  readonly published: Command[];
  /** For each key that has been written, the guarantee that a wrong reply about it breaks. */
  readonly subjects: Map<string, GuaranteeName>;
  readonly evidence: Map<GuaranteeName, number>;
}

export const emptyWorld = (): World => ({
  databases: new Map(),
  clients: new Map(),
  departed: [],
  waiters: [],
  woken: [],
  published: [],
  subjects: new Map(),
  evidence: new Map(),
});

export const newClient = (node: number): Client => ({
  node,
  protocol: 2,
  database: '0',
  queued: null,
  hasQueueError: false,
  hasMisplacedCommand: false,
  watched: new Set(),
  conflict: null,
  tracking: null,
  cachesNext: false,
  cached: new Set(),
  outdated: new Set(),
  subscriptions: [],
  deliveries: [],
});

/** Names a key in a database. */
export const slotOf = (database: string, key: string): string => `${database} ${key}`;

/** What the model must know about the store. */
export interface Rules {
  /** raftkv has the exceptions of docs/reference/guarantee-details.md, and one promise more than Redis 7.0: a blocked client takes its first key. */
  readonly isRaftkv: boolean;
  readonly knowsNodes: boolean;
  readonly trustsClocks: boolean;
}

/** The application of one event to one world. */
export interface Step {
  readonly world: World;
  readonly rules: Rules;
  readonly callNs: number;
  /** Both answers are possible for a correct store. The referee tries both, and false first. */
  readonly choose: () => boolean;
}

export function chooseFrom<Item>({ choose }: Step, items: readonly Item[]): Item | undefined {
  return items.find((_, at) => at === items.length - 1 || !choose());
}

export function countEvidence({ world }: Step, guarantee: GuaranteeName): void {
  world.evidence.set(guarantee, (world.evidence.get(guarantee) ?? 0) + 1);
}

export interface Finding {
  readonly guarantee: GuaranteeName;
  /** A sentence that says what is wrong. */
  readonly rule: string;
  readonly expected: string;
  readonly actual: string;
}

/** No correct store in this world causes the event. */
export class Contradiction extends Error {
  readonly finding: Finding;

  constructor(finding: Finding) {
    super(finding.rule);
    this.finding = finding;
  }
}
