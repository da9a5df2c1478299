/**
 * Connects the engines, through which the gateway reaches the store, to the driver and the state machine of a node.
 *
 * @module
 */

import { type HealthProblem, healthOf } from '../../contract/status/node-health.ts';
import { EmbeddedEngines, type EmbeddedNode } from '../../store/engine/embedded.ts';
import type { LeaderHint } from '../../store/engine/engine.ts';
import { SUBSCRIBER_COUNT_LEVEL } from '../../store/kv/level.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import { nodeOf } from '../../store/node/peer-id.ts';
import { NONE } from '../../store/raft/types/ids.ts';
import type { NodeAddress } from '../control/node-protocol.ts';

export type ClientRequests = Pick<EmbeddedNode, 'submit' | 'read' | 'holdWrites'>;

interface EngineParts {
  readonly driver: NodeDriver;
  readonly machine: StateMachine;
  readonly trouble: () => HealthProblem | undefined;
  /** The node updates this list in place. */
  readonly addresses: readonly NodeAddress[];
  readonly requests: ClientRequests;
  readonly lastLeader: EmbeddedNode['lastLeader'];
  readonly isOnDisk: boolean;
  /** Milliseconds of a clock that never goes back. */
  readonly now: () => number;
}

export function nodeEngines(parts: EngineParts): EmbeddedEngines {
  const { driver, machine, requests, trouble, now } = parts;
  return new EmbeddedEngines(
    {
      submit: requests.submit,
      read: requests.read,
      // A node with a full disk lets the leader execute its reads, in any order.
      lastSequence: () => (driver.isReadOnly ? null : driver.lastSequence),
      fence: () => driver.fence(),
      holdWrites: requests.holdWrites,
      observe: observer => machine.observe(observer),
      place: () => machine.place,
      unixMs: () => driver.unixMs,
      supply: (key, database) => machine.supplyOf(key, database),
      look: (words, database) => driver.look(words, database),
      allows: activity => driver.allows(activity),
      listenToWaits: listener => driver.listenToWaits(listener),
      listenToChannels: listener => driver.listenToChannels(listener),
      subscribedNodes: () => (machine.level < SUBSCRIBER_COUNT_LEVEL ? null : machine.subscribers.nodes),
      progress: () => machine,
      copies: () => ({ others: othersOfMajority(driver), isOnDisk: parts.isOnDisk }),
      keyspace: () => machine.keyspace,
      tally: () => machine.tally,
      leader: () => leaderHint(parts),
      lastLeader: parts.lastLeader,
      keyEvents: () => machine.keyEvents,
      level: () => driver.level,
      describe: () => ({
        phase: driver.phase,
        healthState: healthOf(trouble()).state,
        healthCause: healthOf(trouble()).cause,
        ...driver.status(),
        stateHash: driver.stateHash,
      }),
    },
    now,
  );
}

/** Learners belong to no majority. During a change of the members, the smaller group of voters counts. */
function othersOfMajority({ configuration: { voters, outgoing } }: NodeDriver): number {
  return Math.floor(Math.min(voters.length, outgoing.length || voters.length) / 2);
}

function leaderHint({ driver, addresses }: EngineParts): LeaderHint | null {
  const { leader } = driver;
  if (leader === NONE) return null;
  return addresses.find(({ node }) => node === nodeOf(leader)) ?? null;
}
