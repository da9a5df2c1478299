/**
 * The error for files that cannot be read or written, or that are not text.
 *
 * @module
 */

export type TextErrorCode = 'file-unreadable' | 'file-unwritable' | 'no-text' | 'too-large';

/** `line` starts at 1; 0 means the file as a whole. */
export class TextError extends Error {
  override readonly name = 'TextError';
  readonly code: TextErrorCode;
  readonly file: string;
  readonly line: number;
  /** The message without the position. */
  readonly problem: string;

  constructor(code: TextErrorCode, file: string, problem: string, line = 0) {
    const place = line === 0 ? file : `${file}:${line}`;
    super(`${place}: ${problem}`);
    this.code = code;
    this.file = file;
    this.line = line;
    this.problem = problem;
  }
}
