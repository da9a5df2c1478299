/**
 * Puts together the Go module that is compiled: the student's Raft, the packages that it imports, and the adapter.
 *
 * The module is always called `course`, whichever way of imports the student's year has used. Only import paths change, so each line keeps
 * its number.
 *
 * @module
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { codeOf, declarationsOf, declares, importsOf, receiverOf, withImports } from './go-source.ts';
import { type GoFile, goFilesIn, type Lab } from './lab.ts';

export const MODULE = 'course';
export const MAIN_PACKAGE = '0node';
const ADAPTER = fileURLToPath(new URL('../../../tools/challenge/course/go', import.meta.url));
const REPLACED = ['labrpc', 'labgob', 'tester1', 'go-deadlock'];
const PERSISTER_FIELDS = { raftstate: 'ReadRaftState()', snapshot: 'ReadSnapshot()' } as const;
/** Stands in for the skeleton's `util.go` if only `raft.go` was handed in. */
const QUIET_LOGGER =
  'const Debug = false\nfunc DPrintf(string, ...interface{}) (int, error) { return 0, nil }\n';

export interface GoMod {
  readonly root: string;
  readonly name: string;
  readonly text: string;
}

export class GoModule {
  /** The texts by path in the module. */
  readonly files = adapterFiles([MAIN_PACKAGE, '0setup', '0watch', '0inspect', 'raftapi', ...REPLACED]);
  /** The real path of each of the student's files, by the path that Go prints. */
  readonly sources: Record<string, string> = {};
  /** The version of Go that the student's `go.mod` names, such as `1.22`. */
  readonly language: string | null;
  /** The student's `go.mod`, if Raft imports a module of others. */
  dependencies: GoMod | null = null;
  readonly #lab: Lab;
  readonly #goMod: GoMod | null;
  /** The path in the module of each folder that was added. */
  readonly #places = new Map<string, string>();
  readonly #helpers = new Set<string>();

  constructor(lab: Lab) {
    this.#lab = lab;
    this.#goMod = goModAbove(lab.folder);
    this.language = /^\s*go\s+(1\.\d+)/m.exec(this.#goMod?.text ?? '')?.[1] ?? null;
    this.#addPackage(lab.folder, 'raft', lab.files);
    // Some students put `persist` into `persister.go`.
    for (const file of lab.testerFiles)
      for (const text of declarationsOf(file.text))
        if (receiverOf(text) === 'Raft') this.#addHelper(file, text);
    this.#addGlue();
  }

  /**
   * Adds declarations that the student's code uses from the replaced files, such as a function for random seeds.
   *
   * @returns false if none of the names is new
   */
  addHelpers(names: readonly string[]): boolean {
    const before = this.#helpers.size;
    const files = [...this.#lab.testerFiles, { path: '', text: QUIET_LOGGER }];
    const all = files.flatMap(file => declarationsOf(file.text).map(text => ({ file, text })));
    for (const name of names) {
      const found = all.find(({ text }) => declares(text, name));
      if (found === undefined || name === 'Persister') continue;
      for (const { file, text } of [found, ...all.filter(one => receiverOf(one.text) === name)])
        this.#addHelper(file, text);
    }
    return this.#helpers.size > before;
  }

  /**
   * Lets a line read a field of the persister through its method. In the older layout the persister is in Raft's package, so its fields are
   * in reach.
   *
   * @returns false if the line has no such read
   */
  readThroughMethod(
    path: string,
    line: number,
    field: keyof typeof PERSISTER_FIELDS,
    owner: string,
  ): boolean {
    const lines = this.files.get(path)?.split('\n') ?? [];
    const before = lines[line - 1] ?? '';
    const read = new RegExp(`(?<=\\b${owner}\\.)${field}\\b(?!\\s*=[^=])`, 'g');
    lines[line - 1] = before.replace(read, PERSISTER_FIELDS[field]);
    if (lines[line - 1] === before) return false;
    this.files.set(path, lines.join('\n'));
    return true;
  }

  #addHelper(file: GoFile, declaration: string): void {
    if (this.#helpers.has(declaration)) return;
    this.#helpers.add(declaration);
    const imports = importsOf(file.text)
      .filter(({ path, alias }) =>
        new RegExp(`(?<![\\w.])${alias ?? basename(path).replace(/\W/g, '')}\\.`).test(codeOf(declaration)),
      )
      .map(({ path, alias }) => `import ${alias ?? ''} "${this.#pathOf(path, this.#lab.folder)}"; `);
    const lines = file.text.slice(0, file.text.indexOf(declaration)).replace(/[^\n]/g, '');
    const name = `raft/raftkv_helper${this.#helpers.size}.go`;
    this.files.set(name, `${this.#packageLine()}; ${imports.join('')}${lines}${declaration}\n`);
    if (file.path !== '') this.sources[`${MODULE}/${name}`] = file.path;
  }

  /** Whether the code imports `crypto/rand`, which takes seconds to compile. Only then does the adapter seed it. */
  get usesCrypto(): boolean {
    return [...this.files].some(
      ([path, text]) =>
        /^(?:raft|own)\//.test(path) && importsOf(text).some(one => one.path === 'crypto/rand'),
    );
  }

  #addPackage(folder: string, place: string, files: readonly GoFile[]): void {
    this.#places.set(folder, place);
    for (const { path, text } of files) {
      const name = `${place}/${fileNameOf(path)}`;
      this.files.set(
        name,
        withImports(text, imported => this.#pathOf(imported, folder)),
      );
      this.sources[`${MODULE}/${name}`] = path;
    }
  }

  /** Returns the new path of an import. Adds the package if it is one of the student's. */
  #pathOf(imported: string, from: string): string {
    const name = basename(imported);
    if (REPLACED.includes(name)) return `${MODULE}/${name}`;
    const folder = foldersOf(this.#lab, imported, from).find(
      one => this.#places.has(one) || goFilesIn(one).length > 0,
    );
    if (folder === undefined) {
      if (name === 'raftapi') return `${MODULE}/raftapi`;
      if (/^[^/]+\.[a-z]+\//.test(imported)) this.dependencies = this.#goMod;
      return imported;
    }
    if (!this.#places.has(folder)) {
      const { folder: raft } = this.#lab;
      // A folder called `internal` can be imported only from the folder above it.
      const place = folder.startsWith(raft + sep)
        ? `raft/${relative(raft, folder)}`
        : `own/${this.#places.size}/${name}`;
      this.#addPackage(folder, place, goFilesIn(folder));
    }
    return `${MODULE}/${this.#places.get(folder)}`;
  }

  #packageLine(): string {
    const code = this.#lab.files.map(({ text }) => codeOf(text)).find(one => /\bfunc\s+Make\b/.test(one));
    return /\bpackage\s+\w+/.exec(code ?? '')?.[0] ?? 'package raft';
  }

  #addGlue(): void {
    const own = [...this.files]
      .filter(([path]) => `${MODULE}/${path}` in this.sources)
      .map(([, text]) => text);
    const code = own.map(codeOf).join('\n');
    this.files.set(
      `${MAIN_PACKAGE}/raft.go`,
      `package main\nimport raft "${MODULE}/raft"\nvar makeRaft = raft.Make\n`,
    );
    if (/\bfunc\s+Make\s*\([^)]*\*Persister\b/.test(code))
      this.files.set(
        'raft/raftkv_persister.go',
        `${this.#packageLine()}\nimport tester "${MODULE}/tester1"\ntype Persister = tester.Persister\nvar MakePersister = tester.MakePersister\n`,
      );
    // The course's tester draws a timeline with these, under other names each year.
    const annotations = [
      ...new Set(code.match(/(?<=\btester\d?\.)(?:\w*Annotat\w*|(?:COLOR|TAG)_\w+)/g)),
    ].map(name =>
      name.includes('Annotat') ? `func ${name}(...interface{}) int64 { return 0 }` : `const ${name} = ""`,
    );
    this.files.set('tester1/annotations.go', `package tester\n${annotations.join('\n')}\n`);
  }
}

/** Go refuses some characters in file names. Learning platforms add them, as in `raft (1).go`. Different names stay different. */
export const fileNameOf = (path: string): string =>
  basename(path).replace(/^-|[^\p{L}\d_.-]/gu, letter => `x${letter.codePointAt(0)?.toString(16)}x`);

export function goModAbove(folder: string): GoMod | null {
  const path = join(folder, 'go.mod');
  if (!existsSync(path)) return dirname(folder) === folder ? null : goModAbove(dirname(folder));
  const text = readFileSync(path, 'utf8');
  return { root: folder, name: /^\s*module\s+"?([^\s"]+)/m.exec(text)?.[1] ?? '', text };
}

/** Returns the folders that an import can mean. The course used GOPATH until 2018, relative paths in 2020, and a module since. */
export function foldersOf(lab: Lab, imported: string, from: string): readonly string[] {
  if (imported.startsWith('.')) return [resolve(from, imported)];
  const goMod = goModAbove(lab.folder);
  if (goMod !== null && imported.startsWith(`${goMod.name}/`))
    return [join(goMod.root, imported.slice(goMod.name.length))];
  const labrpc = lab.files
    .flatMap(({ text }) => importsOf(text))
    .find(({ path }) => basename(path) === 'labrpc');
  const prefix = labrpc?.path.slice(0, -'labrpc'.length) ?? '';
  return imported.startsWith(prefix) ? [join(dirname(lab.folder), imported.slice(prefix.length))] : [];
}

/** Returns the texts of the adapter's packages, by path in the module. */
export const adapterFiles = (packages: readonly string[]): Map<string, string> =>
  new Map(
    packages.flatMap(name =>
      goFilesIn(join(ADAPTER, name)).map(({ path, text }) => [`${name}/${basename(path)}`, text] as const),
    ),
  );
