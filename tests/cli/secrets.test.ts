/**
 * Gives a marked password to every command, in every place that takes one, with right and wrong arguments. The mark must appear in no
 * output and in no written file.
 *
 * @module
 */

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadCommands } from '../../src/cli/registry.js';
import { HistoryFile } from '../../tui/prompt/history-file.js';
import { freePorts } from '../helpers/free-ports.js';
import { RAFTKV, type Server, startServer, workspace } from '../helpers/serve.js';

const test = suite('passwords in output');
const MARK = /zq7|zq8/i;
const PASSWORD = 'Zq7-marked+pass&zq8';
const TUI = fileURLToPath(new URL('../../tui/main.js', import.meta.url));
const CLIENT = fileURLToPath(import.meta.resolve('ioredis'));

const port = await freePorts(8);
const [closed, free] = [port + 3, port + 4];
const place = workspace(1, port, [`control_port: ${port + 1}`, 'password_file: password']);
const given = (name: string, text: string): string => {
  writeFileSync(join(place.folder, name), text);
  return join(place.folder, name);
};
const url = (at: number, password = encodeURIComponent(PASSWORD)): string =>
  `redis://:${password}@127.0.0.1:${at}`;
const password = given('password', `${PASSWORD}\n`);
const users = given('users', `ann admin ${PASSWORD}\nbob read-only ${PASSWORD}\n`);
const variables = given('variables', `DB_PASSWORD=${PASSWORD}\nDB_URL=${url(closed)}\n`);
const servers = given('servers', `port_start: ${closed}\nservers: ${url(closed)}\n`);
const program = given(
  'program.cjs',
  `const redis = new (require(${JSON.stringify(CLIENT)}))(process.env.REDIS_URL).on('error', () => {});
  console.log(process.env.REDIS_URL, process.env.REDIS_PASSWORD, process.env.API_TOKEN, process.argv);
  redis.lpush('mails', process.env.API_TOKEN).then(() => redis.llen('mails')).then(n => process.exit(n - 1));`,
);
const script = given(
  'logins.chaos',
  `nodes 1
  wait until leader
  record recorded.chaos
  put a ${PASSWORD}
  try redis AUTH zq7-typed-1
  try via 0 redis HELLO 3 AUTH ann zq7-typed-2 # a comment
  record stop`,
);
const lostReply = ['--faults', 'reply', '--bail', '--shorten', '0', '--nodes', '1', '--port', String(free)];
const config = ['--config', place.config];

const bare = (at: number): string => `redis://127.0.0.1:${at}`;
const address = ['--connect', `127.0.0.1:${port}`];
const WRONG = 'zq7-wrong-1';

/** The arguments of a run, and an object with its variables. `true` comes first if the command must succeed. */
type Run = readonly (string | true | NodeJS.ProcessEnv)[];

const RUNS: Readonly<Record<string, readonly Run[]>> = {
  serve: [
    [users],
    [servers],
    [password],
    ['--engine', 'redis', '--target', url(closed), '--port', `${free}`],
  ],
  status: [
    [true, ...config],
    [true, { RAFTKV_PASSWORD: PASSWORD }, ...address, '--json'],
    [{ RAFTKV_PASSWORD: WRONG }, ...address],
    [url(closed)],
    ['--connect', `ann:${PASSWORD}@127.0.0.1:${closed}`],
  ],
  client: [
    [true, ...config, 'put', 'a', '1'],
    [...config, 'auth', PASSWORD],
    ['--config', variables, 'get', 'a'],
  ],
  chaos: [
    [true, { RAFTKV_PASSWORD_FILE: password }, ...address, 'put', 'a', '1'],
    ['redis', 'AUTH', WRONG, ...config],
    [...config, 'upload', password],
    [...config, 'auth', PASSWORD],
  ],
  run: [
    [true, { RAFTKV_PASSWORD: PASSWORD }, script, '--report', 'report', '--html', 'run.html'],
    [password],
    [users],
    [variables],
  ],
  test: [
    ['--bin', 'no-such-program', '--password', PASSWORD, '--workload', PASSWORD],
    ['--target', url(closed)],
    [{ RAFTKV_TARGET_PASSWORD: WRONG }, '--target', bare(port)],
    ['--target', `ann:${PASSWORD}@127.0.0.1:${closed}`],
  ],
  'concurrent-test': [['--config', servers]],
  check: [[password], [users]],
  sim: [['--plan', password]],
  replay: [[password]],
  lab: [[url(closed)]],
  try: [
    [
      ...config,
      ...lostReply,
      '--report',
      'report',
      '--env',
      'API_TOKEN=zq7-token-1',
      '--',
      'node',
      program,
      'pg://a:zq8-pg-1@db',
    ],
    [...config, ...lostReply, '--runs', '1', '--json', '--env', 'API_TOKEN=a', '--', 'node', program],
    ['--from', url(closed, 'zq7%zz'), '--port', `${free}`, '--', 'true'],
    [
      { RAFTKV_FROM_PASSWORD: PASSWORD },
      '--from',
      bare(port),
      '--port',
      `${free}`,
      '--',
      'sh',
      '-c',
      'echo "$RAFTKV_FROM_PASSWORD"; false',
    ],
    ['--from', `ann:${PASSWORD}@127.0.0.1`, '--', 'true'],
    ['--accepted', password, ...lostReply, '--', 'true'],
  ],
  challenge: [['1', '--node', `no-such-program --password ${PASSWORD}`]],
  grade: [[url(closed), '--challenge', '1']],
  migrate: [
    [true, url(port), `${url(port)}/1`, '--overwrite'],
    [
      true,
      { RAFTKV_FROM_PASSWORD: PASSWORD, RAFTKV_TO_PASSWORD_FILE: password },
      bare(port),
      `${bare(port)}/2`,
    ],
    [{ RAFTKV_FROM_PASSWORD: PASSWORD, RAFTKV_TO_PASSWORD: WRONG }, bare(port), `${bare(port)}/3`],
    [
      { RAFTKV_FROM_PASSWORD: PASSWORD, RAFTKV_ETCD_PASSWORD: WRONG },
      bare(port),
      `etcd://127.0.0.1:${closed}`,
      '--etcd-user',
      'ann',
    ],
    [url(port, 'zq7-wrong'), url(closed)],
    [`ann:${PASSWORD}@127.0.0.1`, `etcd://ann:${PASSWORD}@127.0.0.1:${closed}`],
  ],
  backup: [
    [true, 'saved', ...config, '--password-file', password],
    ['saved', ...config, '--password', PASSWORD],
  ],
  restore: [[password, '--data', 'data']],
  'restore-keys': [[password, '--target', url(closed)]],
  inspect: [[users]],
  repair: [[url(closed)]],
  readdress: [[users, '--data', 'data']],
  deploy: [['install', users]],
  bench: [[`--no-such-option=${url(closed)}`]],
  'raftkv-tui': [
    ['--once', '--connect', url(closed)],
    ['--headless', '--script', password],
    [
      true,
      { RAFTKV_PASSWORD: PASSWORD },
      '--headless',
      '--no-gateway',
      '--nodes',
      '1',
      '--trace',
      'trace',
      '--exec',
      `wait until leader; record r.chaos; put a '${PASSWORD}'; try redis auth ${WRONG}; record stop`,
    ],
  ],
};

let server: Server;
test.before(async () => {
  server = await startServer([place.config, '--memory']);
});
test.after(async () => {
  await server.end('SIGTERM');
  place.remove();
});

test('the table has every command', async () => {
  const names = (await loadCommands(undefined)).map(command => command.name());
  assert.equal(
    names.filter(name => RUNS[name] === undefined),
    [],
  );
});

for (const [name, runs] of Object.entries(RUNS)) {
  test(`${name} shows and writes no password`, async () => {
    const leaks: string[] = [];
    for (const run of runs) {
      const cwd = mkdtempSync(join(place.folder, 'run-'));
      mkdirSync(join(cwd, 'state'));
      const words = run.filter(word => typeof word === 'string');
      const args = name === 'raftkv-tui' ? [TUI, ...words] : [RAFTKV, name, ...words];
      const env = {
        ...process.env,
        ...run.find(word => typeof word === 'object'),
        XDG_STATE_HOME: join(cwd, 'state'),
      };
      const [error, output] = await new Promise<[Error | null, string]>(resolve => {
        execFile(process.execPath, args, { cwd, env }, (failure, out, err) => resolve([failure, out + err]));
      });
      assert.ok(output !== '' && (run[0] !== true || error === null), output);
      const files = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).map(file => join(cwd, file));
      if (name === 'try' && words.includes('--report'))
        assert.ok(
          files.some(file => file.endsWith('.chaos')),
          output,
        );
      const texts = files.filter(file => statSync(file).isFile()).map(file => readFileSync(file, 'utf8'));
      leaks.push(...[output, ...texts].flatMap(text => text.split('\n').filter(line => MARK.test(line))));
    }
    assert.equal(
      leaks.map(line => line.slice(0, 300)),
      [],
    );
  });
}

test('a recorded script keeps its commands and loses their passwords', () => {
  const lines = readFileSync(join(place.folder, 'recorded.chaos'), 'utf8');
  assert.match(lines, /put a \S*\*\*\*.*\n.*redis AUTH \*+\n/);
  assert.not.match(lines, MARK);
});

test('the history of the terminal UI has no password', () => {
  const history = new HistoryFile(join(place.folder, 'history'));
  for (const line of ['set a 1', `auth ${PASSWORD}`, `config set requirepass ${PASSWORD}`])
    history.append(line);
  assert.equal(history.load(), ['set a 1']);
});

test('the log of the server has no password', () => {
  assert.not.match(server.output(), MARK);
});

test.run();
