/**
 * Measures what the departures from the Raft paper save (`src/store/SAFETY.md`). Each trial runs with and without its departure, in virtual
 * time, so the load of the machine changes no figure.
 *
 * @module
 */
import '../tests/helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { watchCores } from '../src/sim/mutants/core-patches.ts';
import { Patches } from '../src/sim/mutants/mutant.ts';
import { NodeDriver } from '../src/store/node/driver.ts';
import { Outbox } from '../src/store/node/messages/outbox.ts';
import { AppendedBatches } from '../src/store/node/writes/appended-batches.ts';
import { EarlyBatches } from '../src/store/node/writes/early-batches.ts';
import type { RaftConfig } from '../src/store/raft/config.ts';
import { Raft } from '../src/store/raft/raft.ts';
import { RaftState } from '../src/store/raft/state.ts';
import { atRate, type LongLinks, withLongLinks } from '../tests/round-trips/long-links.ts';
import { Cluster } from '../tests/store/node/cluster.ts';

const CALLS = 1000;
const FAILOVERS = 300;

interface Trial {
  readonly name: string;
  readonly unit: string;
  readonly remove: (patches: Patches) => void;
  readonly measure: (patches: Patches) => Promise<number>;
}

async function onLinks(delayMs: number, measure: (links: LongLinks) => Promise<number>): Promise<number> {
  let figure = Number.NaN;
  await withLongLinks({ nodes: 5, delayMs }, async links => {
    figure = await measure(links);
  });
  return figure;
}

/** One connection to a follower alternates reads and writes. */
async function sharedConnection({ connectTo, followers, chaos }: LongLinks, loss: number): Promise<number> {
  const connection = await connectTo(followers[0] ?? 0);
  await chaos(`edit * * ${loss}`);
  const { medianMs } = await atRate(CALLS, 8, number =>
    connection.execute([number % 2 === 0 ? 'INCR' : 'GET', 'n']),
  );
  return medianMs;
}

const entriesUnderLoss = (): Promise<number> =>
  onLinks(20, async links => {
    await sharedConnection(links, 0.1);
    return (await links.cluster.status()).nodes[links.leader]?.raft?.lastIndex ?? Number.NaN;
  });

function messagesPerWrite(patches: Patches): Promise<number> {
  let count = 0;
  patches.method(
    Outbox,
    'add',
    original =>
      function (message) {
        count++;
        original.call(this, message);
      },
  );
  return onLinks(0, async ({ connectTo, leader }) => {
    const connection = await connectTo(leader);
    await sleep(5000);
    count = 0;
    for (let call = 0; call < CALLS; call++) await connection.execute(['INCR', 'n']);
    return count / CALLS;
  });
}

function idleTurns(patches: Patches): Promise<number> {
  let count = 0;
  patches.method(
    NodeDriver,
    'turn',
    original =>
      function () {
        count++;
        return original.call(this);
      },
  );
  return onLinks(0, async () => {
    count = 0;
    await sleep(60_000);
    return count / 60;
  });
}

/** Kills the leader of three right after a write, and waits for the next leader. */
async function meanFailoverMs(): Promise<number> {
  let totalMs = 0;
  for (let seed = 1; seed <= FAILOVERS; seed++) {
    const cluster = new Cluster({ seed });
    const leader = cluster.awaitLeader();
    for (let count = 0; count < 20; count++) {
      cluster.run(21);
      cluster.execute(leader, ['incr', 'n']);
    }
    cluster.kill(leader);
    const killedMs = cluster.nowMs;
    cluster.awaitLeader();
    totalMs += cluster.nowMs - killedMs;
  }
  return totalMs / FAILOVERS;
}

const withConfig = (config: Partial<RaftConfig>) => (patches: Patches) =>
  patches.method(
    RaftState,
    'hardState',
    original =>
      function () {
        Object.assign(this.config, config);
        return original.call(this);
      },
  );

function neverHasten(patches: Patches): void {
  const stateOf = watchCores(patches);
  patches.method(
    Raft,
    'step',
    original =>
      function (message) {
        const { electionElapsed } = stateOf(this);
        original.call(this, message);
        if (message.type === 'PreVote') stateOf(this).electionElapsed = electionElapsed;
      },
  );
}

const TRIALS: readonly Trial[] = [
  {
    name: 'early batches',
    unit: 'ms per call at 10 % loss',
    remove: patches => patches.method(EarlyBatches, 'inOrder', () => arrivals => arrivals),
    measure: () => onLinks(20, links => sharedConnection(links, 0.1)),
  },
  {
    name: 'appended batches',
    unit: 'log entries at 10 % loss',
    remove: patches =>
      patches.method(
        AppendedBatches,
        'add',
        original =>
          function (arrival, term) {
            original.call(this, arrival, term);
            return true;
          },
      ),
    measure: entriesUnderLoss,
  },
  {
    name: 'predecessors and barriers',
    unit: 'ms per call',
    remove: patches => patches.getter(NodeDriver, 'lastSequence', () => null),
    measure: () => onLinks(20, links => sharedConnection(links, 0)),
  },
  {
    name: 'thrift',
    unit: 'messages per write',
    remove: withConfig({ thriftyBytes: 0 }),
    measure: messagesPerWrite,
  },
  {
    name: 'lazy commit notices',
    unit: 'messages per write',
    remove: withConfig({ lazyCommitNotice: false }),
    measure: messagesPerWrite,
  },
  {
    name: 'quiet heartbeats',
    unit: 'turns per idle second',
    remove: patches =>
      patches.method(
        RaftState,
        'send',
        original =>
          function (message) {
            original.call(this, Object.assign(message, { quiet: undefined }));
          },
      ),
    measure: idleTurns,
  },
  { name: 'hastened campaign', unit: 'ms per failover', remove: neverHasten, measure: meanFailoverMs },
];

for (const { name, unit, remove, measure } of TRIALS) {
  const figures: string[] = [];
  for (const isRemoved of [false, true]) {
    const patches = new Patches();
    if (isRemoved) remove(patches);
    figures.push((await measure(patches)).toFixed(1));
    patches.undo();
  }
  process.stdout.write(`${name}: ${figures.join(' instead of ')} ${unit}\n`);
}
