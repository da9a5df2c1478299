/**
 * `src/base/text/bug-outlet.ts` for the browser. The page has no source maps, and no test reads its bugs from a file.
 *
 * @module
 */
import type * as original from '../../../src/base/text/bug-outlet.ts';
import { unavailable } from './unavailable.ts';

export const { sourceStack, warnOfBug, logBug, catchUncaught }: typeof original = {
  sourceStack: stack => stack,
  warnOfBug: text => console.error(text),
  logBug: () => {},
  catchUncaught: unavailable('process'),
};
