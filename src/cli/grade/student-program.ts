/**
 * Finds the program in a submitted folder.
 *
 * @module
 */
import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isExecutable, runnerOf } from '../../own-node/program.js';
import { quotedWord } from '../../text/shell.js';

export type Found =
  /** A command line to run in the folder. */
  { readonly program: string } | { readonly problem: string };

/** Usual names of the main program without extension, most reliable first. */
const USUAL_NAMES = ['run', 'node', 'main', 'server', 'app', 'maelstrom'];
const SCRIPT = /\.(cjs|js|lua|mjs|php|pl|py|rb|sh)$/;
/** Files of build tools, with the command that builds the program. */
const BUILDS: Readonly<Record<string, string>> = {
  'go.mod': 'go build -o node .',
  'Cargo.toml': 'cargo build --release && cp target/release/NAME node',
  Makefile: 'make',
  'pom.xml': 'mvn package',
  'build.gradle': 'gradle build',
};

export function findStudentProgram(folder: string): Found {
  const files = readdirSync(folder)
    .filter(
      name => !name.startsWith('.') && statSync(join(folder, name), { throwIfNoEntry: false })?.isFile(),
    )
    .sort();
  const executable = files.filter(name => isExecutable(join(folder, name)));
  const scripts = files.filter(name => SCRIPT.test(name));
  const chosen = oneOf(executable, folder) ?? oneOf(scripts, folder);
  if (chosen !== null) {
    const path = quotedWord(`./${chosen}`);
    return { program: executable.includes(chosen) ? path : `${runnerOf(chosen)} ${path}` };
  }
  const candidates = executable.length > 0 ? executable : scripts;
  if (candidates.length > 1)
    return { problem: `several programs (${candidates.slice(0, 5).join(', ')}): --run names the one` };
  const tool = files.find(name => name in BUILDS);
  if (tool === undefined) return { problem: files.length === 0 ? 'the folder is empty' : 'no program found' };
  return { problem: `no program, but ${tool}: build it first, as with --build '${BUILDS[tool]}'` };
}

/** Returns the only name, or the one with a usual name. Null if the choice is not clear. */
function oneOf(names: readonly string[], folder: string): string | null {
  if (names.length <= 1) return names[0] ?? null;
  const usual = [...USUAL_NAMES, basename(folder)];
  for (const wanted of usual) {
    const found = names.filter(name => name.replace(/\.[^.]+$/, '') === wanted);
    if (found.length === 1) return found[0] ?? null;
  }
  return null;
}
