/**
 * The effect of one operation on the value of its key, in the form that the search needs.
 *
 * @module
 */
import { ANY, ILLEGAL } from './problem.ts';

/** The effect of one operation. `problem.ts` describes `pure`, `needs` and `produces`. */
export interface Effect {
  readonly pure: boolean;
  readonly needs: number;
  readonly produces: number;
  /** Equal for operations with the same effect and the same output. Empty: the operation equals no other. */
  readonly signature: string;
  /** Time at which another client's reply proves that this call has taken effect. Only for a call without a reply. */
  readonly repliedNs?: number;
  /** Returns the next state, or `ILLEGAL`. */
  step(state: number): number;
}

/**
 * Returns the effect of a read with output `seen`. If no state can match the output, `seen` is null. `needs` still names a value then, so that the
 * search stops once the value has grown past it.
 */
export const seeing = (seen: number | null, needs: number = seen ?? ANY): Effect => ({
  pure: true,
  needs,
  produces: ANY,
  signature: '',
  step: state => (state === seen ? state : ILLEGAL),
});

/** Thrown if no model supports the operation, or if its value or output has the wrong form. */
export class ModelError extends Error {
  override readonly name = 'ModelError';
  readonly code = 'bad-operation';
}
