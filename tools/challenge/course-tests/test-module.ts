/**
 * Puts together the Go module of the course's tests: a lab's Raft, and the tests, tester and network of the suite's owner.
 *
 * For virtual time, the copies get hooks, and the nodes of the tester of 2026 run in the test's own process.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { adapterFiles, fileNameOf, foldersOf, type GoMod, goModAbove, MODULE } from '../course/go-module.ts';
import { codeOf, importsOf, withImports } from '../course/go-source.ts';
import { type GoFile, goFilesIn, type Lab } from '../course/lab.ts';
import { hooksCalls, withRaftHooks, withTesterHooks } from './test-hooks.ts';
import type { TestSuite } from './test-suite.ts';

/** These packages always come from the owner of the tests. */
const OF_COURSE = /(?:^|\/)(?:labrpc|labgob|raftapi|models1|tester1(?:\/\w+)?)$/;
const STAND_INS = ['porcupine', 'go-deadlock'];
/** Since 2026, the tester starts each node as a process of this program. */
export const DAEMON = 'main/raft1d';
/** The files of that tester which `course/go/0processes` replaces in virtual time. */
const OF_PROCESSES = /^tester1\/(?:daemon(?:clnt|srv)\.go$|sockrpc\/|demux\/)/;

/** The first tester of 2026 lacks this variable, through which a node draws on the tester's timeline. */
const ANNOTATOR = `package tester\nimport "${MODULE}/tester1/sockrpc"\nvar rpcc *sockrpc.RPCClnt\n`;

export const daemonOf = ({ owner }: TestSuite): GoFile | undefined =>
  goFilesIn(join(dirname(owner.folder), 'main')).find(({ path }) => path.endsWith(`${DAEMON}.go`));

export class TestModule {
  readonly files = adapterFiles(['0tests', '0watch', '0inspect', '0signal', ...STAND_INS]);
  /** The real path of each of the student's files, by the path that Go prints. */
  readonly sources: Record<string, string> = {};
  readonly language: string | null;
  dependencies: GoMod | null = null;
  /** Whether the hooks see the Raft's RPCs. They do not know every network that a course may use. */
  reportsCalls = false;
  readonly #owner: Lab;
  readonly #isVirtual: boolean;
  readonly #places = new Map<string, string>();

  constructor(lab: Lab, suite: TestSuite, isVirtual: boolean) {
    const { owner } = suite;
    this.#owner = owner;
    this.#isVirtual = isVirtual;
    // The tests may need a newer Go than the hand-in names.
    const minors = [lab, owner].flatMap(
      ({ folder }) => /^\s*go\s+1\.(\d+)/m.exec(goModAbove(folder)?.text ?? '')?.[1] ?? [],
    );
    this.language = minors.length === 0 ? null : `1.${Math.max(...minors.map(Number))}`;
    this.#places.set(lab.folder, 'raft').set(owner.folder, 'raft');
    const isProxy = ({ path }: GoFile): boolean => basename(path) === 'proxy.go';
    const tester = [...owner.testerFiles, ...owner.files.filter(isProxy), ...suite.files];
    const taken = tester.map(({ path }) => basename(path));
    const own = lab.files.filter(({ path }) => !taken.includes(basename(path)));
    // Some students hand in only raft.go.
    const lacksLogger = !own.some(
      ({ path, text }) => basename(path) === 'util.go' || /\bfunc DPrintf\b/.test(text),
    );
    const logger = owner.files.filter(({ path }) => lacksLogger && basename(path) === 'util.go');
    this.#add('raft', own, lab, false);
    this.#add('raft', [...tester, ...logger], owner, true);
    const daemon = daemonOf(suite);
    if (isVirtual) this.#addVirtualTime(suite, daemon);
    else if (daemon !== undefined) this.#add('main', [daemon], owner, true);
  }

  #addVirtualTime(suite: TestSuite, daemon: GoFile | undefined): void {
    const clause = /\bpackage\s+\w+/.exec(codeOf(suite.files[0]?.text ?? ''))?.[0];
    const lines = [clause, `import _ "${MODULE}/0tests"`];
    if (daemon !== undefined) {
      for (const path of this.files.keys()) if (OF_PROCESSES.test(path)) this.files.delete(path);
      for (const [path, text] of adapterFiles(['0processes/tester1']))
        this.files.set(`tester1/raftkv_${basename(path)}`, text);
      for (const [path, text] of adapterFiles(['0processes/sockrpc']))
        this.files.set(`tester1/sockrpc/${basename(path)}`, text);
      const hasAnnotator = [...this.files].some(
        ([path, text]) => path.startsWith('tester1/') && /^var rpcc\b/m.test(text),
      );
      if (!hasAnnotator) this.files.set('tester1/raftkv_annotator.go', ANNOTATOR);
      const startServer = /\bInitDaemon\(.*,\s*\w+\.(\w+)\)/.exec(codeOf(daemon.text))?.[1];
      lines.push(`import "${MODULE}/tester1"`, `func init() { tester.RaftkvStartServer = ${startServer} }`);
    }
    this.files.set('raft/raftkv_test.go', `${lines.join('\n')}\n`);
  }

  #add(place: string, files: readonly GoFile[], lab: Lab, isOfTester: boolean): void {
    for (const { path, text } of files) {
      const name = `${place}/${fileNameOf(path)}`;
      const moved =
        importsOf(text).length === 0 ? text : withImports(text, one => this.#pathOf(one, dirname(path), lab));
      const withHooks = isOfTester ? withTesterHooks : withRaftHooks;
      this.files.set(name, this.#isVirtual ? withHooks(moved) : moved);
      this.reportsCalls ||= this.#isVirtual && isOfTester && hooksCalls(moved);
      if (!isOfTester) this.sources[`${MODULE}/${name}`] = path;
    }
  }

  #pathOf(imported: string, from: string, lab: Lab): string {
    if (imported === 'os/signal' && this.#isVirtual) return `${MODULE}/0signal`;
    if (STAND_INS.includes(basename(imported))) return `${MODULE}/${basename(imported)}`;
    const name = OF_COURSE.exec(imported)?.[0].replace(/^\//, '');
    const beside = join(dirname(this.#owner.folder), name ?? '');
    const folders = name !== undefined && existsSync(beside) ? [beside] : foldersOf(lab, imported, from);
    const folder = folders.find(one => this.#places.has(one) || goFilesIn(one).length > 0);
    if (folder === undefined) {
      if (/^[^/]+\.[a-z]+\//.test(imported)) this.dependencies = goModAbove(lab.folder);
      return imported;
    }
    if (!this.#places.has(folder)) {
      const place = name ?? `raft/own${this.#places.size}/${basename(folder)}`;
      this.#places.set(folder, place);
      this.#add(place, goFilesIn(folder), name === undefined ? lab : this.#owner, name !== undefined);
    }
    return `${MODULE}/${this.#places.get(folder)}`;
  }
}
