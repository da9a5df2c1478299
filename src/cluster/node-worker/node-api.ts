/**
 * What the runtime can ask of a node: actions, operator requests, addresses of the other nodes, faults and records of its clients.
 *
 * @module
 */

import type { ControlRequest, ControlResult } from '../../store/node/control.js';
import type { NodeDriver } from '../../store/node/driver.js';
import { DEBUG_VARIABLES } from '../../store/node/status/debug.js';
import type { NewestRequests } from '../../store/node/status/observation.js';
import type { ActionKind } from '../common/actions/action.js';
import { ControlError } from '../common/rpc/control-error.js';
import { type Performers, performWith } from '../common/rpc/perform.js';
import type { NodeClients } from '../control/clients/node-clients.js';
import type { NodeAddress, NodeApi, OperatorRequest } from '../control/node-protocol.js';
import type { NodeSockets } from '../router/node-sockets.js';
import type { KvCalls } from './kv-calls.js';
import type { NodeClock } from './node-clock.js';
import type { NodeDisk } from './node-disk.js';
import type { NodeGateway } from './node-gateway.js';
import type { NodeLoop } from './node-loop.js';

export interface NodeApiParts {
  readonly driver: NodeDriver;
  readonly loop: NodeLoop;
  readonly clock: NodeClock;
  readonly disk: NodeDisk;
  readonly kv: KvCalls;
  readonly sockets: NodeSockets | undefined;
  readonly connection: NodeGateway['connection'];
  readonly clients: NodeClients;
  readonly setCertificates: NodeGateway['setCertificates'];
  /** Whether frames were sent to the node that it has not received yet. */
  readonly hasWaitingFrames: () => boolean;
  readonly reportNow: () => void;
  readonly control: (request: ControlRequest) => Promise<ControlResult>;
  readonly setAddresses: (addresses: readonly NodeAddress[]) => void;
  readonly drain: NodeApi['drain'];
  readonly reopen: NodeApi['reopen'];
  readonly sendReplies: NodeApi['sendReplies'];
  readonly storeUnresolved: NodeApi['storeUnresolved'];
  readonly stop: () => Promise<void>;
}

/** Variables that the runtime knows, besides those of the driver. */
const RUNTIME_VARIABLES = [
  'conn_mat',
  'direct',
  'messages:NODE',
  'flights',
  'followed',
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

export function nodeApi(parts: NodeApiParts): NodeApi {
  const { driver, loop, clock, disk, kv, clients, control, setAddresses, drain, stop } = parts;
  let operatorRequest: ReturnType<NodeApi['operatorRequest']> = null;
  const actions: Performers = {
    clock: fault => {
      clock.set(fault);
      loop.clockChanged();
    },
    disk: ({ fault }) => {
      // The status must tell the writes before this moment from those after it.
      parts.reportNow();
      disk.setFault(fault);
      loop.wake();
    },
    debug: ({ variable }) =>
      variable === 'direct' ? (parts.sockets?.linked ?? []) : debug(driver, variable),
    kv: ({ args, isWhole }) => {
      const before = driver.newestRequests;
      const result = kv.run(args, isWhole);
      operatorRequest = requestBetween(before, driver.newestRequests);
      return result;
    },
    connection: action => {
      if (action.request.kind !== 'call') return parts.connection(action);
      const before = driver.newestRequests;
      let identify = (_request: OperatorRequest | null): void => {};
      operatorRequest = new Promise(resolve => {
        identify = resolve;
      });
      const onSent = (isWrite: boolean): void => {
        const { batch, readId } = driver.newestRequests;
        identify(requestBetween(before, isWrite ? { ...before, batch } : { ...before, readId }));
      };
      const answer = parts.connection(action, onSent);
      // The gateway still submits a command that it has queued before the connection closed.
      answer
        .then(({ result }) => (result?.unknown === true ? afterEntryLimit() : null))
        .then(identify, () => identify(null));
      return answer;
    },
  };
  return {
    drain,
    reopen: parts.reopen,
    storeUnresolved: parts.storeUnresolved,
    stop,
    perform: action => performWith<ActionKind>(action, actions),
    paceChanged: () => loop.clockChanged(),
    clocksWereSet: () => {
      driver.clocksWereSet();
      loop.wake();
    },
    appliedIndex: () => {
      parts.reportNow();
      return driver.appliedIndex;
    },
    operatorRequest: entered =>
      entered === 'whenever' ? operatorRequest : Promise.race([operatorRequest, afterEntryLimit()]),
    observe: query => {
      const observation = driver.observe(query);
      const isIdle = observation.isIdle && !parts.hasWaitingFrames() && !loop.isTurnDue;
      // The status after a step must show the same moment as the step's sentence.
      if (isIdle && clock.paced.rate === 0) parts.reportNow();
      return { ...observation, isIdle };
    },
    setAddresses,
    listenForNodes: async settings => parts.sockets?.listen(settings) ?? null,
    setRemoteRuns: runs => parts.sockets?.setRemoteRuns(runs),
    sendReplies: parts.sendReplies,
    renewLinkCertificates: tls => parts.sockets?.renew(tls),
    setCertificates: parts.setCertificates,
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
