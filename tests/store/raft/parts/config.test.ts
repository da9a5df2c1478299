/** @module Tests the defaults of the core and the settings that it refuses. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveConfig } from '../../../../src/store/raft/config.ts';
import { raftId } from '../../../../src/store/raft/index.ts';

const REQUIRED = { id: raftId(1), electionTicks: 10, heartbeatTicks: 9, drawElectionTimeout: () => 10 };
const NO_LIMIT = Number.POSITIVE_INFINITY;

test('each setting has its documented default', () => {
  assert.equal(resolveConfig(REQUIRED), {
    ...REQUIRED,
    applied: 0,
    preVote: true,
    checkQuorum: true,
    concedes: true,
    earlyVoteRequests: false,
    votesAfterTicks: 0,
    maxSizePerMessageBytes: NO_LIMIT,
    maxInflightMessages: 256,
    maxInflightBytes: NO_LIMIT,
    maxUncommittedBytes: NO_LIMIT,
    maxCommittedBytesPerReady: NO_LIMIT,
    asyncStorageWrites: false,
    stepDownOnRemoval: true,
    disableProposalForwarding: false,
    deferCommitNotice: false,
    lazyCommitNotice: false,
    flow: 'plain',
    repeatBytes: 64 * 1024,
    optionalReplies: false,
    thriftyBytes: 0,
    batchTicks: 1,
    disableConfChangeValidation: false,
  });
});

test('a limit of 0 is refused by its name', () => {
  const limits = ['maxSizePerMessageBytes', 'maxInflightBytes', 'maxCommittedBytesPerReady'];
  for (const name of ['heartbeatTicks', 'batchTicks', ...limits])
    assert.throws(() => resolveConfig({ ...REQUIRED, [name]: 0 }), new RegExp(`${name} must be positive`));
});

test.run();
