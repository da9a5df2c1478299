/**
 * Runs commands that name files with the files of this machine, where the user types the command.
 *
 * @module
 */

import { loadMatrix } from '../../src/base/config/load-config.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { fromHome } from '../../src/base/text/home-path.ts';
import { addSecretOfLogin, addSecretsIn } from '../../src/base/text/secrets.ts';
import { withFiles } from '../../src/cluster/chaos/local-files.ts';
import { recordedFiles } from '../../src/cluster/chaos/recorded-files.ts';
import type { ClusterHandle, CommandResult, Sender } from '../../src/cluster/control/handle.ts';
import { inCommandLanguage } from '../state/prompt/redis-lines.ts';
import { mistakeIn } from './mistakes.ts';

export type Execute = (line: string) => Promise<CommandResult>;

/** Runs lines and Redis commands on a cluster. `upload`, `record` and `export` use the files of this machine. The returned function never rejects. */
export function executeWithFiles(handle: ClusterHandle, sender: Sender): Execute {
  const execute = withFiles(line => handle.execute(line, sender), {
    readMatrix: path => loadMatrix(path),
    ...recordedFiles(fromHome),
  });
  return async typed => {
    addSecretsIn(typed.trim());
    addSecretOfLogin(typed);
    try {
      const result = await execute(inCommandLanguage(typed));
      if (result.kind !== 'invalid') return result;
      const { nodes, program } = await handle.status();
      const reason = mistakeIn(typed, { nodes: nodes.length, anyMessage: program !== undefined })?.message;
      return reason === undefined
        ? result
        : { kind: 'invalid', text: `Invalid operation: ${reason}`, reason };
    } catch (error) {
      const text = messageOf(error);
      return { kind: 'failed', text, code: 'internal' };
    }
  };
}
