/**
 * Holds one cluster to the specification. The other files of this folder translate what real nodes do into steps, and the judge takes each
 * step in the specification's world.
 *
 * @module
 */
import { entryHash } from '../../store/node/trace/trace.ts';
import { type ConfChange, decodeConfChange } from '../../store/raft/types/conf-change.ts';
import type { Entry } from '../../store/raft/types/entry.ts';
import type { Snapshot } from '../../store/raft/types/snapshot.ts';
import type { ViolationKind } from '../checks/violation.ts';
import { difference, type Log, type Members } from '../spec/log.ts';
import { HARMS, newWorld, type Read, type Step, take, type World } from '../spec/protocol.ts';
import { checkerOf, RULE_NAMES, RULES, type RuleName } from '../spec/rules.ts';
import { membersText, type NameOf, stepText } from '../spec/step-text.ts';

export interface JudgeOptions {
  /** The committed log with which the cluster begins. */
  readonly log: Log;
  readonly nameOf: NameOf;
  /** Receives the first violation. Later steps may only follow from that one, so the judge ignores them. */
  readonly fail: (kind: ViolationKind, message: string) => void;
}

/** A read that waits for its answer. */
export interface OpenRead {
  readonly read: Read;
  /** Lowest index at which a leader has confirmed it. */
  confirmedAt: number;
}

const brokenRule = checkerOf(RULE_NAMES);

export class Judge {
  readonly world: World;
  readonly nameOf: NameOf;
  /** The open ReadIndex requests, by node and context. */
  readonly requests = new Map<string, OpenRead>();
  /** Number of reads that had begun when a leader appended the last entry of each log. */
  readonly appendedAt = new Map<Log, number>();
  /** Number of judged steps. */
  steps = 0;
  hasFailed = false;
  readonly #fail: JudgeOptions['fail'];

  constructor({ log, nameOf, fail }: JudgeOptions) {
    this.world = newWorld(log);
    this.nameOf = nameOf;
    this.#fail = fail;
  }

  ruleAgainst(step: Step): RuleName | null {
    return brokenRule(this.world, step);
  }

  take(step: Step): void {
    if (this.hasFailed) return;
    this.steps += 1;
    const rule = this.ruleAgainst(step);
    if (rule !== null) this.#report(rule, `${stepText(step, this.nameOf)}. The rule: ${RULES[rule].says}`);
    const harm = take(this.world, step);
    if (harm !== null) this.#report(harm, `${stepText(step, this.nameOf)}. ${HARMS[harm]}`);
  }

  /** Reports something for which the specification has no step at all. */
  accuse(node: number, kind: ViolationKind, deed: string): void {
    this.#report(kind, `${this.nameOf(node)} ${deed}`);
  }

  beginRead(node: number): OpenRead {
    this.take({ kind: 'begin', node, term: 0 });
    return { read: this.world.lastRead, confirmedAt: Number.POSITIVE_INFINITY };
  }

  /** Checks a snapshot, and returns the log for which it stands. */
  logOf(node: number, { index, term, confState }: Snapshot): Log {
    const log = this.world.committed.upTo(index);
    if (log.index !== index || log.term !== term)
      this.accuse(
        node,
        'learn-committed',
        `has a snapshot of entry ${index} of term ${term}, which is not committed`,
      );
    if (!areSameMembers(log.members, confState)) {
      const [found, right] = [confState, log.members].map(members => membersText(members, this.nameOf));
      this.accuse(
        node,
        'committed-members',
        `has a snapshot of entry ${index} with the voters ${found} instead of ${right}`,
      );
    }
    return log;
  }

  #report(kind: ViolationKind, message: string): void {
    if (this.hasFailed) return;
    this.hasFailed = true;
    this.#fail(kind, message);
  }
}

export const areSameMembers = (a: Members, b: Members): boolean =>
  difference(a.voters, b.voters) + difference(a.outgoing, b.outgoing) === 0;

/** Returns the log after a write of these entries, which replace all entries from their index on. */
export function withEntries(before: Log, entries: readonly Entry[]): Log {
  let log = before;
  for (const entry of entries) {
    log = log.upTo(entry.index - 1);
    const members =
      entry.type === 'normal' ? log.members : membersAfter(log.members, decodeConfChange(entry));
    log = log.with(entry.term, entryHash(entry), members);
  }
  return log;
}

/** Does not use the core's own function, so that a bug there shows. */
function membersAfter(before: Members, { transition, operations }: ConfChange): Members {
  const voters = new Set(before.voters);
  for (const { kind, id } of operations) {
    if (kind === 'add-voter') voters.add(id);
    else if (kind !== 'update') voters.delete(id);
  }
  const isJoint = transition !== 'auto' || operations.length > 1;
  return { voters: [...voters], outgoing: isJoint ? before.voters : [] };
}
