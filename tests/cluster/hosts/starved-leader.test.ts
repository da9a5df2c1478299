/** @module Tests in virtual time when the leadership leaves a host that is starved of CPU. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { StarvedLeader } from '../../../src/cluster/hosts/starved-leader.ts';
import type { MachineRoom } from '../../../src/sim/hosts/machine-room.ts';
import { withThreeHosts } from './simulated-hosts.ts';

/** `docs/reference/guarantee-details.md` states this time. */
const WITHIN_MS = 12_000;
const PERIOD_MS = 100;
const SLICE_MS = 10;

interface Scene {
  readonly room: MachineRoom;
  /** Nodes whose hosts run for 10 ms in 100. */
  readonly starved: Set<number>;
  /** Nodes whose hosts use the time in which they are late for their own work. */
  readonly working: Set<number>;
  readonly leader: number;
  readonly followers: readonly number[];
  readonly leaderNow: () => number | null;
  readonly chaos: (line: string) => Promise<string>;
  /** Fails if an election takes place meanwhile. */
  readonly stays: (ms: number) => Promise<void>;
  /** The lines in the logs of all hosts about a handover. */
  readonly handOvers: () => readonly string[];
}

async function withScheduler(use: (scene: Scene) => Promise<void>): Promise<void> {
  const { cpuUsage } = process;
  await withThreeHosts({}, async ({ room, a, b, c }) => {
    const starved = new Set<number>();
    const working = new Set<number>();
    const { queue } = room.time;
    const nodeAt = (address?: string): number =>
      [a, b, c].findIndex(host => host.machine.address === address);
    const at = queue.at.bind(queue);
    queue.at = (atMs, run, owner = queue.process) => {
      const node = nodeAt(owner?.address);
      const sincePeriodMs = (atMs + 30 * node) % PERIOD_MS;
      const mustWait = starved.has(node) && sincePeriodMs > SLICE_MS;
      return at(mustWait ? Math.round(atMs + PERIOD_MS - sincePeriodMs) + 1 : atMs, run, owner);
    };
    process.cpuUsage = () => {
      const share = working.has(nodeAt(queue.process?.address)) ? 1 : SLICE_MS / PERIOD_MS;
      return { user: 1000 * share * queue.nowMs, system: 0 };
    };
    const leader = a.status.leader ?? assert.fail('no leader');
    await use({
      room,
      starved,
      working,
      leader,
      followers: [0, 1, 2].filter(node => node !== leader),
      leaderNow: () => a.status.leader,
      chaos: line => a.run(line),
      stays: async ms => {
        const { term } = a.status;
        await room.run(ms);
        assert.equal(a.status.term, term);
      },
      handOvers: () =>
        room.servers.flatMap(({ said }) => said).filter(line => line.includes('hands leadership over')),
    });
  }).finally(() => {
    process.cpuUsage = cpuUsage;
  });
}

test('a starved leader hands over to the one voter that is not starved, and waits longer the next time', () =>
  withScheduler(
    async ({
      room,
      starved,
      leader,
      followers: [other = 0, fit = 0],
      leaderNow,
      chaos,
      stays,
      handOvers,
    }) => {
      starved.add(leader).add(other);
      await stays(5_000);
      await room.run(WITHIN_MS - 5_000);
      assert.equal(leaderNow(), fit);
      assert.match(handOvers().join(), new RegExp(`^node ${leader}: its host is starved of CPU`));
      await chaos(`transfer ${leader}`);
      await stays(8_000);
      await room.run(4_000);
      assert.equal(leaderNow(), fit);
    },
  ));

const STAYING: Readonly<Record<string, (scene: Scene) => unknown>> = {
  'all hosts are starved': ({ starved }) => starved.add(0).add(1).add(2),
  'its own work delays its host': ({ starved, working, leader }) => [
    starved.add(leader),
    working.add(leader),
  ],
  'its links are slow': ({ chaos, leader }) => chaos(`delay ${leader} * 100ms`),
  'time is slowed': ({ starved, chaos, leader }) => chaos('speed 0.5').then(() => starved.add(leader)),
  'its host is starved for four seconds': async ({ room, starved, leader }) => {
    starved.add(leader);
    await room.run(4_000);
    starved.clear();
  },
  'the only host that is not starved has no running node': ({
    starved,
    chaos,
    leader,
    followers: [other = 0, fit],
  }) => chaos(`kill ${fit}`).then(() => starved.add(leader).add(other)),
};

for (const [situation, begin] of Object.entries(STAYING)) {
  test(`a leader stays if ${situation}`, () =>
    withScheduler(async scene => {
      await begin(scene);
      await scene.stays(WITHIN_MS);
      assert.deepEqual(scene.handOvers(), []);
    }));
}

test('a leader stays if the other hosts report no waits, as those before version 0.9', async () => {
  const { hear } = StarvedLeader.prototype;
  StarvedLeader.prototype.hear = function (host) {
    hear.call(this, host, undefined);
  };
  await withScheduler(({ starved, leader, stays }) => {
    starved.add(leader);
    return stays(WITHIN_MS);
  }).finally(() => {
    StarvedLeader.prototype.hear = hear;
  });
});

test.run();
