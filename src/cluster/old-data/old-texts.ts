/**
 * Reads the events in the traces of versions that reported no data.
 *
 * This is the only code that matches the texts of events. The patterns describe released versions, so they stay as they are when a text is
 * reworded.
 *
 * @module
 */

import type { CommandDetail, EventDetail, LoggedEvent } from '../../contract/status/event-detail.ts';

/** Returns the detail of an event. Null for an event of an older version whose text says nothing that a reader needs. */
export const detailOf = (event: Omit<LoggedEvent, 'node'>): EventDetail | null =>
  event.detail ?? detailInText(event);

const STATES = ['started', 'killed', 'paused', 'resumed', 'stopped', 'removed'] as const;

const nodesIn = (list = ''): readonly number[] => (list.match(/\d+/g) ?? []).map(Number);

type Reader = readonly [pattern: RegExp, read: (parts: readonly (string | undefined)[]) => EventDetail];

const EVENT_READERS: readonly Reader[] = [
  [
    /^campaigns in term (\d+)(, as the leader asked)?$/,
    ([term, asked]) => ({ code: 'campaign', term: Number(term), isTransfer: asked !== undefined }),
  ],
  [
    /^gets the vote of n(\d+) in term (\d+)$/,
    ([voter, term]) => ({ code: 'vote', voter: Number(voter), term: Number(term) }),
  ],
  [/^leads in term (\d+)$/, ([term]) => ({ code: 'leader', term: Number(term) })],
  [/^no longer leads \(term (\d+)\)$/, ([term]) => ({ code: 'step-down', term: Number(term) })],
  [
    /^voters ([\d ]*)(?:, before ([\d ]+))?(?:, learners ([\d ]+))?$/,
    ([voters, outgoing, learners]) => ({
      code: 'voters',
      voters: nodesIn(voters),
      outgoing: nodesIn(outgoing),
      learners: nodesIn(learners),
    }),
  ],
  [/^is no member any more$/, () => ({ code: 'left' })],
  [/^crashed(?:: (.*))?$/s, ([error = null]) => ({ code: 'crashed', error })],
  [
    /^lost (\S+) (\d+) → (\d+) \(([\w-]+)\)(?:, and (\d+) others? before it)?$/,
    ([message = '', from, to, reason = '', others = '0']) => ({
      code: 'message-lost',
      message,
      from: Number(from),
      to: Number(to),
      reason,
      others: Number(others),
    }),
  ],
];

const COMMAND = /^(tui|script|gateway|api): (try )?((\S*).*?)(?: — (.*))?$/s;

function detailInText({ kind, text }: Omit<LoggedEvent, 'node'>): EventDetail | null {
  const state = STATES.find(word => word === text);
  if (state !== undefined) return { code: state };
  for (const [pattern, read] of EVENT_READERS) {
    const parts = pattern.exec(text);
    if (parts !== null) return read(parts.slice(1));
  }
  return kind === 'command' || kind === 'kv' || kind === 'fault' ? commandInText(kind, text) : null;
}

function commandInText(kind: CommandDetail['kind'], text: string): CommandDetail | null {
  const [, source, attempt, line = '', action = '', failure = null] = COMMAND.exec(text) ?? [];
  if (source === undefined) return null;
  return { code: 'command', kind, source, action, line, isTry: attempt !== undefined, failure };
}

/** Returns the clocks that a `speed` command names. Versions up to 0.13.0 reported only its line. */
export function clocksOf({ action, clocks, line }: CommandDetail): string | null {
  if (clocks !== undefined) return clocks;
  return action === 'speed' ? (/ (real-clocks|all-clocks)$/.exec(line)?.[1] ?? null) : null;
}
