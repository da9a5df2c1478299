/**
 * Formats the outcome as text and as data.
 *
 * @module
 */

import { plainCount } from '../../../src/base/text/count.ts';
import { shellCommand } from '../../../src/base/text/shell.ts';
import { inForceMs } from '../../../src/harness/nemesis.ts';
import { type Figure, faultText } from '../checkers/check-result.ts';
import { measuredText } from './limits.ts';
import { isGood, type NodeTestResult, verdictOf } from './node-test.ts';

/** Returns the command line that repeats the run. */
export const commandAgain = (seed: number): string => {
  const words = process.argv.slice(2);
  return shellCommand(['raftkv', ...words, ...(words.includes('--seed') ? [] : ['--seed', String(seed)])]);
};

export const summaryOf = (outcome: NodeTestResult): object => {
  const { test, result, periods, ended, undecided, measured, notices, mistakes, longWaitMs } = outcome;
  const { faults, figures, calls } = result;
  const { program, nodes, workload, seed } = test;
  return {
    ok: isGood(outcome),
    verdict: verdictOf(outcome),
    program,
    workload,
    nodes,
    seed,
    broken: faults,
    undecided,
    ended,
    endedCodes: outcome.endedCodes ?? [],
    notices,
    mistakes,
    longWaitMs: Math.round(longWaitMs),
    limits: measured,
    calls: calls.length,
    figures,
    faults: periods,
    faultsInForceMs: Math.round(inForceMs(periods)),
    command: commandAgain(seed),
  };
};

const NAME_COLUMNS = 26;

const figureLine = ({ name, value, unit, isCount }: Figure): string => {
  const number = isCount
    ? String(value)
    : value >= 100
      ? Math.round(value).toLocaleString('en').replaceAll(',', ' ')
      : value.toFixed(2);
  return `${name.padEnd(NAME_COLUMNS)}${number.padStart(8)} ${unit}`;
};

/** Maelstrom 0.2.4 (`parse-msg` in `process.clj`, `validate-msg` in `net.clj`) reads nothing more from a node after such a line. */
const STRICTER =
  'It would fail in Maelstrom, which stops reading a node at the first line that is no valid message (see above)';

export const outcomeText = (outcome: NodeTestResult): string => {
  const { test, result, periods, ended, measured, mistakes } = outcome;
  const { program, nodes, workload, seconds, seed } = test;
  const { calls, faults } = result;
  const count = (wanted: string): number => calls.filter(call => call.outcome === wanted).length;
  const kinds = [...new Set(periods.map(({ kind }) => kind))].sort().join(', ');
  const inForce = `, in force for ${(inForceMs(periods) / 1_000).toFixed(1)} s`;
  return [
    `${workload}: ${plainCount(nodes, 'node')} of ${program}, ${seconds} s, seed ${seed}`,
    `${plainCount(calls.length, 'call')}: ${count('ok')} acknowledged, ${count('failed')} refused, ${count('unknown')} unknown`,
    `${plainCount(periods.length, 'fault')}${kinds === '' ? '' : `: ${kinds}${inForce}`}`,
    ...result.figures.map(figureLine),
    ...measured.map(measuredText),
    verdictOf(outcome),
    ...faults.map(fault => `\n${faultText(fault)}`),
    ...ended.map(text => `\n${text}`),
    ...(isGood(outcome) && mistakes.some(({ code }) => code === 'invalid-message') ? [STRICTER] : []),
    ...(isGood(outcome) ? [] : [`\nagain with: ${commandAgain(seed)}`]),
  ].join('\n');
};
