/**
 * Status of the nodes on other hosts, from the reports of these hosts.
 *
 * @module
 */

import type { Bugs } from '../../base/text/bug.ts';
import { PERFECT_LINK } from '../../contract/link-faults.ts';
import type { LinkStatus } from '../../contract/status/status.ts';
import { addressMarkOf } from '../control/status/node-report.ts';
import type { NodeFacts, StatusBoard } from '../control/status/status-board.ts';
import type { Roster } from '../runtime/roster.ts';
import { decodeNodeReport, type HostReport } from './host-report.ts';

const NO_COUNTERS = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 };

export class RemoteNodes {
  readonly #roster: Roster;
  readonly #facts = new Map<number, NodeFacts>();
  readonly #links = new Map<string, LinkStatus>();
  /** Nodes with at least one report since their host last connected. */
  readonly #fresh = new Set<number>();
  /** For each node, the sequence number of the last report that contained the node. */
  readonly #sequences = new Map<number, number>();
  readonly #lostAtMs = new Map<string, number>();
  readonly #bugs = new Map<string, Bugs | undefined>();

  constructor(roster: Roster) {
    this.#roster = roster;
  }

  /** Returns whether the state of a node, its leader or its membership has changed. */
  receive(host: string, report: HostReport, board: StatusBoard): boolean {
    const mark = (): string => report.nodes.map(({ facts }) => this.#markOf(facts.node, board)).join();
    const before = mark();
    for (const { facts, report: wire } of report.nodes) {
      const { node } = facts;
      if (!this.#livesOn(node, host)) continue;
      const hasStallChanged = facts.state === 'up' && facts.isStalled !== this.#facts.get(node)?.isStalled;
      if (hasStallChanged) board.stallChanged(node, facts.isStalled === true);
      this.#facts.set(node, facts);
      this.#sequences.set(node, report.sequence);
      if (wire === undefined) continue;
      if (this.#fresh.has(node)) board.report(node, decodeNodeReport(wire));
      else board.adopt(node, decodeNodeReport(wire));
      this.#fresh.add(node);
    }
    for (const link of report.links ?? []) {
      if (this.#livesOn(link.from, host)) this.#links.set(`${link.from},${link.to}`, link);
    }
    if (report.links !== undefined) this.#bugs.set(host, report.bugs);
    board.routed(report.routed.messages, report.routed.dropped, host);
    for (const event of report.events) board.foreignEvent(event, event.atMs);
    return mark() !== before;
  }

  /** The report in the reply to a call may be handled after a newer regular one. An idle node would then show old figures for seconds. */
  withoutOutdated(report: HostReport): HostReport {
    const { nodes, sequence } = report;
    const isOutdated = ({ node, host }: NodeFacts): boolean =>
      this.#facts.get(node)?.host === host && (this.#sequences.get(node) ?? 0) > sequence;
    return { ...report, nodes: nodes.filter(({ facts }) => !isOutdated(facts)) };
  }

  #markOf(node: number, board: StatusBoard): string {
    const report = board.lastReport(node);
    const facts = this.#facts.get(node);
    return `${facts?.state} ${facts?.isStalled} ${addressMarkOf(report)} ${report?.raft?.learners}`;
  }

  /** Marks the nodes of a host as down, because the host is unreachable. */
  lose(host: string): void {
    this.#lostAtMs.set(host, Date.now());
    for (const [node, facts] of this.#facts) {
      if (facts.host !== host) continue;
      this.#fresh.delete(node);
      this.#sequences.delete(node);
      // A host may connect long before its nodes run, for example while it waits for new incarnations.
      this.#facts.set(node, { ...facts, state: 'starting' });
    }
  }

  facts(node: number, isReached: (host: string) => boolean): NodeFacts {
    const { host, address, record } = this.#roster.get(node);
    const reported = this.#facts.get(node);
    // The node may have lived on another host before.
    const known = reported?.host === host ? reported : undefined;
    const facts: NodeFacts = {
      state: 'starting',
      sinceMs: this.#lostAtMs.get(host) ?? 0,
      restarts: 0,
      lastError: null,
      clockOffsetMs: 0,
      diskFault: null,
      mailboxDepth: 0,
      ...known,
      node,
      host: address.host,
      port: address.port,
    };
    if (record.isRemoved) return { ...facts, state: 'removed' };
    if (isReached(host)) return facts;
    const sinceMs = this.#lostAtMs.get(host) ?? facts.sinceMs;
    return { ...facts, state: 'down', sinceMs, lastError: `host ${host} is not reached` };
  }

  /** The bugs of a lost host stay known, because one of them may have ended that host. */
  bugsOf(host: string): Bugs | undefined {
    return this.#bugs.get(host);
  }

  link(from: number, to: number): LinkStatus {
    return this.#links.get(`${from},${to}`) ?? { from, to, faults: PERFECT_LINK, counters: NO_COUNTERS };
  }

  #livesOn(node: number, host: string): boolean {
    return this.#roster.has(node) && this.#roster.get(node).host === host;
  }
}
