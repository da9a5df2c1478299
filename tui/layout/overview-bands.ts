/**
 * Arranges the overview: the ring beside the links and the log, and below them the keys beside the events.
 *
 * The panels keep their places. An enlarged panel takes room from its neighbours, and a panel that has no place gets a band at the bottom.
 *
 * @module
 */

import type { TourView } from '../../src/explain/view/activity-views.ts';
import type { PanelId } from '../state/state.ts';
import {
  type Band,
  type LayoutInput,
  linkCellWidth,
  linksWidth,
  type PlacedPanel,
  TABLE_FRAME,
} from './bands.ts';
import { FRAME_HEIGHT, type Size } from './frame-size.ts';

const WIDE_COLUMNS = 120;
/** So few nodes fit into the small ring with all their words. */
const FEW_NODES = 5;
/** Share of the height for the ring, and the heights between which it stays. */
const RING_SHARE = 0.62;
const MIN_RING_HEIGHT = 13;
const MAX_RING_HEIGHT = 30;
/** Height of the ring while a panel below it is enlarged: the minimum, and the share of the height. */
const SMALL_RING_HEIGHT = 11;
const SMALL_RING_SHARE = 0.42;
const USUAL_BAR_ROWS = 5;
/** In the tour, a large screen has room for a box around each entry of the log. */
const SCENE_RING_HEIGHT = 20;
const SCENE_LOG_SHARE = 0.4;
const MIN_LOWER_HEIGHT = 5;
/** The ring grows to make room for the matrix above the log, if the keys and the events keep this height. */
const LOW_EVENTS_HEIGHT = 7;
/** Above the caption of a script, one line is enough for its current step. */
const MIN_LESSON_LOWER_HEIGHT = 3;
const MIN_RING_WIDTH = 53;
const SMALL_RING_WIDTH = 40;
/** Share of the width for the panels beside the ring: on a wide screen, and while one of them is enlarged. */
const SIDE_SHARE = 0.36;
const LARGE_SIDE_SHARE = 0.55;
const LARGE_LOG_SHARE = 0.67;
/** Maximum share of the width for the keys on a narrow screen, and for the larger panel while the keys or the events are enlarged. */
const KEYS_SHARE = 0.45;
const LARGE_LOWER_SHARE = 0.7;
/** Height of the links panel while it only says that all links are healthy. */
export const LINKS_SUMMARY_HEIGHT = 3;
const MIN_LOG_HEIGHT = 6;
/** From this width, the log has room for a box around each entry. A box takes three rows. */
export const MIN_BOXED_WIDTH = 40;
const BOX_ROWS = 3;
const MIN_LOAD_HEIGHT = 5;
const LOAD_HEIGHT = 8;
/** The load stands below the keys if it has no room beside the ring, and the keys keep this height. */
const MIN_KEYS_HEIGHT = 9;
/** Minimum height of an added band. With less room, it replaces the keys and the events. */
const MIN_ADDED_HEIGHT = 10;

export interface OverviewChoices {
  /** The panel that gets more room; null: none. */
  readonly enlarged: PanelId | null;
  /** Whether the log takes the large place, because the logs disagree or a repair plays. */
  readonly hasLargeLog: boolean;
  /** Whether the links panel should show its matrix, and whether the user has asked for that. */
  readonly needsMatrix: boolean;
  readonly isMatrixChosen: boolean;
  /** Number of rows of the newest step, while the Events panel lists the steps of a followed command; otherwise null. */
  readonly stepRows: number | null;
  /** Whether the user has enlarged the Events panel during such steps. */
  readonly readsSteps: boolean;
  /** The panel beside the events; null: none. */
  readonly lower: PanelId | null;
  /** Returns the width that the keys need, up to `max`. */
  readonly keysWidth: (max: number) => number;
  readonly hasLoad: boolean;
  /** Whether the ring plays a slow replay, whose sentence needs one more row. */
  readonly hasReplay: boolean;
  /** Whether a running script has a caption below the panels. */
  readonly isCaptioned: boolean;
  /** Whether the script is a lesson, whose captions speak of the logs. */
  readonly isLesson: boolean;
  readonly tour: TourView | null;
}

type Heights = readonly (readonly [PanelId, number])[];

const stacked = (width: number, heights: Heights): readonly PlacedPanel[] =>
  heights.map(([panel, height]) => ({ panel, width, height }));

/** The height of the matrix above the log. */
const heightOfBoth = (nodes: number): number => 2 * (nodes + TABLE_FRAME) + 1;

/** Divides the column beside the ring. The matrix takes the place of the log only if the user has asked for it. */
function sideHeights(
  { nodes, focus, columns }: LayoutInput,
  { enlarged, needsMatrix, isMatrixChosen, hasLoad, isLesson, hasLargeLog }: OverviewChoices,
  { width, height }: Size,
): Heights {
  if (hasLargeLog || (isLesson && !needsMatrix)) return [['log', height]];
  const boxedHeight = BOX_ROWS * nodes + TABLE_FRAME;
  const matrixHeight = nodes + TABLE_FRAME + 1;
  const hasRoomForBoth = height >= heightOfBoth(nodes);
  if (enlarged === 'links' || (isMatrixChosen && !hasRoomForBoth)) return [['links', height]];
  const wantsMatrix = needsMatrix && focus !== 'log' && hasRoomForBoth;
  const isBoxed =
    width >= MIN_BOXED_WIDTH && boxedHeight <= height - (wantsMatrix ? matrixHeight : LINKS_SUMMARY_HEIGHT);
  const logHeight = isBoxed ? boxedHeight : nodes + TABLE_FRAME;
  const isRoomy = enlarged === null && height >= MAX_RING_HEIGHT && height >= matrixHeight + logHeight;
  const linksHeight = isRoomy || wantsMatrix ? matrixHeight : LINKS_SUMMARY_HEIGHT;
  const spare = height - linksHeight;
  const wantsLoad = hasLoad && columns >= WIDE_COLUMNS;
  const needsAllRows =
    spare < logHeight && (height >= logHeight || spare < MIN_LOG_HEIGHT || focus === 'log');
  if (needsAllRows) return [['log', height]];
  const loadHeight = Math.min(LOAD_HEIGHT, spare - logHeight);
  const showsLoad = wantsLoad && enlarged !== 'log' && loadHeight >= MIN_LOAD_HEIGHT;
  if (!showsLoad)
    return [
      ['links', linksHeight],
      ['log', spare],
    ];
  return [
    ['links', linksHeight],
    ['log', spare - loadHeight],
    ['load', loadHeight],
  ];
}

function sideWidth({ columns, nodes }: LayoutInput, { enlarged, hasLargeLog }: OverviewChoices): number {
  const narrowest = linksWidth(0, 0);
  if (hasLargeLog) return Math.min(columns - SMALL_RING_WIDTH, Math.floor(columns * LARGE_LOG_SHARE));
  if (enlarged === 'nodes') return narrowest;
  // On a narrow screen, a matrix that fits leaves the ring the room for its values.
  const fitsBeside =
    columns < WIDE_COLUMNS && linksWidth(nodes, linkCellWidth(columns, nodes)) <= columns - MIN_RING_WIDTH;
  if ((enlarged === 'links' && !fitsBeside) || enlarged === 'log')
    return Math.min(columns - SMALL_RING_WIDTH, Math.floor(columns * LARGE_SIDE_SHARE));
  const matrix = linksWidth(nodes, linkCellWidth(columns, nodes));
  const wanted = Math.max(matrix, columns >= WIDE_COLUMNS ? Math.floor(columns * SIDE_SHARE) : 0);
  return Math.min(Math.max(narrowest, columns - MIN_RING_WIDTH), wanted);
}

function ringHeight(
  { rows }: LayoutInput,
  enlarged: PanelId | null,
  available: number,
  minLower = MIN_LOWER_HEIGHT,
): number {
  const tallest = available - minLower;
  // The ring keeps its size while replies come and go.
  const usual = rows - USUAL_BAR_ROWS;
  if (enlarged === 'nodes' || enlarged === 'links' || enlarged === 'log') return tallest;
  if (enlarged !== null)
    return Math.min(tallest, Math.max(SMALL_RING_HEIGHT, Math.round(usual * SMALL_RING_SHARE)));
  return Math.min(
    tallest,
    Math.max(MIN_RING_HEIGHT, Math.min(MAX_RING_HEIGHT, Math.round(usual * RING_SHARE))),
  );
}

function lowerWidth({ columns }: LayoutInput, { enlarged, lower }: OverviewChoices): number {
  const large = Math.floor(columns * LARGE_LOWER_SHARE);
  if (enlarged === lower) return large;
  if (enlarged === 'events') return columns - large;
  if (columns >= WIDE_COLUMNS) return Math.floor(columns / 2);
  return lower === 'session' ? columns : Math.floor(columns * KEYS_SHARE);
}

const wholeBand = (panel: PanelId, width: number, height: number): Band => ({
  kind: 'panels',
  height,
  panels: [{ panel, width, height }],
});

function lowerBand(input: LayoutInput, choices: OverviewChoices, height: number, needsLoad: boolean): Band {
  const { enlarged, lower } = choices;
  if (lower === null) return wholeBand('events', input.columns, height);
  const share = lowerWidth(input, choices);
  if (share === input.columns) return wholeBand(lower, share, height);
  const hasLoad = needsLoad && enlarged === null && height >= MIN_KEYS_HEIGHT + LOAD_HEIGHT;
  const isFitted = lower === 'store' && enlarged !== lower && !hasLoad;
  const width = isFitted ? choices.keysWidth(share) : share;
  const left: Heights = hasLoad
    ? [
        [lower, height - LOAD_HEIGHT],
        ['load', LOAD_HEIGHT],
      ]
    : [[lower, height]];
  const events = { panel: 'events', width: input.columns - width, height } as const;
  return { kind: 'panels', height, panels: [...stacked(width, left), events] };
}

function arranged(input: LayoutInput, choices: OverviewChoices, available: number): readonly Band[] {
  const { columns } = input;
  const { enlarged } = choices;
  const isTight = choices.isCaptioned && enlarged === null && available < MIN_RING_HEIGHT + MIN_LOWER_HEIGHT;
  const wanted = Math.min(available - MIN_LOWER_HEIGHT, MIN_RING_HEIGHT + 1);
  const both = heightOfBoth(input.nodes);
  const top = Math.max(
    ringHeight(input, enlarged, available, isTight ? MIN_LESSON_LOWER_HEIGHT : MIN_LOWER_HEIGHT),
    choices.hasReplay && enlarged === null ? wanted : 0,
    choices.needsMatrix && enlarged === null && both <= available - LOW_EVENTS_HEIGHT ? both : 0,
  );
  const side = sideWidth(input, choices);
  const isAdded = enlarged !== null && !['nodes', 'links', 'log', choices.lower, 'events'].includes(enlarged);
  const beside = sideHeights(input, choices, { width: side, height: top });
  // An enlarged load moves to the added band, and its neighbour takes its room.
  const moved = isAdded ? beside.find(([panel]) => panel === enlarged) : undefined;
  const staying = beside.filter(one => one !== moved);
  const heights: Heights = staying.map(([panel, height], at) => [
    panel,
    at === staying.length - 1 ? height + (moved?.[1] ?? 0) : height,
  ]);
  const ring = { panel: 'nodes', width: columns - side, height: top } as const;
  const upper: Band = { kind: 'panels', height: top, panels: [ring, ...stacked(side, heights)] };
  const rest = available - top;
  if (!isAdded) {
    const needsLoad =
      choices.hasLoad && columns >= WIDE_COLUMNS && beside.every(([panel]) => panel !== 'load');
    return [upper, lowerBand(input, choices, rest, needsLoad)];
  }
  const lower =
    rest >= MIN_LOWER_HEIGHT + MIN_ADDED_HEIGHT
      ? [lowerBand(input, { ...choices, enlarged: null }, MIN_LOWER_HEIGHT, false)]
      : [];
  const height = rest - lower.length * MIN_LOWER_HEIGHT;
  return [upper, ...lower, wholeBand(enlarged, columns, height)];
}

/** The steps get the room of the keys and of the load. The log matters more than the links, because the steps speak of its entries. */
function followingBands(
  input: LayoutInput,
  choices: OverviewChoices,
  available: number,
  stepRows: number,
): readonly Band[] {
  const { columns, nodes, focus } = input;
  const usual =
    nodes <= FEW_NODES && columns < WIDE_COLUMNS ? SMALL_RING_HEIGHT : ringHeight(input, null, available);
  const top = Math.min(
    usual,
    ringHeight(input, null, available),
    Math.max(MIN_LOG_HEIGHT, available - stepRows - FRAME_HEIGHT),
  );
  const side = sideWidth(input, choices);
  const logHeight = nodes + TABLE_FRAME;
  const hasBoth = choices.needsMatrix && !choices.hasLargeLog && top > 2 * logHeight;
  const heights: Heights = hasBoth
    ? [
        ['links', top - logHeight],
        ['log', logHeight],
      ]
    : [[focus === 'links' ? 'links' : 'log', top]];
  const ring = { panel: 'nodes', width: columns - side, height: top } as const;
  const height = available - top;
  return [
    { kind: 'panels', height: top, panels: [ring, ...stacked(side, heights)] },
    wholeBand('events', columns, height),
  ];
}

/** The caption takes the room of the keys. A narrow screen shows the log only if the caption speaks of it. */
function sceneBands(input: LayoutInput, choices: OverviewChoices, available: number): readonly Band[] {
  const { columns, focus } = input;
  const hasLog =
    columns >= WIDE_COLUMNS || focus === 'log' || choices.tour?.visible?.includes('logs') !== false;
  const logWidth = columns >= WIDE_COLUMNS ? Math.floor(columns * SCENE_LOG_SHARE) : linksWidth(0, 0);
  const side = hasLog ? logWidth : 0;
  const height = available >= SCENE_RING_HEIGHT + MIN_LOWER_HEIGHT ? SCENE_RING_HEIGHT : available;
  const ring = { panel: 'nodes', width: columns - side, height } as const;
  return [
    { kind: 'panels', height, panels: hasLog ? [ring, { panel: 'log', width: side, height }] : [ring] },
    ...(height < available ? [wholeBand('events', columns, available - height)] : []),
  ];
}

export function overviewBands(
  input: LayoutInput,
  choices: OverviewChoices,
  available: number,
): readonly Band[] {
  if (choices.tour !== null) return sceneBands(input, choices, available);
  if (choices.readsSteps && available < 2 * SMALL_RING_HEIGHT)
    return [wholeBand('events', input.columns, available)];
  if (choices.stepRows !== null) return followingBands(input, choices, available, choices.stepRows);
  const bands = arranged(input, choices, available);
  const hasFocused = bands.some(
    band => band.kind === 'panels' && band.panels.some(({ panel }) => panel === input.focus),
  );
  return hasFocused
    ? bands
    : arranged(input, { ...choices, enlarged: input.focus, hasLargeLog: false }, available);
}
