/**
 * What one run of the search gets: a fault at a call, as lines of the command language.
 *
 * @module
 */

import { printClients } from '../../../src/cluster/chaos/language/commands/print-clients.ts';
import type { ClientEffect, ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { CallAddress, ProgramCall } from './calls.ts';
import type { FaultKind } from './fault-kinds.ts';
import type { Site } from './sites.ts';

/** Steps of a lower rank run first. A kind of fault loses ranks as it uses runs, so the gaps matter too. */
export const RANK = { decisive: -2, next: -1, promising: 0, usual: 1, late: 2, further: 3 } as const;

export interface PlannedFault {
  /** Steps with the same id are planned once. Default: their lines. */
  readonly id?: string;
  /** What the step tests, without its position in one run. Of the tests of a suite, only one gets the steps with this aim. */
  readonly aim: string;
  /** Set if another step may have the same line. That step then serves both aims. */
  readonly isShareable?: true;
  /** Number of tests that get this aim, if more than one does. */
  readonly tests?: number;
  readonly kind: FaultKind;
  readonly site: Site;
  readonly rank: number;
  /** Set if one run of this step proves or refutes a common bug. Such steps run before all others. */
  readonly isDecisive?: boolean;
  /** Set if the step breaks all connections but that of its call. */
  readonly breaksOthers?: boolean;
  /** Faults that lead the program to a site that it does not reach without them. */
  readonly before?: readonly string[];
  readonly line: string;
  /** The same fault at another call of the site, for the case that `line` does not strike. */
  readonly otherwise?: string | undefined;
  /** Only for an outage: a break at the same call. A client that drops its calls in each outage would hide all else there. */
  readonly plainLine?: string | undefined;
  /** Only for an order: the time for which the clients are known to pause on the way to its second call, beyond their usual pauses. */
  readonly pauseMs?: number;
  /** Set if the fault must not be combined with others. */
  readonly isAlone?: true;
  /** Only for a step that needs lucky timing. Returns null unless the calls of its run show that it has missed its aim. */
  readonly missIn?: (calls: readonly ProgramCall[]) => Miss | null;
}

interface Miss {
  readonly next?: PlannedFault;
  /** Why the verdict is undecided unless a later try succeeds. */
  readonly doubt?: string;
}

export const lineOf = (fault: Omit<ClientFault, 'id' | 'clients' | 'setAtMs'>): string =>
  printClients({ ...fault, kind: 'clients-fault', clients: {} });

export const faultLine = (effect: ClientEffect, { pattern, place }: CallAddress): string =>
  lineOf({
    effect,
    commands: pattern,
    next: 1,
    ...(place > 1 && { after: place - 1 }),
    probability: 1,
    forMs: null,
  });
