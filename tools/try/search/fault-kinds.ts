/**
 * The kinds of fault that the search knows, by their names in `--faults`.
 *
 * @module
 */

interface FaultRow {
  /**
   * `usual`: a default, because a correct program survives it with any client library. `general`: it can hit any program, and `all`
   * includes it. `deployment`: it depends on how the program and its Redis are deployed.
   */
  readonly set: 'usual' | 'general' | 'deployment';
  /** Such a fault needs a server that nobody else uses. */
  readonly changesKeys: boolean;
}

const FAULTS = {
  /** A command is executed, and the connection breaks before its reply, or before all replies of its packet. */
  reply: { set: 'usual', changesKeys: false },
  /** The other connections break, or all break and new ones are refused for a moment, or a new one breaks in its handshake. */
  connect: { set: 'usual', changesKeys: false },
  /** A connection breaks in the middle of a reply, or of a message to a subscriber. */
  cut: { set: 'usual', changesKeys: false },
  /** The store is away for some seconds. */
  outage: { set: 'usual', changesKeys: false },
  /** The store replies with an error for a second. */
  loading: { set: 'usual', changesKeys: false },
  /** A blocking call gets the error of a demoted primary, and its connection closes. */
  unblock: { set: 'usual', changesKeys: false },
  /** A reply is late. */
  delay: { set: 'usual', changesKeys: false },
  /** A node restarts or transfers its leadership. */
  node: { set: 'usual', changesKeys: false },
  /** A node rejects a command with an error that guarantees that the command was not executed. */
  refuse: { set: 'general', changesKeys: false },
  /** A connection stays open without any further reply. */
  silence: { set: 'general', changesKeys: false },
  /** A call waits until a conflicting call of another connection has run. */
  order: { set: 'usual', changesKeys: false },
  /** The script cache is empty, as after a restart. */
  noscript: { set: 'usual', changesKeys: false },
  /** A key expires at a call. The search leaves this out on a shared server. */
  expire: { set: 'usual', changesKeys: false },
  /** The process that owns the connection is killed. */
  crash: { set: 'deployment', changesKeys: false },
  /** The open connections lead to a replica. */
  readonly: { set: 'deployment', changesKeys: false },
  /** A failover loses acknowledged writes. */
  rollback: { set: 'deployment', changesKeys: true },
  /** Reads at a replica do not see a write yet. */
  replica: { set: 'deployment', changesKeys: true },
  /** A key is evicted. */
  evict: { set: 'deployment', changesKeys: true },
} as const satisfies Record<string, FaultRow>;

export type FaultKind = keyof typeof FAULTS;

export const FAULT_KINDS = Object.keys(FAULTS) as readonly FaultKind[];

const kindsWith = (isMeant: (row: FaultRow) => boolean): readonly FaultKind[] =>
  FAULT_KINDS.filter(kind => isMeant(FAULTS[kind]));

export const USUAL_FAULTS = kindsWith(({ set }) => set === 'usual');
export const GENERAL_FAULTS = kindsWith(({ set }) => set !== 'deployment');
/** Whether one of these kinds can stop an operation between two of its writes. */
export const canStopOperations = (kinds: readonly FaultKind[]): boolean =>
  kinds.some(kind => kind === 'reply' || kind === 'connect' || kind === 'refuse');

export const DATA_FAULTS = kindsWith(({ changesKeys }) => changesKeys);
