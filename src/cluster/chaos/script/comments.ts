/**
 * Extracts the comments of a script. A comment explains the command on its line, or the command below.
 *
 * @module
 */
import { wordsOf } from '../language/parse.ts';

export interface ScriptComments {
  /** The comment at the top of the file. */
  readonly head: string;
  /** The comments by line number of their command, starting at 1. */
  readonly byLine: ReadonlyMap<number, string>;
  /** The lines whose comment stands only beside their command. Such a comment holds for that command alone. */
  readonly remarks: ReadonlySet<number>;
  /** The comment below the last command. */
  readonly end: string;
}

/** @throws CommandSyntaxError if the text cannot be split into words */
export function commentsOf(text: string): ScriptComments {
  const byLine = new Map<number, string>();
  const remarks = new Set<number>();
  let head: string | null = null;
  let above: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const words = wordsOf(line);
    const end = words.at(-1)?.end ?? 0;
    const written = /^\s*#+\s*(.*?)\s*$/.exec(line.slice(end))?.[1] ?? '';
    // raftkv itself reads these comments. They explain no command.
    const comment = /^(needs|checksum): /.test(written) ? '' : written;
    if (end === 0 && comment !== '') {
      above.push(comment);
      continue;
    }
    // The first comment block describes the whole script.
    if (head === null) {
      head = above.join(' ');
      above = [];
    }
    if (end === 0) continue;
    // `repeat` is no command, so its comment explains the first command of the loop.
    if (words[0]?.text.toLowerCase() === 'repeat') {
      above.push(comment);
      continue;
    }
    const beside = [...above, comment].filter(part => part !== '').join(' ');
    if (beside !== '') byLine.set(index + 1, beside);
    if (beside !== '' && beside === comment) remarks.add(index + 1);
    above = [];
  }
  return {
    head: head ?? above.join(' '),
    byLine,
    remarks,
    end: head === null ? '' : above.join(' '),
  };
}
