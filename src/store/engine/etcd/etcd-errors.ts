/**
 * For each error of etcd: whether a transaction that was sent was certainly not executed, or whether the outcome is unknown.
 *
 * Source: etcd 3.4 to 3.7. `api/v3rpc/rpctypes/error.go` defines the errors; `v3_server.go` and the appliers show where they occur. Errors
 * before the proposal, or in the checks before a transaction is applied, are certain. etcd's own Go client retries writes only if they were
 * never sent (`client/v3/retry.go`). The error texts are compared, because the codes differ between versions.
 *
 * @module
 */
import type { RefusalCode } from '../engine.ts';

/**
 * - `refused`: etcd checked the request and did not execute it.
 * - `never-sent`: there was no connection for the request.
 * - `elsewhere`: this member does not execute the request, but another one may.
 * - `token-old`: not executed. It may succeed with a new token.
 * - `lease-gone`: not executed, because a lease that the transaction needed no longer exists.
 * - `unknown`: the request was sent, and no reply tells whether it was executed.
 */
export type FailureKind = 'refused' | 'never-sent' | 'elsewhere' | 'token-old' | 'lease-gone' | 'unknown';

export interface EtcdError {
  /** Part of the error message. */
  readonly text: string;
  readonly kind: FailureKind;
  /** Refusal that clients get if the outcome is certain. */
  readonly refusal: RefusalCode;
  /** Reason for `kind`: the point at which etcd returns the error. */
  readonly why: string;
}

const BEFORE_PROPOSAL = 'answered before the proposal';
const BEFORE_APPLY = 'checked before anything is applied';

const row = (text: string, kind: FailureKind, refusal: RefusalCode, why: string): EtcdError => ({
  text,
  kind,
  refusal,
  why,
});

export const ETCD_ERRORS: readonly EtcdError[] = [
  row('request is too large', 'refused', 'too-large', BEFORE_PROPOSAL),
  row('grpc: received message larger than max', 'refused', 'too-large', 'the server did not read it'),
  row('too many operations in txn request', 'refused', 'too-large', BEFORE_PROPOSAL),
  row('duplicate key given in txn request', 'refused', 'not-offered', BEFORE_PROPOSAL),
  row('key is not provided', 'refused', 'not-offered', BEFORE_PROPOSAL),
  row('value is provided', 'refused', 'not-offered', BEFORE_PROPOSAL),
  row('lease is provided', 'refused', 'not-offered', BEFORE_PROPOSAL),
  row('too many requests', 'refused', 'overloaded', BEFORE_PROPOSAL),
  row(
    'database space exceeded',
    'unknown',
    'overloaded',
    'also answered after the transaction that went over the quota was applied',
  ),
  row('requested lease not found', 'lease-gone', 'no-quorum', BEFORE_APPLY),
  row('lease already exists', 'refused', 'not-offered', BEFORE_APPLY),
  row('too large lease TTL', 'refused', 'not-offered', BEFORE_APPLY),
  row('key not found', 'refused', 'not-offered', BEFORE_APPLY),
  row('required revision has been compacted', 'refused', 'overloaded', BEFORE_APPLY),
  row('required revision is a future revision', 'refused', 'overloaded', BEFORE_APPLY),
  row('permission denied', 'refused', 'not-offered', BEFORE_APPLY),
  row('authentication failed', 'refused', 'not-offered', BEFORE_PROPOSAL),
  row('authentication is not enabled', 'refused', 'not-offered', BEFORE_PROPOSAL),
  row('invalid auth token', 'token-old', 'not-offered', BEFORE_PROPOSAL),
  row('user name is empty', 'token-old', 'not-offered', BEFORE_APPLY),
  row('revision of auth store is old', 'token-old', 'not-offered', BEFORE_APPLY),
  row('rpc not supported for learner', 'elsewhere', 'no-quorum', BEFORE_PROPOSAL),
  row('not capable', 'elsewhere', 'no-quorum', BEFORE_PROPOSAL),
  row('etcdserver: no leader', 'elsewhere', 'no-leader', BEFORE_PROPOSAL),
  row('corrupt cluster', 'refused', 'not-offered', 'while the alarm lasts nothing is applied'),
  row(
    'No connection established',
    'never-sent',
    'no-quorum',
    'from the choice of a connection: it never left',
  ),
  row('leader changed', 'unknown', 'no-leader', 'the proposal may be in the new leader’s log'),
  row('server stopped', 'unknown', 'no-quorum', 'also answered after the proposal'),
  row('request timed out', 'unknown', 'no-quorum', 'the proposal may still be committed'),
  row('unhealthy cluster', 'unknown', 'no-quorum', 'nothing says that it comes before the proposal'),
];
