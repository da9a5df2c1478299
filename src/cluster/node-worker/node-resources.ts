/**
 * Opens what a node needs before its driver can start: its clock, its trace, and the state that it recovers from its disk.
 *
 * @module
 */
import { deriveSeed, Random } from '../../base/random.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { ExecutionProgress } from '../../store/kv/progress.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { loadMachine } from '../../store/node/load-machine.ts';
import type { NodeStorage } from '../../store/storage/node-storage.ts';
import { clientLimits } from '../common/threads/client-limits.ts';
import { Pace } from '../common/time/pace.ts';
import { TraceFile } from '../common/trace-file.ts';
import type { NodeAddress } from '../control/node-protocol.ts';
import { MessageTrace } from './message-trace.ts';
import { NodeClock } from './node-clock.ts';
import { type NodeDisk, openNodeDisk, openNodeStorage } from './node-disk.ts';
import type { NodePlace } from './node-place.ts';
import { RoundSharing } from './round-sharing.ts';

interface Recovered {
  readonly disk: NodeDisk;
  readonly storage: NodeStorage;
  readonly machine: StateMachine;
}

export interface NodeResources extends Recovered {
  readonly place: NodePlace;
  readonly pace: Pace;
  readonly clock: NodeClock;
  readonly random: Random;
  readonly trace: TraceFile | null;
  readonly messageTrace: MessageTrace | null;
  /** Shared with the gateway and updated in place. */
  readonly addresses: NodeAddress[];
  readonly sharing: RoundSharing;
}

/** @throws any problem that storage finds */
export function openResources(place: NodePlace): NodeResources {
  const { spec, time, rig } = place;
  if (spec.rules !== undefined) place.computer?.setRules?.(spec.rules);
  const pace = new Pace(spec.pace, time.sharedMs);
  const trace = openTrace(place);
  const messageTrace = trace === null ? null : new MessageTrace(trace, spec.node, pace);
  const addresses = [...spec.addresses];
  const sharing = new RoundSharing(place, addresses);
  const clock = new NodeClock(spec.clock, pace, time);
  const { disk, storage, machine } = recover(place, trace);
  rig?.recovered(storage, machine);
  const random = new Random(deriveSeed(spec.seed, storage.recovery.starts));
  disk.setFault(spec.diskFault);
  return { place, pace, clock, random, trace, messageTrace, addresses, sharing, disk, storage, machine };
}

/** Reads the snapshot and the log. A failure closes the disk and the trace. */
function recover(place: NodePlace, trace: TraceFile | null): Recovered {
  const { spec, flags, time, rig, computer } = place;
  const bare = rig?.disk ?? computer?.openDisk(place);
  if (bare === undefined) throw new Error('a node needs a rig or a computer');
  const disk = openNodeDisk(bare, new Random(deriveSeed(spec.seed, spec.incarnation)), time, flags.activity);
  try {
    const storage = openNodeStorage(
      disk.disk,
      spec,
      detail => place.emit({ kind: 'event', detail }),
      rig?.segmentBytes,
      spec.disk.kind === 'real' ? computer?.chance() : rig?.chance,
    );
    const machine = loadMachine(storage, spec.level);
    machine.progress = new ExecutionProgress(place.progress ?? flags.progress);
    machine.readLimits = clientLimits(spec.config).script;
    return { disk, storage, machine };
  } catch (error) {
    disk.end();
    trace?.close();
    throw error;
  }
}

/** The runtime has opened the same file at its start. If its folder was deleted since then, the node must still restart. */
function openTrace(place: NodePlace): TraceFile | null {
  const { traceFile } = place.spec;
  try {
    return traceFile === null ? null : new TraceFile(traceFile);
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
    place.emit({ kind: 'event', detail: { code: 'trace-lost', message: messageOf(error) } });
    return null;
  }
}
