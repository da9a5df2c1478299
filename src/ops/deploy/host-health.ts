/**
 * Reads the health of the hosts from a deployed server, and the result of its roll call.
 *
 * @module
 */
import { type HostRow, hostRows } from '../../cluster/control/status/host-states.js';
import type { ClusterStatus } from '../../contract/status/status.js';
import type { Answers } from './remote-host.js';

/** Returns null if the server does not run, still starts, or is an earlier release that gives no status. */
export function healthIn(answers: Answers): readonly HostRow[] | null {
  const [health] = answers.get('health') ?? [];
  const [status] = answers.get('status') ?? [];
  try {
    if (health !== undefined) return JSON.parse(health) as readonly HostRow[];
    return status === undefined ? null : hostRows(JSON.parse(status) as ClusterStatus);
  } catch {
    return null;
  }
}

/** Returns why the host cannot serve, or null if it can or has no nodes. */
export function problemOfHost(rows: readonly HostRow[] | null, host: string): string | null {
  const own = rows?.find(({ name }) => name === host);
  return own === undefined || own.canServe || own.role === 'empty' ? null : own.problem;
}

const sum = (rows: readonly HostRow[], count: 'voters' | 'servingVoters'): number =>
  rows.reduce((total, row) => total + row[count], 0);

/** False if the others are no majority even when all of them work, as with two hosts. Writes must then pause for a restart. */
export const canBeSpared = (rows: readonly HostRow[], host: string): boolean =>
  2 *
    sum(
      rows.filter(({ name }) => name !== host),
      'voters',
    ) >
  sum(rows, 'voters');

/** Returns why the host must keep running, or null if it may stop. @param answers those of `ROLL_CALL_SCRIPT` */
export function needIn(answers: Answers, rows: readonly HostRow[], host: string): string | null {
  const [result] = answers.get('roll-call') ?? [];
  if (result === undefined) return 'its server has not answered the request for a roll call';
  const { code, message } = JSON.parse(result) as { readonly code: string; readonly message: string };
  if (code === 'unsupported') return needInEarlierRelease(rows, host);
  // A host without a leader takes no part in writes, and its restart may be the repair.
  const isIdle = code === 'no-leader' && !rows.some(({ isLeader }) => isLeader);
  return code === 'ok' || isIdle ? null : message;
}

/** A server before version 0.7 takes no roll call for `deploy`. Its upgrade relies on its reports, which miss a full disk. */
function needInEarlierRelease(rows: readonly HostRow[], host: string): string | null {
  const others = rows.filter(({ name }) => name !== host);
  const serving = sum(others, 'servingVoters');
  if (serving === sum(rows, 'servingVoters') || 2 * serving > sum(rows, 'voters')) return null;
  return others
    .filter(({ voters, servingVoters }) => servingVoters < voters)
    .map(({ name, problem }) => `${name}: ${problem || 'not all of its voters can serve'}`)
    .join('; ');
}
