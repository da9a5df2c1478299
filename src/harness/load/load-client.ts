/**
 * The client of every checked load: `raftkv test`, scripts, the terminal UI and the lab. The client has one connection to one node, makes one call
 * at a time, and records each call with its outcome. The caller provides the connections and the clock.
 *
 * After a failure, the client connects to the next node. After an unknown outcome, the client continues under a new client number, because its call
 * may still be in progress. For the checker, the client is then another client.
 *
 * @module
 */
import type { ClientConnection } from '../../base/client/connection.ts';
import type { Operation } from '../history/history.ts';
import type { CallOutcome, WorkloadCall } from '../workloads/workload.ts';

/** An operation, with the cause if the call was not acknowledged. */
export interface PerformedOperation extends Operation {
  /** Why the call failed, or why its outcome is unknown. */
  readonly error?: string;
  /** The store's error reply. */
  readonly error_text?: string;
  /** Time that the client waited for a reply. Only for an unknown outcome. */
  readonly waited_ms?: number;
}

type OpenCall = Omit<Operation, 'ok' | 'returnNs'>;

export interface LoadClientOptions<Call> {
  /** The client number at the start. */
  readonly number: number;
  /** Returns a client number that nobody has used. */
  readonly nextNumber: (current: number) => number;
  readonly nodes: number;
  /** Index of the node at the start. */
  readonly node: number;
  /** Set if the client stays with its node after a failure. */
  readonly stays?: boolean;
  /** The client moves to the next node after this many calls. Default: only after a failure. */
  readonly callsPerNode?: number | undefined;
  /** Pause after a failure. */
  readonly backoffMs?: number;
  /** Resolves with null if the node accepts no connection. */
  readonly connect: (node: number) => Promise<ClientConnection | null>;
  readonly sleep: (ms: number) => Promise<unknown>;
  readonly nowNs: () => number;
  readonly record: (operation: PerformedOperation, node: number, call: Call) => void;
  /** Called when a call leaves. */
  readonly onCall?: ((call: OpenCall, node: number) => void) | undefined;
}

export interface CallPlan<Call> {
  readonly isOver: () => boolean;
  /** Returns the pause before the next call, or null for no pause. */
  readonly pauseMs: () => number | null;
  readonly next: () => Call;
}

/** Long enough not to fill the history with rejections, but short compared with an election. */
const BACKOFF_MS = 20;
const STAYING_EVERY = 4;
/** Calls per second of a simulated client without a rate. No processor limits its speed, but each call costs real time. */
export const SIMULATED_CLIENT_RATE = 100;

/** One in four clients of a node stays with the node, so that the history also shows the replies of a node that was cut off. */
export const staysWithNode = (client: number, nodes: number): boolean =>
  Math.floor(client / nodes) % STAYING_EVERY === 1;

/** Makes one call and returns it as an operation of a history. */
export async function performCall(
  call: WorkloadCall,
  connection: ClientConnection,
  client: number,
  nowNs: () => number,
  onCall?: (call: OpenCall) => void,
): Promise<PerformedOperation> {
  const { op, key, value } = call;
  const made = { op, key, ...(value === undefined ? {} : { value }), callNs: nowNs() };
  onCall?.({ client, ...made });
  const outcome = await call.perform(connection);
  const returnNs = nowNs();
  const text = 'errorText' in outcome ? { error_text: outcome.errorText } : {};
  switch (outcome.kind) {
    case 'ok':
      return {
        client,
        ...made,
        ok: true,
        returnNs,
        ...(outcome.output === undefined ? {} : { output: outcome.output }),
      };
    case 'failed':
      return { client, ...made, ok: false, returnNs, error: outcome.error, ...text };
    case 'unknown': {
      const waitedMs = (returnNs - made.callNs) / 1e6;
      return {
        client,
        ...made,
        ok: 'unknown',
        returnNs: null,
        error: outcome.error,
        ...text,
        waited_ms: waitedMs,
      };
    }
  }
}

export const outcomeOf = ({ ok }: Operation): CallOutcome['kind'] =>
  ok === true ? 'ok' : ok === false ? 'failed' : 'unknown';

export class LoadClient<Call extends WorkloadCall = WorkloadCall> {
  readonly #options: LoadClientOptions<Call>;
  #connection: ClientConnection | null = null;
  #node: number;
  #number: number;
  #calls = 0;

  constructor(options: LoadClientOptions<Call>) {
    this.#options = options;
    this.#number = options.number;
    this.#node = options.node;
  }

  /** Makes calls until the schedule is over, then closes the connection. */
  async run({ isOver, pauseMs, next }: CallPlan<Call>): Promise<void> {
    try {
      while (!isOver()) {
        const ms = pauseMs();
        if (ms !== null) await this.#options.sleep(ms);
        if (!isOver()) await this.call(next);
      }
    } finally {
      this.close();
    }
  }

  /** Connects if necessary, then draws one call, makes it and records its outcome. Without a connection, the client draws no call. */
  async call(next: () => Call): Promise<CallOutcome['kind']> {
    const { connect, nowNs, record, nextNumber, callsPerNode, onCall } = this.#options;
    if (this.#connection === null || this.#connection.closed) this.#connection = await connect(this.#node);
    if (this.#connection === null) {
      await this.#backOff();
      return 'failed';
    }
    const call = next();
    const operation = await performCall(
      call,
      this.#connection,
      this.#number,
      nowNs,
      onCall && (open => onCall(open, this.#node)),
    );
    record(operation, this.#node, call);
    if (operation.ok === 'unknown') this.#number = nextNumber(this.#number);
    this.#calls += 1;
    if (operation.ok !== true && operation.error !== 'conflict') await this.#backOff();
    else if (callsPerNode !== undefined && this.#calls % callsPerNode === 0) this.#leaveNode();
    return outcomeOf(operation);
  }

  close(): void {
    this.#connection?.close();
    this.#connection = null;
  }

  #leaveNode(): void {
    this.close();
    if (this.#options.stays !== true) this.#node = (this.#node + 1) % this.#options.nodes;
  }

  async #backOff(): Promise<void> {
    this.#leaveNode();
    await this.#options.sleep(this.#options.backoffMs ?? BACKOFF_MS);
  }
}
