/**
 * The commands that need local files. `upload FILE` becomes an inline matrix, and the script from `record stop` or `export` is written to a file.
 *
 * @module
 */

import { sizeProblem } from '../../base/config/matrix-file.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { CommandResult } from '../control/handle.ts';
import type { ParseContext } from './language/argument-reader.ts';
import type { Action } from './language/command-table.ts';
import { parse } from './language/parse.ts';
import { print } from './language/print.ts';
import { type Recording, writtenText } from './language/recording.ts';
import { CommandSyntaxError } from './language/syntax-error.ts';

export interface LocalFiles {
  /** Reads and checks a matrix file. @throws an error that names the problem and its position */
  readonly readMatrix: (path: string) => readonly (readonly number[])[];
  /** @throws an error if the file cannot be written, or is there already */
  readonly checkNew: (path: string) => void;
  /** Writes a script that only its owner can read, and replaces no file. Returns the name that it has got. */
  readonly writeNew: (path: string, text: string) => string;
}

export type Execute = (line: string) => Promise<CommandResult>;

/** Adds file access to `execute`. If a file cannot be read or written, the command fails. */
export const withFiles =
  (execute: Execute, files: LocalFiles): Execute =>
  async line => {
    const action = parseQuietly(line);
    const inner = action?.kind === 'try' ? action.action : action;
    if (action === null || inner === null) return execute(line);
    if (inner.kind === 'record-stop') return saved(await execute(line), files);
    if (inner.kind !== 'upload' && inner.kind !== 'record' && inner.kind !== 'export') return execute(line);
    try {
      if (inner.kind !== 'upload') {
        files.checkNew(inner.path);
        return saved(await execute(line), files, inner.path);
      }
      const matrix: Action = { kind: 'matrix', rows: files.readMatrix(inner.path) };
      const result = await execute(print(action.kind === 'try' ? { kind: 'try', action: matrix } : matrix));
      // Only the size can be wrong, and a column of the inline matrix would mean nothing to the user.
      const current = result.kind === 'invalid' ? await execute('matrix') : null;
      if (current?.kind !== 'done' || !Array.isArray(current.data)) return result;
      throw new ControlError(
        'bad-matrix',
        `${inner.path}: ${sizeProblem(matrix.rows.length, current.data.length)}`,
      );
    } catch (error) {
      return action.kind === 'try'
        ? { kind: 'done', text: messageOf(error), hasFailed: true }
        : failed(error);
    }
  };

/** Returns null for a line with a syntax error. The caller passes such a line to `execute`, which reports the error. */
export const parseQuietly = (line: string, context: ParseContext = {}): Action | null => {
  try {
    return parse(line, context);
  } catch (error) {
    if (error instanceof CommandSyntaxError) return null;
    throw error;
  }
};

/** @param path replaces the path in the reply, which a remote cluster has chosen */
function saved(result: CommandResult, files: LocalFiles, path?: string): CommandResult {
  if (result.kind !== 'done' || result.data === undefined) return result;
  const recording = result.data as Recording;
  try {
    const name = files.writeNew(path ?? recording.path, recording.script);
    return { ...result, text: writtenText(recording, name) };
  } catch (error) {
    return failed(error);
  }
}

export const failed = (error: unknown): CommandResult => {
  const code = codeOf(error) ?? 'file';
  return { kind: 'failed', text: messageOf(error), code };
};
