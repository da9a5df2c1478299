/**
 * Writes the script of a draft. A check that has failed in the session stays. Any other expectation must hold in every simulated run.
 *
 * @module
 */

import { count } from '../../../base/text/count.ts';
import { hideSecrets } from '../../../base/text/secrets.ts';
import type { Draft, DraftLine, LineTrial, Recording, Trial } from '../language/session-recording.ts';

type Outcome = 'command' | 'holds' | 'fails' | 'comment';

interface Written {
  readonly lines: readonly string[];
  readonly outcome: Outcome;
}

const UNTRIED: LineTrial = { failed: 0, undecided: 0 };

const OMITTED: Written = { lines: [], outcome: 'command' };

const comment = ({ text, unseen }: DraftLine, reason: string): Written => ({
  lines: [`# ${reason}: ${unseen ?? text}`],
  outcome: 'comment',
});

/** A violation stays, also if only some runs, or only the session, have shown it. */
function violation(line: DraftLine, failed: number, runs: number): Written {
  const places = [
    ...(line.hasFailed ? ['in the session'] : []),
    ...(runs === 0 ? [] : [`in ${failed} of ${count(runs, 'simulated run')}`]),
  ];
  return { lines: [`# The next line has failed ${places.join(', and ')}.`, line.text], outcome: 'fails' };
}

function historyCheck(line: DraftLine, { failed, undecided }: LineTrial, runs: number): Written {
  if (failed > 0 || line.hasFailed) return violation(line, failed, runs);
  if (runs === 0 ? !line.isAdded : undecided === 0) return { lines: [line.text], outcome: 'holds' };
  return line.isAdded ? OMITTED : comment(line, 'too few calls decide it');
}

function expectation(line: DraftLine, { failed, undecided }: LineTrial, runs: number): Written {
  if (line.hasFailed) return violation(line, failed, runs);
  if (line.doubt !== undefined) return line.isFallback ? OMITTED : comment(line, line.doubt);
  if (line.isAdded || line.isFallback)
    return runs > 0 && failed + undecided === 0 ? { lines: [line.text], outcome: 'holds' } : OMITTED;
  if (runs === 0)
    return line.role === 'check' ? { lines: [line.text], outcome: 'holds' } : comment(line, 'not checked');
  const held = runs - failed - undecided;
  if (held === runs) return { lines: [line.text], outcome: 'holds' };
  if (held > 0) return comment(line, `depends on chance (held in ${held} of ${runs} runs)`);
  return comment(
    line,
    line.readsOtherKeys ? 'depends on earlier keys, or on another client' : 'differs in the simulator',
  );
}

function written(line: DraftLine, trial: LineTrial, runs: number): Written {
  if (trial.isIdle) return OMITTED;
  if (line.role === 'comment') return { lines: [`# ${line.text}`], outcome: 'command' };
  if (trial.isInvalid) return comment(line, 'no script can run this line alone');
  if (line.role === 'history') return historyCheck(line, trial, runs);
  if (line.role !== 'command' || line.doubt !== undefined) return expectation(line, trial, runs);
  const mayFail = trial.failed + trial.undecided > 0 && !line.text.startsWith('try ');
  return { lines: [`${mayFail ? 'try ' : ''}${line.text}`], outcome: 'command' };
}

/** Returns the places of the lines that check one final read: that read, and the expectations after it. */
function finalChecksIn(lines: readonly DraftLine[]): readonly (readonly number[])[] {
  const checks: number[][] = [];
  for (const [at, { isFinalRead, unseen, text }] of lines.entries()) {
    if (!isFinalRead && unseen === undefined) continue;
    if (lines[at - 1]?.isFinalRead || text.startsWith('expect reply')) checks.at(-1)?.push(at);
    else checks.push([at]);
  }
  return checks;
}

/**
 * Omits each needless fallback, and each final check that the simulator has not wholly reproduced. Even its read shows the type of a key,
 * and one bound may hold by luck. One comment stands for all such checks of a value.
 */
function pruned(lines: readonly DraftLine[], all: readonly Written[]): readonly Written[] {
  const kept = all.map((one, at) =>
    lines[at]?.isFallback && all[at - 1]?.outcome === 'holds' ? OMITTED : one,
  );
  const named = new Set<string | undefined>();
  for (const places of finalChecksIn(lines)) {
    const failed = places.find(at => all[at]?.outcome === 'comment');
    if (failed === undefined) continue;
    const subject = lines[failed]?.unseen;
    for (const at of places) if (at !== failed || named.has(subject)) kept[at] = OMITTED;
    named.add(subject);
  }
  return kept;
}

/** @param trial the simulated runs, or why there are none */
export function recordingOf(path: string, draft: Draft, trial: Trial | string): Recording {
  const {
    runs,
    lines: trials,
    isAtFullSpeed,
  }: Trial = typeof trial === 'string' ? { runs: 0, lines: [] } : trial;
  const drafted = (isAtFullSpeed && draft.atFullSpeed) || draft.lines;
  const all = pruned(
    drafted,
    drafted.map((line, at) => written(line, trials[at] ?? UNTRIED, runs)),
  );
  const number = (outcome: Outcome): number => all.filter(one => one.outcome === outcome).length;
  const limits = [
    ...(draft.missing === null
      ? []
      : [`the ${draft.missing} of the session is gone, because its record has a limit`]),
    ...(typeof trial === 'string' ? [`not checked in the simulator: ${trial.split('\n')[0]}`] : []),
  ];
  const lines = [...all.flatMap(one => one.lines), ...limits.map(limit => `# ${limit}`)].map(line =>
    hideSecrets(line),
  );
  const failing = number('fails') === 0 ? '' : ` (${number('fails')} failing)`;
  const counts = `${count(number('holds') + number('fails'), 'expectation')}${failing}, ${number('comment')} left as ${number('comment') === 1 ? 'a comment' : 'comments'}`;
  return {
    path,
    script: `${lines.join('\n')}\n`,
    lines: lines.length,
    summary: [runs === 0 ? counts : `${counts}, simulated with ${count(runs, 'seed')}`, ...limits].join('; '),
  };
}
