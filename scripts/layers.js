/**
 * The layers of the source code, from the bottom up, and what each may import. `tests/layers.test.ts` checks the imports against this
 * table, and `npm run docs` writes it into ARCHITECTURE.md.
 *
 * `imports` lists folders, packages, and `node:` for the modules of Node.js. A file obeys every row whose folder contains it.
 *
 * @module
 */
const CORE = 'src/base src/store src/contract src/harness src/cluster src/explain';
const COMMAND_LINE = 'src/flags commander';

export const LAYERS = [
  {
    folder: 'src/base',
    purpose: 'text files, config, addresses, the client, output to a console',
    imports: '@exodus/bytes damerau-levenshtein get-east-asian-width node:',
  },
  {
    folder: 'src/store',
    purpose: 'one node: Raft, its log, the state machine, Lua, the driver, the engines',
    imports: 'src/base etcd3 node:',
  },
  {
    folder: 'src/contract',
    purpose: 'what a cluster and its tests share: the status, the faults, recorded calls',
    imports: 'src/base src/store',
  },
  {
    folder: 'src/harness',
    purpose: 'the test **harness**: workloads, histories, the linearizability checker, reports',
    imports: 'src/base src/store src/contract piscina node:',
  },
  {
    folder: 'src/cluster',
    purpose:
      'a running cluster: **supervisor**, node workers, **router** with matrix, **gateway**, **chaos** scripts',
    imports: 'src/base src/store src/contract comlink denque protobufjs node:',
  },
  {
    folder: 'src/explain',
    purpose: 'explanations, the tour and the replay page, for the terminal UI and the lab',
    imports: 'src/base src/store src/contract src/harness src/cluster node:',
  },
  {
    folder: 'src/ops',
    purpose: 'deploy, backup, undo, migrate, metrics',
    imports: `${CORE} @prometheus-io/client node:`,
  },
  {
    folder: 'src/sim',
    purpose: 'the deterministic simulator around the real cluster',
    imports: `${CORE} piscina node:`,
  },
  {
    folder: 'src/flags',
    purpose: 'the parsers of options that several commands share',
    imports: 'src/base src/contract src/harness src/sim commander node:',
  },
  {
    folder: 'src/cli',
    purpose: 'the flags and the output of each `raftkv` command',
    imports: `${CORE} src/ops src/sim ${COMMAND_LINE} node:`,
  },
  {
    folder: 'tui',
    purpose: 'the Ink application',
    imports: `${CORE} src/index chalk esbuild ink react node:`,
  },
  {
    folder: 'tools/try',
    purpose: '`raftkv try` and `raftkv-tui/test`: test a program that uses Redis',
    imports: `${CORE} ${COMMAND_LINE} node:`,
  },
  {
    folder: 'tools/challenge',
    purpose: '`raftkv challenge` and `grade`: test nodes that others wrote',
    imports: `${CORE} ${COMMAND_LINE} tar yauzl node:`,
  },
  {
    folder: 'tools/lab',
    purpose: '`raftkv lab`: the simulator in a browser tab',
    imports: `${CORE} src/sim ${COMMAND_LINE} tools/challenge acorn buffer/ dequal events node:`,
  },
];

/** The entry points, which choose what a program runs. Besides the files in `workers/`, only they may import a tool. */
export const ENTRY_POINTS = [
  'src/index.ts',
  'src/cli/registry.ts',
  'src/cli/commands/',
  'src/cli/serve/served-nodes.ts',
  'tui/start/open-cluster.ts',
];

/** Stricter rules inside the layers. They keep the core pure. */
export const PARTS = [
  { folder: 'src/store/raft', imports: '' },
  { folder: 'src/store/math', imports: '' },
  { folder: 'src/store/lua', imports: 'src/store/math src/store/thresholds' },
  {
    folder: 'src/store/kv',
    imports: 'src/store/lua src/store/math src/store/thresholds src/store/vector-module',
  },
  { folder: 'src/store/storage', imports: 'src/store/thresholds node:' },
  { folder: 'src/store/node', imports: 'src/store/kv src/store/raft src/store/storage src/store/thresholds' },
  { folder: 'src/sim/spec', imports: '' },
];
