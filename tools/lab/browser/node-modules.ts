/**
 * Single functions of other modules of Node.js. `scripts/lab-platform.js` says which module offers which.
 *
 * @module
 */
import { unavailable } from './unavailable.ts';

export { dequal as isDeepStrictEqual } from 'dequal';

export const randomUUID = (): string => crypto.randomUUID();
export const uptime = (): number => performance.now() / 1_000;
export const networkInterfaces = (): object => ({});
/** The exports of `net.ts` and `timers-promises.ts` follow virtual time by themselves. */
export const syncBuiltinESMExports = (): void => {};

export const lookup = unavailable('DNS');
export const createHash = unavailable('passwords');
export const timingSafeEqual = unavailable('passwords');
export const connect = unavailable('TLS');
export const createServer = unavailable('TLS');
export const Server = unavailable('TLS');
