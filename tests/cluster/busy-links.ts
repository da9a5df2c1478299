/**
 * Runs a simulated cluster whose clients fill half of the bandwidth of the leader's links, and measures its throughput.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import type { ClientConnection } from '../../src/base/client/connection.ts';
import { DEFAULT_CONFIG } from '../../src/base/config/cluster-config.ts';
import { splitByLane } from '../../src/cluster/hosts/messages-codec.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { bodyBytes } from '../../src/store/node/wire/frame.ts';

const NODES = 3;
const HOP_MS = 0.2;
const TIMERS = {
  heartbeatMs: 100,
  electionTimeoutMinMs: 1000,
  electionTimeoutMaxMs: 2000,
  rpcTimeoutMs: 6000,
};
const CLIENT_TIMEOUT_MS = 2000;
const READ_EVERY_MS = 250;

export interface Load {
  /** Bandwidth of each link. */
  readonly megabits: number;
  readonly valueBytes: number;
  /** The writers are spread over all nodes. Each node also has one reader. */
  readonly writers: number;
}

export interface Period {
  readonly writes: number;
  readonly reads: number;
  /** Bytes that all nodes have sent to each other. */
  readonly bytes: number;
}

export interface BusyLinks {
  /** Runs lines of the chaos language, separated by `, `. */
  readonly chaos: (lines: string) => Promise<void>;
  readonly measure: (ms: number) => Promise<Period>;
}

export function withBusyLinks<Result>(
  { megabits, valueBytes, writers }: Load,
  seed: number,
  use: (links: BusyLinks) => Promise<Result>,
): Promise<Result> {
  const bytesPerMs = megabits * 125;
  const plan = faultlessPlan({
    seed,
    nodes: NODES,
    config: { ...DEFAULT_CONFIG, ...TIMERS },
    minTimerMs: 1,
    predictableDisks: true,
    network: { minMs: HOP_MS, meanMs: 0 },
    workload: { clients: 0 },
  });
  return withSimulatedCluster({ plan }, async ({ machine, handle }) => {
    const { time, network } = machine;
    const total = { writes: 0, reads: 0, bytes: 0 };
    let isOver = false;
    const freeAtMs = new Map<string, number>();
    // As between hosts, urgent messages pass the entries, and the queue of the entries drops nothing.
    network.onFlight = flight => {
      const { frame } = flight;
      const link = `${frame.from} ${frame.to}`;
      const leftAtMs = Math.max(freeAtMs.get(link) ?? 0, time.now()) + bodyBytes(frame) / bytesPerMs;
      freeAtMs.set(link, leftAtMs);
      total.bytes += bodyBytes(frame);
      splitByLane(frame, lane => {
        if (lane !== 'urgent') flight.arrivesMs = leftAtMs + HOP_MS;
      });
      return flight;
    };
    /** A client calls at fixed times, and skips those at which it still waits for a reply. */
    const repeat = async (
      node: number,
      words: string[],
      everyMs: number,
      phase: number,
      count: 'writes' | 'reads',
    ) => {
      let connection: ClientConnection | null = null;
      for (await time.sleep(phase * everyMs); !isOver;) {
        const startMs = time.now();
        connection ??= await machine.connect(node, CLIENT_TIMEOUT_MS + everyMs);
        if ((await connection?.execute(words))?.kind === 'ok') total[count] += 1;
        else {
          connection?.close();
          connection = null;
        }
        await time.sleep(everyMs - ((time.now() - startMs) % everyMs));
      }
    };
    const value = 'v'.repeat(valueBytes);
    const writeEveryMs = (2 * writers * valueBytes) / bytesPerMs;
    for (let at = 0; at < writers; at++)
      void repeat(at % NODES, ['SET', `k${at}`, value], writeEveryMs, at / writers, 'writes');
    for (let node = 0; node < NODES; node++)
      void repeat(node, ['EXISTS', 'k0'], READ_EVERY_MS, node / NODES, 'reads');
    const chaos = async (lines: string): Promise<void> => {
      for (const line of lines.split(', ')) {
        const result = await handle.execute(line, 'api');
        assert.is(result.kind, 'done', `${line}: ${JSON.stringify(result)}`);
      }
    };
    const measure = async (ms: number): Promise<Period> => {
      const { writes, reads, bytes } = total;
      await time.sleep(ms);
      return { writes: total.writes - writes, reads: total.reads - reads, bytes: total.bytes - bytes };
    };
    try {
      await time.sleep(writeEveryMs);
      const result = await use({ chaos, measure });
      assert.is(machine.violation, null);
      return result;
    } finally {
      isOver = true;
    }
  });
}
