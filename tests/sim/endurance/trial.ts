/**
 * One trial of the endurance sweep: holds a fault for a short time and for ten times as long, and compares the two runs.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { MAX_EVENTS } from '../../../src/cluster/control/status/status-board.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import { bodyBytes } from '../../../src/store/node/wire/frame.ts';
import { Clients, type Pace } from './clients.ts';
import { type Fault, NO_FAULT } from './faults.ts';
import type { Habit } from './habits.ts';
import {
  BUFFERS,
  estimateMemory,
  growthBetween,
  type Memory,
  measureMemory,
  withoutCompiler,
} from './memory.ts';
import { inScene, limitQueues, RESUME_MS, type Scene } from './scene.ts';
import type { Victim } from './victims.ts';

const SHORT_MS = 6_600;
const TIMES_LONGER = 10;
/** The memory of a run differs by this much between two moments, because of the messages, entries and calls in flight. */
const NOISE_BYTES = 80 * 1024;
/** A node's files may differ by a few segments and a snapshot. */
const NOISE_OF_FILES_BYTES = 1024 * 1024;
/** Events and bytes of a recovery that do not depend on the length of the fault, such as those of an election or a snapshot. */
const FIXED_WORK = { events: 20_000, bytes: 200_000 };
const WATCH_MS = 1_100;
/** Three nodes under writes schedule about 4,000 events in that time. */
const MAX_EVENTS_A_WATCH = 30_000;
/** Number of comparisons of the replicas that a node remembers. */
const KEPT_AUDITS = 32;
/** Enough keys to reach each part of the index of keys, which a node allocates on first use. */
const FIRST_KEYS = Array.from({ length: 1500 }, (_, key) => `k${key}`);

/** The clients of the victim and of one healthy node. */
export interface Load extends Pace {
  readonly name: string;
  readonly habits: readonly Habit[];
  /** The cluster gets no write, except after each measurement. */
  readonly writesNothing?: true;
}

export interface Trial {
  readonly fault: Fault;
  readonly victim: Victim;
  readonly load: Load;
  readonly seed: number;
}

interface Usage {
  readonly memory: Memory;
  readonly files: number;
}

/** The simulated disks keep their files in buffers, which count as stored data. */
function usageOf({ group, time }: Machine, measure: () => Memory): Usage {
  time.queue.dropCancelled();
  const memory = measure();
  const files = group.nodes.reduce((sum, { disk }) => sum + disk.allocatedBytes, 0);
  memory.set(BUFFERS, (memory.get(BUFFERS) ?? 0) - files);
  return { memory, files };
}

/** Returns the commands that must succeed, each with its node. */
function servicesOf({ fault, victim }: Trial, isLeading: boolean): (readonly [string, number])[] {
  if (fault.blocksAtLeader && isLeading) return [];
  const write = fault.fillsStore ? 'DEL missing' : 'INCR counter';
  const readers = fault.servesReads ? [...victim.healthy, victim.node] : victim.healthy;
  return [
    ...victim.healthy.map(node => [write, node] as const),
    ...readers.map(node => ['GET counter', node] as const),
  ];
}

/** Fills the tables that have a limit, but grow too slowly to reach it during the short fault. Node 0 leads afterwards. */
async function warmUp({ run, machine }: Scene, load: Load): Promise<void> {
  await run('transfer 0', 'put counter 0');
  for (let event = 0; event < MAX_EVENTS; event++) await run('reset');
  if (!load.writesNothing) {
    await run(`redis MSET ${FIRST_KEYS.join(' v ')} v`, `redis DEL ${FIRST_KEYS.join(' ')}`);
    for (let audit = 0; audit < KEPT_AUDITS; audit++) {
      machine.group.leader()?.driver?.control({ kind: 'audit' }, () => {});
      await run('put counter 0', 'wait 15ms');
    }
  }
  await run('wait 500ms');
}

/** Where each call is slow, the usual slow log would need two minutes to fill. */
async function shortenSlowLogs(machine: Machine): Promise<void> {
  for (const { index } of machine.group.nodes) {
    const client = await machine.connect(index, RESUME_MS);
    await client?.execute(['CONFIG', 'SET', 'slowlog-max-len', '4']);
    client?.close();
  }
}

async function startLoad(clients: Clients, { fault, victim, load }: Trial): Promise<void> {
  if (load.habits.length === 0) return;
  const nodes = [...victim.healthy.slice(-1), ...(fault.readsNoSocket ? [] : [victim.node])];
  for (const habit of load.habits)
    for (let done = 0; done < (habit.fillsAfter ?? 0); done += 250 * nodes.length)
      await Promise.all(nodes.map(node => clients.perform(habit, node, 250)));
  // A node may clear a whole table when its last client leaves, which would hide a leak.
  for (const habit of fault === NO_FAULT ? load.habits : [])
    if (habit.leaves) for (const node of nodes) clients.stay(habit, node);
  for (const node of nodes) clients.repeat(load.habits, node, load);
}

/** Ends the fault, and counts the work until all nodes have the same state. */
async function recover({ machine, until }: Scene, endFault: () => Promise<void>) {
  const { time, network, group } = machine;
  const scheduled = time.queue.scheduled;
  let bytes = 0;
  network.onFlight = flight => {
    bytes += bodyBytes(flight.frame);
    return flight;
  };
  await endFault();
  await until(() => group.isConverged(), 'the nodes do not converge after the fault');
  return { events: time.queue.scheduled - scheduled, bytes };
}

/** A leak can multiply the work of the nodes. The trial would then compute for hours before it measures the memory. */
async function waitWithinBudget({ time }: Machine, totalMs: number): Promise<void> {
  for (let leftMs = totalMs; leftMs > 0; leftMs -= WATCH_MS) {
    const before = time.queue.scheduled;
    await time.sleep(Math.min(leftMs, WATCH_MS));
    const events = time.queue.scheduled - before;
    assert.ok(events <= MAX_EVENTS_A_WATCH, `work: ${events} events within ${WATCH_MS} ms`);
  }
}

/** Holds the fault for the sum of the periods. Checks the progress all the time, and measures after each period. */
function hold(trial: Trial, periodsMs: readonly number[], measure: () => Memory) {
  const { fault, victim, load, seed } = trial;
  return inScene({ nodes: victim.founders, seed, dataLimitMb: fault.fillsStore ? 0.1 : 0 }, async scene => {
    const { machine, run } = scene;
    const clients = new Clients(machine);
    const assertProgress = (): void => {
      const { service, ms } = clients.longestOutage;
      assert.ok(
        ms <= RESUME_MS,
        `progress: no ${service} for ${Math.round(ms)} ms: ${machine.group.describe()}`,
      );
    };
    await warmUp(scene, load);
    await shortenSlowLogs(machine);
    await victim.prepare?.(scene);
    limitQueues(fault);
    const endFault = await fault.begin(scene, victim.node);
    await victim.meanwhile?.(scene);
    if (fault.blocksAtLeader) await run('wait 1s');
    const services = servicesOf(trial, machine.group.leader()?.index === victim.node);
    await startLoad(clients, trial);
    for (const [command, node] of services) {
      const isAllowed = command.startsWith('GET') ? load.habits.length > 0 : !load.writesNothing;
      if (isAllowed) clients.watch(command, node, WATCH_MS);
    }
    const usages: Usage[] = [];
    const { time } = machine;
    const startMs = time.now();
    for (const periodMs of periodsMs) {
      await waitWithinBudget(machine, periodMs - WATCH_MS / 2);
      await Promise.all(services.map(([command, node]) => clients.insist(command, node, RESUME_MS)));
      assertProgress();
      // Calls in flight take memory too. So the habits end first, and the measurement comes just before the next round of the watchers.
      clients.isResting = true;
      for (let waitedMs = 0; clients.isBusy && waitedMs < 2 * RESUME_MS; waitedMs += 100)
        await time.sleep(100);
      await time.sleep(WATCH_MS - ((time.now() - startMs + 1) % WATCH_MS));
      usages.push(usageOf(machine, measure));
      clients.isResting = false;
    }
    const { firstError } = clients;
    clients.stop();
    const work = await recover(scene, endFault);
    await clients.insist('INCR counter', victim.node, RESUME_MS);
    clients.stop();
    assertProgress();
    return { usages, work, firstError };
  });
}

/**
 * A compiler that is still at work can keep an earlier cluster alive. If V8 frees that cluster between the two measurements, it would hide a
 * leak. The memory then seems to shrink, and the run is repeated. The seed decides everything, so each repetition is the same run.
 */
async function holdLong(trial: Trial, firstMs: number, measure: () => Memory) {
  for (let repetitions = 0; ; repetitions++) {
    const periodsMs = [firstMs, (TIMES_LONGER - 1) * SHORT_MS];
    const { usages, ...rest } = await withoutCompiler(() => hold(trial, periodsMs, measure));
    const [early = assert.fail(), late = assert.fail()] = usages;
    const growth = growthBetween(early.memory, late.memory);
    if (growth.bytes > -NOISE_BYTES || repetitions === 2)
      return { ...rest, growth, fileBytes: late.files - early.files };
  }
}

/** @throws AssertionError whose message begins with `progress`, `work`, `memory`, `files` or `recovery` */
export async function runTrial(trial: Trial) {
  const short = await hold(trial, [SHORT_MS], () => new Map());
  const long = await holdLong(trial, SHORT_MS, estimateMemory);
  const allowedBytes = NOISE_BYTES + (trial.fault.queueBytes ?? 0);
  let { bytes, text } = long.growth;
  if (bytes > allowedBytes) {
    // The first exact measurement leaves a buffer of 64 KiB behind.
    measureMemory();
    // A leak continues in a second long period. Buffers that are allocated once, and queues that fill slowly, do not.
    ({ bytes, text } = (await holdLong(trial, TIMES_LONGER * SHORT_MS, measureMemory)).growth);
  }
  assert.ok(
    bytes <= allowedBytes,
    `memory: the long fault leaves ${bytes} bytes more in each minute: ${text}`,
  );
  assert.ok(
    long.fileBytes <= NOISE_OF_FILES_BYTES,
    `files: the long fault leaves ${long.fileBytes} bytes more`,
  );
  // A habit whose commands fail would test nothing.
  if (trial.fault === NO_FAULT) assert.equal(long.firstError, null);
  for (const unit of ['events', 'bytes'] as const) {
    const [few, many] = [short.work[unit], long.work[unit]];
    assert.ok(
      many <= 2 * TIMES_LONGER * few + FIXED_WORK[unit],
      `recovery: ${many} ${unit} after the long fault, and ${few} after the short one`,
    );
  }
  return long;
}
