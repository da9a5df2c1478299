/**
 * One step of the search: a fault at a call, as lines of the command language.
 *
 * @module
 */
import type { ClientEffect } from '../../check/calls/client-fault.js';
import { printClients } from '../../cluster/chaos/language/commands/print-clients.js';
import type { CallAddress } from './calls.js';
import type { FaultKind } from './fault-kinds.js';
import type { Site } from './sites.js';

/** Steps of a lower rank run first. */
export const RANK = { promising: 0, usual: 1, further: 2 } as const;

export interface SearchStep {
  /** Steps with the same id are planned once. Default: their lines. */
  readonly id?: string;
  readonly kind: FaultKind;
  readonly site: Site;
  readonly rank: number;
  /** Faults that lead the program to a site that it does not reach without them. */
  readonly before: readonly string[];
  readonly line: string;
  /** The same fault at another call of the site, for the case that `line` does not strike. */
  readonly otherwise: string | null;
  /** Only for an order: the time for which the clients are known to pause on the way to its second call, beyond their usual pauses. */
  readonly pauseMs?: number;
  /** Faults that only work together with `line`. */
  readonly beside?: readonly string[];
}

export const faultLine = (effect: ClientEffect, { pattern, place }: CallAddress): string =>
  printClients({
    kind: 'clients-fault',
    clients: {},
    effect,
    commands: pattern,
    next: 1,
    ...(place > 1 ? { after: place - 1 } : {}),
    probability: 1,
    forMs: null,
  });
