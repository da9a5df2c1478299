/**
 * EXEC is not a gateway command but a record in the log. The gateway creates the record when it splits a pipeline into segments.
 *
 * @module
 */
import type { CommandDescription } from '../gateway-command.ts';

export const EXEC: CommandDescription = {
  name: 'exec',
  arity: 1,
  group: 'transactions',
  summary: 'Executes the queued commands, unless a watched key has changed',
};
