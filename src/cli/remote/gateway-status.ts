/**
 * Reply to RAFT STATUS: the status of a cluster, or the description of an engine without nodes of this project.
 *
 * @module
 */

import { objectOfReply } from '../../base/client/json-reply.ts';
import { eventText } from '../../cluster/common/events/event-text.ts';
import { healthOf } from '../../contract/status/node-health.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { problemOfAlarms } from '../../store/engine/etcd/alarms.ts';

/** Description of the store behind a gateway that has no nodes of its own. */
export interface EngineStatus {
  readonly engine: string;
  /** Absent unless etcd has raised an alarm. */
  readonly alarms?: readonly string[];
  readonly [fact: string]: unknown;
}

export const parseStatus = (text: string): ClusterStatus | EngineStatus =>
  objectOfReply(text) as ClusterStatus | EngineStatus;

export const isClusterStatus = (status: ClusterStatus | EngineStatus): status is ClusterStatus =>
  'nodes' in status;

export const alarmsText = (alarms: readonly string[]): string =>
  eventText({ code: 'health', ...healthOf(problemOfAlarms(alarms)) });

/** Returns one line per fact, and one for each item of a list. */
export const engineText = ({ engine, alarms, ...facts }: EngineStatus): string =>
  [
    `${engine} behind this gateway`,
    ...(alarms === undefined ? [] : [`  ${alarmsText(alarms)}`]),
    ...Object.entries(facts).flatMap(([name, value]) =>
      Array.isArray(value) ? value.map(item => `  ${factsText(item)}`) : [`  ${name}: ${String(value)}`],
    ),
  ].join('\n');

const factsText = (item: unknown): string =>
  typeof item === 'object' && item !== null
    ? Object.entries(item)
        .map(([name, value]) => `${name} ${String(value)}`)
        .join(', ')
    : String(item);
