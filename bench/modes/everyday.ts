/**
 * Measures what users of three durable nodes wait for: a restart with much data, large values, pipelined reads, and `raftkv client`.
 *
 * The contenders of a row take turns. `--build DIR` adds another build, and `everyday WORD` runs only the rows with that word.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { connect, plain } from '../../src/base/client/index.ts';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { versionOf } from '../peers/peer.ts';
import { startReplicatedRedis } from '../peers/redis-server.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, runFill } from '../run-load.ts';
import { type Served, serve } from '../serve.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { programOf } from '../stores/contenders.ts';

const PORTS_APART = 10;
const RESTART_VALUE_BYTES = 1_000;
const RESTART_KEYS = 1_000_000;
const RESTART_ROUNDS = 3;
const WARM_UP_ROUNDS = 2;
const CALLS_A_ROUND = 5;
/** With `--quick`, a measure does this share of its work. */
const QUICK_SHARE = 0.1;
const SHARE_OF_REDIS = 0.8;

const run = promisify(execFile);

const scaled = (count: number, { quick }: BenchFlags): number => (quick ? QUICK_SHARE * count : count);

/** Does the work of one round, and returns its duration in seconds. */
type Round = () => Promise<number>;

interface Cluster {
  readonly served: Served;
  readonly program: string;
}

interface Row {
  readonly name: string;
  /** Seconds of each round: first of this build, and then of the other build, if there is one. */
  readonly builds: readonly (readonly number[])[];
  /** Present if the figure is a rate. */
  readonly operations?: number;
  readonly peer?: {
    readonly name: string;
    /** Seconds of each round: first of this build, and then of the peer. */
    readonly turns: readonly (readonly number[])[];
    /** Lowest speed of this build, as a share of the peer's speed. */
    readonly goal: number;
  };
}

type Measure = (clusters: readonly Cluster[], flags: BenchFlags) => Promise<readonly Row[]>;

/** Returns the durations of each contender. The order is reversed in every second round. */
async function inTurns(contenders: readonly Round[], rounds: number): Promise<number[][]> {
  const turns = contenders.map(round => ({ round, seconds: [] as number[] }));
  for (let number = 0; number < rounds; number++)
    for (const { round, seconds } of number % 2 === 0 ? turns : turns.toReversed())
      seconds.push(await round());
  return turns.map(({ seconds }) => seconds);
}

/** A restart lasts from the start of the process until each node has returned the last key. */
const restarts: Measure = async (clusters, flags) => {
  const keys = scaled(RESTART_KEYS, flags);
  for (const { served } of clusters) await runFill(await leaderPort(served.ports), keys, RESTART_VALUE_BYTES);
  const restart = async ({ served }: Cluster, signal: NodeJS.Signals): Promise<number> => {
    const startedAtMs = await served.restart(signal);
    for (const port of served.ports) {
      using client = await connect({ host: DEFAULT_LOAD.host, port, timeoutMs: 60_000 });
      const length = plain(await client.command(['STRLEN', `key:${keys - 1}`]));
      if (length !== RESTART_VALUE_BYTES) throw new Error(`the last key has ${length} bytes after a restart`);
    }
    return (performance.now() - startedAtMs) / 1000;
  };
  const rows: Row[] = [];
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const rounds = clusters.map(cluster => () => restart(cluster, signal));
    rows.push({
      name: `restart with ${thousands((keys * RESTART_VALUE_BYTES) / 1e6)} MB after ${signal}`,
      builds: await inTurns(rounds, flags.roundsGiven ? flags.rounds : RESTART_ROUNDS),
    });
  }
  return rows;
};

/** Redis gets no WAIT here, so it promises less. `redis-benchmark` is the client, because a client in JavaScript would limit the reads. */
const commands =
  (name: string, command: string, valueBytes: number, pipeline: number, calls: number): Measure =>
  async (clusters, flags) => {
    if (versionOf('redis-benchmark') === null) {
      say(`redis-benchmark is absent: ${name} is not measured`);
      return [];
    }
    const operations = scaled(calls, flags);
    const load = async (port: number, test: string, count: number): Promise<number> => {
      const options = `--csv -c 32 -r 200 -p ${port} -t ${test} -n ${count} -d ${valueBytes} -P ${pipeline}`;
      const { stdout } = await run('redis-benchmark', ['-h', DEFAULT_LOAD.host, ...options.split(' ')]);
      const [, perSecond] = /^"[GS]ET","([\d.]+)"/m.exec(stdout) ?? [];
      if (perSecond === undefined) throw new Error(`redis-benchmark has printed no rate:\n${stdout}`);
      return count / Number(perSecond);
    };
    const measure = async (ports: readonly number[]): Promise<number[][]> => {
      if (command === 'get') for (const port of ports) await load(port, 'set', 4_000);
      const rounds = ports.map(port => () => load(port, command, operations));
      await inTurns(rounds, WARM_UP_ROUNDS);
      return inTurns(rounds, flags.rounds);
    };
    const leaders = await Promise.all(clusters.map(({ served }) => leaderPort(served.ports)));
    // Two builds are compared without Redis, because a round of large values takes longer after one of Redis.
    const builds = leaders.length > 1 ? await measure(leaders) : null;
    const redis = await startReplicatedRedis(flags.port + 2 * PORTS_APART);
    try {
      const turns = await measure([...leaders.slice(0, 1), redis.port]);
      const peer = { name: 'Redis', turns, goal: SHARE_OF_REDIS };
      return [{ name, builds: builds ?? turns.slice(0, 1), operations, peer }];
    } finally {
      await redis.stop();
    }
  };

const clientGet: Measure = async (clusters, flags) => {
  const call = ({ served, program }: Cluster, ...words: string[]): string[] => [
    ...[program, 'client', '--connect', `${DEFAULT_LOAD.host}:${served.ports[0]}`],
    ...words,
  ];
  for (const cluster of clusters) await run(process.execPath, call(cluster, 'put', 'city', 'Lisbon'));
  const rounds = [['-e', '0'], ...clusters.map(cluster => call(cluster, 'get', 'city'))].map(
    args => async () => {
      const startedAtMs = performance.now();
      for (let calls = 0; calls < CALLS_A_ROUND; calls++) await run(process.execPath, args);
      return (performance.now() - startedAtMs) / 1000 / CALLS_A_ROUND;
    },
  );
  const [seconds = [], ...builds] = await inTurns(rounds, flags.rounds);
  const peer = { name: 'node -e 0', turns: [...builds.slice(0, 1), seconds], goal: 0.5 };
  return [{ name: 'raftkv client get', builds, peer }];
};

/** By the word that selects them. */
const MEASURES: readonly (readonly [word: string, measure: Measure])[] = [
  ['client', clientGet],
  ['reads', commands('GET in pipelines of 16', 'get', 64, 16, 1_000_000)],
  ['values', commands('SET of 10 KB', 'set', 10_000, 1, 12_000)],
  ['values', commands('SET of 100 KB', 'set', 100_000, 1, 2_000)],
  ['restart', restarts],
];

export async function benchEveryday(flags: BenchFlags): Promise<void> {
  const programs = [null, ...(flags.build === null ? [] : [flags.build])].map(programOf);
  const chosen = MEASURES.filter(([word]) => flags.names.length === 0 || flags.names.includes(word));
  if (chosen.length === 0) throw new Error('expected client, reads, values or restart');
  const rows: Row[] = [];
  const lines = ['| measure | this build | speed ÷ other build | speed ÷ peer |', '|---|---|---|---|'];
  for (const [, measure] of chosen) {
    await using running = new AsyncDisposableStack();
    const clusters: Cluster[] = [];
    for (const program of programs) {
      const portStart = flags.port + PORTS_APART * clusters.length;
      const served = await serve({
        nodes: 3,
        durable: true,
        portStart,
        program,
        settings: { rpc_timeout: 10 },
      });
      clusters.push({ served: running.use(served), program });
    }
    for (const row of await measure(clusters, flags)) {
      rows.push(row);
      lines.push(report(row, flags));
      say(lines.at(-1) ?? '');
    }
  }
  process.stdout.write(`${flags.json ? JSON.stringify(rows) : lines.join('\n')}\n`);
  say(`kept in ${keepResult('everyday', rows)}`);
}

/** Adds the row to the targets, and returns its line of the table. */
function report({ name, builds, operations, peer }: Row, { targets }: BenchFlags): string {
  const speed = ([own = [], other = []]: Row['builds']) =>
    spreadOf(own.map((mine, at) => (other[at] ?? 0) / mine));
  const { median } = spreadOf(builds[0] ?? []);
  const figure =
    operations === undefined ? `${thousands(1000 * median)} ms` : `${thousands(operations / median)}/s`;
  const ofOther = builds.length > 1 ? showSpread(speed(builds), 2) : '';
  if (peer === undefined) {
    targets.add({ measure: name, value: median, shown: figure, better: 'lower', floor: null, goal: null });
    return `| ${name} | ${figure} | ${ofOther} | |`;
  }
  const ofPeer = speed(peer.turns);
  const shown = showSpread(ofPeer, 2);
  const measure = `${name}, speed ÷ ${peer.name}`;
  targets.add({ measure, value: ofPeer.median, shown, better: 'higher', floor: null, goal: peer.goal });
  return `| ${name} | ${figure} | ${ofOther} | ${shown} of ${peer.name} |`;
}
