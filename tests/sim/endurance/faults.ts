/**
 * The lasting faults of the endurance sweep.
 *
 * @module
 */
import type { QueueSizes, Scene } from './scene.ts';

type End = () => Promise<void>;

export interface Fault extends QueueSizes {
  readonly name: string;
  /** Returns the function that ends the fault. */
  readonly begin: (scene: Scene, victim: number) => Promise<End>;
  /** The victim must serve reads all the time. */
  readonly servesReads?: true;
  /** The victim gets no clients, because the simulator's sockets would keep all their bytes. */
  readonly readsNoSocket?: true;
  /** One of the exceptions in the guarantees: if the victim leads, it stays in office, and other nodes may not serve. */
  readonly blocksAtLeader?: true;
  /** No node accepts more data. */
  readonly fillsStore?: true;
  /** Memory that a queue with a stated limit may gain, because the short fault does not fill that queue. */
  readonly queueBytes?: number;
}

type Traits = Omit<Fault, 'name' | 'begin'>;

/** `NODE` stands for the victim, and `PEER` for one healthy node. */
const linesOf = (lines: string, victim: number): string[] =>
  lines
    .replaceAll('NODE', `${victim}`)
    .replaceAll('PEER', victim === 2 ? '1' : '2')
    .split('; ');

const scripted = (lines: string, remedy: string, traits: Traits = {}): Fault => ({
  name: lines,
  begin: async ({ run }, victim) => {
    await run(...linesOf(lines, victim));
    return () => run(...linesOf(remedy, victim));
  },
  ...traits,
});

const FLAP_MS = 1_100;

/** A fault that comes and goes for ever. */
const flapping = (lines: string, remedy: string, traits: Traits = {}): Fault => ({
  name: `${lines}, again and again`,
  begin: async ({ run, machine }, victim) => {
    let isOver = false;
    const flaps = (async () => {
      while (!isOver) {
        for (const step of [lines, remedy]) {
          await run(...linesOf(step, victim));
          await machine.time.sleep(FLAP_MS);
        }
      }
    })();
    return () => {
      isOver = true;
      return flaps;
    };
  },
  ...traits,
});

/** The victim may receive one snapshot after the short time, and keeps that second state until its sync ends. */
const HOLDS_SNAPSHOT = { queueBytes: 320 * 1024 };

const hangingFsync: Fault = {
  name: 'the fsync hangs',
  ...HOLDS_SNAPSHOT,
  begin: async ({ machine }, victim) => {
    const disk = machine.group.nodes[victim]?.disk;
    disk?.setSyncMs(Number.POSITIVE_INFINITY);
    return async () => disk?.setSyncMs(null);
  },
};

const DISKS = [
  scripted('disk NODE full', 'disk NODE ok', { servesReads: true }),
  flapping('disk NODE full', 'disk NODE ok', { servesReads: true }),
  scripted('disk NODE full; restart NODE', 'disk NODE ok', { servesReads: true }),
  scripted('put counter 0; wait 100ms; disk NODE full; try snapshot NODE; disk NODE ok', 'disk NODE ok'),
  hangingFsync,
  scripted('disk NODE slow 200', 'disk NODE ok'),
  scripted('disk NODE slow 3000', 'disk NODE ok', HOLDS_SNAPSHOT),
  scripted('disk NODE eio', 'disk NODE ok; try revive NODE'),
];

const CLOGGED = { linkLimits: { messages: 8 } };
const BLOCKS = { blocksAtLeader: true } as const;
/** A new leader that commits nothing keeps up to 65,536 requests for a read index. A trial adds about 1,000. */
const COMMITS_NOTHING = { ...BLOCKS, queueBytes: 1000 * 150 };

const LINKS = [
  scripted('isolate NODE', 'heal'),
  flapping('isolate NODE', 'heal'),
  scripted('cut NODE *', 'heal'),
  scripted('cut * NODE', 'heal'),
  scripted('cut NODE PEER', 'heal', BLOCKS),
  scripted('clog NODE *', 'heal', CLOGGED),
  scripted('clog * NODE', 'heal', CLOGGED),
  scripted('loss NODE * 0.4; loss * NODE 0.4', 'heal'),
  scripted('delay NODE * 2s; delay * NODE 2s', 'heal'),
  // Many times the limit passes through each queue.
  scripted('delay NODE * 5ms; delay * NODE 5ms', 'heal', {
    servesReads: true,
    linkLimits: { bytes: 32 * 1024 },
  }),
  scripted('duplicate NODE * 0.5; reorder * NODE 0.5', 'heal'),
  scripted('filter NODE * AppendEntries; filter * NODE AppendEntries', 'heal', COMMITS_NOTHING),
  scripted('filter NODE * AppendEntriesReply; filter * NODE AppendEntriesReply', 'heal', COMMITS_NOTHING),
  scripted('filter NODE * Propose; filter * NODE ReadIndexReply', 'heal'),
  scripted('filter NODE * SnapshotChunkReply; filter * NODE TimeoutNow', 'heal'),
];

const CLOCKS = [
  scripted('clock NODE +3600s', 'clock NODE 0s'),
  scripted('clock NODE -3600s', 'clock NODE 0s'),
  scripted('clock NODE 0s 0.1', 'clock NODE 0s'),
  scripted('clock NODE 0s 2', 'clock NODE 0s'),
];

const PROCESSES = [
  scripted('kill NODE', 'revive NODE'),
  flapping('kill NODE', 'revive NODE'),
  scripted('pause NODE', 'resume NODE', { readsNoSocket: true, mailboxLimits: { frames: 32 } }),
];

export const FAULTS: readonly Fault[] = [...DISKS, ...LINKS, ...CLOCKS, ...PROCESSES];

export const NO_FAULT: Fault = { name: 'no fault', begin: async () => async () => {}, servesReads: true };

export const FULL_STORE: Fault = {
  name: 'the store is full',
  begin: async ({ machine, run }, victim) => {
    const client = await machine.connect(victim, 10_000);
    const filler = 'x'.repeat(1000);
    let isFull = false;
    while (!isFull) isFull = (await client?.execute(['RPUSH', 'filler', filler]))?.kind !== 'ok';
    client?.close();
    return () => run('del filler');
  },
  servesReads: true,
  fillsStore: true,
};
