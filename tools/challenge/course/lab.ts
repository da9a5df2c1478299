/**
 * Finds the Raft in a folder of MIT's course 6.5840 (formerly 6.824), and tells how far the lab is done.
 *
 * @module
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { codeOf, declarationsOf, declares, importsOf, raftMethodIn, receiverOf } from './go-source.ts';

export interface GoFile {
  readonly path: string;
  readonly text: string;
}

export interface Lab {
  /** The folder of the package `raft`. */
  readonly folder: string;
  /** The student's files in it. */
  readonly files: readonly GoFile[];
  /** The course's tester and persister in it. The adapter replaces them. */
  readonly testerFiles: readonly GoFile[];
}

/** The parts of the lab. `elections` is not listed: only a run shows whether they work. */
export interface LabParts {
  readonly log: boolean;
  readonly persistence: boolean;
  readonly snapshots: boolean;
}

const MAKE = /^\s*func\s+Make\s*\([^)]*\bClientEnd\b/m;
const TESTER =
  /\blabrpc\.(?:MakeNetwork|Network)\b|\btester\.(?:MakeConfig|Config|TesterClnt)\b|\btype\s+(?:rfsrv|Persister)\s+struct\b/;
/** The package's name since 2025, and before. */
const USUAL_FOLDERS = ['raft1', 'raft'];
const NOT_SEARCHED = /^(?:\.|__MACOSX$|node_modules$|vendor$)/;
const MAX_DEPTH = 6;
const MAX_FOLDERS = 2_000;
const MAX_FILE_BYTES = 4 * 1024 * 1024;

function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return [];
  }
}

/** Returns the files that `go build` would read in a folder. */
export function goFilesIn(folder: string): readonly GoFile[] {
  return entriesOf(folder).flatMap(({ name }) => {
    const path = join(folder, name);
    if (!/^[^._].*\.go$/.test(name) || name.endsWith('_test.go')) return [];
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() && stats.size <= MAX_FILE_BYTES
      ? [{ path, text: readFileSync(path, 'utf8') }]
      : [];
  });
}

const hasMake = ({ text }: GoFile): boolean =>
  text.includes('ClientEnd') &&
  MAKE.test(codeOf(text)) &&
  importsOf(text).some(({ path }) => basename(path) === 'labrpc');

function labIn(folder: string): Lab | null {
  const all = goFilesIn(folder);
  if (!all.some(hasMake)) return null;
  const isOfTester = (file: GoFile): boolean => TESTER.test(codeOf(file.text)) && !hasMake(file);
  return { folder, files: all.filter(file => !isOfTester(file)), testerFiles: all.filter(isOfTester) };
}

/**
 * Returns the lab in or below a folder, or the lab to which a Go file belongs. A folder with the course's name for the package wins over a
 * copy with another name. Of two such folders, a started lab wins over an empty skeleton, then `raft1` over the `raft` beside it, then
 * the one that is higher up, and then the one with more parts.
 */
export function findLab(path: string): Lab | null {
  const start = resolve(path);
  // The path may be a command with arguments, or empty.
  if (path.trim() === '' || !existsSync(start)) return null;
  if (statSync(start).isFile()) return start.endsWith('.go') ? labIn(dirname(start)) : null;
  const folders = [{ folder: start, depth: 0 }];
  for (const { folder, depth } of folders) {
    if (depth === MAX_DEPTH || folders.length > MAX_FOLDERS) break;
    for (const entry of entriesOf(folder))
      if (entry.isDirectory() && !NOT_SEARCHED.test(entry.name))
        folders.push({ folder: join(folder, entry.name), depth: depth + 1 });
  }
  const labs = folders.flatMap(({ folder }) => labIn(folder) ?? []);
  const usual = labs.filter(({ folder }) => folder === start || USUAL_FOLDERS.includes(basename(folder)));
  const candidates = usual.length > 0 ? usual : labs;
  // `raft1` follows `raft` in the order of names.
  const newest = (lab: Lab): Lab =>
    candidates.find(({ folder }) => folder === `${lab.folder}1` && basename(folder) === 'raft1') ?? lab;
  const progressOf = (lab: Lab): number => Object.values(partsOf(lab)).filter(Boolean).length;
  const depthOf = ({ folder }: Lab): number => folder.split(sep).length;
  const sorted = [
    ...candidates.map(newest).sort((a, b) => depthOf(a) - depthOf(b) || progressOf(b) - progressOf(a)),
    ...candidates,
  ];
  return sorted.find(lab => partsOf(lab).log) ?? sorted[0] ?? null;
}

/** Until 2020, the skeleton left it to each student how a snapshot reaches the service. The adapter cannot know their way. */
export const lacksSnapshotMessage = ({ files }: Lab): boolean =>
  files
    .flatMap(({ text }) => declarationsOf(text))
    .some(
      text =>
        declares(text, 'ApplyMsg') &&
        /\bApplyMsg\s+struct\b/.test(text) &&
        !/\bSnapshotValid\b/.test(codeOf(text)),
    );

/** A part counts as begun as soon as there is code for it. Mistakes in that code are failures. */
export function partsOf(lab: Lab): LabParts {
  const { files, testerFiles } = lab;
  const misplaced = testerFiles
    .flatMap(({ text }) => declarationsOf(text))
    .filter(text => receiverOf(text) === 'Raft');
  const sources = [...files.map(({ text }) => text), ...misplaced];
  const start = raftMethodIn(sources, 'Start');
  const snapshot = raftMethodIn(sources, 'Snapshot');
  const [command = '_'] = /\w+/.exec(start?.parameters ?? '') ?? [];
  return {
    log: start === null || new RegExp(`\\b${command}\\b`).test(start.body),
    persistence: sources.some(text => /\.Save(?:RaftState|StateAndSnapshot)?\b/.test(codeOf(text))),
    snapshots:
      snapshot !== null &&
      /\[\]\s*byte/.test(snapshot.parameters) &&
      snapshot.body.trim() !== '' &&
      !lacksSnapshotMessage(lab),
  };
}

/** Returns whether the service must ask Raft before it installs a snapshot. The course required that in 2021 and 2022. */
export const usesCondInstall = ({ testerFiles }: Lab): boolean =>
  !testerFiles.some(({ text }) => /\bapplierSnap\b/.test(text)) ||
  testerFiles.some(({ text }) => /\bCondInstallSnapshot\b/.test(codeOf(text)));

/** Returns the line of the skeleton's `ticker`, or else of `Make`, such as `src/raft1/raft.go:210`. */
export function electionPlaceOf({ files }: Lab): string {
  for (const start of [/^func\s*\([^)]*\)\s*ticker\b/m, /^func\s+Make\b/m])
    for (const { path, text } of files) {
      const at = codeOf(text).search(start);
      if (at === -1) continue;
      const lines = text.split('\n');
      const line = text.slice(0, at).split('\n').length;
      return `${relative(process.cwd(), path)}:${line} (\`${lines[line - 1]?.trim()}\`)`;
    }
  return 'Make';
}

/** Returns the name of a package variable that a function other than `init` may change, or null. */
export function sharedVariableOf({ files }: Lab): string | null {
  const declarations = files.flatMap(({ text }) => declarationsOf(text)).map(codeOf);
  const names = declarations
    .filter(text => /^var\b/.test(text))
    .flatMap(text => [...text.matchAll(/^(?:var)?[ \t]*(\w+(?:[ \t]*,[ \t]*\w+)*)/gm)])
    .flatMap(([, list = '']) => list.split(/\s*,\s*/))
    .filter(name => name !== '_' && name !== 'var');
  const code = declarations.filter(text => /^func\b(?!\s+init\b)/.test(text)).join('\n');
  const isChanged = (name: string): boolean => {
    const variable = `(?<![\\w.])${name}\\b(?:\\[[^\\]\\n]*\\]|\\.\\w+)*`;
    const change = '\\s*(?:[-+*/|&]?=(?!=)|\\+\\+|--|<-)|(?<=\\.(?:Lock|Do|Add|Store|Reset|Stop))\\(';
    return new RegExp(`${variable}(?:${change})|(?<!&)&${name}\\b`).test(code);
  };
  return names.find(isChanged) ?? null;
}
