/**
 * One client of own nodes. It executes operations one after the other and records their results.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LoadRandom } from '../../../src/base/load-random.ts';
import type { NodeCall } from '../checkers/call.ts';
import type { ClientPort } from '../protocol/client-port.ts';
import {
  MalformedAnswer,
  NotAnswered,
  type Workload,
  type WorkloadClient,
  type WorkloadRequest,
} from './workload.ts';

export interface NodeClientOptions {
  readonly port: ClientPort;
  readonly workload: Workload;
  readonly random: LoadRandom;
  readonly timeoutMs: number;
  readonly node: string;
  /** Returns a client number that was not used before. */
  readonly newNumber: () => number;
  readonly nowNs: () => number;
  readonly record: (call: NodeCall) => void;
}

type Became = Pick<NodeCall, 'output' | 'outcome' | 'errorCode' | 'problem' | 'isMalformed'>;

const NOTHING: Became = {
  output: null,
  outcome: 'unknown',
  errorCode: null,
  problem: null,
  isMalformed: false,
};

const REFUSED_PAUSE_MS = 10;

export class NodeClient {
  readonly #options: NodeClientOptions;
  #number: number;
  #session: WorkloadClient;

  constructor(options: NodeClientOptions) {
    this.#options = options;
    this.#number = options.newNumber();
    this.#session = options.workload.session(options.random);
  }

  async next(): Promise<void> {
    const outcome = await this.#run(this.#session.next(), false);
    // If there is no leader or the node is down, an immediate retry would be useless.
    if (outcome === 'failed') await sleep(REFUSED_PAUSE_MS);
  }

  /** Sends the requests of the end once. */
  async final(): Promise<void> {
    for (const operation of this.#session.final()) await this.#run(operation, true);
  }

  async #run(operation: WorkloadRequest, isFinal: boolean): Promise<NodeCall['outcome']> {
    const { node, nowNs, record } = this.#options;
    const client = this.#number;
    const callNs = nowNs();
    const became = await this.#perform(operation);
    const { f, value } = operation;
    record({ client, node, f, value, ...became, callNs, returnNs: nowNs(), isFinal });
    if (became.outcome === 'unknown') {
      // The operation may still be executed. The client therefore continues with a new number, like a client that crashed.
      this.#number = this.#options.newNumber();
      if (!isFinal) this.#session = this.#options.workload.session(this.#options.random);
    }
    return became.outcome;
  }

  async #perform(operation: WorkloadRequest): Promise<Became> {
    const { port, node, timeoutMs } = this.#options;
    const clientId = `c${this.#number}`;
    try {
      const output = await operation.perform(body => port.request(clientId, node, body, timeoutMs));
      return { ...NOTHING, output, outcome: 'ok' };
    } catch (error) {
      if (error instanceof MalformedAnswer) return { ...NOTHING, problem: error.message, isMalformed: true };
      if (!(error instanceof NotAnswered)) throw error;
      const { answer, message: problem } = error;
      if (answer.kind === 'nothing') return { ...NOTHING, problem };
      const outcome = answer.isDefinite ? 'failed' : 'unknown';
      return { ...NOTHING, outcome, errorCode: answer.code, problem };
    }
  }
}
