/**
 * Runs commands that name files with the files of this machine, where the user types the command.
 *
 * @module
 */

import { loadMatrix } from '../../src/base/config/load-config.js';
import { messageOf } from '../../src/base/text/errors.js';
import { fromHome } from '../../src/base/text/home-path.js';
import { outputFile, writeOutputFile } from '../../src/base/text/output-file.js';
import { addSecretOfLogin, addSecretsIn } from '../../src/base/text/secrets.js';
import { withFiles } from '../../src/cluster/chaos/local-files.js';
import type { ClusterHandle, CommandResult, Sender } from '../../src/cluster/control/handle.js';
import { inCommandLanguage } from '../state/prompt/redis-lines.js';
import { mistakeIn } from './mistakes.js';

export type Execute = (line: string) => Promise<CommandResult>;

/** Runs lines and Redis commands on a cluster. `upload FILE` and `record FILE` use the files of this machine. The returned function never rejects. */
export function executeWithFiles(handle: ClusterHandle, sender: Sender): Execute {
  const execute = withFiles(line => handle.execute(line, sender), {
    readMatrix: path => loadMatrix(path),
    writeText: (path, text) => writeOutputFile(fromHome(path), text),
    checkRecording: path => void outputFile(fromHome(path), 'recording'),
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
