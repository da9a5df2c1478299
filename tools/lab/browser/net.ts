/**
 * `node:net` for the browser. Virtual time stores its network in `net`, the module's default export, and these functions pass the calls on.
 *
 * @module
 */
import { unavailable } from './unavailable.ts';

export const net = { createServer: unavailable('sockets'), createConnection: unavailable('sockets') };

export const createServer = (...given: []): unknown => net.createServer(...given);
export const createConnection = (...given: []): unknown => net.createConnection(...given);
/** Each socket in the lab is a `MemorySocket`. */
export const Socket = unavailable('sockets');
/** Simulated nodes have only addresses of IPv4. */
export const isIP = (host: string): number => (/^\d+(?:\.\d+){3}$/.test(host) ? 4 : 0);
export const isIPv6 = (): boolean => false;
