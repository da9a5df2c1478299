/**
 * The first screen: the cluster as a ring, the links, the logs, the keys on each replica and the events. The other view has dense tables.
 *
 * @module
 */
import { isForeign } from '../../src/explain/view/status-facts.ts';
import type { State } from './state.ts';

const MIN_COLUMNS = 70;
const MIN_ROWS = 20;
const MIN_TOUR_ROWS = 22;

/** Small screens need the tables. So do other programs' nodes, except during the replay of their election. */
export const isOverview = (state: State): boolean =>
  hasOverviewRoom(state) && (!isForeign(state.status) || state.cursor?.stage !== undefined);

/** Whether the user has chosen the overview, and the screen is large enough for it. */
export const hasOverviewRoom = ({ view, tour, columns, rows }: State): boolean =>
  view === 'overview' && columns >= MIN_COLUMNS && rows >= (tour === null ? MIN_ROWS : MIN_TOUR_ROWS);
