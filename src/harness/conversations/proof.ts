/**
 * Reduces a conversation to the few turns that prove a finding, and formats them.
 *
 * @module
 */
import { READS } from './model/commands.js';
import { Referee } from './model/referee.js';
import { type Reply, replyText } from './model/replies.js';
import type { Finding, Rules } from './model/world.js';
import { type Command, isSubscription, type TalkEvent } from './turns.js';

type Event = TalkEvent<Reply>;
/** A turn with the events that follow it. */
type Group = readonly Event[];

/** The model can do without the command that a store has got wrong, such as the INCR that has lost a TTL. So a proof keeps the last writes. */
const KEPT_WRITES = 2;

const commandsOf = (event: Event | undefined): readonly Command[] => {
  if (event?.kind === 'wait') return [event.command];
  return event?.kind === 'send' ? event.commands : [];
};

/** @param events the last one shows the finding */
export function shortProof(events: readonly Event[], finding: Finding, rules: Rules): readonly Event[] {
  const stillProves = (groups: readonly Group[]): boolean => {
    const referee = new Referee(rules);
    const all = groups.flat();
    for (const event of all) referee.take(event);
    const { rule, expected, actual } = referee.suspicion ?? {};
    return (
      referee.taken === all.length &&
      rule === finding.rule &&
      expected === finding.expected &&
      actual === finding.actual
    );
  };
  const starts = [...events.keys()].filter(
    at => at === 0 || /^(send|wait|leave|lapse)$/.test(events[at]?.kind ?? ''),
  );
  let groups: readonly Group[] = starts.map((start, at) => events.slice(start, starts[at + 1]));
  const matters = (command: Command): boolean =>
    !READS.has(command[0] ?? '') && command.some(word => finding.names.includes(word));
  const writes = groups.slice(0, -1).filter(([turn]) => commandsOf(turn).some(matters));
  const kept = [...writes.slice(-KEPT_WRITES), groups.at(-1)];
  const spare = (): readonly Group[] => groups.filter(group => !kept.includes(group));
  const tryWithout = (removed: readonly Group[]): boolean => {
    const rest = groups.filter(group => !removed.includes(group));
    if (!stillProves(rest)) return false;
    groups = rest;
    return true;
  };
  // An early write and its later removal can only go together.
  for (let count = spare().length; count > 1 && !tryWithout(spare().slice(0, count)); count--);
  for (const group of spare().toReversed()) tryWithout([group]);
  groups = groups.flatMap(group => group.map(event => [event]));
  const sequels = groups.slice(0, -1).filter(([event]) => /^(push|wake|in-line)$/.test(event?.kind ?? ''));
  for (const group of sequels) tryWithout([group]);
  return groups.flat();
}

const wordText = (word: string): string => (/^[!-~]+$/.test(word) ? word : JSON.stringify(word));
const commandText = (command: Command): string => command.map(wordText).join(' ');

function deedOf(event: Event): string {
  switch (event.kind) {
    case 'send': {
      const { commands, replies } = event;
      if (commands.some(isSubscription))
        return `sent ${commands.map(commandText).join('')} → ${replies.map(replyText).join(', ')}`;
      const textOf = (command: Command, at: number): string =>
        replies[at] === 'QUEUED' || (command[0] === 'MULTI' && replies[at] === 'OK')
          ? commandText(command)
          : `${commandText(command)} → ${replyText(replies[at])}`;
      return `sent ${commands.map(textOf).join('; ')}`;
    }
    case 'wait':
      return `sent ${commandText(event.command)}`;
    case 'wake':
    case 'push':
      return `got ${replyText(event.reply)}`;
    case 'blocked':
      return 'was blocked';
    case 'in-line':
      return 'had its place in line';
    case 'leave':
      return 'disconnected';
    case 'gone':
      return 'was no longer in CLIENT LIST';
    default:
      return 'was still connected, and its node had executed later writes';
  }
}

export function proofText(proof: readonly Event[], { rule, expected, actual }: Finding): string {
  const lines = proof.map(event => {
    const time = `${(event.callNs / 1e6).toFixed(3)} ms`;
    if (event.kind === 'lapse') return `  at ${time}, a later key with the same TTL had expired`;
    return `  at ${time}, client ${event.client} at node ${event.node} ${deedOf(event)}`;
  });
  return [rule, ...lines, `  expected: ${expected}`, `  actual:   ${actual}`].join('\n');
}
