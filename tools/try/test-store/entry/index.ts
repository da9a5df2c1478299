/// <reference types="node" preserve="true" />
/**
 * `raftkv-tui/test`: a real store for tests, instead of a mock. Any Redis client can connect to it, and the test
 * controls the faults.
 *
 * @example
 * import { startRedis } from 'raftkv-tui/test';
 *
 * const server = await startRedis();
 * const redis = new Redis(server.url);
 * await server.loseReply('EXEC'); // the store executes EXEC, and the connection breaks before the reply
 * await bill(redis, job);
 * await server.stop();
 *
 * @module
 */

export { ControlError, type ControlErrorCode } from '../../../../src/cluster/common/rpc/control-error.ts';
export type { Finding, FindingCall, FindingKind } from '../../../../src/contract/calls/finding.ts';
export { ExploreError, type ExploreOptions } from './explore.ts';
export type { ExploreCoverage } from './protocol.ts';
export { type FaultOptions, type HoldOptions, RedisServer, type RefusalOptions } from './redis-server.ts';
export { type RedisOptions, startRedis } from './start-redis.ts';
