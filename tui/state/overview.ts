/**
 * The first screen: the cluster as a ring, the links, the logs, the keys on each replica and the events. The other view has dense tables.
 *
 * @module
 */
import { isForeign } from '../../src/explain/view/status-facts.js';
import type { State } from './state.js';

const MIN_COLUMNS = 70;
const MIN_ROWS = 20;
const MIN_TOUR_ROWS = 22;

/** Small screens and other programs' nodes need the tables. */
export const isOverview = ({ view, tour, status, columns, rows }: State): boolean =>
  view === 'overview' &&
  !isForeign(status) &&
  columns >= MIN_COLUMNS &&
  rows >= (tour === null ? MIN_ROWS : MIN_TOUR_ROWS);

/** Whether the screen shows a trace, which contains no keys, load or timers. */
export const isRecorded = ({ replay }: State): boolean => replay !== null && replay.isLive !== true;
