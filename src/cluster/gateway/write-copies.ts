/**
 * The copies that every acknowledged write certainly has, for WAIT, WAITAOF and `min-replicas-to-write`.
 *
 * @module
 */
import type { Engine, WriteCopies } from '../../store/engine/engine.ts';
import type { Settings } from './config/settings.ts';

/** Each acknowledged write is on a majority of the voters. A node does not learn which further nodes have it. */
export const writeCopies = (engine: Engine, { nodes }: Settings): WriteCopies =>
  engine.copies?.() ?? { others: Math.floor(nodes.length / 2), isOnDisk: true };
