/**
 * The steps of a followed write, read or election as lines of text, and the place where the screen shows them.
 *
 * @module
 */
import { printable, wrap } from '../../src/base/display/text.ts';
import type { Followed } from '../../src/cluster/common/actions/followed.ts';
import { steppedRecord } from '../state/following.ts';
import { isOverview } from '../state/overview.ts';
import type { State } from '../state/state.ts';

/** The milestones, and what comes next. */
const BAR_ROWS = 2;
/** The bar cuts a longer step off, so that a small screen keeps its panels. */
const MAX_BAR_SHARE = 0.25;

/** Wraps a step after its number. */
export function stepLines(number: number, text: string, width: number): readonly string[] {
  if (number === 0) return ['Nothing has happened yet.'];
  const label = `${number}. `;
  return wrap(printable(text), width - label.length).map(
    (line, at) => (at === 0 ? label : ' '.repeat(label.length)) + line,
  );
}

/** Returns the record whose steps fill the Events panel; null: the panel lists the events, and the bar shows the newest step. */
export function listedRecord(state: State): Followed | null {
  const { focus, enlarged, zoomed } = state;
  const isAtRing = focus === 'nodes' || focus === 'links' || focus === 'log';
  return isOverview(state) && isAtRing && enlarged !== focus && !zoomed ? steppedRecord(state) : null;
}

/** Returns the lines of the newest step that the bar shows. */
export function barLines(state: State, { step }: Followed): readonly string[] {
  if (listedRecord(state) !== null) return [];
  const lines = stepLines(step.number, step.text, state.columns - 2);
  const last = Math.floor(state.rows * MAX_BAR_SHARE) - 1;
  // The rest goes into the last row, which ends with an ellipsis.
  const rest = lines.slice(last).map((line, at) => (at === 0 ? line : line.trimStart()));
  return [...lines.slice(0, last), rest.join(' ')].filter(Boolean);
}

export const followBarRows = (state: State, record: Followed): number =>
  BAR_ROWS + barLines(state, record).length;
