/**
 * The texts that `npm run search` prints.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import { shellCommand } from '../../../src/base/text/shell.ts';
import type { Run } from './protocol.ts';
import type { Tally } from './tally.ts';

const MARKS = { passed: 'ok     ', failed: 'FAIL   ', skipped: 'not run' } as const;

const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;

function repeatCommand({ row, sweep }: Tally, run: Run | null): string {
  const name = run === null ? undefined : sweep?.cases[run.at];
  const flags = ['--seed', String(run?.seed ?? 1), ...(name === undefined ? [] : ['--case', name])];
  return `npm run search -- ${shellCommand([row.name, ...flags])}`;
}

export function failureText(tally: Tally): string {
  const { run = null, text = '', folder } = tally.failure ?? {};
  return `FAIL ${tally.row.name}\n${text}\ntemporary files: ${folder}\nrepeat: ${repeatCommand(tally, run)}\n`;
}

function amountText({ passed, sweep, unavailable, verdict, spentMs }: Tally): string {
  if (verdict === 'skipped')
    return unavailable ?? (spentMs === 0 ? 'the time ended before its turn' : 'no run finished in time');
  if (sweep === null) return `${plainCount(passed, 'seed')} passed`;
  const rest = sweep.resumesAt === undefined ? '' : `; stopped at case ${sweep.resumesAt + 1}`;
  return `${passed} of ${plainCount(sweep.cases.length, 'case')} passed${rest}`;
}

/** The last line counts rows. */
export function summaryText(tallies: readonly Tally[]): string {
  const width = Math.max(...tallies.map(({ row }) => row.name.length));
  const count = (verdict: Tally['verdict']): string =>
    `${tallies.filter(tally => tally.verdict === verdict).length} ${verdict}`;
  return [
    ...tallies.map(
      tally =>
        `${MARKS[tally.verdict]} ${tally.row.name.padEnd(width)} ${seconds(tally.spentMs).padStart(7)}  ${amountText(tally)}`,
    ),
    ...tallies.flatMap(tally =>
      tally.cuts.map(
        ({ run, afterMs }) => `cut after ${seconds(afterMs)}, without a result: ${repeatCommand(tally, run)}`,
      ),
    ),
    ...tallies.flatMap(tally =>
      tally.failure ? [`failed: ${repeatCommand(tally, tally.failure.run)}`] : [],
    ),
    `${count('passed')}, ${count('failed')}, ${count('skipped')}`,
  ].join('\n');
}
