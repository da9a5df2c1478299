/**
 * Executes commands of users and programs at simulated nodes, with the same rules as a gateway.
 *
 * @module
 */

import type { KvResult } from '../../cluster/common/actions/action.js';
import { KvCalls } from '../../cluster/node-worker/kv-calls.js';
import { EmbeddedEngines } from '../../store/engine/embedded.js';
import type { Engine } from '../../store/engine/engine.js';
import { DEFAULT_LIMITS } from '../../store/kv/limits.js';
import type { NodeDriver } from '../../store/node/driver.js';
import { nodeOf } from '../../store/node/peer-id.js';
import type { Outcome } from '../../store/node/requests/outcome.js';
import { NONE } from '../../store/raft/types/ids.js';
import type { SimulatedNode } from '../nodes/simulated-node.js';
import { FIRST_FOREIGN_ID } from '../simulation.js';
import type { VirtualTime } from './virtual-time.js';

/** The engines of a node from its start until it ends. */
interface NodeRun {
  readonly driver: NodeDriver;
  readonly engines: EmbeddedEngines;
  readonly calls: KvCalls;
  /** Callbacks for the requests in progress. They are called when the node dies, because the outcome is then unknown. */
  readonly open: Set<() => void>;
}

export class SimulatedStore {
  readonly #time: VirtualTime;
  readonly #lives = new Map<number, NodeRun>();

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  /** Opens another engine at a node, or returns null if the node is not up. */
  engineOf(node: SimulatedNode): Engine | null {
    return this.#lifeOf(node)?.engines.open() ?? null;
  }

  /** Returns null if the node is not up. The command was not sent then. */
  async run(node: SimulatedNode, words: readonly string[]): Promise<KvResult | null> {
    const life = this.#lifeOf(node);
    if (life === null) return null;
    const startedAtMs = this.#time.now();
    let notify = (): void => {};
    const died = new Promise<KvResult>(resolve => {
      notify = () => resolve(unknown(`node ${node.index} has ended`));
    });
    life.open.add(notify);
    const result = await Promise.race([life.calls.run(words), died]);
    life.open.delete(notify);
    return { ...result, elapsedMs: this.#time.now() - startedAtMs };
  }

  settle(node: number, outcome: Outcome): void {
    this.#time.answered();
    this.#lives.get(node)?.engines.settle({ ...outcome, id: outcome.id - FIRST_FOREIGN_ID });
  }

  ended(node: number): void {
    const life = this.#lives.get(node);
    if (life === undefined) return;
    this.#lives.delete(node);
    this.#time.answered();
    for (const notify of life.open) notify();
  }

  #lifeOf(node: SimulatedNode): NodeRun | null {
    const { driver } = node;
    if (driver === null) return null;
    const known = this.#lives.get(node.index);
    if (known?.driver === driver) return known;
    const engines = enginesOf(node, driver, this.#time.now);
    const calls = new KvCalls(engines.open(), DEFAULT_LIMITS, () => false);
    const life = { driver, engines, calls, open: new Set<() => void>() };
    this.#lives.set(node.index, life);
    return life;
  }
}

const unknown = (text: string): KvResult => ({
  ok: false,
  unknown: true,
  text,
  value: null,
  index: null,
  term: null,
  elapsedMs: 0,
});

function enginesOf(node: SimulatedNode, driver: NodeDriver, now: () => number): EmbeddedEngines {
  // The gateway still uses the state machine while it closes, and while the node is paused.
  const { machine } = node;
  if (machine === null) throw new Error(`node ${node.index} is not up`);
  return new EmbeddedEngines(
    {
      submit: (id, batch) => {
        driver.submit(id + FIRST_FOREIGN_ID, batch);
        node.wake();
      },
      read: (id, commands, consistency, database, predecessor) => {
        driver.read(id + FIRST_FOREIGN_ID, commands, consistency, database, predecessor);
        node.wake();
      },
      lastSequence: () => driver.lastSequence,
      observe: observer => machine.observe(observer),
      place: () => machine.place,
      unixMs: () => driver.unixMs,
      supply: (key, database) => machine.supplyOf(key, database),
      look: (words, database) => driver.look(words, database),
      allows: activity => driver.allows(activity),
      listenToWaits: listener => driver.listenToWaits(listener),
      listenToChannels: listener => driver.listenToChannels(listener),
      progress: () => machine,
      scriptText: name => machine.scriptText(name),
      keyspace: () => machine.keyspace,
      tally: () => machine.tally,
      leader: () =>
        driver.leader === NONE ? null : { node: nodeOf(driver.leader), host: 'simulated', port: 0 },
      level: () => driver.level,
      describe: () => ({ ...driver.status(), stateHash: driver.stateHash }),
    },
    now,
  );
}
