/**
 * Sends the status of this host's nodes to the other hosts, at most ten times per second at regular intervals, and
 * shortly after each event.
 *
 * @module
 */

import type { LinkStatus } from '../../contract/status/status.ts';
import type { NodeReport } from '../control/status/node-report.ts';
import type { ClusterRuntime } from '../runtime/cluster-runtime.ts';
import {
  encodeNodeReport,
  type HostReport,
  joinReports,
  MAX_EVENTS,
  type ReportedEvent,
  type ReportedNode,
} from './host-report.ts';

const INTERVAL_MS = 100;
/** Delay after an event, so that several events are sent together. */
const SOON_MS = 10;
/** Links are only included in every fifth report, because they have many counters that change all the time. */
const LINKS_EVERY = 5;

const changesSlowParts = ({ detail }: ReportedEvent): boolean =>
  detail?.code === 'bug' || detail?.code === 'host-linked' || detail?.code === 'host-unreached';

export class Publisher {
  readonly #runtime: ClusterRuntime;
  readonly #send: (report: HostReport) => void;
  readonly #reports = new Map<number, NodeReport>();
  /** Role, leader and term of each node in its last report. */
  readonly #marks = new Map<number, string>();
  /** Facts about each node as they were last sent. */
  readonly #reported = new Map<number, string>();
  #events: ReportedEvent[] = [];
  #timer: NodeJS.Timeout | null = null;
  #soon: NodeJS.Timeout | null = null;
  #rounds = 0;
  #sequence = 0;

  constructor(runtime: ClusterRuntime, send: (report: HostReport) => void) {
    this.#runtime = runtime;
    this.#send = send;
    runtime.onReport = (node, report) => this.#onReport(node, report);
    runtime.board.onEvent = event => {
      this.#events.push({ atMs: Date.now(), ...event });
      if (this.#events.length > MAX_EVENTS) this.#events.shift();
      // An uncaught error is about to end this thread.
      if (event.detail?.code === 'bug') this.#publish();
      else this.#publishSoon();
    };
    this.#timer = setInterval(() => this.#publish(), INTERVAL_MS);
  }

  /** Returns the complete status, for a host that has received no report yet. */
  whole(): HostReport {
    const { board } = this.#runtime;
    const nodes = this.#own().map(node => {
      const report = board.lastReport(node);
      const facts = this.#runtime.view.localFacts(node);
      // Omit the latencies, because the regular reports already include them.
      return report === null
        ? { facts }
        : { facts, report: encodeNodeReport({ ...report, writeLatency: null }) };
    });
    return {
      sequence: this.#sequence,
      nodes,
      ...this.#slowParts(),
      routed: this.#runtime.router.totals,
      events: [],
    };
  }

  close(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    if (this.#soon !== null) clearTimeout(this.#soon);
  }

  #onReport(node: number, report: NodeReport): void {
    this.#reports.set(node, joinReports(this.#reports.get(node), report));
    const { raft } = report;
    const mark = `${raft?.role} ${raft?.leader} ${raft?.term}`;
    if (mark !== this.#marks.get(node)) this.#publishSoon();
    this.#marks.set(node, mark);
  }

  #publishSoon(): void {
    this.#soon ??= setTimeout(() => {
      this.#soon = null;
      this.#publish();
    }, SOON_MS);
  }

  #publish(): void {
    const nodes = this.#own().flatMap(node => this.#news(node));
    const hasLinks = this.#rounds++ % LINKS_EVERY === 0 || this.#events.some(changesSlowParts);
    if (nodes.length === 0 && !hasLinks && this.#events.length === 0) return;
    this.#send({
      sequence: ++this.#sequence,
      nodes,
      ...(hasLinks ? this.#slowParts() : {}),
      routed: this.#runtime.router.totals,
      events: this.#events,
    });
    this.#reports.clear();
    this.#events = [];
  }

  /** Returns an empty list if nothing has changed. */
  #news(node: number): readonly ReportedNode[] {
    const report = this.#reports.get(node);
    const facts = this.#runtime.view.localFacts(node);
    const mark = JSON.stringify(facts);
    const isSame = mark === this.#reported.get(node);
    this.#reported.set(node, mark);
    if (report !== undefined) return [{ facts, report: encodeNodeReport(report) }];
    return isSame ? [] : [{ facts }];
  }

  #own(): readonly number[] {
    const { roster, supervisor } = this.#runtime;
    return supervisor.nodes.filter(node => roster.isLocal(node));
  }

  #slowParts(): Pick<HostReport, 'links' | 'bugs'> {
    const { bugs } = this.#runtime.board;
    return { links: this.#links(), ...(bugs !== null && { bugs }) };
  }

  #links(): readonly LinkStatus[] {
    const { roster } = this.#runtime;
    return this.#own().flatMap(from => roster.nodes.map(to => this.#runtime.view.localLink(from, to)));
  }
}
