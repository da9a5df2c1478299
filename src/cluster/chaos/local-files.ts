/**
 * The commands that need local files. `upload FILE` becomes an inline matrix, and the script from `record stop` is written to a file.
 *
 * @module
 */

import { sizeProblem } from '../../base/config/matrix-file.ts';
import { count } from '../../base/text/count.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { CommandResult } from '../control/handle.ts';
import type { ParseContext } from './language/argument-reader.ts';
import type { Action } from './language/command-table.ts';
import type { Recording } from './language/execution/execution-context.ts';
import { parse } from './language/parse.ts';
import { print } from './language/print.ts';
import { CommandSyntaxError } from './language/syntax-error.ts';

export interface LocalFiles {
  /** Reads and checks a matrix file. @throws an error that names the problem and its position */
  readonly readMatrix: (path: string) => readonly (readonly number[])[];
  readonly writeText: (path: string, text: string) => void;
  /** Called before a recording begins. @throws an error if the file cannot be written, or if other data would be lost */
  readonly checkRecording: (path: string) => void;
}

export type Execute = (line: string) => Promise<CommandResult>;

/** Adds file access to `execute`. If a file cannot be read or written, the command fails. */
export const withFiles =
  (execute: Execute, files: LocalFiles): Execute =>
  async line => {
    const action = parseQuietly(line);
    const inner = action?.kind === 'try' ? action.action : action;
    if (action === null || inner === null) return execute(line);
    if (inner.kind === 'record-stop') return writeRecording(await execute(line), files);
    if (inner.kind !== 'upload' && inner.kind !== 'record') return execute(line);
    try {
      if (inner.kind === 'record') {
        files.checkRecording(inner.path);
        return await execute(line);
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

const writeRecording = (result: CommandResult, files: LocalFiles): CommandResult => {
  if (result.kind !== 'done' || result.data === undefined) return result;
  const { path, script, lines } = result.data as Recording;
  try {
    files.writeText(path, script);
    return { ...result, text: `${count(lines, 'line')} written to ${path}` };
  } catch (error) {
    return failed(error);
  }
};

export const failed = (error: unknown): CommandResult => {
  const code = codeOf(error) ?? 'file';
  return { kind: 'failed', text: messageOf(error), code };
};
