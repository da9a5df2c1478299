/** @module Executes a command for a caller that cannot pause, such as a script. */
import type { Reply } from '../replies/reply.ts';
import type { Command, Context } from './command.ts';
import { isSteps } from './steps.ts';

/** Keeps the node alive wherever the command would pause. */
export function executeAlive(context: Context, command: Command, args: readonly string[]): Reply {
  const begun = (command.begin ?? command.execute)(context, args);
  if (!isSteps(begun)) return begun;
  for (;;) {
    const { done, value } = begun.next();
    if (done === true) return value;
    context.keepAlive();
  }
}
