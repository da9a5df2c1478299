/**
 * `node:timers/promises` for the browser. It uses the current global timers, which may be virtual.
 *
 * @module
 */
import { PROMISED_TIMERS } from '../../../src/sim/machine/promised-timers.ts';

export const { setTimeout, setImmediate } = PROMISED_TIMERS;
export { PROMISED_TIMERS };
