/**
 * Gives the pure driver its clocks, its randomness and its network, and passes its results on.
 *
 * @module
 */
import { healthOf } from '../../contract/status/node-health.ts';
import type { Environment } from '../../store/node/environment.ts';
import type { TraceEvent } from '../../store/node/trace/trace.ts';
import { TRAVEL_SHARE } from '../common/time/pace.ts';
import { PassedTime } from '../common/time/passed-time.ts';
import type { NodeResources } from './node-resources.ts';

/** The driver's calls to the parts of the node that are built on it. */
type Callbacks = Required<Pick<Environment, 'outcome' | 'gatewayMessage' | 'memberLimits' | 'wake'>>;

/** Trace events are written to the file before other nodes, clients or the event log can see their effects. */
export function driverEnvironment(resources: NodeResources, callbacks: Callbacks): Environment {
  const { place, clock, pace, random, trace, messageTrace, sharing, disk } = resources;
  const { spec, links, rig } = place;
  const passed = new PassedTime(spec.passedTime);
  const traceEvent = (event: TraceEvent): void => {
    trace?.add(spec.node, event);
    rig?.trace?.(event);
  };
  return {
    nowMs: () => clock.nowMs() + passed.wallMs,
    // Add the time that a test has skipped. Only ticks ignore that time, because the nodes would take it for silence and start elections.
    monotonicMs: () => clock.monotonicMs() + passed.monotonicMs,
    keysMs: () => clock.keysMs() + passed.monotonicMs,
    pacedMs: () => clock.paced.monotonicMs(),
    addedTravelMs: () => (pace.isSlowed ? spec.config.electionTimeoutMinMs * TRAVEL_SHARE[1] : 0),
    random: () => random.unit(),
    // The trace reads the bytes of every message.
    sharesMemory: place.isShared && trace === null,
    sharesThread: place.isShared,
    sharesRounds: sharing.isOn,
    send: frame => links.send(messageTrace?.sent(frame) ?? frame),
    flush: () => {
      trace?.flush();
      links.flush();
    },
    outcome: outcome => {
      trace?.flush();
      callbacks.outcome(outcome);
    },
    gatewayMessage: callbacks.gatewayMessage,
    freeBytes: () => freeBytes(resources),
    memberLimits: callbacks.memberLimits,
    diskProblem: () => (disk.lacksFiles ? healthOf('data-missing').cause : null),
    trace: trace === null && rig?.trace == null ? null : traceEvent,
    ...(rig !== undefined && { verifiesEntry: rig.verifiesEntry }),
    report: (report, log) => {
      trace?.add(spec.node, { ev: 'report', ...report });
      place.emit({ kind: 'raft', report, log, atMs: place.time.sharedMs() });
    },
    event: detail => {
      trace?.flush();
      place.emit({ kind: 'event', detail });
    },
    wake: callbacks.wake,
    fault: error => {
      trace?.flush();
      place.fail(error);
    },
    removed: () => place.emit({ kind: 'event', detail: { code: 'left' } }),
  };
}

/** Returns this node's share of the free disk space. The nodes of a host share its disk, and take their snapshots at about the same time. */
function freeBytes({ place, addresses, disk: { history } }: NodeResources): number {
  const { disk, node } = place.spec;
  if (disk.kind !== 'real' || place.computer === undefined) return Number.POSITIVE_INFINITY;
  const host = addresses.find(address => address.node === node)?.host;
  const neighbours = addresses.filter(address => address.host === host && address.node !== node);
  // The history gives way, so it must not make the node take more snapshots.
  const bytes =
    (place.computer.freeBytesAt(disk.directory) ?? Number.POSITIVE_INFINITY) + (history?.bytes ?? 0);
  return bytes / (1 + neighbours.length);
}
