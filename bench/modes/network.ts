/**
 * Compares the latency of three hosts with that of three etcd members, through the same delay. Calls start at a fixed rate, whether earlier
 * calls have ended or not.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { DelayedNetwork } from '../network/delayed-network.ts';
import {
  type DistantStore,
  MEMBERS,
  startDistantEtcd,
  startDistantHosts,
} from '../network/distant-stores.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { spreadOf } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';

/** Each word after the mode is a delay in milliseconds. Without any, these apply. */
const USUAL_DELAYS_MS = [1, 20, 80];
/** The speed of a machine drifts within seconds, so the stores take turns in short rounds. */
const USUAL_ROUNDS = 4;
const USUAL_DURATION_MS = 1_000;
const CALLS_PER_SECOND = 150;
const KEYS = 100;
const WARM_UP_MS = { raftkv: 15_000, etcd: 2_000, quick: 500 };
/** The stores get this time to measure a new delay. */
const SETTLE_MS = 1_500;

const LOADS = [
  { title: 'writes', call: 'write', isShared: false },
  { title: 'writes on one connection', call: 'write', isShared: true },
  { title: 'reads', call: 'read', isShared: false },
] as const;

/** `offset` is added to the leader's number. `roundTrips` is the least that Raft needs. */
const PLACES = [
  { title: 'leader', offset: 0, roundTrips: 1 },
  { title: 'follower', offset: 1, roundTrips: 2 },
] as const;

interface Cell {
  readonly load: (typeof LOADS)[number];
  readonly place: (typeof PLACES)[number];
  readonly delayMs: number;
  readonly limitMs: number;
}

interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
}

interface Row extends Cell {
  readonly raftkv: Latency;
  readonly etcd: Latency;
}

/** Writes and reads at every member, one call at a time, so that the code for small batches becomes warm. */
async function warmUp(store: DistantStore, durationMs: number): Promise<void> {
  const endMs = performance.now() + durationMs;
  const callAt = async (member: number): Promise<void> => {
    const connection = await store.connect(member);
    for (let count = 0; performance.now() < endMs; count++) {
      await connection.write(`key:${count % KEYS}`);
      await connection.read(`key:${count % KEYS}`);
    }
    connection.close();
  };
  await Promise.all(Array.from({ length: MEMBERS }, (_, member) => callAt(member)));
}

/** Returns the time of each call. @throws Error if a call fails or the leader changes */
async function measure(
  store: DistantStore,
  { load, place }: Cell,
  durationMs: number,
): Promise<readonly number[]> {
  const leader = await store.leader();
  const member = (leader + place.offset) % MEMBERS;
  const idle = [await store.connect(member)];
  const timesMs: number[] = [];
  const errors: unknown[] = [];
  const call = async (key: string): Promise<void> => {
    const connection = (load.isShared ? idle[0] : idle.pop()) ?? (await store.connect(member));
    const sentMs = performance.now();
    await connection[load.call](key);
    timesMs.push(performance.now() - sentMs);
    if (!load.isShared) idle.push(connection);
  };
  const calls: Promise<unknown>[] = [];
  const startMs = performance.now();
  for (let dueMs = 0; dueMs < durationMs; dueMs += 1000 / CALLS_PER_SECOND) {
    await sleep(Math.max(0, startMs + dueMs - performance.now()));
    calls.push(call(`key:${calls.length % KEYS}`).catch(error => errors.push(error)));
  }
  await Promise.all(calls);
  for (const connection of idle) connection.close();
  if (errors.length > 0) throw errors[0];
  if ((await store.leader()) !== leader) throw new Error('the leader has changed during a measurement');
  return timesMs;
}

function latencyOf(timesMs: readonly number[]): Latency {
  const p99Ms = timesMs.toSorted((a, b) => a - b)[Math.floor(0.99 * timesMs.length)] ?? Number.NaN;
  return { p50Ms: spreadOf(timesMs).median, p99Ms };
}

async function compare(delaysMs: readonly number[], flags: BenchFlags): Promise<readonly Row[]> {
  const durationMs = flags.secondsGiven ? flags.durationMs : USUAL_DURATION_MS;
  const usualRounds = flags.quick ? 1 : USUAL_ROUNDS;
  const rounds = flags.roundsGiven ? flags.rounds : usualRounds;
  const network = new DelayedNetwork();
  const started: DistantStore[] = [];
  const rows: Row[] = [];
  try {
    const members = await startDistantEtcd(network, flags.port + 10);
    started.push(members);
    const hosts = await startDistantHosts(network, flags.port);
    started.push(hosts);
    await warmUp(members, flags.quick ? WARM_UP_MS.quick : WARM_UP_MS.etcd);
    await warmUp(hosts, flags.quick ? WARM_UP_MS.quick : WARM_UP_MS.raftkv);
    for (const delayMs of delaysMs) {
      network.delayMs = delayMs;
      const roundTripMs = await network.roundTripMs();
      await Promise.all(started.map(store => warmUp(store, SETTLE_MS)));
      const cells = LOADS.flatMap(load =>
        PLACES.map(place => ({ load, place, delayMs, limitMs: place.roundTrips * roundTripMs })),
      );
      for (const cell of cells) {
        say(nameOf(cell));
        const ours: (readonly number[])[] = [];
        const theirs: (readonly number[])[] = [];
        for (let round = 0; round < rounds; round++) {
          ours.push(await measure(hosts, cell, durationMs));
          theirs.push(await measure(members, cell, durationMs));
        }
        rows.push({ ...cell, raftkv: latencyOf(ours.flat()), etcd: latencyOf(theirs.flat()) });
      }
    }
    return rows;
  } finally {
    network.delayMs = 0;
    await Promise.all(started.map(store => store.stop()));
    network.close();
  }
}

const nameOf = ({ delayMs, load, place }: Cell): string => `${delayMs} ms, ${load.title}, ${place.title}`;

const ratioOf = ({ raftkv, etcd }: Row): number => raftkv.p50Ms / etcd.p50Ms;

function tableOf(rows: readonly Row[]): string {
  const show = ({ p50Ms, p99Ms }: Latency): string => `${p50Ms.toFixed(1)} (${p99Ms.toFixed(1)})`;
  const lines = rows.map(row => {
    const figures = [row.limitMs.toFixed(1), show(row.raftkv), show(row.etcd), ratioOf(row).toFixed(2)];
    return `| ${row.delayMs} ms | ${row.load.title} | ${row.place.title} | ${figures.join(' | ')} |`;
  });
  const head = ['| delay | calls | at | limit | raftkv | etcd | ratio |', '|---|---|---|---|---|---|---|'];
  return [...head, ...lines].join('\n');
}

export async function benchNetwork(flags: BenchFlags): Promise<void> {
  const wrong = flags.names.find(name => !/^\d+$/.test(name));
  if (wrong !== undefined) throw new Error(`unknown delay ${wrong}; expected milliseconds, such as 20`);
  const rows = await compare(flags.names.length > 0 ? flags.names.map(Number) : USUAL_DELAYS_MS, flags);
  const targets = new Targets();
  for (const row of rows) {
    const shown = ratioOf(row).toFixed(2);
    const name = `${nameOf(row)}: median latency, ratio to etcd`;
    targets.add({ measure: name, value: Number(shown), shown, better: 'lower', floor: 1, goal: null });
  }
  for (const target of targets.rows) flags.targets.add(target);
  const table = tableOf(rows);
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${table}\n\n${targets.table()}\n`);
  if (flags.readme) writeIntoReadme('network', `${describeMachine()}\n\n${table}`);
  say(`kept in ${keepResult('network', rows)}`);
}
