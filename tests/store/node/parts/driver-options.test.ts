/** @module Tests the defaults and the limits of the settings of a driver. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  commonVoteDelayTicks,
  type DriverOptions,
  resolveOptions,
} from '../../../../src/store/node/driver-options.js';
import { NodeError } from '../../../../src/store/node/node-error.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import { id } from '../../../helpers/stubs.js';

const REQUIRED = {
  node: nodeIndex(0),
  raftId: id(1),
  epoch: 1,
  tickMs: 10,
  electionTicks: 10,
  heartbeatTicks: 4,
};
const resolved = (more: Partial<DriverOptions> = {}) => resolveOptions({ ...REQUIRED, ...more });
const KIB = 2 ** 10;
const MIB = 2 ** 20;

test('by default all rules of the core are on, leases are off, and the election timeout is below twice its minimum', () => {
  const { limits: _, ...options } = resolved();
  assert.equal(options, {
    ...REQUIRED,
    electionTicksMax: 19,
    batchTicks: 1,
    preVote: true,
    checkQuorum: true,
    concedes: true,
    leaseReads: false,
    mixedConfigs: false,
    lazyCommitNotice: true,
    startPhase: 'serving',
  });
});

test('the default limits on bytes are whole kibibytes and mebibytes', () => {
  const sizes = Object.entries(resolved().limits).filter(([name]) => name.endsWith('Bytes'));
  assert.equal(Object.fromEntries(sizes), {
    clientBytes: 256 * MIB,
    batchBytes: 160 * MIB,
    largeBatchBytes: 256 * KIB,
    unappliedBytes: MIB,
    messageBytes: MIB,
    inflightBytes: 4 * MIB,
    repeatBytes: 64 * KIB,
    thriftyBytes: 64 * KIB,
    uncommittedBytes: 64 * MIB,
    unstoredBytes: 64 * MIB,
    snapshotLogBytes: 64 * MIB,
    largeStateBytes: 32 * MIB,
    logTailBytes: 32 * MIB,
    snapshotChunkBytes: 256 * KIB,
    snapshotSliceBytes: 64 * KIB,
  });
});

test('a request has six election timeouts, unless its limit is given', () => {
  const timeouts = (limits = {}) => {
    const { proposalTimeoutTicks, readTimeoutTicks } = resolved({ limits }).limits;
    return [proposalTimeoutTicks, readTimeoutTicks];
  };
  assert.equal(timeouts(), [60, 60]);
  assert.equal(timeouts({ proposalTimeoutTicks: 7 }), [7, 60]);
  assert.equal(timeouts({ readTimeoutTicks: 8 }), [60, 8]);
});

test('each invalid setting is refused by name, and the nearest valid one is taken', () => {
  for (const [invalid, valid, name] of [
    [{ tickMs: 0 }, { tickMs: 0.5 }, 'tickMs'],
    [{ epoch: Number.NaN }, { epoch: 1 }, 'epoch'],
    [{ heartbeatTicks: -1 }, { heartbeatTicks: 1 }, 'heartbeatTicks'],
    [{ limits: { batchBytes: 0 } }, { limits: { batchBytes: 1 } }, 'batchBytes'],
    [{ heartbeatTicks: 10 }, { heartbeatTicks: 9 }, 'electionTicks'],
    [{ electionTicksMax: 9 }, { electionTicksMax: 10 }, 'electionTicksMax'],
    [{ leaseReads: true, checkQuorum: false }, { leaseReads: true }, 'leaseReads'],
    [{ leaseReads: true, checkQuorum: false }, { checkQuorum: false }, 'leaseReads'],
  ] as const) {
    assert.throws(
      () => resolved(invalid),
      (error: unknown) =>
        error instanceof NodeError && error.code === 'invalid-option' && error.message.startsWith(`${name} `),
    );
    assert.not.throws(() => resolved(valid));
  }
});

test('with mixed configs, both bounds of a short election timeout move up to 150 ms and two ticks', () => {
  const bounds = (electionTicks: number) => {
    const options = resolved({ mixedConfigs: true, electionTicks });
    return [options.electionTicks, options.electionTicksMax];
  };
  assert.equal([commonVoteDelayTicks(10), commonVoteDelayTicks(40)], [17, 6]);
  assert.equal(bounds(10), [17, 26]);
  assert.equal(bounds(30), [30, 59]);
});

test.run();
