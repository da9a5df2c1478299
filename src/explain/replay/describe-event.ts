/**
 * Converts events of a trace to lines of the events panel.
 *
 * @module
 */

import { commandText, eventOf } from '../../cluster/common/events/event-text.ts';
import { clocksOf, detailOf } from '../../cluster/old-data/old-texts.ts';
import type { CommandDetail, EventDetail } from '../../contract/status/event-detail.ts';
import type { ClusterEvent } from '../../contract/status/status.ts';
import { callEventText } from '../texts/client-lines.ts';
import { callAt, type TracedEvent, type TraceKind } from './trace-events.ts';

type Described = Omit<ClusterEvent, 'sequence'>;

const LISTED: ReadonlySet<TraceKind> = new Set(['told', 'command', 'call', 'caption', 'verdict']);

/** Whether the event is listed in a trace that has the event log. The events of the nodes would repeat that log. */
export const isListed = ({ kind }: TracedEvent): boolean => LISTED.has(kind);

/** The tour stops time for each caption with this form of `speed`. */
const isPauseOfTour = (detail: CommandDetail): boolean =>
  detail.source === 'tui' && clocksOf(detail) === 'real-clocks';

/** A command of the terminal loses its source, because the terminal of the replay has not sent it. */
function fromCommand(event: Described, detail: EventDetail): Described | null {
  if (detail.code !== 'command') return event;
  if (isPauseOfTour(detail)) return null;
  if (detail.source !== 'tui') return { ...event, detail };
  return { ...event, text: commandText(detail), detail: { ...detail, source: 'recording' } };
}

function fromCluster({ atMs, node, text, cluster }: TracedEvent): Described | null {
  if (cluster?.kind === 'call')
    return { atMs, kind: 'kv', node: null, text: callEventText(callAt(cluster.call, atMs)) };
  if (cluster?.kind === 'command')
    return fromCommand({ atMs, ...eventOf(null, cluster.detail) }, cluster.detail);
  if (cluster?.kind !== 'told') return null;
  const event = { atMs, kind: cluster.event, node: node < 0 ? null : node, text };
  const detail = cluster.detail ?? detailOf(event);
  if (detail === null) return event;
  if (detail.code === 'random-fault' && detail.startedAtMs !== undefined) return null;
  if (detail.code !== 'command') return { ...event, detail };
  // After the line for its start, the end of a command is news only if it has failed.
  const { startedAtMs, isCall, ...command } = detail;
  return isCall || (startedAtMs !== undefined && command.failure === null)
    ? null
    : fromCommand(event, command);
}

/** Returns null if the event is too frequent to be listed, or repeats another one. */
export function describeEvent(event: TracedEvent): Described | null {
  const { atMs, text, term, index } = event;
  const of = (detail: EventDetail, node: number | null = event.node): Described => ({
    atMs,
    ...eventOf(node, detail),
  });
  switch (event.kind) {
    case 'told':
    case 'command':
    case 'call':
      return fromCluster(event);
    case 'caption':
      return text === '' ? null : of({ code: 'tour-caption', message: text }, null);
    case 'verdict':
      return of({ code: 'verdict', message: text }, null);
    case 'start':
      return of(text === '' ? { code: 'log-loaded', term, index } : { code: 'started' });
    case 'crash':
      return of({ code: 'crashed', error: null });
    case 'vote':
      return event.vote === event.node ? of({ code: 'campaign', term, isTransfer: false }) : null;
    case 'leader':
      return of({ code: 'leader', term });
    case 'step-down':
      return of(event.stepDown ?? { code: 'step-down', term });
    case 'truncate':
      return of({ code: 'log-truncated', index });
    case 'snapshot':
      return of({ code: 'log-compacted', index });
    case 'install':
      return of({ code: 'log-replaced', index });
    case 'report':
    case 'term':
    case 'append':
    case 'commit':
    case 'apply':
    case 'state':
    case 'log':
    case 'message':
    case 'deliver':
    case 'lost':
    case 'pause':
    case 'resume':
    case 'links':
    case 'speed':
      return null;
  }
}
