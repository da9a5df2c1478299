/**
 * Finds the files of a hand-in that may be its program, by their content and their names. The permission to execute says nothing: archives
 * and Windows drives give it to all files or to none.
 *
 * @module
 */
import { basename, extname } from 'node:path';
import { isExecutable } from '../../../src/base/system/search-path.ts';
import { interpretersOf } from '../program/interpreter.ts';
import { BINARY_STARTS, firstText } from '../program/program-files.ts';
import { filesIn } from './prepare-folder.ts';

export interface Candidate {
  /** Relative to the hand-in. */
  readonly name: string;
  readonly isBinary: boolean;
  readonly hasUsualName: boolean;
  /** Lower is more likely. */
  readonly rank: number;
}

/** Usual names of the main program without extension, most reliable first. */
const USUAL_NAMES = ['run', 'node', 'main', 'server', 'app', 'index', 'solution'];
/** Tests, and scripts that build or hand in. They are never started. */
const HELPER =
  /(?:^|[/_.-])(?:tests?|spec|conftest|build|compile|install|setup|clean|submit|gradlew|mvnw|configure|__init__)(?:[_.-][^/]*)?$|(?:^|\/)tests?\//i;
const NO_PROGRAM = /\.(?:class|dylib|java|o|so(?:\.\d+)*)$/i;
/** Files of build tools, with the command that builds the program. */
const BUILDS: Readonly<Record<string, string>> = {
  'go.mod': 'go build -o node .',
  'Cargo.toml': 'cargo build --release && cp target/release/NAME node',
  Makefile: 'make',
  'pom.xml': 'mvn package',
  'build.gradle': 'gradle build',
};
const RANKS_PER_NAME = 100;

const stemOf = (name: string): string => basename(name, extname(name)).toLowerCase();

/** @param ownNames further names of the program: those of the challenge */
export function candidatesIn(folder: string, ownNames: readonly string[] = []): readonly Candidate[] {
  const usual = [...USUAL_NAMES, ...ownNames.map(name => name.toLowerCase())];
  const programs = filesIn(folder).flatMap(({ name, path: bytes }) => {
    const path = bytes.toString();
    if (NO_PROGRAM.test(name)) return [];
    const isBinary = BINARY_STARTS.includes(firstText(path, 4));
    const stem = stemOf(name);
    const isShellText = basename(name) === 'run' && isExecutable(path);
    if (!isBinary && !isShellText && interpretersOf(path).length === 0) return [];
    const place = usual.includes(stem) ? usual.indexOf(stem) : usual.length;
    // A script beside a compiled program mostly builds or tests it.
    const rank = RANKS_PER_NAME * place + 2 * name.split('/').length + Number(!isBinary);
    return [{ name, isBinary, hasUsualName: usual.includes(stem), rank }];
  });
  const meant = programs.filter(({ name }) => !HELPER.test(name));
  // A learning platform builds the name of a single file from that of the student.
  const isAlone =
    programs.length === 1 && !/\.sh$|(?:gradlew|mvnw|configure)$/i.test(programs[0]?.name ?? '');
  return (isAlone ? programs : meant).toSorted((a, b) => a.rank - b.rank);
}

/** Returns the file of a build tool in the folder, or null. */
export const buildFileIn = (folder: string): string | null =>
  filesIn(folder)
    .map(({ name }) => basename(name))
    .find(name => Object.hasOwn(BUILDS, name)) ?? null;

/** Returns why a folder has no candidates. */
export function lackOf(folder: string): string {
  const tool = buildFileIn(folder);
  if (tool !== null) return `no program, but ${tool}: build it first, as with --build '${BUILDS[tool]}'`;
  const names = filesIn(folder).map(({ name }) => name);
  return names.length === 0 ? 'the folder is empty' : `no program among ${listed(names)}`;
}

const SHOWN_NAMES = 5;

export const listed = (names: readonly string[]): string =>
  [...names.slice(0, SHOWN_NAMES), ...(names.length > SHOWN_NAMES ? ['…'] : [])].join(', ');
