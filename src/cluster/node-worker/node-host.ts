/**
 * One node as an actor: it opens, receives frames, takes turns and stops.
 *
 * Frames, commands of clients and ticks of the clock only queue in the *driver*, the pure part with Raft and the state machine. The *loop*
 * then schedules a *turn*, which handles everything that has queued. Turns never overlap.
 *
 * @module
 */

import { nodeIndex, raftIdOf } from '../../store/node/peer-id.ts';
import type { Frame } from '../../store/node/wire/frame.ts';
import { NONE, type RaftId } from '../../store/raft/types/ids.ts';
import { nodeStartOf } from '../data/node-start.ts';
import { LONGEST_SLEEP_MS } from '../router/node-activity.ts';
import { Draining } from './draining.ts';
import { nodeApi } from './node-api.ts';
import { assembleNode, type NodeParts } from './node-assembly.ts';
import type { OpenNodeGateway } from './node-gateway.ts';
import type { NodePlace } from './node-place.ts';

export class NodeHost {
  readonly #node: NodeParts;
  #draining: Draining | null = null;
  #cancelWakeUp: () => void = () => {};
  #isReleased = false;
  #isKilled = false;
  /** Leader and term after the last turn. */
  #leader: RaftId = NONE;
  #term = 0;

  /**
   * Recovers the node from its disk.
   * @param place the node's thread or the simulator, which provides the links, the timers and the calls to the runtime
   * @throws any problem that storage finds
   */
  constructor(place: NodePlace) {
    this.#node = assembleNode(place, { turn: () => this.#guardedTurn(), isKilled: () => this.#isKilled });
  }

  /** Opens the node's port, then starts to participate in the cluster. */
  async open(openNodeGateway: OpenNodeGateway): Promise<void> {
    const { place, driver, loop, clients, storage, random, control } = this.#node;
    const gateway = await clients.open(openNodeGateway);
    // The node was killed while its port was being opened.
    if (this.#isKilled) {
      await gateway.close();
      return;
    }
    const self = raftIdOf(nodeIndex(place.spec.node), place.spec.incarnation);
    place.emit({ kind: 'opened', start: nodeStartOf(self, storage.recovery) });
    place.emit({ kind: 'listening', port: gateway.port });
    this.#draining = new Draining(this.#node, gateway);
    const shutdown = { draining: this.#draining, endWork: () => this.#endWork(), stop: () => this.#stop() };
    place.serve(nodeApi(this.#node, gateway, shutdown));
    place.links.open(
      frame => this.#receive(frame),
      () => loop.wake(),
    );
    loop.start(random.unit());
    this.#wakeLater();
    const { voters } = driver.configuration;
    // A single voter is its own majority, so there is no reason to wait for an election timeout.
    if (voters.length === 1 && voters[0] === self) void control({ kind: 'campaign' });
    place.emit({ kind: 'ready' });
    loop.wake();
  }

  /** Queues a frame from another node, and schedules a turn. */
  #receive(frame: Frame): void {
    const { messageTrace, driver, loop } = this.#node;
    messageTrace?.received(frame);
    driver.receive(frame);
    loop.heard();
  }

  /** Runs one turn. @returns whether work remains, for which the loop schedules the next turn */
  #turn(): boolean {
    const { place, driver, disk, clients, trace, reporter, hashes } = this.#node;
    // Check from time to time that the node's files still exist. Without them, the disk rejects writes.
    disk.look();
    // After a freeze, the gateway must hold the writes before the driver hears of a new leader.
    clients.gateway?.lookForFreeze(false);
    // The driver steps Raft with the queued messages, ticks and commands. It sends messages, writes and syncs the log, applies the committed
    // entries, and replies to clients. A vote or an acknowledgement leaves only after its sync, possibly in a later turn.
    const hasMore = driver.turn();

    // The rest of the turn tells the other parts what has changed.
    clients.forwardWaitingReads();
    trace?.flush();
    reporter.reportHosts();
    hashes.note(driver.audited, driver.comparison);
    disk.setSyncMode(this.#hasWorkDuringSync() ? 'async' : 'blocking');
    this.#reportStatus();
    clients.updateGateway();
    clients.gateway?.lookForFreeze(true);
    place.links.turnEnded?.();
    place.rig?.turned(hasMore);
    return hasMore;
  }

  /** An error in a turn ends only this node, not the other nodes in its thread. */
  #guardedTurn(): boolean {
    const { place, driver } = this.#node;
    const { activity } = place.flags;
    activity.setWorking(true);
    try {
      return this.#turn();
    } catch (error) {
      place.fail(error);
      return false;
    } finally {
      activity.setWorking(driver.isWithinEntry);
    }
  }

  #reportStatus(): void {
    const { place, driver, pace, reporter } = this.#node;
    const { leader, term } = driver;
    // The command `step` can wait for the next term, and then stops the cluster's time.
    const hasStoppedTime = term !== this.#term && pace.stopNow('term');
    const hasChanged = leader !== this.#leader || term !== this.#term;
    if (hasChanged) {
      this.#leader = leader;
      this.#term = term;
      place.flags.follow(leader, term);
    }
    // Report a new leader at once, because the failover lasts until the runtime knows that leader.
    if (hasStoppedTime || (hasChanged && leader !== NONE)) reporter.report();
    else reporter.reportIfDue();
  }

  /**
   * True if the thread has other work during a disk sync. A leader can serve reads, clients and followers meanwhile,
   * and the majority may sync without the leader. For a follower, or for a leader without followers, an asynchronous
   * sync only adds a wake-up, unless other nodes share the thread, or the sync is so slow that heartbeats need replies meanwhile.
   */
  #hasWorkDuringSync(): boolean {
    const { role, configuration, hasSlowDisk } = this.#node.driver;
    return this.#node.place.isShared || hasSlowDisk || (role === 'leader' && configuration.voters.length > 1);
  }

  /** Wakes the node, so that it notices a pause, or because it has slept long enough. */
  wake(): void {
    this.#node.loop.checkPause();
    this.#node.loop.wake();
  }

  #wakeLater(): void {
    this.#cancelWakeUp = this.#node.place.time.later(() => {
      this.#node.clients.closeIdle();
      this.#node.loop.wake();
      this.#wakeLater();
    }, LONGEST_SLEEP_MS);
  }

  /** Pauses the node until `goOn`. Clients can still connect but receive no replies. Other nodes in this thread continue. */
  hold(): void {
    this.#node.driver.paused();
    this.#node.loop.hold();
    this.#node.clients.gateway?.hold(true);
  }

  goOn(): void {
    this.#node.clients.gateway?.hold(false);
    this.#node.loop.goOn();
  }

  /**
   * Stops the node immediately, without writing or sending anything else. Resolves when its port and all connections
   * are closed.
   */
  async kill(): Promise<void> {
    this.#isKilled = true;
    this.#node.disk.end();
    this.#release();
    await this.#node.clients.gateway?.close();
  }

  /** Stops the node cleanly, and closes its files. */
  async #stop(): Promise<void> {
    await this.#endWork();
    await this.#node.hashes.written();
    this.#node.clients.closeFiles();
    this.#node.storage.close();
  }

  /** Closes all connections and stops the driver at once. Resolves when the port is closed. */
  async #endWork(): Promise<void> {
    const { driver, hashes, clients } = this.#node;
    if (driver.isRunning && !driver.isWithinEntry)
      hashes.note({ index: driver.appliedIndex, hash: driver.stateHash }, driver.comparison);
    // A client that still waits loses its connection. Clients retry after that, but many give up after an error.
    const closed = clients.gateway?.close();
    driver.stop();
    this.#release();
    await closed;
  }

  /** Releases everything except the disk and the port. */
  #release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#node.loop.stop();
    this.#cancelWakeUp();
    this.#draining?.cancelReopening();
    this.#node.trace?.close();
    this.#node.clients.release();
    this.#node.ownLimit.close?.();
  }
}
