/**
 * Adapts the command language for the prompt.
 *
 * @module
 */
import { commandHelp, complete, hint } from '../../src/cluster/chaos/language/complete.ts';
import { WORKLOAD_NAMES } from '../../src/harness/workloads/node-workload-names.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import { inCommandLanguage, redisNames, withoutColon } from '../state/prompt/redis-lines.ts';
import { withLocalCommands } from './local-commands.ts';
import { mistakeIn } from './mistakes.ts';

export const CHAOS_LANGUAGE: CommandLanguage = withLocalCommands({
  complete: (line, cursor, nodes, messages) => {
    const bare = withoutColon(line);
    const shift = line.length - bare.length;
    const { start, words } = complete(bare, Math.max(0, cursor - shift), {
      nodes,
      ...(messages === undefined ? {} : { messages, workloads: WORKLOAD_NAMES }),
    });
    const isName = start === 0 && words.length === 0;
    return {
      start: start + shift,
      words: isName ? redisNames(bare.slice(0, Math.max(0, cursor - shift))) : words,
    };
  },
  hint: (line, nodes, messages) => {
    const bare = withoutColon(line);
    if (inCommandLanguage(bare) !== bare)
      return /\s/.test(bare) ? { usage: 'Redis command', summary: '', isError: false } : null;
    const context = { nodes, anyMessage: messages !== undefined };
    const found = hint(bare, context);
    return found?.isError === true
      ? { ...found, usage: mistakeIn(bare, context)?.message ?? found.usage }
      : found;
  },
  commands: commandHelp(),
});
