import { activeFaults, faultyLinks } from '../../src/explain/view/faults.ts';
import { isForeign } from '../../src/explain/view/status-facts.ts';
import { isRecorded } from '../state/cursor.ts';
import { steppedRecord } from '../state/following.ts';
import { isGuided, isLesson } from '../state/guided.ts';
import { isOverview } from '../state/overview.ts';
import { replayMomentOf } from '../state/replay-moment.ts';
import type { PanelId, State } from '../state/state.ts';
import { type Layout, layoutOf } from './bands.ts';
import { captionHeight } from './caption-height.ts';
import { FRAME_HEIGHT, FRAME_WIDTH } from './frame-size.ts';
import { replicaTableWidth } from './key-columns.ts';
import { lessonHeight } from './lesson-lines.ts';
import { type OverviewChoices, overviewBands } from './overview-bands.ts';
import { jobsWithoutCall, replyRowCount } from './reply-lines.ts';
import { followBarRows, listedRecord, stepLines } from './step-lines.ts';

/** Minimum height of a screen with the welcome text or the line of the live check. On smaller screens the panels need every row. */
const MIN_ROOMY_ROWS = 20;
const WELCOME_ROWS = 3;
const TALL_ROWS = 28;

/** The welcome text disappears when the user focuses a panel that needs the room. */
export function hasWelcome(state: State): boolean {
  const { welcome, focus, tour, rows } = state;
  const isAtStart = focus === 'nodes' || focus === 'links' || focus === 'events';
  return (
    welcome &&
    !isOverview(state) &&
    isAtStart &&
    tour === null &&
    !isRecorded(state) &&
    rows >= MIN_ROOMY_ROWS
  );
}

/** Whether a job takes the place of the welcome text and of the live check. */
export const hasJobLine = (state: State): boolean => state.tour === null && jobsWithoutCall(state).length > 0;

/** Whether the result of the live check has a line of its own. Otherwise the header shows it in short form. */
export function hasCheckLine(state: State): boolean {
  const { check, tour, cursor, script, rows } = state;
  const isChecking =
    check?.isApart === true && check.problem === '' && !hasJobLine(state) && state.lesson === null;
  return (
    isChecking && tour === null && cursor === null && script?.state !== 'running' && rows >= MIN_ROOMY_ROWS
  );
}

/** Returns the number of rows of the caption, the followed command, a job, the welcome text or the live check. */
function adviceRows(state: State): number {
  if (state.tour !== null) return captionHeight(state);
  const stepped = steppedRecord(state);
  if (stepped !== null) return followBarRows(state, stepped);
  if (state.lesson !== null) return lessonHeight(state.lesson, state);
  if (hasJobLine(state)) return 1;
  return hasWelcome(state) ? WELCOME_ROWS : Number(hasCheckLine(state));
}

/** Number of rows between the panels and the keys. Some stay empty without content, so that the panels rarely move. */
const reservedRows = (state: State): number =>
  Math.max(state.rows < TALL_ROWS ? 1 : 2, adviceRows(state) + replyRowCount(state));

const knownFaults = new WeakMap<object, readonly string[]>();

/** Returns the texts of the fault line. They are computed once for each status. */
export function faultsOf({ status }: State): readonly string[] {
  if (status === null) return [];
  const faults = knownFaults.get(status) ?? activeFaults(status);
  knownFaults.set(status, faults);
  return faults;
}

export const hasLinkFault = (state: State): boolean =>
  state.status !== null && faultsOf(state).length > 0 && faultyLinks(state.status).length > 0;

/** The steps of a lesson would give its answers away. */
const showsSession = (state: State): boolean => state.script?.state === 'running' && !isGuided(state);

/** A running script or a watched key replaces the load panel. */
function extraPanel(state: State): PanelId | null {
  if (showsSession(state)) return 'session';
  if (state.store?.watch != null) return 'store';
  return isRecorded(state) ? null : 'load';
}

function lowerPanel(state: State): PanelId | null {
  if (isRecorded(state) || isGuided(state) || isForeign(state.status)) return null;
  return showsSession(state) || (state.script !== null && state.focus === 'session') ? 'session' : 'store';
}

function overviewChoices(state: State): OverviewChoices {
  const { focus, enlarged, metric, filters } = state;
  const isChosen = focus === 'links' || metric !== 'loss' || filters.links !== '';
  const step = listedRecord(state)?.step;
  return {
    enlarged: enlarged === focus ? enlarged : null,
    // The user's own choice of a panel comes first.
    hasLargeLog: state.logPlace.isLarge && !isChosen && (enlarged !== focus || focus === 'log'),
    readsSteps: enlarged === 'events' && focus === enlarged && steppedRecord(state) !== null,
    lower: lowerPanel(state),
    keysWidth: max => replicaTableWidth(state, max - FRAME_WIDTH) + FRAME_WIDTH,
    hasLoad: !isRecorded(state) && !isGuided(state),
    hasReplay: replayMomentOf(state) !== null,
    tour: state.tour,
    isCaptioned: state.lesson !== null && (isGuided(state) || showsSession(state)),
    isLesson: isLesson(state),
    // As in the tour, the captions of a lesson speak of the logs.
    needsMatrix: isChosen || (hasLinkFault(state) && !isLesson(state)),
    isMatrixChosen: isChosen && focus !== 'log',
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
      // A caption leaves room for only one table.
      zoomed: zoomed || (state.tour !== null && !isOverview(state) && rows < TALL_ROWS),
      reserved,
      // The welcome text and the bar of a followed command go away.
      borrowed: state.tour === null ? Math.min(WELCOME_ROWS, reserved - Number(rows >= TALL_ROWS)) : 0,
      hasLoad: (!hasWelcome(state) || rows >= TALL_ROWS) && !isRecorded(state) && state.tour === null,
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
