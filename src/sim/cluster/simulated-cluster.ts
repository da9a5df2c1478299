/**
 * A whole cluster in virtual time, for scripts and series. The nodes, the gateways, the command language and the clients are the real ones. Only
 * clocks, links and disks are simulated.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.js';
import { controlsOf } from '../../cluster/chaos/harness-controls.js';
import { createInterpreter, type Interpreter } from '../../cluster/chaos/interpreter.js';
import type { ScriptCluster } from '../../cluster/chaos/script/run-on-cluster.js';
import { seriesRunnerOf } from '../../cluster/chaos/script/series-runner.js';
import type { ClusterControls } from '../../contract/faults/controls.js';
import type { ConnectInThread } from '../../harness/cluster-under-test.js';
import { ScriptWorkload } from '../../harness/script-workload.js';
import type { CellCluster } from '../../harness/series/cell-run.js';
import type { EventQueue } from '../event-queue.js';
import type { Plan } from '../plan/plan.js';
import { Simulation } from '../simulation.js';
import { EVENT_LOOP_MS } from './series-model.js';
import { SimulatedBoard } from './simulated-board.js';
import { SimulatedControl } from './simulated-control.js';
import { SimulatedGateways } from './simulated-gateways.js';
import { SimulatedSteps } from './simulated-steps.js';
import { SimulatedStore } from './simulated-store.js';
import { SimulatedTrace } from './simulated-trace.js';
import { VirtualClock } from './virtual-clock.js';
import { VirtualTime } from './virtual-time.js';

export interface SimulatedSpec {
  readonly plan: Plan;
  readonly config: ClusterConfig;
  /** File to which all events are appended. */
  readonly traceFile?: string | undefined;
}

/** Resolves when all code that waited for resolved promises has continued. */
const afterMicrotasks = (): Promise<void> => new Promise(resolve => process.nextTick(resolve));

/** Adds what `VirtualClock` leaves alone, because a browser does not have it. Returns a function that undoes this. */
function replaceNodeTimers(time: VirtualTime, queue: EventQueue): () => void {
  const { setImmediate } = globalThis;
  const { bigint } = process.hrtime;
  Object.assign(globalThis, { setImmediate: (action: () => void) => time.after(EVENT_LOOP_MS, action) });
  process.hrtime.bigint = () => BigInt(Math.round(queue.nowMs * 1e6));
  return () => {
    Object.assign(globalThis, { setImmediate });
    process.hrtime.bigint = bigint;
  };
}

/** A simulated cluster that the harness can test. */
class SimulatedCluster {
  readonly simulation: Simulation;
  readonly time: VirtualTime;
  readonly handle: ScriptCluster;
  readonly #store: SimulatedStore;
  readonly #gateways: SimulatedGateways;
  readonly #interpreter: Interpreter;
  readonly #trace: SimulatedTrace | null;

  constructor({ plan, config, traceFile }: SimulatedSpec) {
    const simulation = new Simulation(plan, {
      onOutcome: (node, outcome) => this.#store.settle(node, outcome),
      onGatewayMessage: (node, message) => this.#gateways.receive(node, message),
      onTurn: node => board.turned(node),
      onEvent: (node, event) => board.board.event(node, event),
      onTrace: (node, event) => {
        steps.traced(node, event);
        this.#trace?.traced(node, event);
      },
      onFault: (node, error) => {
        board.leftDown(node, error);
        return 'stay-down';
      },
      onEnd: node => {
        this.#trace?.crashed(node);
        this.#store.ended(node);
        this.#gateways.ended(node);
      },
    });
    const time = new VirtualTime(simulation.queue, afterMicrotasks);
    const board = new SimulatedBoard(simulation, plan);
    const steps = new SimulatedSteps(time);
    this.#trace = traceFile === undefined ? null : new SimulatedTrace(traceFile, simulation, board);
    simulation.network.onFlight = flight => {
      steps.sent(flight);
      this.#trace?.sent(flight);
    };
    this.simulation = simulation;
    this.time = time;
    this.#store = new SimulatedStore(time);
    this.handle = {
      execute: (line, source) => this.#interpreter.execute(line, source),
      status: async () => control.status(),
    };
    this.#gateways = new SimulatedGateways({
      nodes: () => simulation.group.nodes,
      store: this.#store,
      time,
      seed: plan.seed,
      leaseReads: config.reads === 'lease',
      admin: this.handle,
      emit: (node, detail) => board.board.event(node, detail),
    });
    const { clients } = this.#gateways;
    const control = new SimulatedControl({
      simulation,
      board,
      store: this.#store,
      time,
      clients,
      keepsDiskFaults: true,
      step: (until, limitMs) => steps.next(until, limitMs),
    });
    this.#interpreter = createInterpreter(control, {
      seed: plan.seed,
      now: time.now,
      sleep: time.sleep,
      openWorkload: async (_, seed) =>
        new ScriptWorkload({ nodes: this.underTest.nodes, seed, access: {}, connect: this.#connect }),
    });
  }

  /** The port of a simulated address is the number of its node. */
  readonly #connect: ConnectInThread = ({ port }, timeoutMs) => {
    const node = this.simulation.group.nodes[port];
    return node === undefined ? null : this.#gateways.connect(node, timeoutMs);
  };

  start(): void {
    this.#trace?.begin();
    this.simulation.group.start();
  }

  async close(): Promise<void> {
    await this.#interpreter.close();
    this.#trace?.close();
  }

  get underTest(): CellCluster {
    const nodes = this.simulation.group.nodes.filter(({ life }) => life !== 'idle' && life !== 'removed');
    return {
      label: 'simulated nodes',
      nodes: nodes.map(({ index }) => ({ host: 'simulated', port: index })),
      controls: controlsOf(this.handle),
      runScript: seriesRunnerOf(this.handle),
      connect: this.#connect,
      swap: 'ifeq',
      access: {},
    };
  }

  /** Runs events until `work` has ended. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    const progress = { isOver: false };
    const end = (): void => {
      progress.isOver = true;
    };
    work.then(end, end);
    this.time.answered();
    do {
      if (this.time.mustSettle) await this.time.settle();
    } while (!progress.isOver && this.simulation.queue.runNext(Number.POSITIVE_INFINITY));
    return work;
  }
}

/** Nodes that start together with equal timeouts may split their votes forever. One of them then gets a head start. */
async function electFirstLeader(controls: ClusterControls, config: ClusterConfig): Promise<void> {
  const wait = `wait until leader within ${20 * config.electionTimeoutMaxMs}ms`;
  if ((await controls.execute(wait)).ok) return;
  await controls.execute('timeout random');
  await controls.execute(wait);
}

/**
 * Starts a cluster, waits for its leader, and runs `work`. Until `work` ends, all timers and clocks of this thread are virtual. So `work` must not
 * wait for anything outside, such as a socket, another thread or an `import()`.
 */
export async function withSimulatedCluster<Result>(
  spec: SimulatedSpec,
  work: (cluster: SimulatedCluster) => Promise<Result>,
): Promise<Result> {
  const cluster = new SimulatedCluster(spec);
  const { simulation, time } = cluster;
  const clock = new VirtualClock(simulation.queue, () => time.answered());
  const restoreNodeTimers = replaceNodeTimers(time, simulation.queue);
  clock.enter();
  try {
    cluster.start();
    await cluster.run(electFirstLeader(cluster.underTest.controls, spec.config));
    return await cluster.run(work(cluster));
  } finally {
    await cluster.run(cluster.close()).finally(() => {
      clock.leave();
      restoreNodeTimers();
    });
  }
}
