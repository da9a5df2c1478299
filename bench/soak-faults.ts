/**
 * The faults of a soak test. They happen one after the other; each lasts for a while and is then repaired.
 *
 * @module
 */
import { connect } from '../src/base/client/index.js';
import { leaderOf } from './cluster-leader.js';

interface Fault {
  readonly name: string;
  /** Returns the command that starts the fault at a node. */
  readonly begin: (node: number) => string;
  readonly end: (node: number) => string;
  readonly atLeader: boolean;
}

const FAULTS: readonly Fault[] = [
  { name: 'leader killed', begin: node => `kill ${node}`, end: node => `revive ${node}`, atLeader: true },
  {
    name: 'follower cut off',
    begin: node => `isolate ${node}`,
    end: node => `heal ${node}`,
    atLeader: false,
  },
  { name: 'leader paused', begin: node => `pause ${node}`, end: node => `resume ${node}`, atLeader: true },
  { name: 'follower killed', begin: node => `kill ${node}`, end: node => `revive ${node}`, atLeader: false },
  { name: 'leader cut off', begin: node => `isolate ${node}`, end: node => `heal ${node}`, atLeader: true },
  { name: 'a tenth of all messages lost', begin: () => 'edit * * 0.1', end: () => 'reset', atLeader: false },
];
const LASTS_MS = 5_000;
const ANSWERED_WITHIN_MS = 30_000;

/**
 * Causes the fault of this turn.
 *
 * @returns name of the fault
 */
export async function inject(ports: readonly number[], turn: number): Promise<string> {
  const fault = FAULTS[turn % FAULTS.length];
  if (fault === undefined) throw new Error('there are no faults');
  const leader = (await leaderOf(ports[0] ?? 0)) ?? 0;
  const nodes = ports.length;
  const node = fault.atLeader ? leader : (leader + 1) % nodes;
  const port = ports[(leader + nodes - 1) % nodes] ?? 0;
  const operator = await connect({ host: '127.0.0.1', port, timeoutMs: ANSWERED_WITHIN_MS });
  try {
    await operator.command(['CHAOS', fault.begin(node)]);
    await new Promise(resolve => setTimeout(resolve, LASTS_MS));
    await operator.command(['CHAOS', fault.end(node)]);
  } finally {
    operator.close();
  }
  return fault.name;
}
