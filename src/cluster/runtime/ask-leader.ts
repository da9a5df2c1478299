/**
 * Sends requests about the members to whichever node leads, and keeps certain failures apart from unknown outcomes.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import type { ControlRequest } from '../../store/node/control.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { RebuildingHost } from './rebuilding-host.ts';

/** Timeout for committing a membership change, including elections in the meantime. */
export const CHANGE_TIME_LIMIT_MS = 15_000;
export const RETRY_MS = 50;
/** Time for a deposed leader to give its own answer, which may be a certain one. */
const DEPOSED_LIMIT_MS = 2_000;

export const UNKNOWN = 'outcome unknown: ';

type Runtime = Pick<RebuildingHost, 'leader' | 'ask'>;

const CHECKS: ReadonlySet<ControlRequest['kind']> = new Set([
  'check-removal',
  'check-host-removal',
  'check-absence',
] as const);

/** Whether a request that has failed with this error may have reached the log. */
export const isUnanswered = (error: unknown): boolean =>
  codeOf(error) === 'timeout' || codeOf(error) === 'node-down';

/** Returns the error for a change that may have taken effect. The cause may say so already, also one from another host. */
export function unknownOutcome(cause: unknown): ControlError {
  const text = messageOf(cause);
  return new ControlError(
    'timeout',
    text.startsWith(UNKNOWN) ? text : `${UNKNOWN}${text}. Repeat the command to finish it`,
  );
}

/**
 * Sends the request to the current leader until one answers it. A change that is already in force counts as success. Resolves with a log
 * index at which it is.
 * @param isNeedless ends the retries
 * @throws ControlError, with the code `timeout` if a change may take effect or may have done so
 */
export async function askLeader(
  runtime: Runtime,
  request: ControlRequest,
  isNeedless: () => boolean = () => false,
): Promise<number> {
  const endMs = performance.now() + CHANGE_TIME_LIMIT_MS;
  let mayBeLogged = false;
  while (!isNeedless()) {
    try {
      return await askLeaderOnce(runtime, request);
    } catch (error) {
      // The list that has come first may be that of an earlier attempt, or one that builds on it.
      if (mayBeLogged && codeOf(error) === 'outdated')
        throw new ControlError('timeout', UNKNOWN + messageOf(error));
      // A leader refuses a change only when it has applied what is left of the earlier attempts.
      if (!isUnanswered(error) && codeOf(error) !== 'no-leader') throw error;
      mayBeLogged ||= isUnanswered(error) && !CHECKS.has(request.kind);
      if (performance.now() > endMs) throw mayBeLogged ? unknownOutcome(error) : error;
    }
    await delay(RETRY_MS);
  }
  return 0;
}

/** A frozen leader never answers, so the wait also ends when another node leads. @throws ControlError */
export async function askLeaderOnce(runtime: Runtime, request: ControlRequest): Promise<number> {
  const leader = runtime.leader();
  const reply = runtime.ask(leader, request);
  let isOver = false;
  const watch = async (): Promise<never> => {
    for (let deposedMs = 0; !isOver && deposedMs < DEPOSED_LIMIT_MS; await delay(RETRY_MS))
      if (isReplaced(runtime, leader)) deposedMs += RETRY_MS;
    throw new ControlError('timeout', `node ${leader} has lost its leadership before it answered`);
  };
  try {
    return await Promise.race([reply, watch()]);
  } finally {
    isOver = true;
  }
}

function isReplaced(runtime: Runtime, leader: number): boolean {
  try {
    return runtime.leader() !== leader;
  } catch (error) {
    if (codeOf(error) === 'no-leader') return false;
    throw error;
  }
}
