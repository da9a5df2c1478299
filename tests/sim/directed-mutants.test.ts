/**
 * A script for each mutant that needs exact timing. The script shows the harm with the mutant, and no harm without it.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Segment } from '../../src/cluster/gateway/batching/segment.ts';
import { withMutant } from '../../src/sim/mutants/mutant.ts';
import { MUTANTS } from '../../src/sim/mutants/mutants.ts';
import { StreamReaders } from '../../src/store/engine/waiting/stream-readers.ts';
import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { isErrorReply } from '../../src/store/kv/replies/reply.ts';
import { readWholeFile } from '../../src/store/storage/disk/disk.ts';
import { segmentSequence } from '../../src/store/storage/segment-header.ts';
import { StorageError } from '../../src/store/storage/storage-error.ts';
import { requestOf, ScriptedStore } from '../store/engine/waiting/scripted-store.ts';
import { HEARTBEAT_MS, Script, withLeader } from '../store/node/script/script.ts';
import { batchOf, type Request, type ScriptNode } from '../store/node/script/script-node.ts';
import { LONG_SCRIPT, times } from '../store/node/script/steps.ts';
import { RARE_MUTANTS } from './schedules/mutants.ts';

/** Lets a follower begin an election, although the voters have a leader. */
const stand = (node: ScriptNode, other: ScriptNode): void => node.receive(other, { type: 'TimeoutNow' });

const isStale = (read: Request): boolean => read.state === 'done' && read.replies?.[0] !== 'new';

function acknowledge(script: Script, leader: ScriptNode): void {
  assert.is(script.ended(leader.write('set k new')).state, 'done');
}

/** Without the restart, the node would send its writes to the next leader. */
function appendAndForget(leader: ScriptNode): void {
  times(8, () => leader.write('set k lost'));
  leader.restart();
}

/** `a` is cut off with many entries of its own, and `b` has committed a write in a later term. */
function withDivergedLogs(): Script {
  const { script, a, b } = withLeader();
  script.isolate(a);
  appendAndForget(a);
  script.elect(b);
  acknowledge(script, b);
  return script;
}

/** Each script returns whether the harm has happened. */
const SCRIPTS: Readonly<Record<string, readonly [harm: string, script: () => boolean]>> = {
  'vote-ignores-log-term': [
    'a node without an acknowledged write leads',
    () => {
      const { script, a, b } = withDivergedLogs();
      script.heal();
      script.drop({ type: 'AppendEntries' });
      script.until(() => a.driver.leader === b.id);
      stand(a, b);
      return a.driver.role === 'leader' && !a.log.includes('set k new');
    },
  ],
  'stale-vote-counts': [
    'a node leads a term in which nobody has voted for it',
    () => {
      const { script, a, b } = withLeader();
      const votes = script.hold({ type: 'RequestVoteReply' });
      stand(b, a);
      b.restart();
      script.drop({ type: 'RequestVote' });
      stand(b, a);
      votes.end();
      return b.driver.role === 'leader';
    },
  ],
  'ignore-prev-log-term': [
    'a follower keeps an entry that the leader does not have',
    () => {
      const { script, a, c } = withDivergedLogs();
      script.elect(c);
      script.heal();
      script.until(() => a.entries.at(-1)?.term === c.driver.term);
      return a.log.includes('set k lost');
    },
  ],
  'accept-older-term': [
    'a follower stores an entry of a deposed leader',
    () => {
      const { script, a, b, c } = withLeader();
      const late = script.hold({ from: a, to: c, type: 'AppendEntries' });
      script.isolate(a);
      script.drop({ type: 'AppendEntries' });
      a.write('set k lost');
      script.elect(b);
      late.end();
      return c.log.includes('set k lost');
    },
  ],
  'stale-acknowledgement-counts': [
    'a write that two of five nodes have is acknowledged',
    () => {
      const { script, a, b, c, d, e } = withLeader({ voters: 5 });
      const late = script.hold({ from: b, type: 'AppendEntriesReply' });
      const cuts = [c, d, e].flatMap(node => [
        script.drop({ from: a, to: node }),
        script.drop({ from: node, to: a }),
      ]);
      appendAndForget(a);
      script.isolate(b);
      script.elect(c);
      for (const cut of cuts) cut.end();
      script.until(() => a.entries.at(-1)?.term === c.driver.term);
      script.elect(a);
      script.advance(HEARTBEAT_MS);
      for (const to of [d, e]) script.drop({ to, type: 'AppendEntries' });
      const write = a.write('set k new');
      late.end();
      return write.state === 'done';
    },
  ],
  'commit-old-term': [
    'a leader applies an entry that a later leader may replace',
    () => {
      const { script, a, b, c } = withLeader({ limits: { messageBytes: 1 } });
      script.isolate(c);
      const loss = script.drop({ type: 'AppendEntries' });
      a.write('set k old');
      a.restart();
      script.drop({ type: 'AppendEntries', where: () => b.log.includes('set k old') });
      loss.end();
      stand(a, b);
      script.until(() => b.log.includes('set k old'));
      return a.value('k') === 'old';
    },
  ],
  'reuse-read-context': [
    'a follower returns an old value',
    () => {
      const { script, a, b } = withLeader();
      const late = script.hold({ type: 'ReadIndexReply' });
      script.ended(b.read('get k'));
      script.drop({ to: b, type: 'AppendEntries' });
      acknowledge(script, a);
      const read = b.read('get k');
      late.end();
      return isStale(read);
    },
  ],
  'read-at-once-after-election': [
    'a new leader returns an old value',
    () => {
      const { script, a, b } = withLeader();
      script.advance(1100);
      script.drop({ from: a, to: b, where: () => b.log.includes('set k new') });
      acknowledge(script, a);
      script.drop({ type: 'AppendEntries' });
      script.elect(b);
      return isStale(b.read('get k'));
    },
  ],
  'late-echo-confirms-read': [
    'a deposed leader returns an old value',
    () => {
      const { script, a, b } = withLeader();
      const late = script.hold({ to: a, type: 'HeartbeatReply' });
      script.advance(HEARTBEAT_MS);
      script.isolate(a);
      script.elect(b);
      acknowledge(script, b);
      const read = a.read('get k');
      late.end();
      return isStale(read);
    },
  ],
  'write-overtakes-write': [
    'the second write of a connection takes effect without the first',
    () => {
      const { script, a, b } = withLeader();
      const loss = script.drop({ type: 'Propose' });
      script.ended(b.write('set first 1'));
      loss.end();
      const second = batchOf(['set second 1']);
      second.follow(b.driver.lastSequence ?? 0);
      script.ended(b.submit(second));
      return a.value('first') === null && a.value('second') !== null;
    },
  ],
  'dollar-without-catching-up': [
    'XREAD reads from a replica that lags',
    () => {
      const store = new ScriptedStore();
      store.isLagging = true;
      new StreamReaders(store).enter(requestOf('XREAD BLOCK 0 STREAMS s $'), store.answer);
      store.endCatchUp(false);
      return store.looks.length > 0;
    },
  ],
  'sync-error-ignored': [
    'a power cut loses an acknowledged write',
    () => {
      const { a } = withLeader({ voters: 1 });
      a.mayFail = true;
      a.disk.holdSyncs();
      const write = a.write('set k new');
      a.disk.releaseSyncs({ fails: true });
      a.restart();
      return write.state === 'done' && !a.log.includes('set k new');
    },
  ],
  'damage-ends-the-log': [
    'a node starts without its acknowledged writes',
    () => {
      const { script, a } = withLeader({ voters: 1 });
      a.write('set k damaged');
      times(3, () => acknowledge(script, a));
      a.crash();
      const segment = a.disk.list().find(name => segmentSequence(name) !== null) ?? '';
      a.disk.faulty.flipBit(segment, Buffer.from(readWholeFile(a.disk, segment)).indexOf('damaged'), 0);
      try {
        a.restart();
      } catch (error) {
        if (error instanceof StorageError) return false;
        throw error;
      }
      return !a.log.includes('set k new');
    },
  ],
  'answers-of-clocks-ignored': [
    'one wrong clock sets the time of the cluster',
    () => {
      const { script, a } = new Script();
      a.clockOffsetMs = 60_000;
      script.elect(a);
      acknowledge(script, a);
      return a.driver.unixMs > script.nowMs + 1000;
    },
  ],
  'expired-lock-granted': [
    'a client gets a lock that has expired',
    () => {
      const { script, a } = withLeader();
      const late = script.hold({ type: 'AppendEntriesReply' });
      const lock = a.write('set lock me nx px 500');
      script.advance(600);
      late.end();
      return lock.replies?.some(reply => !isErrorReply(reply)) === true;
    },
  ],
  'snapshots-ignore-work': [
    'a start would repeat all long scripts',
    () => {
      const { a } = withLeader({ voters: 1, limits: { snapshotSteps: 1_000_000 } });
      times(10, () => a.write(LONG_SCRIPT));
      return a.status.raft.snapshotIndex === 0;
    },
  ],
  'rewind-swaps-replies': [
    'the reply to PING overtakes the replies before it',
    () => {
      const segment = new Segment();
      const incr = commandNamed('incr');
      assert.ok(incr);
      times(3, () => segment.add(incr, ['n'], 1));
      segment.addLocal('PONG');
      segment.deferFrom(1);
      segment.rewind();
      return segment.locals[0]?.after !== 3;
    },
  ],
};

const DIRECTED = MUTANTS.filter(({ needsExactTiming }) => needsExactTiming);

test('exactly the mutants that need exact timing have a script or schedules', () => {
  assert.equal([...Object.keys(SCRIPTS), ...RARE_MUTANTS].sort(), DIRECTED.map(({ name }) => name).sort());
});

for (const [name, [harm, script]] of Object.entries(SCRIPTS)) {
  test(`only with ${name}, ${harm}`, async () => {
    const mutant = DIRECTED.find(each => each.name === name) ?? null;
    assert.equal([script(), await withMutant(mutant, script)], [false, true]);
  });
}

test.run();
