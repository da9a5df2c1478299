/**
 * Runs a program on five nodes in this thread, in virtual time, and judges it with the workloads and judges of the bench.
 *
 * @module
 */

import { Router } from '../../../src/cluster/router/router.ts';
import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import { EventQueue } from '../../../src/sim/event-queue.ts';
import { VirtualClock } from '../../../src/sim/machine/virtual-clock.ts';
import { FIGURES, faultText, type RuleViolation } from '../../challenge/checkers/check-result.ts';
import { InitFailure, introduceNode } from '../../challenge/nodes/introduce-node.ts';
import { MessageTypes } from '../../challenge/nodes/message-types.ts';
import { NodeNetwork } from '../../challenge/nodes/node-network.ts';
import { createServices } from '../../challenge/nodes/services.ts';
import { idOf, type Message } from '../../challenge/protocol/message.ts';
import { ProtocolErrorLog } from '../../challenge/protocol/protocol-errors.ts';
import { runWorkload } from '../../challenge/workloads/run-workload.ts';
import type { StillRunning } from './still-running.ts';
import { type NodeEnd, type StartNode, TabNode } from './tab-node.ts';
import { CUT_MS, LOAD_MS, NODES, type SentMessage, type TrialResult } from './trial-facts.ts';

const INIT_MS = 10_000;
/** Messages that a node may send per virtual second. Working programs send a few hundred. */
const MAX_MESSAGES = 5_000;
const SEED = 1;
/** More promises than a client of a workload waits for after one event. */
const PROMISES_OF_CLIENT = 60;
/** Number of messages and log lines that the result contains. */
const SHOWN_MESSAGES = 400;
const SHOWN_LINES = 200;

export interface TrialOptions {
  readonly start: StartNode;
  readonly workload: NodeWorkloadName;
  readonly rate: number;
  /** Pairs of nodes whose link is cut for a part of the load. */
  readonly cuts: readonly (readonly [number, number])[];
  readonly stillRunning: StillRunning;
  /** Resolves when all code that waited for a promise has continued, however many promises that are. It takes long on a busy machine. */
  readonly nextRound: () => Promise<void>;
  /** Whether the program uses promises. */
  readonly usesPromises: boolean;
  /** Called after each event with the virtual time. */
  readonly onProgress: (atMs: number) => void;
}

/** Ends a run whose nodes send more than anybody can deliver. */
class Flood extends Error {}

export class Trial {
  readonly #options: TrialOptions;
  readonly #queue = new EventQueue();
  readonly #router: Router;
  readonly #network: NodeNetwork;
  readonly #ended = new Map<number, NodeEnd>();
  readonly #mistakes: string[] = [];
  readonly #logs: string[] = [];
  readonly #messages: SentMessage[] = [];
  readonly #sent = new Array<number>(NODES).fill(0);
  #countedSecond = 0;
  #flood: Flood | null = null;

  constructor(options: TrialOptions) {
    this.#options = options;
    this.#router = new Router({
      size: NODES,
      seed: SEED,
      language: new MessageTypes(),
      now: () => this.#queue.nowMs,
      schedule: (action, delayMs) => {
        const timer = setTimeout(action, delayMs);
        return () => clearTimeout(timer);
      },
    });
    this.#network = new NodeNetwork({
      router: this.#router,
      services: createServices(SEED),
      onProtocolError: (node, text) => this.#mistake(node, text),
      trace: { sent: (_, __, ___, message) => this.#see(message), delivered: () => undefined },
      livesBefore: 0,
      latency: null,
      seed: SEED,
    });
  }

  async run(): Promise<TrialResult> {
    const clock = new VirtualClock(this.#queue);
    clock.enter();
    try {
      let result: TrialResult | null = null;
      let failure: unknown = null;
      this.#check().then(
        checked => {
          result = checked;
        },
        (error: unknown) => {
          failure = error;
        },
      );
      for (let events = 0; result === null && failure === null; events++) {
        await this.#settle(events);
        if (this.#flood !== null) return this.#stopped(this.#flood.message);
        if (result === null && failure === null) this.#queue.runNext(this.#queue.nowMs + 60_000);
        this.#options.onProgress(this.#queue.nowMs);
      }
      if (failure !== null) throw failure;
      return result as unknown as TrialResult;
    } finally {
      clock.leave();
    }
  }

  /** Waits until the code that an event has woken is done. */
  async #settle(events: number): Promise<void> {
    if (this.#options.usesPromises || events % 500 === 0) await this.#options.nextRound();
    else for (let promise = 0; promise < PROMISES_OF_CLIENT; promise++) await Promise.resolve();
  }

  async #check(): Promise<TrialResult> {
    const starts = await Promise.allSettled(Array.from({ length: NODES }, (_, node) => this.#start(node)));
    const failed = starts.findIndex(({ status }) => status === 'rejected');
    if (failed >= 0) {
      const end = this.#ended.get(failed);
      if (end !== undefined) return this.#crashed(failed, end);
      const { reason } = starts[failed] as PromiseRejectedResult;
      const found = reason instanceof InitFailure ? reason.finding : (reason as Error).message;
      return this.#stopped(`${idOf(failed)} does not start: ${found}`);
    }
    const { workload, rate, cuts } = this.#options;
    const setDrop = (drop: number): void => {
      for (const [one, other] of cuts) {
        this.#router.setFaults(one, other, { drop });
        this.#router.setFaults(other, one, { drop });
      }
    };
    setTimeout(() => setDrop(1), CUT_MS);
    const { ok, faults, undecided, figures, calls } = await runWorkload(
      { ...this.#port(), brokenRules: async () => [] },
      {
        workload,
        rate,
        seed: SEED,
        durationMs: LOAD_MS,
        ...(cuts.length > 0 && { heal: async () => setDrop(0) }),
      },
    );
    const [crash] = this.#ended;
    if (crash !== undefined) return this.#crashed(...crash);
    const answered = calls.filter(({ outcome }) => outcome === 'ok').length;
    const between = figures.find(({ name }) => name === FIGURES.betweenServers);
    const perOperation =
      between === undefined ? '' : `, ${between.value.toFixed(1)} messages between nodes per request`;
    const facts = `${calls.length} requests, ${answered} acknowledged${perOperation}`;
    const [worst, ...others] = faults;
    // Without an answer, a line that is no message is the likely reason.
    const [mistake] = worst !== undefined && answered === 0 ? this.#mistakes : [];
    return {
      ...this.#seen(),
      isGood: ok,
      verdict: mistake ?? (worst === undefined ? (undecided ?? 'Every rule was kept.') : sentenceOf(worst)),
      line: null,
      evidence: [...(worst === undefined ? [] : evidenceOf(worst)), ...others.map(sentenceOf)],
      facts,
    };
  }

  #port() {
    const network = this.#network;
    return {
      nodeIds: network.nodeIds,
      request: network.request.bind(network),
      greet: network.greet.bind(network),
      counts: network.counts.bind(network),
      past: network.past.bind(network),
    };
  }

  /** @throws OwnNodeError if the program does not reply to `init` */
  async #start(node: number): Promise<void> {
    const { start, stillRunning } = this.#options;
    const protocolErrors = new ProtocolErrorLog(({ text }) => this.#mistakes.push(`${idOf(node)}, ${text}`));
    this.#conducts.set(node, protocolErrors);
    const ended = new Promise<never>((_, reject) => {
      const program = new TabNode({
        start,
        node,
        seed: SEED,
        stillRunning,
        onOutput: line => {
          protocolErrors.lines++;
          const message = this.#network.send(node, line);
          if (message !== null) protocolErrors.see(message);
        },
        onLog: line => {
          if (this.#logs.length < SHOWN_LINES) this.#logs.push(`${this.#time()} ${idOf(node)}: ${line}`);
        },
        onEnd: end => {
          this.#ended.set(node, end);
          this.#network.detach(node);
          reject(new Error(end.text));
        },
      });
      this.#programs.set(node, program);
    });
    ended.catch(() => undefined);
    const program = this.#programs.get(node) as TabNode;
    program.start();
    await Promise.race([introduceNode(this.#network, node, program, protocolErrors, INIT_MS), ended]);
  }

  readonly #conducts = new Map<number, ProtocolErrorLog>();
  readonly #programs = new Map<number, TabNode>();

  #mistake(node: number, text: string): void {
    this.#conducts.get(node)?.mistake(text);
  }

  readonly #time = (): string => `${(this.#queue.nowMs / 1_000).toFixed(3)} s`;

  /** Records a message, and stops the run if a node sends too many. */
  #see({ src, dest, body }: Message): void {
    const second = Math.floor(this.#queue.nowMs / 1_000);
    if (second !== this.#countedSecond) this.#sent.fill(0);
    this.#countedSecond = second;
    const node = this.#network.nodeIds.indexOf(src);
    if (node < 0) return;
    const count = (this.#sent[node] ?? 0) + 1;
    this.#sent[node] = count;
    if (count > MAX_MESSAGES)
      this.#flood ??= new Flood(
        `${src} floods the network: it sent more than ${MAX_MESSAGES} messages in a second, most recently ${JSON.stringify(body).slice(0, 80)} to ${dest}. Does it forward messages that it already has?`,
      );
    if (this.#messages.length < SHOWN_MESSAGES && !/^c\d/.test(dest))
      this.#messages.push({ atMs: this.#queue.nowMs, src, dest, body: JSON.stringify(body).slice(0, 300) });
  }

  #seen(): Pick<TrialResult, 'mistakes' | 'logs' | 'messages'> {
    return { mistakes: this.#mistakes, logs: this.#logs, messages: this.#messages };
  }

  #stopped(verdict: string, line: number | null = null): TrialResult {
    return {
      ...this.#seen(),
      isGood: false,
      verdict,
      line,
      evidence: [],
      facts: `stopped after ${this.#time()}`,
    };
  }

  #crashed(node: number, { text, line }: NodeEnd): TrialResult {
    return this.#stopped(`${line === null ? '' : `Line ${line}: `}${idOf(node)} ended: ${text}`, line);
  }
}

/** The name of a node or a client, such as `n0`, keeps its spelling. */
const capitalized = (text: string): string => text.replace(/^[a-z](?!\d)/, letter => letter.toUpperCase());
const sentenceOf = ({ name, count, text }: RuleViolation): string =>
  `${capitalized(text)} (${name}${count > 1 ? `, ${count} times` : ''}).`;
const evidenceOf = (fault: RuleViolation): readonly string[] =>
  faultText(fault)
    .split('\n')
    .slice(1)
    .map(line => line.trim());
