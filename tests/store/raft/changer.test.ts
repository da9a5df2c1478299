/** Tests the calculation of membership changes: the general invariants, and the overlap of quorums between consecutive configurations. */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type ConfChange, type ConfState, type RaftId, raftId } from '../../../src/store/raft/index.ts';
import {
  applyChange,
  changeSimply,
  EMPTY_CONFIGURATION,
  enterJoint,
  isJoint,
  leaveJoint,
  type Membership,
  restoreMembership,
} from '../../../src/store/raft/tracker/changer.ts';
import { jointVote, type VoterHalves } from '../../../src/store/raft/tracker/quorum.ts';
import { fc } from '../../helpers/properties.ts';
import { codeOf, confState, ids } from './single-node.ts';

const changer = suite('membership arithmetic');

const NO_LIMIT = Number.POSITIVE_INFINITY;
const context = { lastIndex: 7, maxInflightMessages: NO_LIMIT, maxInflightBytes: NO_LIMIT };
const restore = (configuration: ConfState): Membership => restoreMembership(configuration, context);

const operation = fc.record({
  kind: fc.constantFrom('add-voter' as const, 'add-learner' as const, 'remove' as const, 'update' as const),
  id: fc.integer({ min: 0, max: 5 }).map(raftId),
});
const change: fc.Arbitrary<ConfChange> = fc.record({
  transition: fc.constantFrom('auto' as const, 'implicit' as const, 'explicit' as const),
  operations: fc.array(operation, { maxLength: 4 }),
});

function checkInvariants({ configuration, progress }: Membership): void {
  const { voters, outgoing, learners, learnersNext, autoLeave } = configuration;
  const members = new Set([...voters, ...outgoing, ...learners]);
  assert.equal([...progress.keys()].sort(), [...members].sort(), 'everyone has progress, nobody else');
  for (const id of learners) assert.not.ok(voters.includes(id) || outgoing.includes(id));
  for (const id of learnersNext) assert.ok(outgoing.includes(id) && !voters.includes(id));
  if (!isJoint(configuration)) assert.equal([learnersNext, autoLeave], [[], false]);
  assert.ok(voters.length > 0);
  for (const list of [voters, outgoing, learners, learnersNext]) {
    assert.equal(
      list,
      [...list].sort((a, b) => a - b),
    );
  }
}

/** Returns whether one set of members could decide in `a` while all other members decide in `b`. */
function canDisagree(a: VoterHalves, b: VoterHalves): boolean {
  const all = [...new Set([...a.voters, ...a.outgoing, ...b.voters, ...b.outgoing])];
  for (let mask = 0; mask < 1 << all.length; mask += 1) {
    const isIn = (id: RaftId): boolean => ((mask >> all.indexOf(id)) & 1) === 1;
    if (jointVote(a, isIn) === 'won' && jointVote(b, id => !isIn(id)) === 'won') return true;
  }
  return false;
}

changer(
  'any sequence of changes keeps the invariants, and quorums before and after always overlap',
  async () => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 12 }), changes => {
        let membership = restore(confState([1, 2, 3]));
        for (const one of changes) {
          let next: Membership;
          const before = JSON.stringify([membership.configuration, [...membership.progress.keys()]]);
          try {
            next = applyChange(membership, one, context);
          } catch (error) {
            assert.is(
              codeOf(() => {
                throw error;
              }),
              'invalid-conf-change',
            );
            next = membership;
          }
          const after = JSON.stringify([membership.configuration, [...membership.progress.keys()]]);
          assert.is(after, before, 'what goes in stays as it was');
          checkInvariants(next);
          assert.is(canDisagree(membership.configuration, next.configuration), false);
          membership = next;
        }
      }),
      { numRuns: 300 },
    );
  },
);

changer('a restored configuration is the same configuration', async () => {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 8 }), changes => {
      let membership = restore(confState([1, 2, 3]));
      for (const one of changes) {
        try {
          membership = applyChange(membership, one, context);
        } catch {
          // An invalid change has no effect.
        }
      }
      const restored = restore(membership.configuration);
      assert.equal(restored.configuration, membership.configuration);
      assert.equal([...restored.progress.keys()].sort(), [...membership.progress.keys()].sort());
    }),
  );
});

changer('newcomers are counted as active, and replication to them begins at the last index', () => {
  const { progress } = changeSimply(restore(confState([1])), [{ kind: 'add-voter', id: raftId(2) }], context);
  const added = progress.get(raftId(2));
  assert.equal([added?.recentActive, added?.match, added?.next, added?.state], [true, 0, 7, 'probe']);
});

changer('progress of those who stay is kept', () => {
  const before = restore(confState([1, 2]));
  const kept = before.progress.get(raftId(2));
  const after = changeSimply(before, [{ kind: 'add-learner', id: raftId(2) }], context);
  assert.is(after.progress.get(raftId(2)), kept);
  assert.equal(after.configuration.learners, ids(2));
});

changer('a demoted voter stays in the outgoing half, and becomes learner when that goes', () => {
  const joint = enterJoint(
    restore(confState([1, 2])),
    [{ kind: 'add-learner', id: raftId(2) }],
    true,
    context,
  );
  assert.equal(joint.configuration, {
    ...confState([1], [], [1, 2]),
    learnersNext: ids(2),
    autoLeave: true,
  });
  assert.equal(leaveJoint(joint, context).configuration, confState([1], [2]));
});

const forms: readonly [change: ConfChange, joint: boolean, autoLeave: boolean][] = [
  [{ transition: 'auto', operations: [{ kind: 'add-voter', id: raftId(9) }] }, false, false],
  [{ transition: 'implicit', operations: [{ kind: 'add-voter', id: raftId(9) }] }, true, true],
  [{ transition: 'explicit', operations: [{ kind: 'add-voter', id: raftId(9) }] }, true, false],
  [{ transition: 'explicit', operations: [] }, true, false],
  [
    {
      transition: 'auto',
      operations: [
        { kind: 'add-voter', id: raftId(9) },
        { kind: 'remove', id: raftId(1) },
      ],
    },
    true,
    true,
  ],
];

for (const [one, joint, autoLeave] of forms) {
  const name = `${one.transition} with ${one.operations.length} operations`;
  changer(`${name} is ${joint ? 'joint' : 'simple'}${autoLeave ? ', left by itself' : ''}`, () => {
    const { configuration } = applyChange(restore(confState([1, 2])), one, context);
    assert.equal([isJoint(configuration), configuration.autoLeave], [joint, autoLeave]);
  });
}

changer('without voters nothing can become joint', () => {
  const empty: Membership = { configuration: EMPTY_CONFIGURATION, progress: new Map() };
  assert.throws(() => enterJoint(empty, [], false, context), /zero-voter/);
});

const operations = (...pairs: readonly [kind: ConfChange['operations'][number]['kind'], id: number][]) =>
  pairs.map(([kind, id]) => ({ kind, id: raftId(id) }));

changer('a simple change adds or removes one voter at most, and any number of learners', () => {
  const codeFor = (steps: ConfChange['operations']) =>
    codeOf(() => changeSimply(restore(confState([1, 2, 3])), steps, context));
  assert.is(codeFor(operations(['remove', 3], ['add-learner', 4], ['add-learner', 5])), undefined);
  for (const steps of [
    operations(['remove', 2], ['remove', 3]),
    operations(['add-voter', 4], ['add-voter', 5]),
    operations(['remove', 3], ['add-voter', 4]),
  ])
    assert.is(codeFor(steps), 'invalid-conf-change');
});

changer('an update, and an operation without a member, change nothing', () => {
  const steps = operations(['update', 2], ['add-voter', 0]);
  assert.equal(changeSimply(restore(confState([1, 2])), steps, context).configuration, confState([1, 2]));
});

changer('the last operation on a member decides what it becomes', () => {
  for (const [kind, voters] of [
    ['add-voter', [1, 2, 3]],
    ['remove', [1]],
  ] as const) {
    const steps = operations(['add-learner', 2], [kind, 2], [kind, 3]);
    const joint = enterJoint(restore(confState([1, 2], [3])), steps, false, context);
    assert.equal(joint.configuration, confState(voters, [], [1, 2]));
    assert.equal([...leaveJoint(joint, context).progress.keys()], voters);
  }
});

changer('in joint consensus only leaving is possible, and only there', () => {
  const joint = restore(confState([1, 2], [], [1, 3]));
  assert.throws(() => changeSimply(joint, [], context), /in joint config/);
  assert.throws(() => enterJoint(joint, [], false, context), /already joint/);
  assert.throws(() => leaveJoint(restore(confState([1])), context), /non-joint/);
});

changer('in an empty log, replication to a newcomer begins at index 1', () => {
  const { progress } = restoreMembership(confState([1]), { ...context, lastIndex: 0 });
  assert.is(progress.get(raftId(1))?.next, 1);
});

changer.run();
