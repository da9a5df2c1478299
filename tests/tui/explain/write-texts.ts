/** The texts of the fates of a write. `tests/tui/write-fates.test.ts` checks the fates themselves on real nodes. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Doubt, WriteFate } from '../../../src/cluster/common/actions/write-fate.ts';
import { explainEvent } from '../../../tui/explain/explain-event.ts';
import { shortFate } from '../../../tui/explain/explain-write.ts';
import type { EventLine } from '../../../tui/state/event-lines.ts';
import { statusOf } from '../fixtures.ts';
import { has, said, say, withNode } from './said.ts';

const OLD = { index: 7, term: 1 };
const LINE: EventLine = {
  id: 1,
  atMs: 0,
  kind: 'you',
  node: null,
  text: 'set a 1',
  isWrite: true,
  outcome: 'unknown',
  answer: 'no answer',
};

function told(change: Partial<WriteFate> & Pick<WriteFate, 'outcome'>, status = statusOf()): string {
  const fate = { id: '1', origin: 0, copies: [{ entry: OLD, storedBy: [0] }], silent: [], ...change };
  said.add(shortFate(fate));
  return `${shortFate(fate)}\n${say(explainEvent({ ...LINE, fate }, status))}`;
}

const unknown = (doubt: Doubt): WriteFate['outcome'] => ({ kind: 'unknown', doubt });

test('a decided write names the entry that decides it', () => {
  const entry = { index: 9, term: 2 };
  has(
    told({ outcome: { kind: 'committed', entry } }),
    'Committed as entry 9 of term 2',
    'was entry 7 of term 1',
  );
  has(told({ outcome: { kind: 'replaced', by: { index: 7, term: 2 } } }), 'Replaced by entry 7 of term 2');
  const gone = [{ entry: OLD, storedBy: [] }];
  has(told({ outcome: { kind: 'replaced', by: null }, copies: gone }), 'a later term', 'No log has that');
});

test('an unknown write names its logs and the reason', () => {
  const full = withNode(statusOf(), 1, { diskFault: 'full' });
  has(told({ outcome: unknown('uncommitted'), silent: [0, 4] }, full), 'it is on 1', 'keeps n1', 'from n4');
  const copies = [{ entry: OLD, storedBy: [0, 1, 2] }];
  has(told({ outcome: unknown('uncommitted'), copies }), 'in the logs of n0, n1, n2', 'A majority has');
  has(told({ outcome: unknown('in-no-log'), copies: [] }), 'unknown: in no log', 'a late message');
  has(told({ outcome: unknown('origin-silent'), copies: [], silent: [0] }), 'seen in no log', 'n0 does not');
  has(told({ outcome: unknown('resending') }), 'n0 still has the write');
  has(told({ outcome: unknown('in-flight') }), 'link from n0');
  has(told({ outcome: unknown('unconfirmed') }), 'No leader with a majority');
});

test('a write whose trace is lost names no logs', () => {
  for (const doubt of ['deferred', 'forgotten', 'untracked'] as const) {
    const text = told({ outcome: unknown(doubt) });
    has(text, 'Still unknown');
    assert.not.match(text, 'log of n0');
  }
});

test('a write without a fate says whether it can still take effect', () => {
  const text = (outcome: EventLine['outcome']): string => say(explainEvent({ ...LINE, outcome }, statusOf()));
  has(text(null), 'waits for its reply');
  has(text('failed'), 'cannot take effect later');
  has(text('unknown'), 'may or may not take effect');
});
