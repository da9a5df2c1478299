/**
 * The commands that need local files. `upload FILE` becomes an inline matrix, and the script from `record stop` or `export` is written to a file.
 *
 * @module
 */

import { sizeProblem } from '../../base/config/matrix-file.ts';
import { noteBug } from '../../base/text/bug-log.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { CommandResult } from '../control/handle.ts';
import type { ParseContext } from './language/argument-reader.ts';
import type { Action } from './language/command-table.ts';
import { parse } from './language/parse.ts';
import { print } from './language/print.ts';
import { type Recording, writtenText } from './language/session-recording.ts';
import { CommandSyntaxError } from './language/syntax-error.ts';
import { DRAFT_REQUEST } from './owner-requests.ts';

export interface LocalFiles {
  /** Reads and checks a matrix file. @throws an error that names the problem and its position */
  readonly readMatrix: (path: string) => readonly (readonly number[])[];
  /** @throws an error if the file cannot be written, or is there already */
  readonly checkNew: (path: string) => void;
  /** Writes a script that only its owner can read, and replaces no file. Returns the name that it has got. */
  readonly writeNew: (path: string, text: string) => string;
  /** Like `writeNew`, for a text that `replace` follows. Returns null for a pipe or a device, which would get both texts. */
  readonly writeDraft: (path: string, text: string) => string | null;
  readonly replace: (name: string, text: string) => void;
}

export type Execute = (line: string) => Promise<CommandResult>;

/** Adds file access to `execute`. If a file cannot be read or written, the command fails. */
export const withFiles =
  (execute: Execute, files: LocalFiles): Execute =>
  async line => {
    const action = parseQuietly(line);
    const inner = action?.kind === 'try' ? action.action : action;
    if (action === null || inner === null) return execute(line);
    if (inner.kind === 'record-stop') {
      const draft = await saveDraft(execute, ({ path, script }) => files.writeDraft(path, script));
      return saved(await execute(line), files, { draft });
    }
    if (inner.kind !== 'upload' && inner.kind !== 'record' && inner.kind !== 'export') return execute(line);
    try {
      if (inner.kind !== 'upload') {
        files.checkNew(inner.path);
        return saved(await execute(line), files, { path: inner.path });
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

/** The file that holds the unchecked script of a recording. */
export interface SavedDraft {
  /** The path of the recording. */
  readonly path: string;
  readonly name: string;
}

/**
 * Saves the running recording before `record stop`. That command simulates for up to two minutes, and the user may end the program meanwhile.
 *
 * @param write returns the name of the file, or null if it has written none
 */
export async function saveDraft(
  execute: Execute,
  write: (recording: Recording) => string | null,
): Promise<SavedDraft | null> {
  const result = await execute(DRAFT_REQUEST);
  if (result.kind !== 'done' || result.data === undefined) return null;
  const recording = result.data as Recording;
  try {
    const name = write(recording);
    return name === null ? null : { path: recording.path, name };
  } catch (error) {
    // The recording must still stop. The write of the checked script then reports the problem.
    noteBug(error);
    return null;
  }
}

/** `path` replaces the path in the reply, which a remote cluster has chosen. */
function saved(
  result: CommandResult,
  files: LocalFiles,
  { path, draft }: { readonly path?: string; readonly draft?: SavedDraft | null },
): CommandResult {
  if (result.kind !== 'done' || result.data === undefined) return result;
  const recording = result.data as Recording;
  try {
    const hasDraft = draft?.path === recording.path;
    if (hasDraft) files.replace(draft.name, recording.script);
    const name = hasDraft ? draft.name : files.writeNew(path ?? recording.path, recording.script);
    return { ...result, text: writtenText(recording, name) };
  } catch (error) {
    return failed(error);
  }
}

export const failed = (error: unknown): CommandResult => {
  const code = codeOf(error) ?? 'file';
  return { kind: 'failed', text: messageOf(error), code };
};
