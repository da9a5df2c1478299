/**
 * Workloads with sets that only grow: broadcast, in which nodes get a list of neighbours, and g-set.
 *
 * @module
 */
import { checkSet } from '../checkers/set.ts';
import { topologyOf } from './topology.ts';
import {
  acknowledged,
  DEFAULT_TIMEOUT_MS,
  listField,
  single,
  type Workload,
  type WorkloadRequest,
  type WorkloadShape,
} from './workload.ts';

/** Operations per second. Every read returns all elements, so the work grows with the square of this rate. */
const RATE = 50;
const READ_SHARE = 0.5;

interface SetMessages {
  readonly add: (element: number) => WorkloadRequest;
  readonly read: () => WorkloadRequest;
  readonly greeting: Workload['greeting'];
}

function createSet({ add, read, greeting }: SetMessages, first: number): Workload {
  let element = first;
  return {
    timeoutMs: DEFAULT_TIMEOUT_MS,
    rate: RATE,
    converges: true,
    isCumulative: true,
    greeting,
    session: random => ({
      next: () => (random.next() < READ_SHARE ? read() : add(element++)),
      final: () => [read()],
    }),
    check: (calls, { before }) => checkSet(calls, before),
  };
}

export const createBroadcast = ({ topology = 'grid', first }: WorkloadShape): Workload =>
  createSet(
    {
      add: message => single('broadcast', message, { type: 'broadcast', message }, acknowledged),
      read: () => single('read', null, { type: 'read' }, reply => listField(reply, 'messages')),
      greeting: nodeIds => ({ type: 'topology', topology: topologyOf(topology, nodeIds) }),
    },
    first,
  );

export const createGSet = ({ first }: WorkloadShape): Workload =>
  createSet(
    {
      add: element => single('add', element, { type: 'add', element }, acknowledged),
      read: () => single('read', null, { type: 'read' }, reply => listField(reply, 'value')),
      greeting: () => null,
    },
    first,
  );
