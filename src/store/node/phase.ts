/**
 * The phases of a running node. Each phase has one rule.
 *
 * - `loading`: the node has not caught up since its start. It reports no replayed message or event to clients.
 * - `serving`: the node has caught up.
 * - `draining`: the node is about to stop. It takes no new work, and finishes the work in flight.
 * - `differs`: the node's data is known to be wrong. It does not lead, execute commands, send snapshots or give backups until it is rebuilt.
 *
 * @module
 */

export const NODE_PHASES = ['loading', 'serving', 'draining', 'differs'] as const;
export type NodePhase = (typeof NODE_PHASES)[number];
