/**
 * The lines of the command language with which the search disturbs the nodes. After each of them, the store is usable again by itself.
 *
 * @module
 */

/** The program is connected to node 0. Each site gets one of these lines, in turn. */
export const NODE_LINES: readonly string[] = ['try restart 0', 'try transfer follower', 'try restart leader'];

/** Node 1 becomes the master before the program starts, and dies later. So a client that knows only node 0 keeps its node. */
export const DEAD_MASTER = { before: 'try transfer 1', line: 'try kill 1' } as const;

export const endsByItself = (line: string): boolean => NODE_LINES.includes(line) || line === DEAD_MASTER.line;
