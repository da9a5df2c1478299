/**
 * The checks of the probes that only version 0.8.0 plays. Its saved histories contain their calls.
 *
 * @module
 */
import type { Operation } from '../../history/history.ts';
import { endNs, listOf, type Scene } from '../scene.ts';

const ROUNDS = 2;
/** A store takes no element back from a client that it serves within this time. */
const PROMPT_NS = 500e6;

const elementOf = ({ output }: Operation): string | undefined => listOf(output)[1];

/** One transaction has filled both keys of a client, which must take the first. */
const checkPriority: Scene['check'] = (calls, findings) => {
  const [element] = calls.answered('pop').map(elementOf);
  if (element === 'high') findings.count('blocked-order');
  if (element === 'low')
    findings.accuse(
      'blocked-order',
      'A pop took from its second key, although the first had an element.',
      calls.all,
    );
};

/** Two clients have blocked one after the other, and one push has brought an element for each. Only a wrong order in both rounds is certain. */
const checkLine: Scene['check'] = (calls, findings) => {
  let prompt = 0;
  let wrong = 0;
  for (const [round, push] of calls.answered('push').entries()) {
    const pops = calls.sent('pop').slice(2 * round, 2 * round + 2);
    const [first, second] = pops.map(elementOf);
    const length = calls.sent('llen')[round];
    if (first === undefined || second === undefined) continue;
    if (first === second)
      findings.accuse('blocked-delivery', 'Two clients got the same element.', [push, ...pops]);
    else findings.count('blocked-delivery');
    const isPrompt = pops.every(pop => endNs(pop) - push.callNs < PROMPT_NS);
    if (push.value === undefined || length?.ok !== true || !isPrompt) continue;
    prompt++;
    if (first !== 'first' || length.output !== 0) wrong++;
  }
  if (wrong === ROUNDS)
    findings.accuse(
      'blocked-order',
      'A push did not serve the waiting clients at once and in their order.',
      calls.all,
    );
  else if (prompt === ROUNDS) findings.count('blocked-order');
};

export const RETIRED_CHECKS: ReadonlyMap<string, Scene['check']> = new Map([
  ['priority', checkPriority],
  ['line', checkLine],
]);
