/**
 * Controls a running cluster with its supervisor and its router.
 *
 * @module
 */

import type { ClusterAction, ConnectionAnswer, KvResult, ResultOf } from '../common/actions/action.ts';
import { unanswered } from '../common/actions/unanswered.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { asControlError } from '../common/rpc/control-failure.ts';
import type { AllPerformers } from '../common/rpc/perform.ts';
import { describeError } from '../common/rpc/rpc.ts';
import { LONGEST_TIMER_MS } from '../common/time/real-time.ts';
import { answerInTime } from '../control/clients/client-timeout.ts';
import type { ActionInNode } from '../control/node-protocol.ts';
import { bestConnected } from '../control/status/best-connected.ts';
import { type SupervisedAction, SupervisedControl } from '../control/supervised-control.ts';
import type { RunningNode } from '../supervisor/running-node.ts';
import type { ClusterRuntime } from './cluster-runtime.ts';
import { damageDisk, reviveNode } from './damage-disk.ts';
import type { Narrator } from './follow/narrator.ts';
import type { WriteRecord } from './follow/write-record.ts';
import { transferLeadership } from './leadership.ts';
import { addNode, beginRollCall, removeNode } from './membership.ts';

/** Maximum number of messages to return for an animation. More arrows at once would be unreadable. */
const MAX_FLIGHTS = 60;
/** Timeout for a node that hangs. It slows down with the cluster's time. The node's own timeout is shorter. */
const KV_TIME_LIMIT_MS = 30_000;
/** `messages:3` requests the messages between the given node and node 3. */
const MESSAGES_VARIABLE = /^messages:(\d{1,3})$/;

export class RuntimeControl extends SupervisedControl {
  readonly #runtime: ClusterRuntime;

  constructor(runtime: ClusterRuntime) {
    super(runtime, node => void runtime.roster.get(node));
    this.#runtime = runtime;
  }

  appliedIndex(timeoutMs?: number): Promise<number> {
    return this.#runtime.appliedIndex(timeoutMs);
  }

  protected readonly actions: AllPerformers<SupervisedAction> = {
    // If the node is dead, faults of its clock and disk apply at its next start.
    clock: async action => {
      const { node, offsetMs, rate } = action;
      if (!Number.isFinite(offsetMs)) throw new ControlError('bad-value', `clock offset ${offsetMs} ms`);
      if (!(rate >= 0 && rate <= 100)) {
        throw new ControlError('bad-value', `clock rate ${rate}: expected 0 to 100`);
      }
      this.#runtime.roster.update(node, { clock: { offsetMs, rate } });
      await this.#sendToNode(action);
    },
    disk: async action => {
      this.#runtime.roster.update(action.node, { diskFault: action.fault });
      await this.#sendToNode(action);
    },
    rule: ({ name, isOn }) => this.#runtime.rules.switch(name, isOn),
    damage: ({ node, damage }) => asControlError(damageDisk(this.#runtime, node, damage)),
    revive: ({ node }) => asControlError(reviveNode(this.#runtime, node)),
    request: ({ node, request }) => this.#runtime.ask(node, request),
    speed: ({ speed, realClocks }) => this.#runtime.time.set(speed, realClocks),
    step: ({ until }) => this.#runtime.time.step(until),
    follow: ({ move }) => this.#follow(move),
    add: ({ node }) => this.inTurn(() => addNode(this.#runtime, node)),
    remove: ({ node, force = false }) => this.inTurn(() => removeNode(this.#runtime, node, force)),
    hosts: () => {
      const message =
        'this cluster cannot have other hosts: it needs one server in its config, and ports that the others know';
      throw new ControlError('unsupported', message);
    },
    transfer: ({ node }) => transferLeadership(this.#runtime, node),
    debug: action => this.#debug(action),
    kv: action => this.#kv(action),
    connection: action => this.#connection(action),
  };

  /**
   * The fault holds even if the node does not reply: a paused or busy node finds the call in its queue, and a node that ends gets the
   * fault from the roster at its next start.
   */
  async #sendToNode(action: ClusterAction<'clock' | 'disk'>): Promise<void> {
    const { roster, supervisor } = this.#runtime;
    const counts = roster.get(action.node).deviceChanges ?? {};
    roster.update(action.node, {
      deviceChanges: { ...counts, [action.kind]: (counts[action.kind] ?? 0) + 1 },
    });
    const process = supervisor.process(action.node);
    if (process === null) return;
    const performed = asControlError(performIn(process, action)).catch((error: ControlError) => {
      if (error.code !== 'timeout' && error.code !== 'node-down') throw error;
    });
    if (process.isPaused) performed.catch(() => {});
    else await performed;
  }

  async #debug(action: ClusterAction<'debug'>): Promise<unknown> {
    const { node, variable } = action;
    if (variable === 'conn_mat') return this.matrix();
    if (variable === 'flights') return this.#runtime.router.tap.latest(MAX_FLIGHTS);
    if (variable === 'followed') return this.#narrator().watch();
    if (variable === 'next-election') return this.#narrator().elections.begin('election');
    if (variable === 'next-fault') return this.#narrator().elections.begin('fault');
    if (variable === 'next-lesson') return this.#narrator().elections.begin('lesson');
    if (variable === 'election') return this.#narrator().elections.read();
    if (variable === 'fates') return this.#runtime.fates.list();
    if (variable === 'fresh-fates') return this.#runtime.fates.listFresh();
    if (variable === 'roll-call') return beginRollCall(this.#runtime, node);
    const [, other] = MESSAGES_VARIABLE.exec(variable) ?? [];
    if (other !== undefined) return this.#messages(node, Number(other));
    return asControlError(performIn(this.#runtime.supervisor.running(node), action));
  }

  /** Runs a client command. @throws ControlError if the command was certainly not executed, because no node is available */
  async #kv(action: ClusterAction<'kv'>): Promise<KvResult> {
    const { supervisor, narrator } = this.#runtime;
    const node = action.node ?? this.defaultNode();
    const process = supervisor.running(node);
    const run = (): Promise<KvResult> => this.#kvIn(process, node, action);
    if (narrator === null || action.isStale === true) return run();
    return narrator.command(node, action.args, run, result => result);
  }

  async #kvIn(process: RunningNode, node: number, action: ClusterAction<'kv'>): Promise<KvResult> {
    const startedAtMs = performance.now();
    try {
      const reply = performIn(process, action, LONGEST_TIMER_MS);
      return await this.#runtime.time.within(KV_TIME_LIMIT_MS, `the reply of node ${node}`, reply);
    } catch (error) {
      return unanswered(describeError(error).message, startedAtMs);
    }
  }

  /** @throws ControlError if nothing was sent, because the node is not available */
  async #connection(action: ClusterAction<'connection'>): Promise<ConnectionAnswer> {
    const { supervisor, narrator, fates, spec, time } = this.#runtime;
    const { request } = action;
    const node = action.node ?? this.defaultNode();
    const isSingle = request.kind === 'call' && request.mode === 'single';
    // A client with a lasting connection also sends to a paused node and waits, as a real client would.
    const paused =
      !isSingle && supervisor.describe(node).state === 'paused' ? supervisor.process(node) : null;
    const process = paused ?? supervisor.running(node);
    const run = (): Promise<ConnectionAnswer> => {
      const answer = performIn(process, action, LONGEST_TIMER_MS);
      return answerInTime({ node, request, answer }, spec.config.rpcTimeoutMs, time.within.bind(time));
    };
    if (request.kind !== 'call') return run();
    const { args, typedLine } = request;
    const tracked = (followed?: WriteRecord): Promise<ConnectionAnswer> =>
      typedLine === undefined
        ? run()
        : fates.command({ node, process }, { line: typedLine, args }, run, followed);
    return narrator === null || paused !== null
      ? tracked()
      : narrator.command(node, args, tracked, ({ result }) => result);
  }

  #narrator(): Narrator {
    const { narrator } = this.#runtime;
    if (narrator !== null) return narrator;
    throw new ControlError('unsupported', 'a command can be followed only where all nodes run on one host');
  }

  async #follow(move: ClusterAction<'follow'>['move']): Promise<ResultOf<'follow'>> {
    if (move === 'drop') return { kind: 'dropped', text: await this.#narrator().drop() };
    const followed = await this.#narrator().next();
    if (followed !== null) return { kind: 'event', followed };
    return this.#runtime.time.step({ kind: 'message', message: null });
  }

  #messages(node: number, other: number): unknown {
    this.#runtime.roster.get(node);
    this.#runtime.roster.get(other);
    return this.#runtime.router.tap.between(node, other);
  }

  /** Returns the node in this process for a command without a given node. */
  defaultNode(): number {
    const { roster, view } = this.#runtime;
    const leader = view.leader();
    if (leader !== null && roster.isLocal(leader)) return leader;
    return bestConnected(this.#runtime.status(), node => roster.isLocal(node));
  }

  /** Runs a change of the membership after the earlier ones. */
  inTurn<Result>(action: () => Promise<Result>): Promise<Result> {
    return this.#runtime.inTurn(action);
  }
}

/** Performs an action in the thread of a node. */
const performIn = <Kind extends ActionInNode['kind']>(
  { rpc }: RunningNode,
  action: ClusterAction<Kind>,
  timeoutMs?: number,
): Promise<ResultOf<Kind>> =>
  rpc.call('perform', [action as ActionInNode], timeoutMs) as Promise<ResultOf<Kind>>;
