/**
 * Decides whether one key may replace the user's cluster with a new one.
 *
 * @module
 */
import type { State } from './state.ts';

/** Only the own cluster in memory can have had a rule off, and its data is not worth a question then. A trace holds one cluster. */
export const mayStartAfresh = ({ status, facts }: Partial<Pick<State, 'status' | 'facts'>>): boolean =>
  status?.rules !== undefined &&
  facts?.isAttached === false &&
  facts.isGuest !== true &&
  facts.isTraced !== true;
