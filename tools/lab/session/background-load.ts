/**
 * The clients that keep an open-ended experiment busy. They are the harness's clients, with keys and values that are easy to read in a log.
 *
 * @module
 */
import { LoadClient } from '../../../src/harness/load/load-client.ts';
import { ask, stringOrNull, type WorkloadCall } from '../../../src/harness/workloads/workload.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import type { CallListener } from '../../../src/sim/planned-load.ts';
import { exponential, pick, type Random, randomFor } from '../../../src/sim/random.ts';
import { nanosecondsOf } from './logs/call-log.ts';

/**
 * If a rule is turned off, more clients and more kinds of write make it more likely that one of them observes the damage.
 * Each key begins with `_`, because a write to a key that the user has chosen would look like the loss of the user's write.
 */
const LOADS = {
  registers: { clients: 4, callsPerSecond: 6, keys: ['_x', '_y'] },
  mixed: { clients: 8, callsPerSecond: 30, keys: ['_x', '_y', '_list', '_count'] },
};

/** A run without end would have an endless history for each key, so the clients take new keys after this time. */
const ROUND_MS = 8_000;
const TIMEOUT_MS = 1_500;

export class BackgroundLoad {
  readonly #machine: Machine;
  readonly #kind: keyof typeof LOADS;
  #writes = 0;

  constructor(machine: Machine, kind: keyof typeof LOADS, listener: CallListener) {
    this.#machine = machine;
    this.#kind = kind;
    for (let number = 0; number < LOADS[kind].clients; number++)
      this.#run(number, listener).catch(machine.failWith);
  }

  /** The key whose value the page shows at each node. */
  get shownKey(): string {
    return this.#keyOf(LOADS[this.#kind].keys.at(-1) ?? '');
  }

  #keyOf(name: string): string {
    const round = Math.floor(this.#machine.time.now() / ROUND_MS);
    return round === 0 ? name : `${name}${round + 1}`;
  }

  #run(number: number, listener: CallListener): Promise<void> {
    const { plan, group, runtime, time, connect } = this.#machine;
    const { clients, callsPerSecond } = LOADS[this.#kind];
    const random = randomFor(plan.seed, 'clients', 1 + number);
    const client = new LoadClient({
      number,
      // The picture shows the same client after a timeout.
      nextNumber: () => number,
      get nodes() {
        return 1 + group.nodes.findLastIndex(({ life }) => life !== 'idle');
      },
      node: number % plan.nodes,
      callsPerNode: 1,
      // The load waits while clients have a fault, which is meant for the user's own calls.
      connect: async node => (runtime.clients.faults.status().length > 0 ? null : connect(node, TIMEOUT_MS)),
      sleep: time.sleep,
      nowNs: () => nanosecondsOf(time.now()),
      onCall: (call, node) => listener.sent(call, node),
      record: operation => listener.ended(operation),
    });
    return client.run({
      isOver: () => false,
      pauseMs: () => exponential(random, (1_000 * clients) / callsPerSecond),
      next: () => this.#draw(random),
    });
  }

  #draw(random: Random): WorkloadCall {
    const name = pick(random, LOADS[this.#kind].keys);
    const key = this.#keyOf(name);
    if (random.chance(0.5)) return { op: 'get', key, perform: at => ask(at, ['GET', key], stringOrNull) };
    if (name === '_count') return { op: 'incr', key, perform: at => ask(at, ['INCR', key], Number) };
    const value = this.#kind === 'registers' ? String(++this.#writes) : `v${++this.#writes};`;
    if (name === '_list')
      return { op: 'append', key, value, perform: at => ask(at, ['APPEND', key, value], Number) };
    return { op: 'put', key, value, perform: at => ask(at, ['SET', key, value], () => null) };
  }
}
