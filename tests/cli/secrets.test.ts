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
import { programPath } from '../../src/base/system/entries.ts';
import { loadCommands } from '../../src/cli/registry.ts';
import { HistoryFile } from '../../tui/prompt/history-file.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { PATIENT_REQUESTS, RAFTKV, raftkv, type Server, startServer, workspace } from '../helpers/serve.ts';

const test = suite('passwords in output');
/** Either end of a password. Base64 contains neither. */
const MARK = /zq[78][-%]|(?:[&;]|%26)zq8/i;
const PASSWORD = 'Zq7-marked+pass&zq8';
const TUI = programPath('raftkv-tui');
const CLIENT = fileURLToPath(import.meta.resolve('ioredis'));

const port = await freePorts(8);
const [closed, free] = [port + 3, port + 4];
const place = workspace(1, port, [`control_port: ${port + 1}`, 'password_file: password', PATIENT_REQUESTS]);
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
const reader = given(
  'reader.cjs',
  `const redis = new (require(${JSON.stringify(CLIENT)}))(process.env.REDIS_URL).on('error', () => {});
  redis.get('a').then(() => console.log(process.env.API_TOKEN)).then(() => redis.disconnect());`,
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
const echo = given(
  'echo.cjs',
  `console.error(process.argv, process.env.DB_PASSWORD);
  require('node:readline').createInterface({ input: process.stdin }).on('line', line => {
    const { src, dest, body } = JSON.parse(line);
    const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo };
    console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
  });`,
);
mkdirSync(join(place.folder, 'class/ann'), { recursive: true });
given('class/ann/notes', '');
const hosts = given(
  'hosts',
  `servers: 127.0.0.1 127.0.0.2\nnum_of_nodes_in_each_aws: 1\nport_start: ${free}\npassword_file: password\n`,
);
const copies = given(
  'copies',
  `{"raftkvCopies":1,"url":"redis://127.0.0.1:${port}","runId":"","owner":null}\n`,
);
/** One command writes each of these, and a later command reads it. */
const backup = join(place.folder, 'backup');
const restored = join(place.folder, 'restored');
const ofHost = join(place.folder, 'restored-host');
/** A data directory whose log has the password as a value. */
const logged = join(place.folder, 'logged');
const history = join(place.folder, 'history.jsonl');
const trace = join(place.folder, 'trace.jsonl');
const briefly = ['--seconds', '1', '--clients', '2', '--rate', '200', '--timeout', '20000'];
const lostReply = ['--faults', 'reply', '--bail', '--shorten', '0', '--nodes', '1', '--port', String(free)];
const config = ['--config', place.config];

const bare = (at: number): string => `redis://127.0.0.1:${at}`;
const address = ['--connect', `127.0.0.1:${port}`];
const WRONG = 'zq7-wrong-1';

/** The arguments of a run, and an object with its variables. `true` comes first if the command must succeed. */
type Run = readonly (string | true | NodeJS.ProcessEnv)[];

const RUNS: Readonly<Record<string, readonly Run[]>> = {
  serve: [
    [true, { RAFTKV_LINK_SECRET: PASSWORD }, hosts, '--host', '127.0.0.1', '--memory', '--trace', 'trace'],
    [
      true,
      { RAFTKV_TARGET_PASSWORD: PASSWORD },
      '--engine',
      'redis',
      '--target',
      bare(port),
      '--port',
      `${free}`,
    ],
    [{ RAFTKV_LINK_SECRET: WRONG }, hosts, '--host', '127.0.0.1', '--memory'],
    [{ RAFTKV_LINK_SECRET_FILE: users }, hosts, '--host', '127.0.0.9', '--memory'],
    [
      { RAFTKV_ETCD_PASSWORD_FILE: password, RAFTKV_PASSWORD: PASSWORD },
      ...[
        '--engine',
        'etcd',
        '--endpoints',
        `127.0.0.1:${closed}`,
        '--etcd-user',
        'ann',
        '--port',
        `${port}`,
      ],
    ],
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
  hosts: [
    [true, { RAFTKV_PASSWORD: PASSWORD }, ...address],
    [...config, 'add', url(closed)],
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
    [true, { RAFTKV_PASSWORD: PASSWORD }, script, '--trace', trace],
    [password],
    [users],
    [variables],
  ],
  test: [
    [true, 'static', '--target', url(port), ...briefly, '--history', history, '--report', 'report'],
    ['static', '--bin', 'no-such-program', '--password', PASSWORD, '--workload', PASSWORD],
    ['static', '--target', url(closed)],
    [{ RAFTKV_TARGET_PASSWORD: WRONG }, 'static', '--target', bare(port)],
    ['static', '--target', `ann:${PASSWORD}@127.0.0.1:${closed}`],
  ],
  'concurrent-test': [
    [true, 'static', ...config, ...briefly, '--report', 'report', '--json'],
    ['static', '--config', servers],
  ],
  check: [[true, history], [password], [users]],
  sim: [
    [true, '--seed', '1', '--ops', '20', '--trace', 'trace'],
    ['--plan', password],
  ],
  replay: [[true, trace, '--html', 'replay.html'], [password]],
  lab: [[true, '--out', 'lab.html'], [url(closed)]],
  try: [
    [
      true,
      { RAFTKV_FROM_PASSWORD_FILE: password },
      '--from',
      bare(port),
      '--match',
      'a',
      '--port',
      `${free}`,
      '--runs',
      '1',
      '--report',
      'report',
      '--env',
      'API_TOKEN=zq7-token-2',
      '--',
      'node',
      reader,
    ],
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
  challenge: [
    [
      true,
      '1',
      '--node',
      `node ${echo} --password '${PASSWORD}'`,
      '--time-limit',
      '3',
      '--report',
      'report',
      '--log-stderr',
    ],
    ['1', '--node', `no-such-program --password ${PASSWORD}`],
  ],
  grade: [
    [
      true,
      join(place.folder, 'class'),
      '--challenge',
      '1',
      '--run',
      `node ${echo} --password '${PASSWORD}'`,
      '--time-limit',
      '3',
    ],
    [url(closed), '--challenge', '1'],
  ],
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
    [true, backup, ...config, '--password-file', password],
    ['saved', ...config, '--password', PASSWORD],
  ],
  restore: [
    [true, backup, '--data', restored, ...config],
    [true, backup, '--data', ofHost, '--config', hosts, '--host', '127.0.0.1'],
    [password, '--data', 'data'],
  ],
  'restore-keys': [
    [true, copies, '--target', url(port)],
    [password, '--target', url(closed)],
  ],
  inspect: [[true, restored], [users]],
  undo: [
    [true, { RAFTKV_PASSWORD: PASSWORD }, '--match', 'a', '--data', logged],
    [true, { RAFTKV_PASSWORD: PASSWORD }, '--match', 'a', '--data', logged, '--json'],
    ['--match', 'a', '--data', logged, '--apply', '--connect', url(closed)],
    ['--match', 'a', '--data', logged, '--apply', ...config],
  ],
  repair: [[true, restored, '0'], [url(closed)]],
  readdress: [
    [true, ofHost, '127.0.0.1=127.0.0.3'],
    [users, '--data', 'data'],
  ],
  deploy: [
    [true, { RAFTKV_LINK_SECRET: PASSWORD }, hosts, '--write-systemd', 'units', '--dir', '/srv/raftkv'],
    ['install', users],
  ],
  bench: [[`--no-such-option=${url(closed)}`]],
  'raftkv-tui': [
    [true, { RAFTKV_PASSWORD: PASSWORD }, '--once', ...address],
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
  const durable = await startServer([place.config, '--data', logged]);
  assert.is(raftkv('client', place.config, 'put', 'a', PASSWORD).code, 0);
  await durable.end('SIGTERM');
  server = await startServer([place.config, '--memory']);
});
test.after(async () => {
  await server.end('SIGTERM');
  place.remove();
});

test('the table has a right and a wrong run of every command', async () => {
  const names = (await loadCommands(undefined)).map(command => command.name());
  const has = (name: string, isRight: boolean): boolean =>
    RUNS[name]?.some(run => (run[0] === true) === isRight) ?? false;
  // `bench` takes no password, and its shortest run takes minutes.
  assert.equal(
    names.filter(name => !has(name, false) || !has(name, true)),
    ['bench'],
  );
});

test('the table has every variable of the manual that holds a secret', () => {
  const docs = fileURLToPath(new URL('../../docs', import.meta.url));
  const pages = readdirSync(docs, { recursive: true, encoding: 'utf8' }).filter(file => file.endsWith('.md'));
  const named = pages.flatMap(
    page => readFileSync(join(docs, page), 'utf8').match(/RAFTKV_\w*(?:PASSWORD|SECRET)\w*/g) ?? [],
  );
  const tried = Object.values(RUNS)
    .flat(2)
    .flatMap(word => (typeof word === 'object' ? Object.keys(word) : []));
  assert.ok(named.length > 0);
  assert.equal(
    named.filter(name => !tried.includes(name)),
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
        DB_PASSWORD: 'zq8-inherited-1',
        ...run.find(word => typeof word === 'object'),
        XDG_STATE_HOME: join(cwd, 'state'),
      };
      const [error, output] = await new Promise<[Error | null, string]>(resolve => {
        const child = execFile(process.execPath, args, { cwd, env }, (failure, out, err) =>
          resolve([failure, out + err]),
        );
        // A server runs until it is stopped. One of two hosts gets no further than waiting for the other.
        for (const stream of name === 'serve' ? [child.stdout, child.stderr] : [])
          stream?.on(
            'data',
            (text: string) => /^(?:ready|no cluster yet)/m.test(text) && !child.killed && child.kill(),
          );
      });
      assert.ok(output !== '' && (run[0] !== true || error === null), output);
      const files = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).map(file => join(cwd, file));
      if (name === 'try' && words.includes('--bail') && words.includes('--report'))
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
  assert.match(lines, /put a \S*\*\*\*.*\n(?:wait .*\n)?.*try AUTH \*+\n/);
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
