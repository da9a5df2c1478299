/**
 * The report about its nodes that a host sends to the others several times per second. All data survives a conversion
 * to JSON.
 *
 * @module
 */
import type { Bugs } from '../../base/text/bug.ts';
import type { LoggedEvent } from '../../contract/status/event-detail.ts';
import type { LinkStatus } from '../../contract/status/status.ts';
import type { NodeReport } from '../control/status/node-report.ts';
import type { NodeFacts } from '../control/status/status-board.ts';

export interface HostReport {
  /** Number of regular reports since the host's start, including this one. */
  readonly sequence: number;
  readonly nodes: readonly ReportedNode[];
  /** Links that start at this host's nodes. Absent if they are not part of this report. */
  readonly links?: readonly LinkStatus[];
  /** Totals of the router since its start. */
  readonly routed: { readonly messages: number; readonly dropped: number };
  /** Events since the previous report. */
  readonly events: readonly ReportedEvent[];
  /** Present in the reports with `links` if the host has had a bug. */
  readonly bugs?: Bugs;
}

/** Whether a host before 0.16.0 has sent the report. Its greeting does not tell, and this host would misread the faults of its links. */
export const isOfOlderRelease = ({ links = [] }: HostReport): boolean =>
  links.some(({ faults }) => !('bytesPerSecond' in faults));

export interface ReportedNode {
  readonly facts: NodeFacts;
  /** Absent if there is no new report from the node. */
  readonly report?: WireNodeReport;
}

export interface ReportedEvent extends LoggedEvent {
  readonly atMs: number;
}

/** Non-empty buckets of a histogram, as pairs. */
type SparseCounts = readonly (readonly [bucket: number, count: number])[];

export type WireNodeReport = Omit<NodeReport, 'writeLatency'> & {
  readonly writeLatency: SparseCounts | null;
};

const BUCKETS = 128;
/** Most events in a report. The oldest ones are left out. */
export const MAX_EVENTS = 200;

/** Leaves out what only the metrics of the node's own host need. */
export function encodeNodeReport(whole: NodeReport): WireNodeReport {
  const { durations: _durations, dataLimitShare: _share, ...report } = whole;
  const { writeLatency } = report;
  if (writeLatency === null) return { ...report, writeLatency };
  const counts: (readonly [number, number])[] = [];
  for (const [bucket, count] of writeLatency.entries()) if (count > 0) counts.push([bucket, count]);
  return { ...report, writeLatency: counts };
}

export function decodeNodeReport(report: WireNodeReport): NodeReport {
  const { writeLatency } = report;
  if (writeLatency === null) return { ...report, writeLatency };
  const counts = new Uint32Array(BUCKETS);
  for (const [bucket, count] of writeLatency) counts[bucket] = count;
  return { ...report, writeLatency: counts };
}

/** Whether an uncaught error may end the host right after this report. */
export const isLastReport = ({ events }: HostReport): boolean => events.at(-1)?.detail?.code === 'bug';

/** Combines two consecutive reports of a host. */
export function joinHostReports(earlier: HostReport, later: HostReport): HostReport {
  const nodes = new Map(earlier.nodes.map(each => [each.facts.node, each]));
  for (const each of later.nodes) nodes.set(each.facts.node, joinNodes(nodes.get(each.facts.node), each));
  const events = [...earlier.events, ...later.events].slice(-MAX_EVENTS);
  return { ...earlier, ...later, nodes: [...nodes.values()], events };
}

function joinNodes(earlier: ReportedNode | undefined, later: ReportedNode): ReportedNode {
  if (earlier?.report === undefined || later.report === undefined) return { ...earlier, ...later };
  const report = joinReports(decodeNodeReport(earlier.report), decodeNodeReport(later.report));
  return { facts: later.facts, report: encodeNodeReport(report) };
}

/** Combines two consecutive reports of a node. */
export function joinReports(earlier: NodeReport | undefined, later: NodeReport): NodeReport {
  const before = earlier?.writeLatency ?? null;
  if (before === null) return later;
  const { writeLatency } = later;
  if (writeLatency === null) return { ...later, writeLatency: before };
  return { ...later, writeLatency: writeLatency.map((count, bucket) => count + (before[bucket] ?? 0)) };
}
