/**
 * Compiles a lab with the adapter, in a folder of its own. The student's folder is only read.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isMissingProgram } from '../../../src/base/system/search-path.ts';
import { OwnNodeError } from '../own-node-error.ts';
import type { Program } from '../program/program.ts';
import { shown } from '../protocol/read-message.ts';
import { GoModule, MAIN_PACKAGE, MODULE } from './go-module.ts';
import { type Lab, usesCondInstall } from './lab.ts';
import { writeRuntimeOverlay } from './runtime-overlay.ts';
import { watchedSource } from './watched-source.ts';

type Notice = (text: string) => void;

export interface BuildOptions {
  /** A folder for the build. The program lies in it. */
  readonly scratch: string;
  readonly isVirtual: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Receives the progress of a slow build. */
  readonly onNotice?: Notice;
}

/** Minor versions of Go. */
const OLDEST_GO = 18;
/** From this version on, each round of a loop has its own variables. An older compiler would silently build another program. */
const LOOP_VARIABLES = 22;
/** The adapter's own language. */
const OLDEST_LANGUAGE = 13;
const INSTALL = 'install it from https://go.dev/dl/';
const SHOWN_ERRORS = 5;
/** A build with a warm cache ends before the first notice. */
const PROGRESS = { firstMs: 4_000, repeatMs: 10_000 } as const;
/** A helper can use other helpers. */
const MAX_BUILDS = 8;
const NOT_IN_PERSISTER = / undefined \(type \*?(?:tester\.)?Persister has no field or method /;
const PERSISTER_FIELD = new RegExp(
  `^(?:\\./)?(\\S+\\.go):(\\d+):.*?(\\w+)\\.(raftstate|snapshot)${NOT_IN_PERSISTER.source}`,
  'gm',
);

const minorOf = (version: string): number => Number(/1\.(\d+)/.exec(version)?.[1] ?? 0);

interface GoOptions {
  readonly signal?: AbortSignal | undefined;
  readonly usesCgo?: boolean;
}

interface GoResult {
  readonly ok: boolean;
  readonly output: string;
}

/** @throws OwnNodeError `no-toolchain` */
function go(args: readonly string[], cwd: string, { signal, usesCgo }: GoOptions): Promise<GoResult> {
  const env = {
    ...process.env,
    // With cgo the runtime never finds all threads idle, so the fake clock would not move.
    CGO_ENABLED: usesCgo ? '1' : '0',
    GO111MODULE: 'on',
    GOWORK: 'off',
    GOTOOLCHAIN: 'local',
    GOFLAGS: '-buildvcs=false',
    GOOS: '',
    GOARCH: '',
    // The build downloads nothing. Whoever has run the course's tests has the modules already.
    GOPROXY: 'off',
    GONOPROXY: 'none',
    GOSUMDB: 'off',
  };
  return new Promise((done, fail) => {
    execFile('go', args, { cwd, env, ...(signal && { signal }) }, (error, output, errors) => {
      if (isMissingProgram('go', error))
        fail(
          new OwnNodeError(
            'no-toolchain',
            `this Raft is written in Go, but go is not on the PATH: ${INSTALL}`,
          ),
        );
      else if (signal?.aborted) fail(new OwnNodeError('no-toolchain', 'the build was interrupted'));
      else done({ ok: error === null, output: `${output}${errors}` });
    });
  });
}

interface Compilation extends GoOptions {
  /** The words of the command, such as `build`. */
  readonly command: readonly string[];
  readonly target: string;
  readonly file: string;
  readonly folder: string;
  /** Without `faketime`, the program runs in real time. */
  readonly tags: readonly string[];
}

/** Go refuses an overlay for a toolchain in its cache of modules, and a later runtime may refuse the edits. */
async function compile({ command, target, file, folder, tags, ...options }: Compilation): Promise<GoResult> {
  const mode = existsSync(join(folder, 'vendor')) ? 'vendor' : 'mod';
  // With -trimpath, Go's cache serves builds in any folder.
  const run = (...flags: readonly string[]): Promise<GoResult> =>
    go(
      [...command, ...flags, '-trimpath', `-mod=${mode}`, '-ldflags=-s -w', '-o', file, target],
      folder,
      options,
    );
  if (tags.includes('faketime')) {
    const goRoot = (await go(['env', 'GOROOT'], folder, options)).output.trim();
    const built = await run(writeRuntimeOverlay(goRoot, folder), `-tags=${[...tags, 'overlay'].join()}`);
    const hasRefusedOverlay = !built.ok && !built.output.includes(`# ${MODULE}/`);
    if (!hasRefusedOverlay) return built;
  }
  return run(`-tags=${tags.join()}`);
}

/** Tells the user about a build that takes long, and then repeats the notice. */
async function withProgress<Result>(
  subject: string,
  onNotice: Notice | undefined,
  build: () => Promise<Result>,
): Promise<Result> {
  const startedAtMs = performance.now();
  const tellAgain = (): void => {
    onNotice?.(`still compiling ${subject}, for ${Math.round((performance.now() - startedAtMs) / 1_000)} s`);
    timer = setTimeout(tellAgain, PROGRESS.repeatMs);
  };
  let timer = setTimeout(() => {
    onNotice?.(`compiling ${subject}. With an empty cache, Go needs about a minute.`);
    timer = setTimeout(tellAgain, PROGRESS.repeatMs);
  }, PROGRESS.firstMs);
  try {
    return await build();
  } finally {
    clearTimeout(timer);
  }
}

/** @throws OwnNodeError `no-toolchain` if Go is missing or too old, `does-not-compile` */
export const buildLab = (lab: Lab, options: BuildOptions): Promise<Program> =>
  withProgress('the Raft for the scenes', options.onNotice, () => buildWithAdapter(lab, options));

async function buildWithAdapter(lab: Lab, { scratch, isVirtual, signal }: BuildOptions): Promise<Program> {
  const folder = join(scratch, isVirtual ? 'virtual' : 'real');
  mkdirSync(folder);
  const module = new GoModule(lab);
  const tooOld = await prepare(module, folder, { signal });
  const file = join(folder, 'node');
  let isWatched = isVirtual;
  for (let builds = 1; ; builds++) {
    writeFiles(module, folder, isWatched);
    const tags = isVirtual ? ['faketime', ...(module.usesCrypto ? ['seedcrypto'] : [])] : [];
    const target = `./${MAIN_PACKAGE}`;
    const { ok, output } = await compile({ command: ['build'], target, file, folder, tags, signal });
    if (ok) break;
    const missing = [...output.matchAll(/: undefined: (\w+)$/gm)].map(([, name = '']) => name);
    const reads = [...output.matchAll(PERSISTER_FIELD)].filter(([, path = '', line, owner = '', field]) =>
      module.readThroughMethod(path, Number(line), field === 'snapshot' ? field : 'raftstate', owner),
    );
    if (builds < MAX_BUILDS && (module.addHelpers(missing) || reads.length > 0)) continue;
    if (!isWatched) throw buildError(output, module, tooOld);
    // The unchanged files either compile, or give the compiler's own message.
    isWatched = false;
  }
  return {
    text: shownPath(lab.folder),
    file,
    args: usesCondInstall(lab) ? ['condinstall=1'] : [],
    isForShell: false,
    directory: process.cwd(),
    code: [],
    goSources: module.sources,
  };
}

type Module = Pick<GoModule, 'files' | 'sources' | 'language' | 'dependencies'>;

/** Checks Go's version, and writes `go.mod`. @returns a reason to blame the installed Go for errors, or null */
async function prepare(module: Module, folder: string, options: GoOptions): Promise<string | null> {
  const version = await go(['version'], folder, options);
  if (!version.ok) throw new OwnNodeError('no-toolchain', `go does not run: ${shown(version.output)}`);
  const installed = minorOf(version.output);
  const wanted = module.language === null ? null : minorOf(module.language);
  // Without a go.mod, only the layout shows the year.
  const assumed = wanted ?? ([...module.files.values()].some(isOfNewLayout) ? installed : LOOP_VARIABLES - 1);
  const needed = wanted !== null && wanted >= LOOP_VARIABLES ? LOOP_VARIABLES : OLDEST_GO;
  if (installed < needed) {
    const text = `this Raft needs Go 1.${Math.max(needed, wanted ?? 0)} or later, found Go 1.${installed}: ${INSTALL}`;
    throw new OwnNodeError('no-toolchain', text);
  }
  writeGoMod(module, folder, Math.max(OLDEST_LANGUAGE, Math.min(installed, assumed)));
  return (wanted ?? 0) > installed ? `go.mod asks for Go 1.${wanted}, found Go 1.${installed}` : null;
}

/** @param isWatched whether the student's files get the calls into `go/0watch` */
function writeFiles(module: Module, folder: string, isWatched = false): void {
  for (const [path, text] of module.files) {
    const isOwn = `${MODULE}/${path}` in module.sources;
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), isWatched && isOwn ? watchedSource(text, MODULE) : text);
  }
}

export type TestBuild = 'virtual' | 'real' | 'race';

interface TestBuildOptions extends GoOptions {
  readonly folder: string;
  readonly kind: TestBuild;
  /** The path of a program that the tester starts, without `.go`, or null. */
  readonly daemon: string | null;
  readonly onNotice: Notice;
}

const TEST_BUILDS: Readonly<Record<TestBuild, string>> = {
  virtual: 'the course’s tests for virtual time',
  real: 'the course’s tests for real time',
  race: 'the course’s tests with -race',
};

/** Compiles the course's tests. @throws OwnNodeError `no-toolchain`, `does-not-compile` */
export async function buildTests(
  module: Module,
  { folder, kind, daemon, signal, onNotice }: TestBuildOptions,
): Promise<Program> {
  writeFiles(module, folder);
  const options = { folder, signal, usesCgo: kind === 'race', tags: kind === 'virtual' ? ['faketime'] : [] };
  const tooOld = await prepare(module, folder, options);
  const file = join(folder, 'tests');
  const race = kind === 'race' ? ['-race'] : [];
  const steps = [
    { command: ['test', '-c', '-vet=off', ...race], target: './raft', file },
    ...(daemon === null ? [] : [{ command: ['build', ...race], target: './main', file: daemon }]),
  ];
  await withProgress(TEST_BUILDS[kind], onNotice, async () => {
    for (const step of steps) {
      const { ok, output } = await compile({ ...options, ...step });
      if (!ok) throw buildError(output, module, tooOld);
    }
  });
  return {
    text: 'go test',
    file,
    args: [],
    isForShell: false,
    directory: process.cwd(),
    code: [],
    goSources: module.sources,
  };
}

const isOfNewLayout = (text: string): boolean =>
  text.includes(`"${MODULE}/raftapi"`) || /\*tester\.Persister\b.*\bchan\b/.test(text);

export const shownPath = (path: string): string => relative(process.cwd(), path) || '.';

function writeGoMod({ dependencies }: Module, folder: string, language: number): void {
  const head = `module ${MODULE}\n\ngo 1.${language}\n`;
  if (dependencies === null) {
    writeFileSync(join(folder, 'go.mod'), head);
    return;
  }
  const { root, text } = dependencies;
  const rest = text
    .replace(/^\s*(?:module|go|toolchain)\s.*$/gm, '')
    .replace(/(?<==>\s*)\.\.?\/\S*/g, path => JSON.stringify(resolve(root, path)));
  writeFileSync(join(folder, 'go.mod'), head + rest);
  if (existsSync(join(root, 'go.sum'))) copyFileSync(join(root, 'go.sum'), join(folder, 'go.sum'));
  if (existsSync(join(root, 'vendor', 'modules.txt')))
    symlinkSync(join(root, 'vendor'), join(folder, 'vendor'));
}

/** Only an error in one of the student's lines is the student's. @param tooOld a reason to blame the installed Go */
function buildError(output: string, { sources }: Module, tooOld: string | null): OwnNodeError {
  const lines = output
    .split('\n')
    .filter(line => line.trim() !== '' && !/^(?:#|go: (?:downloading|finding))/.test(line));
  const own = lines.flatMap(line => {
    const [, path = '', rest = ''] = /^(?:\.\/)?(\S+?\.go)(:\d+.*)$/.exec(line) ?? [];
    const source = sources[`${MODULE}/${path}`];
    return source === undefined ? [] : [`${shownPath(source)}${rest}`];
  });
  const list = (texts: readonly string[]): string =>
    texts
      .slice(0, SHOWN_ERRORS)
      .map(text => shown(text.trim(), 300))
      .join('\n');
  const lacksModule = /module lookup disabled|cannot find module|no required module|go\.sum/.test(output);
  if (tooOld !== null)
    return new OwnNodeError(
      'no-toolchain',
      `${tooOld}, which cannot compile it:\n${list(own.length > 0 ? own : lines)}`,
    );
  if (lacksModule)
    return new OwnNodeError(
      'no-toolchain',
      `Go lacks a module that this Raft imports; "go mod download" in the lab fetches it:\n${list(lines)}`,
    );
  if (own.length > 0 && own.every(line => NOT_IN_PERSISTER.test(line)))
    return new OwnNodeError(
      'does-not-compile',
      `the Raft needs more than the original persister.go offers. raftkv replaces that file, as the course’s grading does:\n${list(own)}`,
    );
  if (own.length === 0)
    return new OwnNodeError('no-toolchain', `Go could not build this Raft with the adapter:\n${list(lines)}`);
  return new OwnNodeError('does-not-compile', `the Raft does not compile:\n${list(own)}`);
}
