/**
 * What a simulated series models, and which settings it therefore accepts.
 *
 * @module
 */

/** Time of a message between two nodes without a delay. */
export const LINK_MS = 0.2;
/** Time that a delayed message takes beyond its delay: it passes the router's thread, whose timers count whole milliseconds. */
export const ROUTER_MS = 1.2;

export const IGNORED_KEYS = 'the keys for addresses, ports, passwords, TLS and idle cores';

export const MODEL_SENTENCES: readonly string[] = [
  'Simulated: the real nodes, gateways and clients run in virtual time.',
  `Modelled are loss, delay, bandwidth, faults, and timers to the millisecond; a message takes ${LINK_MS} ms, and a delay or a bandwidth adds its own time and ${ROUTER_MS} ms for the router.`,
  `The config applies, except for ${IGNORED_KEYS}.`,
  'A disk write takes no time, unless disk_write sets it.',
  'Not modelled is processor time: without a delay or a bandwidth, a real cluster is slower, most of all with many nodes or clients.',
];
