/**
 * Decides from the state which parts the screen shows.
 *
 * @module
 */
import type { TourPanel, TourView } from '../../src/explain/view/activity-views.js';
import { activeFaults, faultyLinks } from '../../src/explain/view/faults.js';
import { steppedRecord } from '../state/following.js';
import { shownJobs } from '../state/jobs.js';
import { isOverview } from '../state/overview.js';
import type { PanelId, State } from '../state/state.js';
import { type Layout, layoutOf, RESULT_LINE_ROWS } from './bands.js';
import { captionHeight, isCrowded } from './caption-lines.js';
import { FRAME_HEIGHT, FRAME_WIDTH } from './frame-size.js';
import { type OverviewChoices, overviewBands } from './overview-bands.js';
import { followBarRows, listedRecord, stepLines } from './step-lines.js';

/** Minimum height of a screen with the welcome text or the line of the live check. On smaller screens the panels need every row. */
const MIN_ROOMY_ROWS = 20;
const WELCOME_ROWS = 3;

/** The welcome text disappears when the user focuses a panel that needs the room. */
export function hasWelcome(state: State): boolean {
  const { welcome, focus, tour, replay, rows } = state;
  const isAtStart = focus === 'nodes' || focus === 'links' || focus === 'events';
  return (
    welcome && !isOverview(state) && isAtStart && tour === null && replay === null && rows >= MIN_ROOMY_ROWS
  );
}

/** Whether a job takes the place of the welcome text and of the live check. */
export const hasJobLine = (state: State): boolean => state.tour === null && shownJobs(state).length > 0;

/** Whether the result of the live check has a line of its own. Otherwise the header shows it in short form. */
export function hasCheckLine(state: State): boolean {
  const { check, tour, replay, script, rows } = state;
  const isChecking = check?.isApart === true && check.problem === '' && !hasJobLine(state);
  return (
    isChecking && tour === null && replay === null && script?.state !== 'running' && rows >= MIN_ROOMY_ROWS
  );
}

/** Number of rows between the panels and the command line. The row for a job or the live check stays without them, so that no panel jumps. */
function reservedRows(state: State): number {
  if (state.tour !== null) return captionHeight(state);
  const stepped = steppedRecord(state);
  if (stepped !== null) return followBarRows(state, stepped);
  if (hasJobLine(state)) return 1;
  return hasWelcome(state) ? WELCOME_ROWS : 1;
}

/** Whether the screen shows a trace, which contains no load. */
export const isRecorded = ({ replay }: State): boolean => replay !== null && replay.isLive !== true;

const knownFaults = new WeakMap<object, readonly string[]>();

/** Returns the texts of the fault line. They are computed once for each status. */
export function faultsOf({ status }: State): readonly string[] {
  if (status === null) return [];
  const faults = knownFaults.get(status) ?? activeFaults(status);
  knownFaults.set(status, faults);
  return faults;
}

/** A running script or a watched key replaces the load panel. */
function extraPanel(state: State): PanelId | null {
  if (state.script?.state === 'running') return 'session';
  if (state.store?.watch != null) return 'store';
  return isRecorded(state) ? null : 'load';
}

/** Returns the panel of a step of the tour. The roles over time show no logs, so they give way to a caption about logs. */
export const tourPanel = ({ panel, visible = [] }: TourView): TourPanel =>
  panel === 'roles' && visible.includes('logs') ? 'log' : panel;

function overviewChoices(state: State): OverviewChoices {
  const { status, focus, enlarged, metric, filters } = state;
  const isChosen = focus === 'links' || metric !== 'loss' || filters.links !== '';
  const hasFaults = status !== null && faultsOf(state).length > 0 && faultyLinks(status).length > 0;
  const step = listedRecord(state)?.step;
  return {
    enlarged: enlarged === focus ? enlarged : null,
    needsMatrix: isChosen || hasFaults,
    stepRows:
      step === undefined ? null : stepLines(step.number, step.text, state.columns - FRAME_WIDTH).length,
  };
}

const knownLayouts = new WeakMap<State, Layout>();

/** Returns the layout. It is computed once for each state, because every activity asks whether its panel is shown. */
export function layoutFor(state: State): Layout {
  const layout = knownLayouts.get(state) ?? computeLayout(state);
  knownLayouts.set(state, layout);
  return layout;
}

function computeLayout(state: State): Layout {
  const nodes = state.status?.nodes.length ?? state.facts.nodes;
  const { columns, rows, focus, zoomed } = state;
  const reserved = reservedRows(state);
  return layoutOf(
    {
      columns,
      rows,
      nodes,
      focus,
      zoomed: zoomed || isCrowded(state),
      reserved,
      // The welcome text and the bar of a followed command go away.
      borrowed: state.tour === null ? reserved : 0,
      hasLoad:
        (!hasWelcome(state) || rows >= RESULT_LINE_ROWS) && state.replay === null && state.tour === null,
      scene:
        state.tour === null ? null : focus === 'log' || focus === 'roles' ? focus : tourPanel(state.tour),
      extra: extraPanel(state),
    },
    isOverview(state)
      ? (input, available) => overviewBands(input, overviewChoices(state), available)
      : undefined,
  );
}

/** A window wraps its text at this width, including its frame. */
const MAX_TEXT_WIDTH = 100;

/** Returns the room for text in a window over the panels. */
export function windowRoom(state: State): { readonly columns: number; readonly rows: number } {
  const layout = layoutFor(state);
  const height =
    layout.kind === 'panels' ? layout.bands.reduce((sum, band) => sum + band.height, 0) : state.rows;
  return { columns: Math.min(state.columns, MAX_TEXT_WIDTH) - FRAME_WIDTH, rows: height - FRAME_HEIGHT };
}

/** Whether a panel is currently on the screen. */
export function isShown(state: State, panel: PanelId): boolean {
  const layout = layoutFor(state);
  if (layout.kind === 'too-small') return false;
  return layout.bands.some(
    band => band.kind === 'panels' && band.panels.some(placed => placed.panel === panel),
  );
}
