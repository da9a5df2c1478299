/**
 * The first screen: the cluster as a ring, the matrix, and the keys on each replica. The other view has dense tables.
 *
 * @module
 */
import { isForeign } from '../../src/explain/view/status-facts.js';
import type { PanelId, State } from './state.js';

const OVERVIEW_PANELS: readonly PanelId[] = ['nodes', 'links', 'store', 'events'];
const MIN_COLUMNS = 70;
const MIN_ROWS = 20;

/** The tour, the past, scripts and other programs' nodes need the tables, and so do the panels that the overview lacks. */
export const isOverview = ({ view, focus, tour, replay, script, status, columns, rows }: State): boolean =>
  view === 'overview' &&
  OVERVIEW_PANELS.includes(focus) &&
  tour === null &&
  replay === null &&
  script?.state !== 'running' &&
  !isForeign(status) &&
  columns >= MIN_COLUMNS &&
  rows >= MIN_ROWS;

/** Whether the keys panel compares the replicas. With the focus, or with a choice of the user, it is the key browser. */
export const showsReplicas = (state: State): boolean =>
  isOverview(state) && state.focus !== 'store' && !state.isBrowsing;
