/**
 * What the runtime can ask of a node: actions, operator requests, addresses of the other nodes, faults and records of its clients.
 *
 * @module
 */

import type { NodeDriver } from '../../store/node/driver.ts';
import { DEBUG_VARIABLES } from '../../store/node/status/debug.ts';
import type { NewestRequests } from '../../store/node/status/observation.ts';
import type { ActionKind } from '../common/actions/action.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { type Performers, performWith } from '../common/rpc/perform.ts';
import type { NodeApi, OperatorRequest } from '../control/node-protocol.ts';
import type { Draining } from './draining.ts';
import type { NodeParts } from './node-assembly.ts';
import type { NodeGateway } from './node-gateway.ts';

/** The steps of a clean stop. */
interface Shutdown {
  readonly draining: Draining;
  readonly endWork: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

/** Variables that the runtime knows, besides those of the driver. */
const RUNTIME_VARIABLES = [
  'conn_mat',
  'direct',
  'messages:NODE',
  'flights',
  'followed',
  'next-election',
  'next-fault',
  'next-lesson',
  'election',
  'fates',
  'roll-call',
  'calls',
  'call:ID',
  'times:INDEX',
];

/** A command that has not left the gateway after this time is blocked or held, and cannot be followed. */
const ENTRY_LIMIT_MS = 200;

/** After a stall of the thread, the gateway's batch may be due in the same turn as this timer. */
const afterEntryLimit = (): Promise<null> =>
  new Promise(resolve => void setTimeout(() => setImmediate(() => resolve(null)), ENTRY_LIMIT_MS));

export function nodeApi(
  node: NodeParts,
  gateway: NodeGateway,
  { draining, endWork, stop }: Shutdown,
): NodeApi {
  const { place, driver, loop, clock, disk, reporter, control } = node;
  const { sockets } = place.links;
  const { clients } = gateway;
  let operatorRequest: ReturnType<NodeApi['operatorRequest']> = null;
  const actions: Performers = {
    clock: fault => {
      clock.set(fault);
      loop.clockChanged();
    },
    disk: ({ fault }) => {
      // The status must tell the writes before this moment from those after it.
      reporter.report();
      disk.setFault(fault);
      loop.wake();
    },
    debug: ({ variable }) => (variable === 'direct' ? (sockets?.linked ?? []) : debug(driver, variable)),
    kv: ({ args, isWhole, isStale }) => {
      const before = driver.newestRequests;
      const result = node.clients.kv.run(args, isWhole, isStale);
      operatorRequest = requestBetween(before, driver.newestRequests);
      return result;
    },
    connection: action => {
      if (action.request.kind !== 'call') return gateway.connection(action);
      const before = driver.newestRequests;
      const { promise, resolve: identify } = Promise.withResolvers<OperatorRequest | null>();
      operatorRequest = promise;
      const onSent = (isWrite: boolean): void => {
        const { batch, readId } = driver.newestRequests;
        identify(requestBetween(before, isWrite ? { ...before, batch } : { ...before, readId }));
      };
      const answer = gateway.connection(action, onSent);
      // The gateway still submits a command that it has queued before the connection closed.
      answer
        .then(({ result }) => (result?.unknown === true ? afterEntryLimit() : null))
        .then(identify, () => identify(null));
      return answer;
    },
  };
  return {
    drain: (limitMs, graceMs) => draining.drain(limitMs, graceMs),
    reopen: () => draining.reopen(),
    storeUnresolved: () => draining.storeUnresolved(endWork),
    stop,
    perform: action => performWith<ActionKind>(action, actions),
    paceChanged: () => loop.clockChanged(),
    clocksWereSet: () => {
      driver.clocksWereSet();
      loop.wake();
    },
    appliedIndex: () => {
      reporter.report();
      return driver.appliedIndex;
    },
    operatorRequest: entered =>
      entered === 'whenever' ? operatorRequest : Promise.race([operatorRequest, afterEntryLimit()]),
    observe: query => {
      const observation = driver.observe(query);
      const hasWaitingFrames = place.flags.mailbox.waiting().frames > 0;
      const isIdle = observation.isIdle && !hasWaitingFrames && !loop.isTurnDue;
      // The status after a step must show the same moment as the step's sentence.
      if (isIdle && clock.paced.rate === 0) reporter.report();
      return { ...observation, isIdle };
    },
    setAddresses: addresses => {
      node.addresses.splice(0, node.addresses.length, ...addresses);
      node.clusterLimit.setAddresses(addresses);
    },
    listenForNodes: async settings => sockets?.listen(settings) ?? null,
    setRemoteRuns: runs => sockets?.setRemoteRuns(runs),
    sendReplies: limitMs => gateway.sendReplies(limitMs),
    renewLinkCertificates: tls => sockets?.renew(tls),
    setCertificates: gateway.setCertificates,
    setRules: rules => place.computer?.setRules?.(rules),
    allowLevel: level => driver.allowLevel(level),
    control,
    setClientFaults: faults => clients.setClientFaults(faults),
    clients: () => clients.clients(),
    disconnectClients: which => clients.disconnectClients(which),
    resetClients: () => clients.resetClients(),
    recordCalls: isOn => clients.recordCalls(isOn),
    markCalls: mark => clients.markCalls(mark),
  };
}

function requestBetween(before: NewestRequests, { batch, readId }: NewestRequests): OperatorRequest | null {
  if (batch.sequence !== before.batch.sequence) return { kind: 'write', batch };
  return readId === before.readId ? null : { kind: 'read', readId };
}

function debug(driver: NodeDriver, variable: string): unknown {
  const value = driver.debug(variable);
  if (value !== undefined) return value;
  const known = [...DEBUG_VARIABLES, ...RUNTIME_VARIABLES].join(', ');
  throw new ControlError('bad-value', `expected a variable such as ${known}; found ${variable}`);
}
