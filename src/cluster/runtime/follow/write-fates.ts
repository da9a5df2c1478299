/**
 * Asks the nodes what has become of the writes that users of the terminal UI have sent to the nodes of this host.
 *
 * The queries begin before the reply, because a node that is killed can no longer say which entry it has appended.
 *
 * @module
 */
import { READ_COMMANDS } from '../../../base/command-names.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { BatchIdentity } from '../../../store/node/apply/executed-batches.ts';
import { type BatchReport, batchesVariable } from '../../../store/node/status/batch-report.ts';
import { isBatch } from '../../../store/node/status/observation.ts';
import { decodeMessage } from '../../../store/node/wire/codec.ts';
import { MESSAGE_KINDS } from '../../../store/node/wire/frame.ts';
import type { ConnectionAnswer } from '../../common/actions/action.ts';
import { isFinal, type ListedFate } from '../../common/actions/write-fate.ts';
import type { Timers } from '../../common/time/cluster-time.ts';
import { LONGEST_TIMER_MS } from '../../common/time/real-time.ts';
import { blockingMs } from '../../control/clients/client-timeout.ts';
import type { Router } from '../../router/router.ts';
import type { RunningNode } from '../../supervisor/running-node.ts';
import { type NodeEvidence, WriteRecord } from './write-record.ts';

/** Maximum number of tracked writes. A further write replaces the oldest one with a final fate, or else the oldest of all. */
const MAX_WRITES = 200;
/** Most writes have their reply before the first query. */
const FIRST_QUERY_MS = 10;
/** The pause between two queries doubles up to this time. */
const LONGEST_PAUSE_MS = 250;
/** One round shows that a write can reach no further leader, and the next one finds the end of the log. */
const ROUNDS_TO_DECIDE = 2;
/** The queries stop if nobody has sent a write or read the fates for this long. */
const WATCHED_MS = 30 * 60_000;

export interface WriteFatesParts {
  readonly router: Router;
  readonly status: () => ClusterStatus;
  /** Reads a `debug` variable of a node on any host. Rejects if the node does not reply. */
  readonly read: (node: number, variable: string) => Promise<unknown>;
  readonly later: Timers['later'];
  readonly now: () => number;
}

interface TrackedWrite {
  readonly id: string;
  readonly record: WriteRecord;
  waitingLine: string | null;
}

export class WriteFates {
  readonly #parts: WriteFatesParts;
  readonly #writes: TrackedWrite[] = [];
  #serial = 0;
  #watchedUntilMs = 0;
  #pauseMs = FIRST_QUERY_MS;
  #cancelQuery: (() => void) | null = null;
  #isAsking = false;
  /** A round of queries begins only after the previous one has ended. */
  #round = Promise.resolve();
  #isDisposed = false;

  constructor(parts: WriteFatesParts) {
    this.#parts = parts;
  }

  list(): readonly ListedFate[] {
    this.#watchedUntilMs = this.#parts.now() + WATCHED_MS;
    if (this.#cancelQuery === null) this.#askLater();
    return this.#writes.map(({ id, record, waitingLine }) => ({ fate: { id, ...record.fate }, waitingLine }));
  }

  /** Like `list`, but asks the nodes first. */
  async listFresh(): Promise<readonly ListedFate[]> {
    for (let round = 0; round < ROUNDS_TO_DECIDE; round++) await this.#askInTurn();
    return this.list();
  }

  #askInTurn(): Promise<void> {
    this.#round = this.#round.then(() => this.#askAbout(this.#open));
    return this.#round;
  }

  get #open(): readonly WriteRecord[] {
    return this.#writes.map(({ record }) => record).filter(({ fate }) => !isFinal(fate));
  }

  /**
   * Runs a typed command. If it is a write, its result gets its fate so far. `run` must send the command to the node at once.
   *
   * @param followed the record of the command, if the narrator follows it
   */
  async command(
    origin: { readonly node: number; readonly process: RunningNode },
    { line, args }: { readonly line: string; readonly args: readonly string[] },
    run: () => Promise<ConnectionAnswer>,
    followed?: WriteRecord,
  ): Promise<ConnectionAnswer> {
    const name = args[0]?.toLowerCase() ?? '';
    // A read can share the batch of a write.
    if (READ_COMMANDS.includes(name)) return run();
    const { commit, startedAtMs } = this.#parts.status();
    const id = [startedAtMs, origin.node, this.#serial++].join('.');
    const record = followed ?? new WriteRecord(origin.node, args, commit);
    const write: TrackedWrite = { id, record, waitingLine: line };
    const running = run();
    let isUntraceable = false;
    const identified = origin.process.rpc
      .call('operatorRequest', ['whenever'], LONGEST_TIMER_MS)
      .catch(() => null)
      .then(request => {
        this.#remove(write);
        isUntraceable = request?.kind !== 'write';
        if (request?.kind !== 'write') return;
        record.sentIn(request.batch);
        this.#add(write);
      });
    const answer = await running;
    const { result } = answer;
    write.waitingLine = null;
    const hasGivenUp = result?.unknown === true && result.reply === undefined;
    if (!hasGivenUp) await identified;
    if (record.query === null) {
      // A paused node names the batch only when it resumes. A blocking command has no batch of its own.
      if (isUntraceable || !record.writesKeys || blockingMs(args) !== null) return answer;
      this.#add(write);
    }
    if (result !== undefined) record.takeReply(result);
    if (result === undefined || !(result.ok || result.unknown || result.index !== null)) {
      this.#remove(write);
      return answer;
    }
    return { ...answer, result: { ...result, fate: { id, ...record.fate } } };
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#cancelQuery?.();
  }

  #add(write: TrackedWrite): void {
    const writes = this.#writes;
    const oldest = writes.find(one => isFinal(one.record.fate)) ?? writes[0];
    if (writes.length >= MAX_WRITES && oldest !== undefined) this.#remove(oldest);
    writes.push(write);
    this.#watchedUntilMs = this.#parts.now() + WATCHED_MS;
    this.#pauseMs = FIRST_QUERY_MS;
    this.#askLater();
  }

  #remove(write: TrackedWrite): void {
    const at = this.#writes.indexOf(write);
    if (at >= 0) this.#writes.splice(at, 1);
  }

  #askLater(): void {
    if (this.#isDisposed || this.#isAsking) return;
    this.#cancelQuery?.();
    this.#cancelQuery = this.#parts.later(() => void this.#ask(), this.#pauseMs);
  }

  async #ask(): Promise<void> {
    this.#cancelQuery = null;
    if (this.#open.length === 0 || this.#parts.now() > this.#watchedUntilMs) return;
    this.#pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * this.#pauseMs);
    this.#isAsking = true;
    try {
      await this.#askInTurn();
    } finally {
      this.#isAsking = false;
    }
    this.#askLater();
  }

  async #askAbout(writes: readonly WriteRecord[]): Promise<void> {
    const { status, read } = this.#parts;
    const { nodes, quorum, leader } = status();
    const asked = writes.flatMap(write => (write.query === null ? [] : [{ write, query: write.query }]));
    if (asked.length === 0) return;
    const variable = batchesVariable(asked.map(({ query }) => query));
    const replies = new Map<number, BatchReport>();
    const ask = async (node: number): Promise<void> => {
      replies.set(node, (await read(node, variable)) as BatchReport);
    };
    await Promise.allSettled(nodes.filter(({ state }) => state === 'up').map(({ node }) => ask(node)));
    const members = nodes.filter(({ state }) => state !== 'removed').map(({ node }) => node);
    const voters = nodes[leader ?? -1]?.raft?.voters ?? [];
    const hasMajority = voters.filter(node => replies.has(node)).length >= quorum;
    for (const [at, { write, query }] of asked.entries()) {
      const reports = new Map<number, NodeEvidence>();
      for (const [node, { batches, ...report }] of replies)
        if (batches[at] !== undefined) reports.set(node, { ...report, ...batches[at] });
      const { origin } = write.fate;
      const isOriginAlive = ['up', 'paused'].includes(nodes[origin]?.state ?? '');
      const isInFlight = this.#isInFlight(origin, query);
      write.takeRound({ query, reports, members, hasMajority, isOriginAlive, isInFlight });
    }
  }

  #isInFlight(origin: number, batch: BatchIdentity): boolean {
    return this.#parts.router.held.sentBy(origin).some(({ kind, bytes }) => {
      if (MESSAGE_KINDS[kind] !== 'Propose') return false;
      const message = decodeMessage(kind, bytes);
      return message.type === 'Propose' && message.entries.some(({ data }) => isBatch(data, batch));
    });
  }
}
