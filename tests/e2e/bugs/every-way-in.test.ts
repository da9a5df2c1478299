/** Plants a bug in each part of the package, and checks that each way in reports it with its source file. */
import * as assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { isLong } from '../../helpers/long-form.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { eventually, type Server, startServer } from '../../helpers/serve.ts';
import { hasTmux, TmuxTerminal } from '../../tui/tmux-terminal.ts';
import { PlantedBuild } from './planted-build.ts';

const PLACES = {
  'a turn': 'src/store/raft/proposal.ts',
  'a Redis command': 'src/store/kv/commands/strings/counters.ts',
  'the gateway': 'src/cluster/gateway/connection/segment-runner.ts',
  'the log': 'src/store/storage/segment-writer.ts',
  'the snapshot writer': 'src/store/storage/snapshot-file-writer.ts',
  'the router': 'src/cluster/router/router-link.ts',
  'a chaos verb': 'src/cluster/chaos/language/commands/links.ts',
  'the stop': 'src/cluster/library/open-runtime.ts',
  'a host link': 'src/cluster/hosts/frame-reader.ts',
  'the metrics': 'src/ops/metrics/cluster-metrics.ts',
  'a test client': 'src/harness/load/load-client.ts',
  'the reader of node programs': 'tools/challenge/protocol/read-message.ts',
} as const;
type Place = keyof typeof PLACES;

const STORE = ['a turn', 'a Redis command', 'the gateway', 'the log'] as const;
const CLUSTER = [...STORE, 'the snapshot writer', 'the router', 'a chaos verb'] as const;

const test = suite('planted bugs');
const PORT = await freePorts(6);
const ECHO_NODE = join(import.meta.dirname, '../../../examples/nodes/node.mjs');
let build: PlantedBuild;
test.before(() => {
  build = new PlantedBuild(Object.values(PLACES));
});
test.after(() => build.remove());

const SETTINGS = [
  'heartbeat_timeout: 0.05',
  'election_timeout_start: 0.3',
  'election_timeout_end: 0.6',
  'snapshot_entries: 20',
];
const CONFIG = [
  'servers: localhost',
  'num_of_nodes_in_each_aws: 3',
  `port_start: ${PORT}`,
  `control_port: ${PORT + 3}`,
  ...SETTINGS,
];
/** `try` must not hide a bug. */
const LINES = ['try incr n', 'try incr n', 'try delay 0 1 1ms', 'try incr n', 'try snapshot 0', 'wait 300ms'];
const LOAD = [
  'dynamic',
  '--seconds',
  '2',
  '--workload',
  'counter',
  '--faults',
  'delay',
  '--faults-every',
  '300',
];

/** A correct program, which fails if the store does. */
const SALES = `
const sell = url => new Promise((resolve, reject) => {
  const { port, hostname } = new URL(url);
  const socket = require('node:net').connect(port, hostname, () => socket.write('INCR sales\\r\\n'));
  socket.on('error', reject).on('close', () => reject(new Error('closed')));
  socket.once('data', reply => { socket.end(); (reply[0] === 58 ? resolve : reject)(String(reply)); });
});`;

type Run = ReturnType<PlantedBuild['plant']>;

interface Ended {
  readonly status: unknown;
  readonly output: string;
}

const node = ({ folder, environment }: Run, ...words: readonly string[]): Promise<Ended> =>
  new Promise(resolve => {
    const options = { cwd: folder, env: { ...process.env, ...environment }, timeout: HANG_MS };
    execFile(process.execPath, words, options, (error, stdout, stderr) =>
      resolve({ status: error === null ? 0 : error.code, output: stdout + stderr }),
    );
  });

function write({ folder }: Run, name: string, lines: readonly string[]): string {
  writeFileSync(join(folder, name), `${lines.join('\n')}\n`);
  return join(folder, name);
}

/** Resolves with the output of a program that must fail. */
async function failing(ending: Promise<Ended>, expected = 1): Promise<string> {
  const { status, output } = await ending;
  assert.equal(status, expected, output);
  assert.doesNotMatch(output, /^PASS|--accept/m);
  return output;
}

const raftkv = (run: Run, ...words: readonly string[]) => failing(node(run, build.raftkv, ...words));
const ownCluster = (run: Run): string[] => ['--cluster-config', write(run, 'config.txt', CONFIG)];
const script = (run: Run): string => write(run, 'bug.chaos', ['nodes 3', ...LINES]);

/** Runs a program that imports the package under its name. */
async function library(run: Run, program: string): Promise<string> {
  const { status, output } = await node(
    run,
    write(run, 'program.cjs', [SALES, `(async () => { ${program} })()`]),
  );
  assert.equal(status, 0, output);
  assert.match(output, /\[RAFTKV_BUG\] Warning: raftkv has a bug/);
  return output;
}

const serve = (run: Run, config: readonly string[], ...words: readonly string[]): Promise<Server> =>
  startServer([write(run, 'config.txt', config), ...words], {
    build: build.raftkv,
    environment: { ...run.environment, RAFTKV_LINK_SECRET: 'the-Secret-of-the-hosts' },
  });

const scrape = async (): Promise<string> => (await fetch(`http://127.0.0.1:${PORT + 5}/metrics`)).text();

const NO_BUG = { file: '', after: null };

/** The first lines of a history precede the test's first look at the cluster. A bug at that time would count as an earlier one. */
const firstCallIn = (history: string): Promise<unknown> =>
  eventually(
    'the load',
    async () => (existsSync(history) && readFileSync(history, 'utf8').includes('"phase"')) || undefined,
  );

interface Way {
  readonly name: string;
  /** The places that this way in reaches. The short form tries the first one. */
  readonly places: readonly Place[];
  /** Resolves with what the user reads. */
  readonly report: (run: Run, place: Place) => Promise<string>;
  /** Set if the bug waits for `arm` instead of the first INCR. */
  readonly arms?: true;
  readonly isLong?: true;
}

const first = (place: Place, all: readonly Place[]): readonly Place[] => [...new Set([place, ...all])];

const WAYS: readonly Way[] = [
  {
    name: 'test',
    places: first('a test client', [...CLUSTER, 'the stop']),
    report: run => raftkv(run, 'test', ...LOAD, ...ownCluster(run)),
  },
  {
    name: 'concurrent-test',
    places: first('the snapshot writer', [...CLUSTER, 'a test client']),
    report: run => raftkv(run, 'concurrent-test', ...LOAD, '--clients', '3', ...ownCluster(run)),
  },
  {
    name: 'a series',
    places: [...CLUSTER, 'a test client', 'the stop'],
    report: run => raftkv(run, 'test', ...LOAD, '--repeat', '1', '--warm-up', '1', ...ownCluster(run)),
    isLong: true,
  },
  {
    name: 'a simulated series',
    places: [...CLUSTER, 'a test client'],
    report: run => raftkv(run, 'test', ...LOAD, '--simulated', '--repeat', '1', ...ownCluster(run)),
  },
  {
    name: 'run',
    places: first('a chaos verb', [...CLUSTER, 'the stop']),
    report: run => raftkv(run, 'run', script(run)),
  },
  {
    name: 'run --simulated',
    places: first('the log', CLUSTER),
    report: run => raftkv(run, 'run', script(run), '--simulated'),
  },
  {
    name: '--exec',
    places: first('the router', [...CLUSTER, 'the stop']),
    report: run =>
      failing(node(run, build.tui, write(run, 'config.txt', CONFIG), '--exec', LINES.join('; '))),
  },
  {
    name: 'sim',
    places: first('the log', [...STORE, 'the snapshot writer', 'the router']),
    report: run => raftkv(run, 'sim', '--seeds', '3'),
  },
  {
    name: 'sim --hosts',
    places: ['a host link', 'a turn'],
    arms: true,
    report(run) {
      run.arm();
      return raftkv(run, 'sim', '--hosts', '--seed', '1');
    },
    isLong: true,
  },
  {
    name: 'try',
    places: first('a Redis command', STORE),
    async report(run) {
      const program = write(run, 'sales.cjs', [
        SALES,
        'sell(process.env.REDIS_URL).then(() => sell(process.env.REDIS_URL));',
      ]);
      const output = await raftkv(run, 'try', '--port', String(PORT), '--', process.execPath, program);
      assert.match(output, /no verdict on your program/);
      assert.doesNotMatch(output, /^(FAIL|UNDECIDED)/m);
      return output;
    },
  },
  {
    name: 'explore',
    places: STORE,
    async report(run) {
      const output = await library(
        run,
        `const server = await require('raftkv-tui/test').startRedis();
         const error = await server.explore(() => sell(server.url).then(() => sell(server.url))).catch(error => error);
         console.log('rejected:', error.code, error.message);
         await server.stop();`,
      );
      assert.match(output, /^rejected: (bug|node-down) .*raftkv has a bug/m);
      return output;
    },
  },
  {
    name: 'startRedis',
    places: first('the gateway', STORE),
    report: run =>
      library(
        run,
        `const server = await require('raftkv-tui/test').startRedis();
         await sell(server.url).then(() => sell(server.url)).catch(() => {});
         await server.reset().catch(() => {});
         await server.stop();`,
      ),
  },
  {
    name: 'startCluster',
    places: CLUSTER,
    report: run =>
      library(
        run,
        `const cluster = await (await import('raftkv-tui')).startCluster({ nodes: 3 });
         for (const line of ${JSON.stringify(LINES)}) await cluster.execute(line, 'script').catch(() => {});
         await cluster.stop();`,
      ),
  },
  {
    name: 'challenge',
    places: ['the reader of node programs'],
    arms: true,
    async report(run) {
      run.arm();
      const output = await failing(
        node(run, build.raftkv, 'challenge', '1', '--node', `node ${ECHO_NODE}`),
        70,
      );
      assert.doesNotMatch(output, /^(FAIL|UNDECIDED)/m);
      return output;
    },
    isLong: true,
  },
  {
    name: 'grade',
    places: ['the reader of node programs'],
    arms: true,
    async report(run) {
      mkdirSync(join(run.folder, 'class/ada'), { recursive: true });
      copyFileSync(ECHO_NODE, join(run.folder, 'class/ada/echo.mjs'));
      run.arm();
      const output = await raftkv(run, 'grade', 'class', '--challenge', '1');
      assert.match(output, /^\? ada .* not tested: raftkv has a bug/m);
      return output;
    },
  },
  {
    name: 'serve',
    places: ['the metrics', 'a turn', 'the gateway', 'the log', 'the snapshot writer', 'a chaos verb'],
    async report(run) {
      const server = await serve(
        run,
        [...CONFIG, `metrics_port: ${PORT + 5}`],
        '--data',
        join(run.folder, 'data'),
      );
      const chaos = (line: string) => node(run, build.raftkv, 'chaos', 'config.txt', ...line.split(' '));
      try {
        await node(run, build.raftkv, 'client', 'config.txt', 'incr', 'n');
        for (const line of LINES) if (!run.hasFired()) await chaos(line);
        await eventually(
          'the metric',
          async () => /^raftkv_bugs_total [1-9]/m.test(await scrape()) || undefined,
        );
        await eventually('all nodes', async () => (await scrape()).match(/^raftkv_node_up\S+ 1$/gm)?.[2]);
        await eventually(
          'a healthy server',
          async () => (await fetch(`http://127.0.0.1:${PORT + 5}/health`)).ok || undefined,
        );
      } finally {
        assert.equal(await server.end('SIGTERM'), 0, server.output());
      }
      assert.match(server.output(), /^ +at .*trigger\.cjs/m, 'the log has the stack trace');
      return server.output();
    },
  },
  {
    name: 'a test of several hosts',
    places: ['a host link', ...CLUSTER],
    arms: true,
    async report(run, place) {
      const names = ['127.0.18.1', '127.0.18.2', '127.0.18.3'];
      const config = [
        `servers: ${names.join(' ')}`,
        'num_of_nodes_in_each_aws: 1',
        `port_start: ${PORT}`,
        ...SETTINGS,
      ];
      // The test asks the first host, so the bug of a link must travel.
      const hasBug = (name: string): boolean => place !== 'a host link' || name === names[2];
      const healthy = build.plant(NO_BUG);
      const servers = await Promise.all(
        names.map(name =>
          serve(hasBug(name) ? run : healthy, config, '--host', name, '--data', join(run.folder, name)),
        ),
      );
      try {
        const history = join(healthy.folder, 'history.jsonl');
        const target = ['--config', write(healthy, 'config.txt', config), '--history', history];
        const ended = raftkv(healthy, 'test', ...LOAD, '--seconds', '3', ...target);
        await firstCallIn(history);
        run.arm();
        return await ended;
      } finally {
        await Promise.all(servers.map(server => server.end('SIGKILL')));
      }
    },
  },
  {
    name: 'the terminal UI',
    places: CLUSTER,
    async report(run) {
      using terminal = new TmuxTerminal(200, 40, { ...run.environment, XDG_STATE_HOME: run.folder });
      terminal.run(
        `${process.execPath} ${build.tui} ${write(run, 'config.txt', CONFIG)} --script ${script(run)}`,
      );
      await terminal.waitFor('the bug', screen => screen.includes('raftkv has a bug'));
      // A panel may cut the line, so the UI prints it again at its end.
      for (const pid of terminal.children()) process.kill(pid, 'SIGTERM');
      return await terminal.waitFor('the end', screen => screen.includes('--verbose prints'));
    },
  },
];

for (const { name, places, report, arms, ...way } of WAYS) {
  if (way.isLong && !isLong) continue;
  const lacksTmux = name === 'the terminal UI' && !hasTmux();
  if (lacksTmux) process.stdout.write('skipped: needs tmux\n');
  for (const place of isLong ? places : places.slice(0, 1)) {
    (lacksTmux ? test.skip : test)(`${name} reports a bug in ${place}`, async () => {
      const run = build.plant({ file: PLACES[place], after: arms ? null : PLACES['a Redis command'] });
      const output = await report(run, place);
      assert.match(
        output,
        new RegExp(
          `raftkv has a bug: TypeError: a planted error \\((in node \\d, )?at ${PLACES[place]}:\\d+\\)`,
        ),
      );
    });
  }
}

test('a crash is no kill, and the status keeps its bug after the restart. A later test passes, also with a real kill', async () => {
  const run = build.plant({ file: PLACES['a turn'], after: null });
  const client = build.plant(NO_BUG);
  const config = write(client, 'config.txt', CONFIG);
  const server = await serve(run, CONFIG, '--memory');
  const testWhile = async (name: string, fault: () => unknown): Promise<Ended> => {
    const ended = node(
      client,
      build.raftkv,
      'test',
      'static',
      '--seconds',
      '3',
      '--config',
      config,
      '--history',
      name,
    );
    await firstCallIn(join(client.folder, name));
    await fault();
    return ended;
  };
  try {
    const crashed = await testWhile('crashed.jsonl', run.arm);
    assert.match(crashed.output, /^FAIL: raftkv has a bug: TypeError: a planted error/m);
    assert.doesNotMatch(crashed.output, /by others/);
    const killed = await testWhile('killed.jsonl', () =>
      node(client, build.raftkv, 'chaos', config, 'kill', 'follower'),
    );
    assert.equal(killed.status, 0, killed.output);
    const { output } = await node(client, build.raftkv, 'status', config);
    assert.match(
      output,
      /^1 bug since the start.* a planted error \(in node \d, at src\/store\/raft\/proposal/m,
    );
  } finally {
    await server.end('SIGKILL');
  }
});

test('if a bug ends the cluster, its open calls fail with the error', async () => {
  const run = build.plant({ file: PLACES['the router'], after: null, kind: 'uncaught' });
  const output = await library(
    run,
    `const cluster = await (await import('raftkv-tui')).startCluster({ nodes: 3 });
     await cluster.execute('delay * * 1ms');
     const open = cluster.execute('wait 200s');
     require('node:fs').writeFileSync('armed', '');
     console.log('rejected:', await open.catch(error => error.message), '; ended:', (await cluster.ended).message);`,
  );
  assert.match(output, /^rejected: .*a planted error ; ended: .*a planted error/m);
});

(hasTmux() ? test : test.skip)(
  'if a bug ends its cluster, the UI restores the terminal, prints the error and exits with 1',
  async () => {
    const run = build.plant({ file: PLACES['the router'], after: null, kind: 'uncaught' });
    using terminal = new TmuxTerminal(200, 40, { ...run.environment, XDG_STATE_HOME: run.folder });
    terminal.run(`${process.execPath} ${build.tui} ${write(run, 'config.txt', CONFIG)}; echo status=$?`);
    await terminal.waitFor('a leader', screen => /★ n\d/.test(screen));
    await terminal.runInPrompt('delay * * 1ms');
    run.arm();
    const screen = await terminal.waitFor('the end', shown => /^status=\d/m.test(shown));
    assert.match(
      screen,
      /echo status.*a planted error \(at src\/cluster\/router\/.*the cluster ended.*^status=1/ms,
    );
  },
);

runOnPosix(test, 'needs signals and several loopback addresses');
