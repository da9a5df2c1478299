/** @module The time for which an operator's request to a node may go unanswered. */
import type { ControlRequest } from '../../store/node/control.ts';

/** Timeout for a node that hangs. The node's own timeout is shorter. */
const TIME_LIMIT_MS = 60_000;
/** A snapshot has no timeout of its own, and takes minutes in a store of many GiB on a slow disk. */
export const SNAPSHOT_TIME_LIMIT_MS = 1_800_000;

/** Time that a node gets before a planned stop to finish the work of its clients. */
export const DRAIN_LIMIT_MS = 3_000;
/** Part of that time in which the workers at one of several hosts can record the jobs that they have popped. */
export const DRAIN_GRACE_MS = 500;
/** A node of one of several hosts gets `DRAIN_LIMIT_MS` up to this often while its pops are unresolved. */
export const DRAIN_ROUNDS = 4;
/** Time from the start of draining in which slow readers get their replies. Docker kills a container 10 s after its SIGTERM. */
export const SLOW_READERS_LIMIT_MS = 8_000;
/** Time in which a node must store the pops that are still unresolved. */
export const STORE_POPS_LIMIT_MS = 3_000;
/** A node that still runs this long after it has drained serves again, because the host that was removing it has died. */
export const DRAINED_LIMIT_MS = 20_000;

export const timeLimitOf = ({ kind }: ControlRequest): number =>
  kind === 'snapshot' ? SNAPSHOT_TIME_LIMIT_MS : TIME_LIMIT_MS;
