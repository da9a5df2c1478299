/**
 * The conditions on what clients have received.
 *
 * @module
 */
import { checkReply } from './check-reply.ts';
import type { ConditionRow } from './condition-row.ts';
import { withDoubt } from './observation.ts';
import { printReplyCondition, type ReplyCondition, readReplyCondition } from './reply-syntax.ts';

export const REPLIES: ConditionRow<ReplyCondition> = {
  kinds: ['reply', 'messages', 'variable'],
  forms: [
    'reply [of CLIENT] is [not] WORDS',
    'reply [of CLIENT] is [not] error [ERROR]',
    'reply [of CLIENT] contains WORDS',
    'reply [of CLIENT] lacks VALUE',
    'reply [of CLIENT] OPERATOR N',
    'messages of CLIENT are [not] WORDS',
    'messages of CLIENT contain WORDS',
    'messages of CLIENT lack VALUE',
  ],
  manual: {
    '`reply …`, `messages …`, `$NAME …`': 'See [Check a reply](#check-a-reply).',
  },
  reads: 'session',
  parse: readReplyCondition,
  print: printReplyCondition,
  check: (condition, context, caller) => withDoubt(checkReply(condition, context, caller.clients), caller),
  isOfAbsence(condition) {
    if (condition.kind === 'variable') return false;
    const { test } = condition;
    if (test.kind === 'state') return test.state === 'pending' && !test.negated;
    return (
      condition.kind === 'messages' && test.kind !== 'compare' && test.negated !== (test.items.length === 0)
    );
  },
};
