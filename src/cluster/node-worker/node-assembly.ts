/**
 * Builds the parts of a node, and connects them to each other.
 *
 * @module
 */
import { type HealthProblem, ownProblem } from '../../contract/status/node-health.ts';
import type { ControlRequest, ControlResult } from '../../store/node/control.ts';
import { NodeDriver } from '../../store/node/driver.ts';
import type { DriverOptions } from '../../store/node/driver-options.ts';
import { TimerLag } from '../common/time/timer-lag.ts';
import { ClientService } from './client-service.ts';
import { ClusterLimit } from './cluster-limit.ts';
import { driverEnvironment } from './driver-environment.ts';
import { driverSettings, nodeTiming } from './driver-settings.ts';
import { HashKeeper } from './hash-keeper.ts';
import { type NodeLimit, nodeLimitOf } from './node-limit.ts';
import { type LoopHooks, NodeLoop } from './node-loop.ts';
import type { NodePlace } from './node-place.ts';
import { NodeReporter } from './node-reporter.ts';
import { type NodeResources, openResources } from './node-resources.ts';

export interface NodeParts extends NodeResources {
  readonly driver: NodeDriver;
  readonly loop: NodeLoop;
  readonly clients: ClientService;
  readonly reporter: NodeReporter;
  readonly hashes: HashKeeper;
  readonly ownLimit: NodeLimit;
  readonly clusterLimit: ClusterLimit;
  /** Runs a request of an operator in the next turn. */
  readonly control: (request: ControlRequest) => Promise<ControlResult>;
  readonly isKilled: () => boolean;
}

/** What the parts need from the `NodeHost`. */
interface Actor {
  readonly turn: () => boolean;
  readonly isKilled: () => boolean;
}

/** @throws any problem that storage finds */
export function assembleNode(place: NodePlace, { turn, isKilled }: Actor): NodeParts {
  const { spec, flags, time, rig, computer } = place;
  const resources = openResources(place);
  const { clock, disk, storage, machine } = resources;
  const timerLag = new TimerLag(time.runningMs, spec.config.heartbeatMs);
  const mayWrite = (): boolean => !isKilled() && !disk.lacksFiles;
  const hashes = new HashKeeper(
    spec.disk.kind === 'real' ? computer?.hashFile(spec.disk.directory) : undefined,
    mayWrite,
  );

  // The loop and the driver call the later parts only after the node has opened.
  const options = driverOptions(resources, hashes);
  const hooks = loopHooks(place, turn, timerLag, () => parts);
  const loop = new NodeLoop(flags, clock.paced, options.tickMs, options.heartbeatTicks, hooks, time);
  const environment = driverEnvironment(resources, {
    outcome: outcome => clients.engines.settle(outcome),
    gatewayMessage: message => clients.receive(message),
    memberLimits: () => clusterLimit.toLog(),
    wake: () => loop.wake(),
  });
  // The time of a script is no freeze, so the gateway sees the thread run.
  const onLongWork = (): void => clients.gateway?.lookForFreeze(true);
  const driver = new NodeDriver(options, { environment, storage, machine, onLongWork });
  rig?.started(driver, loop);
  driver.allowLevel(spec.allowedLevel);

  const ownLimit = nodeLimitOf(spec.config.dataLimitMb, machine, () =>
    computer?.measuredLimit(spec.memory, machine, driver),
  );
  const clusterLimit: ClusterLimit = new ClusterLimit(spec.node, ownLimit, machine);
  clusterLimit.setAddresses(spec.addresses);
  const control: NodeParts['control'] = request => runControl(parts, request);
  const trouble = (isMemoryFull: boolean): HealthProblem | undefined =>
    ownProblem({
      lacksFiles: disk.lacksFiles,
      isDiskFull: driver.isReadOnly,
      differs: hashes.isDifferent || driver.phase === 'differs',
      isMemoryFull,
    });
  const core = { driver, loop, ownLimit, clusterLimit, control, trouble, ...resources };
  const clients: ClientService = new ClientService(core);
  const reporter = new NodeReporter({
    engines: clients.engines,
    gateway: () => clients.gateway,
    now: time.runningMs,
    timerLag,
    ...core,
  });
  const parts: NodeParts = { clients, reporter, hashes, isKilled, ...core };
  return parts;
}

function driverOptions({ place: { spec, rig }, storage }: NodeResources, hashes: HashKeeper): DriverOptions {
  const configured: DriverOptions = {
    startPhase: hashes.isOutvoted ? 'differs' : 'loading',
    ...driverSettings(spec, nodeTiming(spec.config), storage.recovery.epoch),
  };
  return rig?.tune(configured) ?? configured;
}

function loopHooks(
  place: NodePlace,
  turn: Actor['turn'],
  timerLag: TimerLag,
  node: () => NodeParts,
): LoopHooks {
  return {
    collect: () => place.links.collect?.(),
    turn,
    tick: count => node().driver.tick(count),
    quietTicks: () => node().driver.quietTicks,
    turnDueMs: nowMs => Math.min(node().driver.turnDueMs, reportDueMs(node(), nowMs)),
    heardAgoMs: () => heardAgoMs(node()),
    onPaused: () => {
      node().driver.paused();
      place.emit({ kind: 'paused' });
    },
    starvation: {
      ticksUntilElection: () => node().driver.ticksUntilElection,
      onLostTime: () => node().driver.missedHeartbeat(),
      onLate: lateMs => timerLag.addIfMissed(lateMs),
    },
  };
}

function heardAgoMs({ place, driver, clock }: NodeParts): number | null {
  const heard = place.flags.takeHeartbeat();
  if (heard === null) return null;
  const { term } = driver;
  if ((term | 0) !== heard.term || !driver.onLeaderContact(heard.leader, term)) return null;
  return heard.agoMs * clock.paced.rate;
}

/** Time of the next report on the clock of the ticks, whose current time is `nowMs`. */
function reportDueMs({ place, reporter, clock }: NodeParts, nowMs: number): number {
  const { dueMs } = reporter;
  if (!Number.isFinite(dueMs)) return dueMs;
  return nowMs + (dueMs - place.time.runningMs()) * clock.paced.rate;
}

async function runControl(
  { driver, loop, reporter, isKilled }: NodeParts,
  request: ControlRequest,
): Promise<ControlResult> {
  const result = await new Promise<ControlResult>(resolve => {
    driver.control(request, resolve);
    loop.wake();
  });
  // The next command must not find the removed node among the voters of the status.
  if (request.kind === 'remove' && !isKilled()) reporter.report();
  return result;
}
