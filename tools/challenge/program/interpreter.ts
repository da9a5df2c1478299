/**
 * Decides how a program file is started. Scripts arrive without the permission to execute, without `#!`, or as Windows saves them.
 *
 * @module
 */
import { basename, extname, isAbsolute } from 'node:path';
import { inSearchPath, isExecutable, isFile } from '../../../src/base/system/search-path.ts';
import { firstText, scriptText } from './program-files.ts';

/** Interpreter by file extension. */
const RUNNERS: Readonly<Record<string, string>> = {
  '.cjs': 'node',
  '.jar': 'java -jar',
  '.java': 'java',
  '.js': 'node',
  '.lua': 'lua',
  '.mjs': 'node',
  '.php': 'php',
  '.pl': 'perl',
  '.py': 'python3',
  '.rb': 'ruby',
  '.sh': 'sh',
};
/** Linux reads at most this much of the first line. */
const READ_BYTES = 256;
const BYTE_ORDER_MARK = /^\xef\xbb\xbf/;
const SHELL = /^(?:ba|da|k|z)?sh$/;
const PYTHON = /^(?:import \w+(?:, *\w+)*|from [\w.]+ import .*)\r?$/m;

/** Returns the interpreter of a file. Python if the name does not show it. */
export const runnerOf = (file: string): string => RUNNERS[extname(file).toLowerCase()] ?? 'python3';

/** Returns the interpreter and its options that a file's first line names, or else those that its name or text suggests. */
export function interpretersOf(file: string): readonly (readonly string[])[] {
  const [line = ''] = firstText(file, READ_BYTES).replace(BYTE_ORDER_MARK, '').split('\n', 1);
  const words = line.startsWith('#!') ? line.slice(2).trim().split(/\s+/) : [];
  const named = basename(words[0] ?? '') === 'env' ? words.slice(1).filter(word => word !== '-S') : words;
  const extension = extname(file).toLowerCase();
  const isPython = extension === '' && words.length === 0 && PYTHON.test(scriptText(file));
  const usual = RUNNERS[isPython ? '.py' : extension]?.split(' ') ?? [];
  return [named, usual].filter(one => one.length > 0);
}

export interface ProgramStart {
  readonly words: readonly string[];
  /** Whether the file is text of an unknown language, so that a shell runs it. */
  readonly isForShell: boolean;
}

/** Returns null if the file cannot be started. */
export function startOf(file: string, searchPath: string): ProgramStart | null {
  const start = firstText(file, READ_BYTES);
  const interpreters = interpretersOf(file);
  const find = (name = ''): string | undefined =>
    isAbsolute(name) ? [name].filter(isFile).find(isExecutable) : inSearchPath(name, searchPath);
  const isSound = /^#![^\r\n]*(?:\n|$)/.test(start) && find(interpreters[0]?.[0]) !== undefined;
  if (isSound && isExecutable(file)) return { words: [file], isForShell: false };
  for (const [name = '', ...options] of interpreters) {
    // The first line may name a folder on the author's machine.
    const found = find(name) ?? find(basename(name));
    if (found === undefined) continue;
    const text = SHELL.test(basename(found)) ? scriptText(file) : '';
    const cleaned = text.replace(BYTE_ORDER_MARK, '').replaceAll('\r\n', '\n');
    // Other interpreters accept the line ends of Windows. A shell takes them for part of a word.
    const script = cleaned === text ? [] : ['-c', Buffer.from(cleaned, 'latin1').toString()];
    return { words: [found, ...options, ...script, file], isForShell: false };
  }
  if (!isExecutable(file)) return null;
  return { words: [file], isForShell: start !== '' && !start.startsWith('#!') && !start.includes('\0') };
}
