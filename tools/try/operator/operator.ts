/**
 * Carries out the faults for which the gateway holds a call: it kills a process, runs a line of the command language, or changes keys as
 * an eviction, a failover or a lagging replica does.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { quoteBytes } from '../../../src/cluster/chaos/language/quote.ts';
import type { ConnectedClient } from '../../../src/cluster/control/clients/client-api.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import {
  type CallEvent,
  type ClientFault,
  expiryOf,
  OPERATOR_NAME,
  STALE_PREFIX,
} from '../../../src/contract/calls/client-fault.ts';
import type { RecordedCall } from '../../../src/contract/calls/recorded-call.ts';
import { isFault } from '../search/injected.ts';
import { isConfirmation, replicaReaders } from '../search/plan-faults.ts';
import { DataCheckpoint } from './checkpoint.ts';
import { expire } from './expiry.ts';
import { deletesKey, type Held, isOtherRead, isPlainRead, isWait, keysOf, writes } from './held-calls.ts';
import { KeyCopies, type StoreLogin } from './key-copies.ts';

interface OperatorOptions {
  readonly cluster: {
    readonly clients: Pick<Cluster['clients'], 'list' | 'heal' | 'calls' | 'disconnect'>;
    readonly execute: (line: string) => Promise<CommandResult>;
  };
  readonly execute: (line: string) => Promise<CommandResult>;
  /** Null if the server is shared, so that no fault may change its keys. */
  readonly login: StoreLogin | null;
  /** Access to a shared server, only for a lock that the program has taken and is about to delete. */
  readonly sharedLogin?: StoreLogin | undefined;
  /** Kills the process of the program whose connection has this local port. Returns false if there is none. */
  readonly kill: (port: number) => boolean;
  /** Aborted when the program has ended. */
  readonly signal: AbortSignal;
}

const LOOK_EVERY_MS = 3;
/** Number of times that the calls after a write are inspected. After that, the replica has the write. */
const MAX_LOOKS = 200;

/** Number of reads that a lagging replica answers with old values. A program that polls until it sees its write still ends. */
const STALE_READS = 5;

/** Who carries out each event: the gateway alone, a hook, or the operator, who then kills a process or changes keys. */
const PERFORMERS = {
  'break-others': 'gateway',
  'silence-others': 'gateway',
  'cut-message': 'gateway',
  outage: 'gateway',
  'long-outage': 'gateway',
  loading: 'gateway',
  noscript: 'gateway',
  readonly: 'gateway',
  'second-request': 'hook',
  crash: 'process',
  evict: 'keys',
  rollback: 'keys',
  'rollback-batch': 'keys',
  replica: 'keys',
  expire: 'keys',
  'last-moment': 'keys',
  takeover: 'keys',
} as const satisfies Record<CallEvent, 'gateway' | 'hook' | 'process' | 'keys'>;

type KeyEvent = {
  [Event in CallEvent]: (typeof PERFORMERS)[Event] extends 'keys' ? Event : never;
}[CallEvent];

const isKeyEvent = (event: CallEvent): event is KeyEvent => PERFORMERS[event] === 'keys';

/** Whether the fault changes keys of the store. */
export const changesKeys = ({ effect }: ClientFault): boolean =>
  effect.kind === 'cause' && isKeyEvent(effect.event);

export const needsOperator = ({ effect }: ClientFault): boolean =>
  effect.kind === 'run' ||
  (effect.kind === 'cause' && ['process', 'keys'].includes(PERFORMERS[effect.event]));

const patternOf = (address: string): string => address.replace(/[[\]]/g, '\\$&');

export class Operator {
  /** The faults that were carried out. */
  readonly done = new Set<number>();
  readonly #options: OperatorOptions;

  constructor(options: OperatorOptions) {
    this.#options = options;
  }

  /** Waits for the call of the fault and acts. Resolves when that is done, or when the program has ended. */
  async serve(fault: ClientFault): Promise<void> {
    const { signal, sharedLogin = null } = this.#options;
    const login = this.#options.login ?? (expiryOf(fault) === 'takeover' ? sharedLogin : null);
    if (changesKeys(fault) && login === null) {
      throw new OperationFailed(
        'this fault changes keys, so it needs a server of its own: leave out --target, or use --spawn',
      );
    }
    try {
      const [held] = await this.#heldBy(fault.id);
      if (held !== undefined && (await this.#act(fault, held, login))) this.done.add(fault.id);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Returns whether the fault took effect. One that cannot be carried out lets its call go on, and has not struck. */
  async #act({ id, effect }: ClientFault, held: Held, login: StoreLogin | null): Promise<boolean> {
    const { cluster, execute } = this.#options;
    if (effect.kind === 'run') {
      const { kind, text } = await execute(effect.line);
      await cluster.clients.heal(id);
      if (kind !== 'done') throw new OperationFailed(`${effect.line}: ${text}`);
      return true;
    }
    if (effect.kind !== 'cause' || login === null || !isKeyEvent(effect.event)) return this.#crash(id, held);
    const copies = await KeyCopies.open(login);
    try {
      return await this.#changeKeys(effect.event, id, held, copies);
    } catch (error) {
      // After the first change, the run shows a state that no Redis has.
      if (copies.hasWritten) throw error;
      return false;
    } finally {
      copies.close();
      await this.#release(id);
    }
  }

  /** The process may have ended without waiting for its reply. */
  async #crash(id: number, held: Held): Promise<boolean> {
    const isKilled = this.#options.kill(Number(held.address.split(':').at(-1)));
    if (isKilled) this.done.add(id);
    await (isKilled ? this.#disconnect([held]) : this.#release(id));
    return isKilled;
  }

  async #changeKeys(event: KeyEvent, id: number, held: Held, copies: KeyCopies): Promise<boolean> {
    const checkpoint = async (): Promise<DataCheckpoint> => {
      const before = new DataCheckpoint(copies);
      await before.cover([held]);
      return before;
    };
    const [key] = keysOf(held);
    switch (event) {
      case 'evict':
        return key !== undefined && copies.evict({ database: held.database, key });
      case 'expire':
      case 'last-moment':
      case 'takeover':
        return expire(
          event,
          { database: held.database, keys: keysOf(held), deletes: deletesKey(held) },
          copies,
          this.#options.signal,
        );
      case 'rollback':
      case 'rollback-batch':
        return this.#rollBack(id, held, await checkpoint(), event === 'rollback-batch');
      case 'replica':
        return this.#lag(id, held, await checkpoint(), copies);
    }
  }

  /** Ends the fault, unless it has ended. */
  async #release(id: number): Promise<void> {
    const { clients } = this.#options.cluster;
    if ((await clients.list()).faults.some(fault => fault.id === id)) await clients.heal(id);
  }

  async #set(line: string): Promise<number> {
    const result = await this.#options.cluster.execute(line);
    if (result.kind !== 'done' || !isFault(result.data)) throw new OperationFailed(result.text);
    return result.data.id;
  }

  /**
   * The failover comes before the next call of another connection, or before the writer's next write. It loses nothing if WAIT has
   * confirmed the write.
   *
   * @param isBatch the writer's next writes are acknowledged and lost too, and the failover comes before its next read
   */
  #rollBack(id: number, writer: Held, before: DataCheckpoint, isBatch: boolean): Promise<boolean> {
    const isWriter = ({ address }: Held): boolean => address === writer.address;
    const isDue = (call: Held): boolean => {
      if (!isWriter(call)) return writes(call) || keysOf(call).length > 0;
      return isBatch ? !writes(call) && keysOf(call).length > 0 : writes(call);
    };
    return this.#inspectCalls(id, writer, async (calls, pass) => {
      const wait = calls.find(call => isWriter(call) && isWait(call));
      if (wait !== undefined) {
        await before.cover(calls);
        return (await this.#confirms(wait, pass)) || null;
      }
      if (!calls.some(isDue)) {
        await before.cover(calls);
        return null;
      }
      // The connections close first, so that no blocked client gets an element of a restored list.
      const { clients } = await this.#options.cluster.clients.list();
      await this.#disconnect(clients.filter(({ name }) => name !== OPERATOR_NAME));
      await before.revert();
      return true;
    });
  }

  /** Connections that have sent READONLY see neither the write nor later ones, until they have missed enough or WAIT has confirmed them. */
  async #lag(id: number, writer: Held, before: DataCheckpoint, copies: KeyCopies): Promise<boolean> {
    let staleReads = 0;
    const hasEnded = await this.#inspectCalls(id, writer, async (calls, pass) => {
      await before.cover(calls);
      const wait = calls.find(isWait);
      if (wait !== undefined) return (await this.#confirms(wait, pass)) || null;
      const atReplica = await this.#atReplica(calls);
      const reads = atReplica.filter(isPlainRead);
      // Any other read sees the present data, and a replica never goes back. A scan of the primary must not see the copies.
      const isScan = (call: Held): boolean => isOtherRead(call) && keysOf(call).length === 0;
      if (atReplica.some(isOtherRead) || (reads.length > 0 && calls.some(isScan))) return staleReads > 0;
      const present = await copies.take(
        reads.flatMap(call => keysOf(call).map(key => ({ database: call.database, key }))),
      );
      if (present.every(now => before.oldOf(now) === now)) return null;
      const stale = present.map(now => ({ ...before.oldOf(now), key: `${STALE_PREFIX}${now.key}` }));
      await copies.restore(stale);
      const marks = await Promise.all(
        reads.map(({ address }) =>
          this.#set(`clients from ${quoteBytes(patternOf(address))} hold * ${STALE_PREFIX}`),
        ),
      );
      staleReads++;
      await pass(reads);
      for (const mark of marks) await this.#release(mark);
      await copies.restore(stale.map(copy => ({ ...copy, payload: null })));
      return staleReads < STALE_READS ? null : true;
    });
    return hasEnded || staleReads > 0;
  }

  /** Lets a WAIT run, and returns whether its reply has confirmed a replica. */
  async #confirms(wait: Held, pass: (awaited: readonly Held[]) => Promise<void>): Promise<boolean> {
    const { cluster, signal } = this.#options;
    const answered = async (): Promise<readonly RecordedCall[]> => {
      const events = await cluster.clients.calls();
      const opened = events.findLast(event => event.kind === 'opened' && event.address === wait.address);
      return events
        .filter(event => event.kind === 'call')
        .filter(({ connection }) => connection === opened?.connection)
        .filter(({ args, reply }) => /^wait/i.test(args[0] ?? '') && reply !== null);
    };
    const { length } = await answered();
    await pass([wait]);
    for (let isOpen = true; ; await sleep(LOOK_EVERY_MS)) {
      const call = (await answered())[length];
      if (call !== undefined || !isOpen) return call !== undefined && isConfirmation(call);
      const { clients } = await cluster.clients.list();
      isOpen = !signal.aborted && clients.some(({ address }) => address === wait.address);
    }
  }

  async #atReplica(calls: readonly Held[]): Promise<readonly Held[]> {
    if (calls.length === 0) return [];
    const events = await this.#options.cluster.clients.calls();
    const readers = replicaReaders(events);
    return calls.filter(({ address }) => {
      const opened = events.findLast(event => event.kind === 'opened' && event.address === address);
      return opened !== undefined && readers.has(opened.connection);
    });
  }

  /**
   * Lets the write run, and then holds each later call until `inspect` has seen it.
   *
   * @param inspect returns null to let the calls run and see the next ones. `pass` lets them run at once, and waits for these replies.
   */
  async #inspectCalls(
    id: number,
    writer: Held,
    inspect: (
      calls: readonly Held[],
      pass: (awaited: readonly Held[]) => Promise<void>,
    ) => Promise<boolean | null>,
  ): Promise<boolean> {
    const { cluster, signal } = this.#options;
    let gate = id;
    let hasPassed = false;
    const pass = async (awaited: readonly Held[]): Promise<void> => {
      hasPassed = true;
      const next = await this.#set('clients hold *');
      await cluster.clients.heal(gate);
      gate = next;
      await this.#until(clients =>
        clients.every(
          ({ address, state }) => state !== 'busy' || !awaited.some(call => call.address === address),
        ),
      );
    };
    let calls: readonly Held[] = [writer];
    let result: boolean | null = null;
    try {
      for (let look = 0; result === null && look < MAX_LOOKS && !signal.aborted; look++) {
        if (!hasPassed) await pass(calls);
        hasPassed = false;
        calls = await this.#heldBy(gate);
        result = await inspect(calls, pass);
      }
    } finally {
      await this.#release(gate);
    }
    return result === true;
  }

  /** Closes the connections and waits until they are gone, so that their held calls are never executed. */
  async #disconnect(victims: readonly ConnectedClient[]): Promise<void> {
    const { clients } = this.#options.cluster;
    await Promise.all(victims.map(({ address }) => clients.disconnect({ address: patternOf(address) })));
    await this.#until(
      open => !open.some(({ address }) => victims.some(victim => victim.address === address)),
    );
  }

  /** Waits for calls that this fault holds. Returns none if the program ends first. */
  async #heldBy(fault: number): Promise<readonly Held[]> {
    const isHeld = (client: ConnectedClient): client is Held => client.heldCall?.fault === fault;
    return (await this.#until(clients => clients.some(isHeld))).filter(isHeld);
  }

  async #until(isMet: (clients: readonly ConnectedClient[]) => boolean): Promise<readonly ConnectedClient[]> {
    const { cluster, signal } = this.#options;
    while (!signal.aborted) {
      const { clients } = await cluster.clients.list();
      if (isMet(clients)) return clients;
      await sleep(LOOK_EVERY_MS);
    }
    return [];
  }
}
