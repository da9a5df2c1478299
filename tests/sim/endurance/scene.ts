/**
 * A simulated cluster whose limits are small, so that each bounded queue is full long before the first measurement.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { DEFAULT_QUEUE_LIMITS, type QueueLimits } from '../../../src/cluster/router/link-queue.ts';
import { MAILBOX_LIMITS } from '../../../src/cluster/router/mailbox.ts';
import { scriptPlan } from '../../../src/sim/cluster/script-plan.ts';
import { withSimulatedCluster } from '../../../src/sim/cluster/simulated-cluster.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import { setSmallThresholds } from '../../../src/store/thresholds.ts';

const CONFIG = {
  ...DEFAULT_CONFIG,
  heartbeatMs: 50,
  electionTimeoutMinMs: 300,
  electionTimeoutMaxMs: 600,
  rpcTimeoutMs: 1_000,
  snapshotEntries: 100,
};

const LIMITS = {
  inflightMessages: 16,
  unstoredBytes: 8192,
  uncommittedBytes: 8192,
  logTailBytes: 64 * 1024,
  largeBatchBytes: 2048,
  snapshotChunkBytes: 2048,
  snapshotChunksInFlight: 2,
};

/** The guarantees promise that a healthy majority serves within ten times the longest election timeout. */
export const RESUME_MS = 10 * CONFIG.electionTimeoutMaxMs;

export interface Scene {
  readonly machine: Machine;
  /** Runs lines of the command language, and fails if one of them fails. */
  run(...lines: readonly string[]): Promise<void>;
  /** Waits for a condition, and fails with `failure` if the time is up. */
  until(condition: () => boolean, failure: string, options?: { everyMs?: number }): Promise<void>;
}

/** Smaller limits for the queue of each link and for the mailbox of each node, so that a short fault reaches them. */
export interface QueueSizes {
  readonly linkLimits?: Partial<QueueLimits>;
  readonly mailboxLimits?: { readonly frames: number };
}

/** Lasts until the scene ends. These limits are not `shrinkable`, because a full queue loses messages and so changes the run of a seed. */
export function limitQueues({ linkLimits, mailboxLimits }: QueueSizes): void {
  Object.assign(DEFAULT_QUEUE_LIMITS, linkLimits);
  Object.assign(MAILBOX_LIMITS, mailboxLimits);
}

export async function inScene<Result>(
  {
    nodes,
    seed,
    dataLimitMb,
  }: { readonly nodes: number; readonly seed: number; readonly dataLimitMb: number },
  play: (scene: Scene) => Promise<Result>,
): Promise<Result> {
  const plan = {
    ...scriptPlan({ nodes, config: { ...CONFIG, dataLimitMb } }, seed),
    syncMs: 1,
    sharesRounds: true,
    driverSettings: { limits: LIMITS },
  };
  const [linkLimits, mailboxLimits] = [{ ...DEFAULT_QUEUE_LIMITS }, { ...MAILBOX_LIMITS }];
  setSmallThresholds(true);
  try {
    return await withSimulatedCluster({ plan, checksEntries: false }, async ({ machine, handle }) => {
      const { time, group } = machine;
      const run: Scene['run'] = async (...lines) => {
        for (const line of lines) {
          const result = await handle.execute(line, 'script');
          assert.equal(result.kind, 'done', `${line}: ${JSON.stringify(result)}`);
        }
      };
      const until: Scene['until'] = async (condition, failure, { everyMs = 10 } = {}) => {
        const deadlineMs = time.now() + 2 * RESUME_MS;
        while (!condition()) {
          if (time.now() > deadlineMs) assert.fail(`${failure}: ${group.describe()}`);
          await time.sleep(everyMs);
        }
      };
      const result = await play({ machine, run, until });
      if (machine.violation !== null) throw machine.violation;
      return result;
    });
  } finally {
    setSmallThresholds(false);
    limitQueues({ linkLimits, mailboxLimits });
  }
}
