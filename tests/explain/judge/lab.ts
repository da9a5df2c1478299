/**
 * Plays an experiment in the lab, and judges each moment at which a message has arrived.
 *
 * @module
 */
import type { Act, Experiment } from '../../../tools/lab/experiment/experiment.ts';
import { flightOf, statusOf } from '../../../tools/lab/session/explain.ts';
import { Projector } from '../../../tools/lab/session/lab-view.ts';
import type { LabSession } from '../../../tools/lab/session/session.ts';
import { sessionOf } from '../../tools/lab/sessions.ts';
import { claim } from './claim.ts';
import type { Move } from './draw-run.ts';
import { judgeDeletionsAreTold, judgeFact } from './facts.ts';
import { judgeMessage } from './messages.ts';
import { judgeDistances, judgeNodeView, judgeReportedLog } from './nodes.ts';
import { type Span, Truth } from './truth.ts';

/** The lab's messages and timeouts are slower than those of a real cluster. */
const SLOWNESS = 1.5;

export function actsOf(moves: readonly Move[], fromMs: number): readonly Act[] {
  let atMs = fromMs;
  return moves.flatMap(move => {
    if (typeof move === 'string') return { atMs, line: move };
    atMs += Math.round(move * SLOWNESS);
    return [];
  });
}

/** The lab can ask the nodes at once, so a rejection that has just arrived has its reason and its effect. */
function judgeArrival(truth: Truth, session: LabSession, id: number): void {
  const found = flightOf(session, id);
  if (found === null) return;
  const { message, messages } = found;
  const { from, to, kind, fields, atMs } = message;
  if (kind !== 'AppendEntriesReply' && !kind.includes('Vote')) return;
  const { reason, effect } = judgeMessage(truth, message, messages, statusOf(session), 0);
  if (kind !== 'AppendEntriesReply') return;
  const isOutdated = truth
    .handledBy(from, [0, atMs])
    .findLast(
      one =>
        one.from === to && one.replies.some(reply => reply.type === kind && reply.index === fields.index),
    );
  const [sender] = truth.statesOf(from, [session.nowMs, session.nowMs]).slice(-1);
  const isReporting = session.machine.group.nodes[from]?.life === 'up' && sender?.term === fields.term;
  if (isReporting && isOutdated !== undefined && isOutdated.message.term < isOutdated.before.term)
    claim('reason at the arrival', reason?.kind === 'leader-outdated', () => ({ message, reason }));
  const [taken] = truth
    .handledBy(to, [session.nowMs, session.nowMs])
    .filter(one => one.from === from && one.message.type === kind);
  const isOnly =
    messages.filter(one => one.from === from && one.kind === kind && one.fields.index === fields.index)
      .length === 1;
  const hasGoneBack = taken?.replies.some(
    reply => reply.type === 'AppendEntries' && reply.prevLogIndex < Number(fields.index),
  );
  if (fields.reject === true && isOnly && hasGoneBack === true)
    claim('effect at the arrival', effect !== undefined, () => message);
}

export async function judgeLab(experiment: Partial<Experiment>, untilMs: number): Promise<void> {
  const session = sessionOf(experiment);
  try {
    using truth = new Truth(() => session.nowMs);
    const projector = new Projector(session);
    const { flights, factLog } = session;
    let acts = experiment.acts ?? [];
    while (session.nowMs < untilMs && !session.hasEnded) {
      const actCount = session.actCount;
      flights.waitForNext(session.nowMs);
      await session.replay(acts, untilMs, () => flights.hasArrived(session.nowMs));
      acts = acts.slice(session.actCount - actCount);
      await session.replay([], session.nowMs);
      const now: Span = [session.nowMs, session.nowMs];
      const { nodes } = await session.time.within(async () => projector.view());
      for (const view of nodes) judgeNodeView(truth, view, now, judgeReportedLog);
      judgeDistances(truth, statusOf(session), session.nowMs);
      const arrived = flights.lastArrival(session.nowMs);
      if (arrived !== null) judgeArrival(truth, session, arrived);
    }
    const facts = factLog.since(0);
    // A line has the time of the last node that it names.
    for (const { fact, atMs } of facts) judgeFact(truth, fact, [atMs - 300, atMs]);
    const told = facts.flatMap(({ fact }) =>
      fact.kind === 'deleted' ? fact.nodes.map(node => ({ ...fact, node })) : [],
    );
    // A node that deletes entries for no reason reports nothing.
    if (experiment.rule !== 'truncate-on-any-append') judgeDeletionsAreTold(truth, told, session.nowMs);
  } finally {
    session.end();
  }
}
