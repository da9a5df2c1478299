/**
 * Words a committed write, whichever client has sent it.
 *
 * @module
 */
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import { type CommittedWrite, NIL_TEXT } from './write-fate.ts';

export const entryText = ({ index, term }: EntryPosition): string => `entry ${index} of term ${term}`;

function resultText({ result }: CommittedWrite): string {
  if (result === undefined) return 'Its result is unknown: the command may have failed, or changed nothing.';
  if (result.isError) return `The command has failed, with the result ${result.text}.`;
  const hint = ' With that result, a cas or an EXEC has changed nothing.';
  return `Its result is ${result.text}.${result.text === NIL_TEXT ? hint : ''}`;
}

export const commitText = (write: CommittedWrite): string =>
  `Committed as ${entryText(write.entry)}. ${resultText(write)}`;
