/**
 * Workloads of the command language on own nodes. Those of Maelstrom have its names, and their judge reports when they are stopped.
 * Workloads for any store use the nodes' ports.
 *
 * @module
 */

import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { checkCalls } from '../../../src/harness/script-calls/check-calls.ts';
import { type NodeWorkloadName, WORKLOAD_NAMES } from '../../../src/harness/workloads/node-workload-names.ts';
import { MIXABLE } from '../../../src/harness/workloads/workload-names.ts';
import { faultText } from '../checkers/check-result.ts';
import type { ClientPort } from '../protocol/client-port.ts';
import { runWorkload, type WorkloadResult } from './run-workload.ts';

interface Settings {
  readonly workloads: readonly string[];
  readonly clients: number;
  readonly rate: number | null;
  readonly via?: readonly number[];
}

interface Counts {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
}

interface Finding {
  readonly holds: boolean;
  readonly isRefuted?: boolean;
  readonly seen: string;
}

/** Load from clients that use the nodes' ports. */
interface StoreLoad {
  readonly isRunning: boolean;
  readonly history: { readonly path: string; readonly zeroMs: number } | null;
  start(settings: Settings): Promise<void>;
  stop(): Promise<Counts>;
  checkLinearizable(nowMs?: number): Promise<Finding>;
  checkNothingLost(): Promise<Finding>;
  close(): Promise<void>;
}

interface Running {
  readonly name: NodeWorkloadName;
  readonly end: AbortController;
  readonly result: Promise<WorkloadResult>;
}

const STORE_WORKLOADS: readonly string[] = MIXABLE;
/** Maximum rate, because the router runs in the same thread as these clients. */
const HIGHEST_RATE = 200;
/** Maximum duration, because the history is in memory. After that, the clients stop. */
const LONGEST_MS = 600_000;
const MAX_FAULTS = 5;

export interface ScriptWorkloadOptions {
  readonly clients: ClientPort;
  readonly status: () => ClusterStatus;
  readonly seed: number;
  /** Mean latency of messages between nodes. */
  readonly latencyMs: number;
  readonly openStoreLoad: () => Promise<StoreLoad>;
}

export class ScriptWorkloads {
  readonly checkCalls = checkCalls;
  readonly #options: ScriptWorkloadOptions;
  #storeLoad: StoreLoad | null = null;
  #running: Running | null = null;

  constructor(options: ScriptWorkloadOptions) {
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#running !== null || this.#storeLoad?.isRunning === true;
  }

  /** Null while a Maelstrom workload runs, because its calls are judged at the end and then dropped. */
  get history(): StoreLoad['history'] {
    return this.#running === null ? (this.#storeLoad?.history ?? null) : null;
  }

  /** @throws ControlError `bad-value` for an unknown workload */
  async start(settings: Settings): Promise<void> {
    const [first] = settings.workloads;
    const name = WORKLOAD_NAMES.find(one => one === first);
    if (name === undefined || settings.workloads.length > 1) {
      const stranger = settings.workloads.find(one => !STORE_WORKLOADS.includes(one));
      if (stranger !== undefined) {
        const expected = `one of ${WORKLOAD_NAMES.join(', ')}, or some of ${STORE_WORKLOADS.join(',')}`;
        throw new ControlError('bad-value', `expected ${expected}, found ${stranger}`);
      }
      this.#storeLoad ??= await this.#options.openStoreLoad();
      await this.#storeLoad.start(settings);
      return;
    }
    if (settings.via !== undefined)
      throw new ControlError(
        'unsupported',
        `${name} takes no via, because its judge needs clients at every node`,
      );
    const end = new AbortController();
    const { clients, seed, latencyMs } = this.#options;
    const result = runWorkload(clients, {
      workload: name,
      durationMs: LONGEST_MS,
      seed,
      latencyMs,
      clients: settings.clients,
      ...(settings.rate === null ? { highestRate: HIGHEST_RATE } : { rate: settings.rate }),
      signal: end.signal,
      // Commands control the faults here, and `stop` is allowed only after the faults have ended.
      heal: async () => undefined,
    });
    // `stop` reports a failure later.
    result.catch(() => undefined);
    this.#running = { name, end, result };
  }

  /** @throws ControlError `refused` while there are faults, because the judge reads from all nodes at the end */
  async stop(): Promise<Counts & { readonly verdict?: Finding }> {
    const running = this.#running;
    if (running === null) return (await this.#storeLoad?.stop()) ?? { ok: 0, failed: 0, unknown: 0 };
    const fault = faultIn(this.#options.status());
    if (fault !== null) {
      const text = `${fault}: run heal and revive all first, because the judge reads from every node at the end`;
      throw new ControlError('refused', text);
    }
    running.end.abort();
    const result = await running.result;
    this.#running = null;
    const count = (outcome: string): number => result.calls.filter(call => call.outcome === outcome).length;
    const verdict = findingOf(running.name, result);
    return { ok: count('ok'), failed: count('failed'), unknown: count('unknown'), verdict };
  }

  async checkLinearizable(nowMs?: number): Promise<Finding> {
    return (await this.#storeLoad?.checkLinearizable(nowMs)) ?? ONLY_WHEN_STOPPED;
  }

  async checkNothingLost(): Promise<Finding> {
    return (await this.#storeLoad?.checkNothingLost()) ?? ONLY_WHEN_STOPPED;
  }

  async close(): Promise<void> {
    this.#running?.end.abort();
    await this.#storeLoad?.close();
  }
}

const ONLY_WHEN_STOPPED: Finding = {
  holds: false,
  seen: 'no register, counter or other load of a store; a workload of Maelstrom is judged at workload stop',
};

/** Returns a description of the first fault, or null if there is none. */
function faultIn({ nodes, links }: ClusterStatus): string | null {
  const stopped = nodes.find(({ state }) => state !== 'up');
  if (stopped !== undefined) return `n${stopped.node} is ${stopped.state}`;
  const lossy = links.find(({ faults }) => faults.drop > 0 || faults.clogged || faults.filtered.length > 0);
  return lossy === undefined ? null : `the link from n${lossy.from} to n${lossy.to} loses messages`;
}

function findingOf(name: string, { ok, faults, undecided }: WorkloadResult): Finding {
  if (ok) return { holds: true, seen: `correct by the rules of ${name}` };
  if (faults.length === 0) return { holds: false, seen: `undecided: ${undecided ?? ''}` };
  const shown = faults.slice(0, MAX_FAULTS).map(faultText);
  return { holds: false, isRefuted: true, seen: `wrong by the rules of ${name}\n${shown.join('\n')}` };
}
