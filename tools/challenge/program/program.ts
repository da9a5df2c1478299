/**
 * The program that every node runs, as the user typed it: a file, or a command with arguments.
 *
 * Nodes run in other directories, so file names in the command are converted to absolute paths. Code that a shell script or an option such
 * as `python3 -m` names by a relative path is listed in `code`.
 *
 * @module
 */
import { statSync } from 'node:fs';
import { extname, isAbsolute, resolve } from 'node:path';
import { inSearchPath, isFile } from '../../../src/base/system/search-path.ts';
import { OwnNodeError } from '../own-node-error.ts';
import { runnerOf, startOf } from './interpreter.ts';
import { codeNamedIn, scriptText } from './program-files.ts';
import { WRAPPER, WRAPPER_PREFIX } from './without-network.ts';

export interface Program {
  /** The command as typed, for display. */
  readonly text: string;
  readonly file: string;
  readonly args: readonly string[];
  /** Whether the file does not name its interpreter, so that a shell runs it. */
  readonly isForShell: boolean;
  /** Directory in which the command was typed. */
  readonly directory: string;
  /** Code that the program looks for by these paths, relative to that directory. */
  readonly code: readonly string[];
  /** For a Go program that was built here: the real path of each of the user's files, by the path in stack traces. */
  readonly goSources?: Readonly<Record<string, string>>;
}

/** Extensions of languages that need a compiler. */
const SOURCES: ReadonlySet<string> = new Set([
  '.c',
  '.cc',
  '.cpp',
  '.cs',
  '.go',
  '.hs',
  '.kt',
  '.rs',
  '.ts',
  '.zig',
]);

/** @throws OwnNodeError `bad-program` */
export function findProgram(text: string, directory: string, searchPath = process.env.PATH ?? ''): Program {
  const typed = text.trim();
  if (typed.startsWith(WRAPPER_PREFIX)) {
    const inner = findProgram(typed.slice(WRAPPER_PREFIX.length), directory, searchPath);
    return { ...withoutNetwork(inner, searchPath), text: typed };
  }
  const words = isFile(resolve(directory, typed)) ? [typed] : wordsOf(typed);
  const [name, ...args] = words;
  if (name === undefined)
    throw new OwnNodeError('bad-program', 'expected a program for --node, found nothing');
  // One word means the file in the current folder, as in Maelstrom. In `node main.js`, a file called `node` is not meant.
  const file = locate(
    args.length === 0 && isFile(resolve(directory, name)) ? resolve(directory, name) : name,
    directory,
    searchPath,
  );
  const full = args.map(word => inFull(word, directory));
  // A word that is a path already needs no link.
  const other = args.filter((word, at) => word === full[at]);
  const scripts = [file, ...full].filter(path => isAbsolute(path) && isFile(path)).map(shellScriptIn);
  const code = codeNamedIn([...other, ...scripts].join('\n'), directory);
  const start = startOf(file, searchPath);
  if (start === null) throw new OwnNodeError('bad-program', `${name} cannot be executed: ${cureOf(name)}`);
  const [first = file, ...before] = start.words;
  return {
    text: typed,
    directory,
    code,
    file: first,
    args: [...before, ...full],
    isForShell: start.isForShell,
  };
}

/** Returns the program as it runs without network access. */
export function withoutNetwork(program: Program, searchPath = process.env.PATH ?? ''): Program {
  const [command, ...options] = WRAPPER;
  const file = locate(command, program.directory, searchPath);
  return { ...program, file, args: [...options, program.file, ...program.args] };
}

/** Returns the text of a shell script, or an empty string for any other file. */
function shellScriptIn(path: string): string {
  const text = scriptText(path);
  const [line = ''] = text.split('\n', 1);
  return /^#!.*\b(?:ba|da|k|z)?sh\b/.test(line) || extname(path) === '.sh' ? text : '';
}

const cureOf = (name: string): string =>
  SOURCES.has(extname(name).toLowerCase())
    ? 'it is source code: compile it and name the resulting program'
    : `chmod +x it, or name its interpreter, as in --node '${runnerOf(name)} ${name}'`;

function locate(name: string, directory: string, searchPath: string): string {
  const here = resolve(directory, name);
  const inPath = name.includes('/') ? undefined : inSearchPath(name, searchPath);
  if (inPath !== undefined) return inPath;
  if (isFile(here)) return here;
  const found = statSync(here, { throwIfNoEntry: false })?.isDirectory()
    ? 'a directory without a Raft of MIT’s course'
    : 'no such file';
  throw new OwnNodeError('bad-program', `expected a program for the nodes, found ${name}: ${found}`);
}

/** Converts relative paths to absolute ones. A word that begins with `./` is always a path, even if the file does not exist. */
const inFull = (word: string, directory: string): string => {
  const file = resolve(directory, word);
  return /^\.\.?\//.test(word) || isFile(file) ? file : word;
};

/** Splits text into words with the quoting rules of a shell. Other shell syntax is not supported. */
function wordsOf(text: string): readonly string[] {
  const words: string[] = [];
  for (const match of text.matchAll(/(?:[^\s'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")+/gs)) {
    words.push(
      match[0].replace(/'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/gs, (_, single, double, escaped) =>
        String(single ?? escaped ?? String(double).replace(/\\(["\\$`])/g, '$1')),
      ),
    );
  }
  return words;
}
