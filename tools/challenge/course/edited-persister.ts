/**
 * Finds a persister that behaves differently from the course's. The scenes replace that file, so a Raft that relies on the edit fails them.
 *
 * @module
 */
import { dirname, join } from 'node:path';
import { codeOf, declarationsOf, receiverOf } from './go-source.ts';
import { goFilesIn, type Lab } from './lab.ts';

export interface EditedPersister {
  readonly path: string;
  readonly methods: readonly string[];
}

const SAVES_BOTH = /^\w+\.raftstate=\w+;\w+\.snapshot=\w+$/i;

/** What each of the course's methods does in every year, in the form of `effectOf`. */
const EFFECTS: ReadonlyMap<string, RegExp> = new Map([
  ['Save', SAVES_BOTH],
  ['SaveStateAndSnapshot', SAVES_BOTH],
  ['SaveRaftState', /^\w+\.raftstate=\w+$/i],
  ['ReadRaftState', /^return\w+\.raftstate$/i],
  ['ReadSnapshot', /^return\w+\.snapshot$/i],
  ['RaftStateSize', /^returnlen\(\w+\.raftstate\)$/i],
  ['SnapshotSize', /^returnlen\(\w+\.snapshot\)$/i],
]);

const LOCKS_OR_PRINTS = /^[\w.]*(?:lock|print\w*)\(.*\)$/i;

/** Returns the statements of a body without spaces, locks, prints and copies. */
const effectOf = (body: string): string =>
  body
    .split(/[\n;]/)
    .map(statement => statement.replace(/\s/g, '').replace(/clone\(([\w.]+)\)/, '$1'))
    .filter(statement => statement !== '' && !LOCKS_OR_PRINTS.test(statement))
    .join(';');

const editedMethodsIn = (source: string): readonly string[] =>
  declarationsOf(source)
    .filter(declaration => receiverOf(declaration) === 'Persister')
    .flatMap(declaration => {
      const [, name = '', body = ''] = /\)\s*(\w+)[^{]*\{([\s\S]*)\}/.exec(codeOf(declaration)) ?? [];
      return EFFECTS.get(name)?.test(effectOf(body)) === false ? [name] : [];
    });

/** Since 2025, the persister is in the package `tester1` beside Raft's. */
export function editedPersisterOf({ folder, testerFiles }: Lab): EditedPersister | null {
  const ownFiles = testerFiles.filter(({ text }) => /\btype\s+Persister\b/.test(codeOf(text)));
  const files = ownFiles.length > 0 ? ownFiles : goFilesIn(join(dirname(folder), 'tester1'));
  const found = files.map(({ path, text }) => ({ path, methods: editedMethodsIn(text) }));
  return found.find(({ methods }) => methods.length > 0) ?? null;
}
