/**
 * The control of a real cluster, without its commands for time, because the page moves time itself. `step` only waits for its event.
 *
 * @module
 */

import type { StepEnd, StepUntil } from '../../../src/cluster/common/actions/action.ts';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import { type Performers, performWith } from '../../../src/cluster/common/rpc/perform.ts';
import type { ClusterControl } from '../../../src/cluster/control/cluster-control.ts';
import { removeNode } from '../../../src/cluster/runtime/membership.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import type { VirtualTime } from '../../../src/sim/machine/virtual-time.ts';
import type { FlightLog } from './logs/flight-log.ts';

export interface StepParts {
  readonly time: VirtualTime;
  readonly flights: FlightLog;
  /** The current term of each node. */
  readonly terms: ReadonlyMap<number, number>;
}

const STEP_LIMIT_MS = 10_000;

export function labControl({ control, runtime }: Machine, parts: StepParts): ClusterControl {
  const own: Performers = {
    step: ({ until }) => waitForStep(until, parts),
    // An experiment may overlap removals, as operators at two hosts can.
    remove: ({ node, force = false }) => removeNode(runtime, node, force),
    speed: ({ speed }) => {
      if (speed !== null && speed !== 1)
        throw new ControlError('unsupported', 'the buttons of the page set the speed of virtual time');
    },
    follow: () => {
      throw new ControlError('unsupported', 'only the terminal UI follows a command');
    },
  };
  return {
    clients: control.clients,
    transcript: control.transcript,
    defaultNode: () => control.defaultNode?.() ?? null,
    perform: action => (action.kind in own ? performWith(action, own) : control.perform(action)),
    status: () => control.status(),
    matrix: () => control.matrix(),
    note: (detail, node) => control.note(detail, node),
  };
}

async function waitForStep(until: StepUntil, { time, flights, terms }: StepParts): Promise<StepEnd> {
  const sinceMs = time.now();
  const before = new Map(terms);
  while (time.now() < sinceMs + STEP_LIMIT_MS) {
    await time.sleep(1);
    if (until.kind === 'term') {
      const changed = [...terms].find(([node, term]) => term !== before.get(node));
      if (changed !== undefined) return { kind: 'term', node: changed[0], term: changed[1] };
    } else {
      const arrived = flights.arrivedSince(sinceMs, until.message, time.now());
      if (arrived !== null) return { kind: 'message', message: arrived };
    }
  }
  throw new ControlError('timeout', `waited ${STEP_LIMIT_MS} ms for the end of the step`);
}
