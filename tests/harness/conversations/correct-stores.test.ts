/** Conversations and races accuse no correct store. With every fourth seed, the store and the clients stall again and again. */
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../src/base/client/connection.ts';
import { LoadRandom } from '../../../src/base/load-random.ts';
import { Findings } from '../../../src/harness/guarantees/findings.ts';
import { GUARANTEE_NAMES } from '../../../src/harness/guarantees/guarantees.ts';
import { SCENES, type SceneEntry } from '../../../src/harness/probes/all-scenes.ts';
import { ConnectionPool } from '../../../src/harness/probes/connection-pool.ts';
import { Probe, type ProbeSite } from '../../../src/harness/probes/probe.ts';
import { checkRace, RACE_SCENE } from '../../../src/harness/probes/races/check-race.ts';
import { playRace } from '../../../src/harness/probes/races/play-race.ts';
import { RACES } from '../../../src/harness/probes/races/race-table.ts';
import { ProbeCalls } from '../../../src/harness/probes/scene.ts';
import { RAFTKV, type StoreTraits } from '../../../src/harness/probes/store-traits.ts';
import { DEFAULT_WORKLOADS } from '../../../src/harness/workloads/workload-names.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { isLong, isLongOrSearch } from '../../helpers/long-form.ts';
import { LASTING_LEADER, PATIENT_REQUESTS, startServer, workspace } from '../../helpers/serve.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';

const SEED = testSeed(0);
const PER_ROUND = isLong ? 1_000 : 60;
const AT_ONCE = isLong ? 60 : 20;
const RACE_WIDTH = 4;
const CONVERSATIONS = SCENES.filter(({ name }) => name === 'conversation');
/** All stores share the ports, because a reservation lasts until the process ends. */
const PORT = await freePorts(3);

interface Store {
  readonly kind: StoreTraits['kind'];
  readonly ports: readonly number[];
  /** Redis 7.0 loses an invalidation if a blocked client takes an element from a tracked key. So its conversations have only one of these topics. */
  readonly losesInvalidations?: boolean;
  readonly signal: (name: NodeJS.Signals) => void;
  readonly stop: () => Promise<unknown>;
}

async function startRedis(version: number | 'valkey'): Promise<Store> {
  const redis = await RedisProcess.start(PORT, version, ['--bind', '127.0.0.1']);
  return {
    kind: 'other',
    ports: [PORT],
    losesInvalidations: version === 7,
    signal: name => redis.signal(name),
    stop: () => redis.stop(),
  };
}

async function startRaftkv(): Promise<Store> {
  const { config, remove } = workspace(3, PORT, [PATIENT_REQUESTS, ...LASTING_LEADER]);
  const server = await startServer([config, '--memory']);
  const stop = () => server.end('SIGKILL').finally(remove);
  return { kind: 'raftkv', ports: [PORT, PORT + 1, PORT + 2], signal: name => server.child.kill(name), stop };
}

/** Works like `cpulimit`. Some stalls outlast the patience of the player, and a few the timeout of a blocked client. */
async function limitCpu({ signal }: Store, isOver: () => boolean): Promise<void> {
  const random = new LoadRandom(1);
  for (let cycle = 1; !isOver(); cycle++) {
    const usualMs = cycle % 30 === 0 ? 1_500 : 200 * random.next();
    const stallMs = cycle % 200 === 0 ? 4_500 : usualMs;
    signal('SIGSTOP');
    await sleep(stallMs);
    signal('SIGCONT');
    if (cycle % 35 === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_500);
    await sleep(80);
  }
}

async function playRound(
  { kind, ports, losesInvalidations }: Store,
  firstSeed: number,
  findings: Findings,
): Promise<void> {
  const pool = new ConnectionPool(
    (node, timeoutMs) => connect({ host: '127.0.0.1', port: ports[node] ?? 0, timeoutMs }),
    HANG_MS,
  );
  const site: ProbeSite = {
    nodes: ports.length,
    store: { ...RAFTKV, kind, isOwn: true },
    workloads: DEFAULT_WORKLOADS,
    pool,
    sleep,
    nowNs: () => Math.round(performance.now() * 1e6),
    isStopping: () => false,
  };
  let next = firstSeed;
  const playSome = async (): Promise<void> => {
    for (let seed = next++; seed < firstSeed + PER_ROUND; seed = next++) {
      const { name, scene, workload } = CONVERSATIONS[seed % CONVERSATIONS.length] as SceneEntry;
      const tracks = workload === 'client-cache' || (workload !== 'blocked-clients' && seed % 2 === 0);
      const leftOut = losesInvalidations === true && (tracks ? 'blocked-clients' : 'client-cache');
      const workloads = DEFAULT_WORKLOADS.filter(each => each !== leftOut);
      const probe = new Probe(name, `seed-${seed}`, { ...site, workloads }, new LoadRandom(seed));
      await scene.play(probe);
      await probe.end();
      scene.check(new ProbeCalls(probe.operations, true), findings);
    }
  };
  const rows = RACES.entries();
  const raceSome = async (): Promise<void> => {
    for (const [at, race] of rows) {
      const probe = new Probe(RACE_SCENE, `race-${at}`, site, new LoadRandom(firstSeed + at));
      await playRace(probe, race, RACE_WIDTH);
      await probe.end();
      assert.ok(
        probe.operations.some(({ op }) => op.endsWith('at-once')),
        `${race.command} has failed`,
      );
      checkRace(new ProbeCalls(probe.operations, true), findings);
    }
  };
  const clients = Array.from({ length: AT_ONCE }, () => playSome().then(raceSome));
  await Promise.all(clients).finally(() => pool.close());
}

async function assertInnocent(store: Store, firstSeed: number, isLimited: boolean): Promise<void> {
  const findings = new Findings();
  let isOver = false;
  const limit = isLimited ? limitCpu(store, () => isOver) : null;
  try {
    await playRound(store, firstSeed, findings);
  } finally {
    isOver = true;
    await limit;
    await store.stop();
  }
  const verdicts = GUARANTEE_NAMES.flatMap(name => findings.verdictOn(name) ?? []);
  const proofs = verdicts.flatMap(verdict => (verdict.status === 'broken' ? verdict.proofs : []));
  assert.not(proofs.length > 0, proofs.map(({ explanation }) => explanation).join('\n'));
  for (const name of ['linearizability', 'isolation', 'no-message-gap', 'invalidation'] as const)
    assert.ok(findings.verdictOn(name), `no evidence for ${name}`);
}

const STORES = [
  ...([7, 8, 'valkey'] as const).map(version => ({
    name: version === 'valkey' ? 'Valkey' : `Redis ${version}`,
    isInstalled: isRedisInstalled(version),
    start: () => startRedis(version),
  })),
  { name: 'this store', isInstalled: true, start: startRaftkv },
];

for (const { name, isInstalled } of STORES)
  if (!isInstalled) process.stdout.write(`skipped: needs ${name}, which is not installed\n`);

for (const [place, { name, isInstalled, start }] of STORES.entries()) {
  if (!isLongOrSearch && name !== 'Redis 8') continue;
  const firstSeed = SEED + place * PER_ROUND;
  (isInstalled ? test : test.skip)(`${PER_ROUND} seeds from ${firstSeed} do not accuse ${name}`, async () =>
    assertInnocent(await start(), firstSeed, SEED % 4 === 0),
  );
}

test.run();
