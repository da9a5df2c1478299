/**
 * Judges whole nodes at their borders: what they store, send, apply and answer.
 *
 * @module
 */
import type { NodeDriver } from '../../store/node/driver.ts';
import type { NodeParts } from '../../store/node/loop/node-parts.ts';
import { nodeOf } from '../../store/node/peer-id.ts';
import type { BatchId } from '../../store/node/requests/outcome.ts';
import { raftId } from '../../store/raft/types/ids.ts';
import type { NodeStorage } from '../../store/storage/node-storage.ts';
import type { StoreDone } from '../../store/storage/segment-writer.ts';
import { Log } from '../spec/log.ts';
import type { Step } from '../spec/protocol.ts';
import { RULES, type RuleName } from '../spec/rules.ts';
import { intercept } from './intercept.ts';
import { Judge, type JudgeOptions, type OpenRead, withEntries } from './judge.ts';
import { JudgedCore } from './judged-core.ts';
import { JudgedMember } from './judged-member.ts';

interface ClientRead extends OpenRead {
  /** The rule that an answer without a confirmation would break. */
  rule: RuleName;
}

export class JudgedDrivers {
  readonly judge: Judge;
  /** Set this to false if the clocks differ more than a lease tolerates. A stale lease read is then no bug. */
  judgesLeases = true;
  readonly #members = new Map<number, JudgedMember>();
  /** The index at which each batch was executed, or that its node has refused it. */
  readonly #fates = new Map<string, number | 'refused'>();

  constructor(founders: readonly number[], fail: JudgeOptions['fail']) {
    const log = Log.empty({ voters: founders, outgoing: [] });
    this.judge = new Judge({ log, nameOf: id => `n${nodeOf(raftId(id))}`, fail });
  }

  /** Call this at each start of a node, before its first input. */
  watch(driver: NodeDriver): void {
    const parts = driver.inspect();
    const { raft, storage, outbox, options } = parts;
    const member = this.#members.getOrInsertComputed(raft.id, () => new JudgedMember(this.judge, raft.id));
    member.recovered(storage);
    const core = new JudgedCore(member, raft, options.leaseReads ? options.electionTicks : 0);
    intercept(outbox, 'add', add => message => {
      member.sent(message);
      add(message);
    });
    watchStorage(member, storage);
    this.#watchWrites(driver, parts);
    this.#watchReads(driver, parts, core);
  }

  #watchWrites(driver: NodeDriver, { raft, tracer, environment, options }: NodeParts): void {
    const { judge } = this;
    const open = new Map<BatchId, string>();
    intercept(driver, 'submit', submit => (id, batch) => {
      const before = driver.newestRequests.batch.sequence;
      submit(id, batch);
      const { sequence } = driver.newestRequests.batch;
      if (sequence !== before) open.set(id, `${raft.id}.${options.epoch}.${sequence}`);
    });
    intercept(tracer, 'apply', trace => (entry, batch) => {
      const log = withEntries(judge.world.committed, [entry]);
      judge.take({ kind: 'learn', node: raft.id, term: raft.term, log, prefix: log });
      trace(entry, batch);
      if (batch.outcome !== 'applied' || batch.header === null) return;
      const { origin, epoch, sequence } = batch.header;
      const name = `${origin}.${epoch}.${sequence}`;
      if (this.#fates.get(name) === 'refused')
        judge.accuse(origin, 'wrong-outcome', `has refused a write that entry ${entry.index} executes`);
      this.#fates.set(name, entry.index);
    });
    intercept(environment, 'outcome', answer => outcome => {
      const name = open.get(outcome.id);
      open.delete(outcome.id);
      if (name !== undefined && outcome.kind !== 'unknown') {
        const claimed = outcome.kind === 'done' ? outcome.index : 'refused';
        const fate = this.#fates.get(name) ?? 'refused';
        if (fate !== claimed)
          judge.accuse(
            raft.id,
            'wrong-outcome',
            `reports a write as ${fateText(claimed)}, but it is ${fateText(fate)}`,
          );
        this.#fates.set(name, fate);
      }
      answer(outcome);
    });
  }

  #watchReads(driver: NodeDriver, parts: NodeParts, core: JudgedCore): void {
    const { raft, environment, options } = parts;
    const open = new Map<BatchId, ClientRead>();
    // A state that is new enough for one read is new enough for all earlier ones.
    core.onConfirmed = ({ read, confirmedAt }) => {
      for (const each of open.values())
        if (each.read.number <= read.number) each.confirmedAt = Math.min(each.confirmedAt, confirmedAt);
    };
    intercept(driver, 'read', add => (id, commands, consistency, ...rest) => {
      if (consistency !== 'stale') {
        core.look();
        const read: ClientRead = { rule: 'read-quorum', ...this.judge.beginRead(raft.id) };
        open.set(id, read);
        if (consistency === 'lease' && options.leaseReads && raft.role === 'leader') {
          this.#tryLease(parts, read);
          core.onConfirmed(read);
        }
      }
      add(id, commands, consistency, ...rest);
    });
    intercept(environment, 'outcome', answer => outcome => {
      const read = open.get(outcome.id);
      open.delete(outcome.id);
      if (read !== undefined && outcome.kind === 'done') this.#answered(parts, read, outcome.index);
      answer(outcome);
    });
  }

  /** Confirms the read if the specification would. Only the answer shows whether the driver has relied on its lease. */
  #tryLease({ raft }: NodeParts, open: ClientRead): void {
    const { judge } = this;
    const { id: node, term, commitIndex: index } = raft;
    const { lastChange, previousChange } = judge.world.committed.upTo(index);
    if (!this.judgesLeases) open.confirmedAt = index;
    for (const applied of [previousChange, lastChange]) {
      const step: Step = { kind: 'confirm', node, term, read: open.read, index, by: 'lease', applied };
      const rule = judge.ruleAgainst(step);
      if (rule === null) {
        judge.take(step);
        open.confirmedAt = index;
        return;
      }
      open.rule = rule;
    }
  }

  #answered({ raft, machine }: NodeParts, { read, confirmedAt, rule }: ClientRead, begun: number): void {
    const { judge } = this;
    const node = raft.id;
    // Another node may have acknowledged the rest of an unfinished entry.
    const index = Math.min(begun, machine.lastApplied - Number(machine.isWithinEntry));
    // A committed entry that was appended after the read began follows all that was committed then.
    const hasNewerEntry = (judge.appendedAt.get(judge.world.committed.upTo(begun)) ?? 0) >= read.number;
    if (index >= confirmedAt || hasNewerEntry) return;
    if (Number.isFinite(confirmedAt))
      judge.accuse(
        node,
        'read-index',
        `answers a read at index ${index}, below its read index ${confirmedAt}`,
      );
    else judge.accuse(node, rule, `answers a read that nothing has confirmed. The rule: ${RULES[rule].says}`);
  }
}

const fateText = (fate: number | 'refused'): string =>
  fate === 'refused' ? 'not executed' : `executed in entry ${fate}`;

/** Believes the storage that a write is durable. The next recovery shows whether it was. */
function watchStorage(member: JudgedMember, storage: NodeStorage): void {
  const judged =
    (write: Parameters<JudgedMember['stored']>[0], done: StoreDone): StoreDone =>
    error => {
      if (error === null) member.stored(write);
      done(error);
    };
  intercept(
    storage,
    'append',
    append => (entries, hardState, done) =>
      append(entries, hardState, judged({ snapshot: null, entries, hardState }, done)),
  );
  intercept(
    storage,
    'installSnapshot',
    install => (receiver, entries, hardState, done) =>
      install(
        receiver,
        entries,
        hardState,
        judged({ snapshot: receiver.offer.snapshot, entries, hardState }, done),
      ),
  );
  intercept(storage, 'snapshotWriter', open => snapshot => {
    const writer = open(snapshot);
    member.judge.logOf(member.id, writer.snapshot);
    return writer;
  });
}
