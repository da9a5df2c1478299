/**
 * A node as a sentinel at its own port. It tells what this node sees.
 *
 * @module
 */
import type { Engine } from '../../../store/engine/engine.ts';
import { type Asker, announcedNode, isHealthy } from '../announced-nodes.ts';
import type { Settings } from '../config/settings.ts';
import { eventsBetween, type SentinelEvent } from './sentinel-events.ts';
import { countUp, quorumOf, type Sentinel, SentinelWatch, type Topology } from './sentinel-watch.ts';

const POLL_INTERVAL_MS = 200;

type Leaders = Pick<Engine, 'leader' | 'lastLeader'>;

export class NodeSentinel {
  readonly #settings: Settings;
  readonly #engine: Leaders;
  readonly #publish: (event: SentinelEvent) => void;
  readonly #watch = new SentinelWatch();
  #poll: NodeJS.Timeout | null = null;

  constructor(settings: Settings, engine: Leaders, publish: (event: SentinelEvent) => void) {
    this.#settings = settings;
    this.#engine = engine;
    this.#publish = publish;
  }

  look(): Topology {
    const { nodes, node: self } = this.#settings;
    const leader = this.#engine.leader();
    const last = this.#engine.lastLeader?.() ?? null;
    // A node that is cut off names no master, so that its client asks the next sentinel.
    const isInElection =
      countUp(nodes) >= quorumOf(nodes) && nodes.some(each => each.node === self && isHealthy(each));
    return this.#watch.look({
      nodes: leader === null || nodes.some(({ node }) => node === leader.node) ? nodes : [...nodes, leader],
      leader: leader?.node ?? null,
      lastLeader: isInElection ? (last?.node ?? null) : null,
      term: last?.term ?? 0,
    });
  }

  /** A client that has come to this port gets these ports as the other sentinels, because its login may not fit a sentinel port. */
  facing(asker: Asker): Sentinel {
    const settings = this.#settings;
    return {
      name: settings.sentinelName,
      node: settings.node,
      announce: node => announcedNode(node, settings, asker),
      portOf: ({ port }) => port,
    };
  }

  /** The sentinel looks for events only while the node has subscribers. */
  listen(isListening: boolean): void {
    if (isListening === (this.#poll !== null)) return;
    clearInterval(this.#poll ?? undefined);
    this.#poll = null;
    if (!isListening) return;
    let told = this.look();
    this.#poll = setInterval(() => {
      const now = this.look();
      if (now.master === null) return;
      for (const event of eventsBetween(told, now, this.facing(null))) this.#publish(event);
      told = now;
    }, POLL_INTERVAL_MS).unref();
  }
}
