/**
 * Says if the simulation cannot tell the cells of a series apart. A flat line would otherwise look like a finding about real clusters.
 *
 * @module
 */
import { DEAD_COLUMN } from '../experiment-tables.ts';
import { plotLayout, variedParameters } from './presentation.ts';
import { mainFigure } from './ranking.ts';
import type { SeriesDescription, SeriesResult, Spread } from './series.ts';
import { stepRows } from './step-rows.ts';

/** Medians within this factor count as equal, as in the ranking. */
const SAME = 1.02;

const LIMITED_BY_LINKS = 'With --vary bandwidth=1MB/s, each byte costs time.';
const NEEDS_LOSS = 'Dead followers matter when messages are lost: add --vary loss=0.2.';
const HINTS: ReadonlyMap<string, string> = new Map([
  ['nodes', LIMITED_BY_LINKS],
  ['value_size', LIMITED_BY_LINKS],
  ['down', NEEDS_LOSS],
]);

function isFlat(spreads: readonly (Spread | null | undefined)[]): boolean {
  const medians = spreads.map(spread => spread?.median ?? 0);
  return (
    medians.length > 1 && Math.max(...medians) > 0 && Math.max(...medians) <= SAME * Math.min(...medians)
  );
}

const remark = (what: string, hint = ''): string =>
  `The simulation cannot tell ${what} apart: they have the same speed. It models no processor time, so a real cluster may differ. ${hint}`.trim();

function parameterRemarks(result: SeriesResult): readonly string[] {
  const figure = mainFigure(result);
  if (figure !== 'throughput' && figure !== 'p50Ms') return [];
  return variedParameters(result.plan.parameters).flatMap(({ name }) => {
    const lines = plotLayout(result, name)?.lines ?? [];
    const flat = lines.filter(({ cells }) => isFlat(cells.map(cell => cell[figure])));
    if (flat[0] === undefined) return [];
    const where =
      flat.length === lines.length
        ? ''
        : ` at ${flat
            .map(line => line.name)
            .slice(0, 3)
            .join(' or ')}`;
    const settings = flat[0].cells[0]?.settings;
    const hasHint =
      where === '' && settings?.bytesPerSecond === 0 && settings.loss === 0 && settings.script === null;
    return [remark(`the values of ${name}${where}`, hasHint ? HINTS.get(name) : '')];
  });
}

function stepRemarks(result: SeriesResult): readonly string[] {
  const steps = stepRows(result);
  if (steps?.stepName !== DEAD_COLUMN) return [];
  const cells = [...Map.groupBy(steps.rows, ({ cell }) => cell).values()];
  const hasFlatMedians = cells.every(rows => isFlat(rows.map(({ spreads: [, p50] }) => p50)));
  const hasLoss = result.cells.some(({ settings }) => settings.loss > 0);
  return hasFlatMedians && !hasLoss ? [remark('the numbers of dead nodes', NEEDS_LOSS)] : [];
}

export const modelRemarks = ({ model }: SeriesDescription, result: SeriesResult): readonly string[] =>
  model === null ? [] : [...parameterRemarks(result), ...stepRemarks(result)];
