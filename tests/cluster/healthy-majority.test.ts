/**
 * Gives one node of three a fault that is never healed, and demands that the other two serve writes. Also follows the advice of `status`.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { test } from 'uvu';
import { statusText } from '../../src/cluster/chaos/status-text.ts';
import { MESSAGE_KINDS } from '../../src/store/node/wire/frame.ts';
import { casesOf, isLong } from '../helpers/long-form.ts';
import { inCluster, type Scene } from './gateway/virtual-scene.ts';

const ELECTION_MS = 300;
const TIMERS = { heartbeatMs: 50, electionTimeoutMinMs: 150, electionTimeoutMaxMs: ELECTION_MS };
/** `docs/reference/guarantee-details.md` states this number. */
const RESUME_ELECTIONS = 10;
const SEEDS = isLong ? [1, 2, 3, 4, 5, 6, 7, 8] : [1];

/** `SICK` stands for the node, and `PEER` for one of the other two. */
const bothWays = (verb: string, value = ''): string[] => [
  `${verb} SICK * ${value}`.trim(),
  `${verb} * SICK ${value}`.trim(),
];

const FAULTS = [
  'kill SICK',
  'pause SICK',
  'isolate SICK',
  'bridge PEER',
  'cut SICK PEER',
  'cut SICK THIRD',
  ...bothWays('cut'),
  ...bothWays('clog'),
  ...bothWays('loss', '0.5'),
  ...bothWays('loss', '0.9'),
  ...bothWays('delay', '100ms'),
  ...bothWays('delay', '5s'),
  ...bothWays('duplicate', '1'),
  ...bothWays('reorder', '0.9'),
  'clock SICK +3600s',
  'clock SICK -3600s',
  'clock SICK 0s 0.1',
  'clock SICK 0s 10',
  'disk SICK full',
  'disk SICK eio',
  'disk SICK corrupt',
  'disk SICK lose',
  'disk SICK slow 200',
  'disk SICK slow 10000',
];
const FILTERED_KINDS = isLong
  ? MESSAGE_KINDS
  : ['AppendEntries', 'AppendEntriesReply', 'Propose', 'Heartbeat'];
const FILTERS = FILTERED_KINDS.flatMap(kind => bothWays('filter', kind));

/** The exceptions in the guarantees, each with the number of other nodes that serve. A leader stays while a majority answers its heartbeats. */
const EXCEPTIONS_AT_LEADER: Readonly<Record<string, number>> = {
  'bridge PEER': 1,
  'cut SICK PEER': 1,
  'cut SICK THIRD': 1,
  'filter SICK * AppendEntries': 0,
  'filter * SICK AppendEntriesReply': 0,
  'filter * SICK Propose': 0,
};

const write = (client: Redis): Promise<boolean> =>
  client.incr('n').then(
    () => true,
    () => false,
  );

async function writeTimeMs(client: Redis): Promise<number> {
  const startMs = performance.now();
  while (!(await write(client)) && performance.now() - startMs <= RESUME_ELECTIONS * ELECTION_MS)
    await sleep(10);
  return performance.now() - startMs;
}

async function inject({ cluster }: Scene, fault: string, sick: number): Promise<void> {
  const result = await cluster.execute(
    fault
      .replace('SICK', `${sick}`)
      .replace('PEER', `${(sick + 1) % 3}`)
      .replace('THIRD', `${(sick + 2) % 3}`),
  );
  assert.equal(result.kind, 'done', JSON.stringify(result));
}

/** Returns the longest wait for a write at each healthy node: soon after the fault, and when the fault has lasted a while. */
async function longestWaitsMs(
  scene: Scene,
  fault: string,
  sick: number,
  isLoaded: boolean,
): Promise<number[]> {
  const [peer, third] = [(sick + 1) % 3, (sick + 2) % 3];
  const healthy = [await scene.connect(peer), await scene.connect(third)];
  const writers = await Promise.all([sick, peer, third].map(node => scene.connect(node)));
  const load = isLoaded ? setInterval(() => void Promise.all(writers.map(write)), 60) : undefined;
  try {
    await sleep(ELECTION_MS);
    await Promise.all(healthy.map(write));
    await inject(scene, fault, sick);
    // An idle node writes its commit index meanwhile.
    if (!isLoaded) await sleep(2 * TIMERS.heartbeatMs);
    return await Promise.all(
      healthy.map(async client => {
        const firstMs = await writeTimeMs(client);
        await sleep(3 * ELECTION_MS);
        return Math.max(firstMs, await writeTimeMs(client));
      }),
    );
  } finally {
    clearInterval(load);
  }
}

for (const fault of [...FAULTS, ...casesOf(FILTERS, 4)]) {
  for (const role of ['leader', 'follower'] as const) {
    if (role === 'follower' && !casesOf([...FAULTS, ...FILTERS], 6).includes(fault)) continue;
    const serving = role === 'leader' ? (EXCEPTIONS_AT_LEADER[fault] ?? 2) : 2;
    test(`${serving} other nodes serve while the ${role} has "${fault}"`, async () => {
      for (const seed of FILTERS.includes(fault) ? SEEDS.slice(0, 1) : SEEDS) {
        for (const isLoaded of [false, true]) {
          const check = async (scene: Scene): Promise<void> => {
            const waitsMs = await longestWaitsMs(scene, fault, scene[role], isLoaded);
            const inTime = waitsMs.filter(ms => ms <= RESUME_ELECTIONS * ELECTION_MS);
            assert.equal(
              inTime.length,
              serving,
              `seed ${seed}, ${isLoaded ? 'under load' : 'idle'}: ${waitsMs} ms`,
            );
          };
          await inCluster(check, { seed, config: TIMERS })();
        }
      }
    });
  }
}

/** Kills the node if `status` says that a voter may stop, and demands a write at one of the others. Returns whether it said so. */
async function followAdvice(scene: Scene, fault: string, sick: number, stopped: number): Promise<boolean> {
  const { cluster } = scene;
  await inject(scene, fault, sick);
  await sleep(3 * ELECTION_MS);
  if (!statusText(await cluster.status()).includes('1 voter may stop')) return false;
  const others = await Promise.all([1, 2].map(step => scene.connect((stopped + step) % 3)));
  await cluster.kill(stopped);
  const waitMs = Math.min(...(await Promise.all(others.map(writeTimeMs))));
  assert.ok(waitMs <= RESUME_ELECTIONS * ELECTION_MS, `no write after the stop of node ${stopped}`);
  return true;
}

/** The cluster has a spare voter despite these faults, and `status` must say so. */
const HARMLESS = ['loss SICK * 0.1', 'delay SICK * 20ms', 'disk SICK slow 20', 'duplicate SICK * 1'];

for (const fault of new Set([...casesOf([...FAULTS, ...FILTERS], 3), ...casesOf(HARMLESS, 2)])) {
  for (const role of ['leader', 'follower'] as const) {
    test(`any voter may stop if status says so while the ${role} has "${fault}"`, async () => {
      for (const seed of isLong ? SEEDS : SEEDS.slice(0, 1)) {
        let mayStop = true;
        for (let stopped = 0; stopped < 3 && mayStop; stopped++) {
          const check = async (scene: Scene): Promise<void> => {
            mayStop = await followAdvice(scene, fault, scene[role], stopped);
          };
          await inCluster(check, { seed, config: TIMERS })();
        }
        assert.ok(mayStop || !HARMLESS.includes(fault), `seed ${seed}: status finds no spare voter`);
      }
    });
  }
}

test.run();
