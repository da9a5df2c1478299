/**
 * Asks a server what it is, and refuses servers in front of which the proxy cannot stand.
 *
 * @module
 */

import { printHostPort } from '../../../src/base/addresses/host-port.ts';
import { type ClientConnection, ClientError, connect } from '../../../src/base/client/index.ts';
import { ServerSurvey } from '../../../src/base/client/server-survey.ts';
import { codeOf, messageOf } from '../../../src/base/text/errors.ts';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import type { TargetServer } from './open-server.ts';

/** What a server says about itself. */
export interface TargetFacts {
  /** Name and version, as in `Redis 7.0.15`. */
  readonly program: string;
  /** Changes when the server starts again. Empty if it is not known. */
  readonly runId: string;
  /** Whether the server is a node of this project. Its MONITOR shows the writes of other nodes late, and without their clients. */
  readonly isRaftkv: boolean;
}

const CONNECT_TIMEOUT_MS = 5_000;
/** A target takes the commands of the program. A source is only read. */
const ROLES = {
  target: { flag: '--target', variable: 'RAFTKV_TARGET_PASSWORD' },
  source: { flag: '--from', variable: 'RAFTKV_FROM_PASSWORD' },
} as const;
type Role = keyof typeof ROLES;

/** Opens a connection of the proxy itself. @throws ControlError `refused` with the reason in one line */
export async function openOperator(
  target: TargetServer,
  timeoutMs = CONNECT_TIMEOUT_MS,
  role: Role = 'target',
): Promise<ClientConnection> {
  try {
    return await connect({ ...target, encoding: 'latin1', timeoutMs });
  } catch (error) {
    throw refusal(target, error, role);
  }
}

/** @throws ControlError `refused` with the reason in one line */
export async function greetTarget(target: TargetServer, role: Role = 'target'): Promise<TargetFacts> {
  const { flag } = ROLES[role];
  const operator = await openOperator(target, CONNECT_TIMEOUT_MS, role);
  try {
    const survey = await ServerSurvey.of(words => operator.execute(words));
    const unfitness = await survey.unfitness(flag, role === 'target');
    if (unfitness !== null) throw new ControlError('refused', `${printHostPort(target)} ${unfitness}`);
    const { facts, program, isRaftkv } = survey;
    return { program, runId: facts.run_id ?? '', isRaftkv };
  } catch (error) {
    throw refusal(target, error, role);
  } finally {
    operator.close();
  }
}

function refusal(target: TargetServer, error: unknown, role: Role): unknown {
  if (!(error instanceof ClientError)) return error;
  return new ControlError('refused', `${printHostPort(target)} ${reasonOf(target, error, role)}`);
}

function reasonOf(
  { password, tls }: TargetServer,
  { code, message, replyCode, cause }: ClientError,
  role: Role,
): string {
  const why = cause === undefined ? message : messageOf(cause);
  const causeCode = cause === undefined ? code : codeOf(cause);
  if (/certificate|altnames/i.test(why)) {
    return `has a certificate that is not trusted here (${why}): RAFTKV_TLS_CA=FILE names its authority`;
  }
  if (causeCode === 'ENOTFOUND' || causeCode === 'EAI_AGAIN')
    return 'is not there: the name of the host is not known';
  if (replyCode === 'NOAUTH') {
    return `asks for a password: ${ROLES[role].variable} gives it, or redis://:PASSWORD@HOST:PORT`;
  }
  if (code === 'reply' && password !== undefined && /^(WRONGPASS|ERR)/.test(message)) {
    return `refuses the password: ${message}`;
  }
  if (code === 'reply') return `answers with an error: ${message}`;
  if (causeCode === 'protocol') return `does not speak the Redis protocol: ${why}`;
  if (causeCode === 'closed' || causeCode === 'ECONNRESET') {
    return 'closes connections at once: is this the right port, and does the server need rediss://?';
  }
  if (code === 'refused') return 'is not there: connection refused';
  const hint = tls === undefined ? '' : '; without TLS, its address begins with redis://';
  return `does not answer: ${why}${hint}`;
}
