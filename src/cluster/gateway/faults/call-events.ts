/**
 * The faults that begin at one call and outlast it: held calls, closed or silent connections, an empty script cache, and connections that
 * lead to a replica. The gateway imitates these states, so the data and the scripts of the store stay as they are. A real SCRIPT FLUSH
 * could not be undone, because no Redis lists its scripts: it would hit the other users of a shared server, and the later tests of a suite.
 *
 * @module
 */

import type { Socket } from 'node:net';
import {
  type CallEvent,
  type ClientFault,
  EVENT_MS,
  OPERATOR_NAME,
} from '../../../contract/calls/client-fault.ts';
import { sha1 } from '../../../store/kv/scripts/sha1.ts';
import type { HeldCall } from '../../control/clients/client-api.ts';
import {
  atReplica,
  type Imitation,
  type ReplicaClient,
  UNBLOCKED,
  whileLoading,
  withoutScripts,
} from './imitations.ts';
import { SharedOutages } from './shared-outages.ts';
import type { ClientFacts, TargetCommand } from './target.ts';

/** A client connection, as far as these faults act on it. */
export interface Peer {
  readonly state: ClientFacts & { readonly isWaiting: boolean; readonly isListening: boolean };
  readonly isServed: boolean;
  readonly trouble: 'held' | 'silent' | null;
  /** @param last bytes that the client receives before its connection closes */
  breakOff(last?: string): void;
  faultsChanged(): void;
}

/** A `hold` fault that waits for another call. */
export interface AwaitedCall {
  readonly id: number;
  readonly matches: (command: TargetCommand) => boolean;
  /** Number of the awaited call among all that match. Null: the first that comes while a call is held. */
  readonly place: number | null;
  /** Shared by all gateways: number of calls that matched. */
  readonly matched: Int32Array;
  /** Shared by all gateways: above 0 once a call is held. */
  readonly hits: Int32Array;
  /** Shared by all gateways: number of calls from the awaited one on, or `TIMED_OUT`. */
  readonly passed: Int32Array;
}

/** An awaited call that comes after the wait has not overtaken the held one. */
const TIMED_OUT = -1;
/** A held call goes on when the other clients have sent nothing for this time. */
const QUIET_MS = 25;
/** Clients that poll never go quiet. A held call waits for them at most this long after the awaited call. */
const LONGEST_TURN_MS = 150;
/** If some client is busy at every look, the awaited call counts as answered after this time. */
const LONGEST_CALL_MS = 500;
const LOOK_EVERY_MS = 2;
/** Shortest and longest time in which the commands of a packet are executed before its connection closes. */
const PACKET_MS = [10, 1000] as const;

export class CallEvents {
  /** Returns the open connections of the gateway. */
  peers: () => Iterable<Peer> = () => [];
  readonly outages = new SharedOutages(fault => {
    this.#outage = { fault, untilMs: performance.now() + (EVENT_MS['long-outage'] ?? 0) };
    for (const peer of this.#othersThan(null)) peer.breakOff();
  });
  #awaited: readonly AwaitedCall[] = [];
  readonly #held = new Map<ClientFacts, { readonly call: HeldCall; release(): void }>();
  #silenced: { readonly fault: ClientFault; readonly clients: ReadonlySet<ClientFacts> } | null = null;
  #demoted: { readonly fault: ClientFault; readonly clients: ReadonlySet<ClientFacts> } | null = null;
  /** The subscribers whose next message is cut. */
  #cut: { readonly fault: ClientFault; readonly peers: readonly Peer[] } | null = null;
  /** `loaded`: hashes of the scripts that clients have sent since the cache was emptied. */
  #emptied: { readonly fault: ClientFault; readonly loaded: Set<string> } | null = null;
  #outage: { readonly fault: ClientFault; readonly untilMs: number } | null = null;
  #loading: { readonly fault: ClientFault; readonly untilMs: number } | null = null;

  /** Whether the gateway must look at every command. */
  get isOn(): boolean {
    const state = this.#silenced ?? this.#demoted ?? this.#cut ?? this.#emptied ?? this.#loading;
    return this.#awaited.length > 0 || state !== null;
  }

  get refusesConnections(): boolean {
    this.outages.look();
    return this.#outage !== null && performance.now() < this.#outage.untilMs;
  }

  /** Closes a refused connection. A store that is down gives its client a socket error, so a long outage resets the connection. */
  refuse(socket: Socket): void {
    const { effect } = this.#outage?.fault ?? {};
    const isDown = this.refusesConnections && effect?.kind === 'cause' && effect.event === 'long-outage';
    // Only a plain TCP socket can send a reset.
    const isTcp = socket.remoteFamily !== undefined && !('encrypted' in socket);
    if (isDown && isTcp) socket.on('error', () => socket.destroy()).resetAndDestroy();
    else socket.destroy();
  }

  /** Ends the effects of the faults that are no longer set. */
  replace(isSet: (fault: number) => boolean, awaited: readonly AwaitedCall[]): void {
    const kept = <State extends { readonly fault: ClientFault }>(state: State | null): State | null =>
      state !== null && isSet(state.fault.id) ? state : null;
    this.#awaited = awaited;
    this.#silenced = kept(this.#silenced);
    this.#demoted = kept(this.#demoted);
    this.#cut = kept(this.#cut);
    this.#emptied = kept(this.#emptied);
    this.#outage = kept(this.#outage);
    this.#loading = kept(this.#loading);
    for (const { call, release } of this.#held.values()) if (!isSet(call.fault)) release();
  }

  isSilenced(client: ClientFacts): boolean {
    return this.#silenced?.clients.has(client) === true;
  }

  /** Returns a function that closes the connection, if the next message to this client must be cut. */
  cutOffOf(client: ClientFacts): (() => void) | undefined {
    const peer = this.#cut?.peers.find(({ state }) => state === client);
    return peer && (() => peer.breakOff());
  }

  heldCallOf(client: ClientFacts): HeldCall | undefined {
    return this.#held.get(client)?.call;
  }

  /**
   * Starts an event at a call of this client.
   *
   * @returns what becomes of the call: it `runs`, it `breaks` with its connection, or it `waits` for `raftkv try`
   */
  cause(event: CallEvent, fault: ClientFault, client: ClientFacts): 'runs' | 'breaks' | 'waits' {
    const others = this.#othersThan(client);
    const states = others.map(({ state }) => state);
    const period = { fault, untilMs: performance.now() + (EVENT_MS[event] ?? 0) };
    switch (event) {
      case 'loading':
        this.#loading = period;
        return 'runs';
      case 'second-request':
        return 'runs';
      case 'cut-message':
        this.#cut = { fault, peers: others.filter(({ state }) => state.isListening) };
        for (const subscriber of this.#cut.peers) subscriber.faultsChanged();
        return 'runs';
      case 'readonly':
        this.#demoted = { fault, clients: new Set([client, ...states]) };
        for (const other of others) if (other.state.isWaiting) other.breakOff(UNBLOCKED);
        return 'runs';
      // The others must not change the keys of a held write while `raftkv try` copies them.
      case 'rollback':
      case 'rollback-batch':
      case 'replica':
      case 'silence-others':
        this.#silenced = { fault, clients: new Set(states) };
        for (const other of others) other.faultsChanged();
        return event === 'silence-others' ? 'runs' : 'waits';
      case 'break-others':
      case 'outage':
      case 'long-outage':
      case 'noscript':
        if (event === 'outage' || event === 'long-outage') this.#outage = period;
        if (event === 'long-outage') this.outages.skip(fault.id);
        if (event === 'noscript') this.#emptied = { fault, loaded: new Set() };
        for (const other of others) other.breakOff();
        return event === 'break-others' ? 'runs' : 'breaks';
      case 'crash':
      case 'evict':
      case 'expire':
      case 'last-moment':
      case 'takeover':
        return 'waits';
    }
  }

  isDemoted(client: ClientFacts): boolean {
    return this.#demoted?.clients.has(client) === true;
  }

  /** Returns what an earlier event makes of this command; null if it runs as usual. */
  imitationOf(
    client: ClientFacts,
    args: readonly string[],
    state: ReplicaClient,
  ): (Imitation & { readonly fault: ClientFault }) | null {
    const loading = performance.now() < (this.#loading?.untilMs ?? 0) ? this.#loading : null;
    const refusal = loading && client.name !== OPERATOR_NAME ? whileLoading(args) : null;
    if (loading !== null && refusal !== null) return { ...refusal, fault: loading.fault };
    const [emptied, demoted] = [this.#emptied, this.isDemoted(client) ? this.#demoted : null];
    const missing = emptied && withoutScripts(args, emptied.loaded, state.queued !== null);
    if (emptied !== null && missing !== null) return { ...missing, fault: emptied.fault };
    const replica = demoted && atReplica(args, state);
    return demoted !== null && replica !== null ? { ...replica, fault: demoted.fault } : null;
  }

  /** Called for each command that the store gets. */
  started([name = '', second = '', third = '']: readonly string[], commands: readonly TargetCommand[]): void {
    for (const { matches, place, matched, hits, passed } of this.#awaited) {
      const isAwaited = commands.some(matches) && Atomics.add(matched, 0, 1) + 1 >= (place ?? 0);
      const count = Atomics.load(passed, 0);
      if (Atomics.load(hits, 0) === 0 || count === TIMED_OUT) continue;
      if (count > 0 || isAwaited) Atomics.add(passed, 0, 1);
    }
    if (this.#emptied === null) return;
    const isLoad = /^script$/i.test(name) && /^load$/i.test(second);
    if (!isLoad && !/^eval(_ro)?$/i.test(name)) return;
    const script = isLoad ? third : second;
    this.#emptied.loaded.add(sha1(script));
  }

  /**
   * Notes that a call of this client waits. Without an awaited call, it waits for its time, or until the fault ends.
   *
   * @param release called when the call may go on, with the number of commands from the awaited one on; 0 if none came in time
   */
  hold(
    fault: ClientFault,
    client: ClientFacts,
    commands: readonly TargetCommand[],
    release: (overtakers: number) => void,
  ): void {
    const { id, effect } = fault;
    const call = { fault: id, commands: commands.map(({ name, keys }) => ({ name, keys: [...keys] })) };
    const awaited = this.#awaited.find(each => each.id === id);
    const counter = awaited?.passed ?? new Int32Array(1);
    const hasRun = awaited?.place != null && Atomics.load(awaited.matched, 0) >= awaited.place;
    Atomics.store(counter, 0, hasRun ? 1 : 0);
    const held = {
      call,
      release: (): void => {
        this.#held.delete(client);
        if (fault.next === 1) Atomics.compareExchange(counter, 0, 0, TIMED_OUT);
        release(hasRun ? 0 : Math.max(0, Atomics.load(counter, 0)));
      },
    };
    this.#held.set(client, held);
    if (effect.kind !== 'hold' || (awaited === undefined && effect.withinMs === null)) return;
    const isDue = this.#dueTest(client, counter, effect.withinMs, hasRun ? 0 : QUIET_MS);
    let wasDue = false;
    const timer = setInterval(() => {
      if (this.#held.get(client) !== held) return clearInterval(timer);
      // After this thread was stalled, timers run before the commands that have arrived meanwhile. So look twice.
      const hasBeenDue = wasDue;
      wasDue = isDue();
      if (!hasBeenDue || !wasDue) return;
      clearInterval(timer);
      held.release();
      this.#peerOf(client)?.faultsChanged();
    }, LOOK_EVERY_MS).unref();
  }

  /** Returns a function that tells, at each look, whether the held call of this client may go on. */
  #dueTest(
    client: ClientFacts,
    counter: Int32Array,
    withinMs: number | null,
    quietMs: number,
  ): () => boolean {
    let limitMs = performance.now() + (withinMs ?? Number.POSITIVE_INFINITY);
    let [seen, activeAtMs] = [0, 0];
    return () => {
      const [nowMs, passed] = [performance.now(), Atomics.load(counter, 0)];
      if (passed <= 0) return nowMs >= limitMs;
      const isAnyBusy = this.#othersThan(client).some(isBusy);
      if (seen === 0) limitMs = nowMs + LONGEST_CALL_MS;
      if (!isAnyBusy) limitMs = Math.min(limitMs, nowMs + LONGEST_TURN_MS);
      if (passed !== seen || isAnyBusy) activeAtMs = nowMs;
      seen = passed;
      return nowMs >= limitMs || (!isAnyBusy && nowMs - activeAtMs >= quietMs);
    };
  }

  /** Closes the connection when the commands that the client has sent are executed. */
  breakAfterPacket(client: ClientFacts, isExecuted: () => boolean): void {
    const [minMs, maxMs] = PACKET_MS;
    const limitMs = performance.now() + maxMs;
    const timer = setInterval(() => {
      const peer = this.#peerOf(client);
      if (peer?.state.isWaiting === false && !isExecuted() && performance.now() < limitMs) return;
      clearInterval(timer);
      peer?.breakOff();
    }, minMs).unref();
  }

  #peerOf(client: ClientFacts): Peer | undefined {
    return [...this.peers()].find(({ state }) => state === client);
  }

  #othersThan(client: ClientFacts | null): readonly Peer[] {
    return [...this.peers()].filter(({ state }) => state !== client && state.name !== OPERATOR_NAME);
  }
}

const isBusy = ({ isServed, state, trouble }: Peer): boolean =>
  isServed && !state.isWaiting && trouble === null;
