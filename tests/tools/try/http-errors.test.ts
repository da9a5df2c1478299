/**
 * Tests that the hooks tell a server that replies 503 from one that hides the error of a write. The client ignores the status of both.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type HookNote, withNotes } from '../../../tools/try/hook-notes.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { tryResult } from '../../helpers/try-result.ts';
import { Recording } from './verdict/findings/recording.ts';

const PROGRAMS = resolve(import.meta.dirname, '../../../tests/e2e/programs');
const PYTHON = '/usr/bin/python3';
const hasRedisPy = spawnSync(PYTHON, ['-c', 'import redis']).status === 0;

const SERVERS = [
  [process.execPath, 'order-server.mjs', true],
  [PYTHON, 'order_server.py', hasRedisPy],
] as const;

for (const [runner, file, isInstalled] of casesOf(SERVERS, 1)) {
  (isInstalled ? test : test.skip)(
    `${file} passes if it replies 503 to a failed write, and fails with 200`,
    async () => {
      const kindsWith = async (status: string): Promise<readonly string[]> => {
        const program = [runner, resolve(PROGRAMS, file), status];
        const fault = 'break before command of next set';
        const { verdict, findings } = await tryResult({ program, fault, flags: ['--shorten', '0'] });
        return [verdict, ...findings.map(({ kind }) => kind)];
      };
      assert.equal(await Promise.all(['503', '200'].map(kindsWith)), [['pass'], ['fail', 'error-swallowed']]);
    },
  );
}

test('the hook notes a response without a socket, as fastify.inject makes it, until it is stopped', () => {
  const script = `
    const { ServerResponse } = require('node:http');
    require('ioredis');
    const hooks = require('./tools/try/hooks/clients.cjs').watchLoaded(require.cache);
    const respond = statusCode => Object.assign(new ServerResponse({ method: 'GET' }), { statusCode }).end();
    [503, 200].forEach(respond);
    hooks.stop();
    respond(404);
    console.log(hooks.takeNotes().map(note => note.httpStatus).join());`;
  const cwd = resolve(PROGRAMS, '../../..');
  assert.is(spawnSync(process.execPath, ['-e', script], { cwd, encoding: 'utf8' }).stdout, '503,200\n');
});

test('an error that a middleware of Express hands on after the status counts as an HTTP error', () => {
  const script = `
    const { ServerResponse } = require('node:http');
    const app = require('./tests/node_modules/express')()
      .use((request, response, next) => {
        if (request.url !== '/early') response.writeHead(200);
        next({ '/route': 'route', '/plain': undefined, '/early': 'failed', '/late': 'failed' }[request.url]);
      })
      .use((_error, _request, response, _next) => response.end())
      .use((_request, response) => response.end());
    const hooks = require('./tools/try/hooks/clients.cjs').watchLoaded(require.cache);
    for (const url of ['/plain', '/route', '/early', '/late']) {
      app({ url, method: 'GET' }, new ServerResponse({ method: 'GET' }));
      console.log(hooks.takeNotes().map(note => note.httpStatus).join());
    }`;
  const cwd = resolve(PROGRAMS, '../../..');
  const { stdout } = spawnSync(process.execPath, ['-e', script], { cwd, encoding: 'utf8' });
  assert.is(stdout, '200\n200\n200\n200,500\n');
});

test('a call precedes only the later responses of its own process', () => {
  const { events } = new Recording().call(0, 'get a').call(1, 'get b').call(2, 'get c');
  const about = { process: '1', after: [], joinsBatch: false, isFixture: false };
  const call = (id: string): HookNote => ({ ...about, id, words: ['get', id] });
  const response = (httpStatus: number, process = '1'): HookNote => ({ process, httpStatus });
  const notes = [call('a'), response(400), call('b'), response(200), call('c'), response(503, '2')];
  assert.equal(
    withNotes(events, notes, () => false).map(event =>
      ['precedesHttpResponse' in event, 'precedesHttpError' in event].join(),
    ),
    ['true,true', 'true,false', 'false,false'],
  );
});

test('a 4xx passes on only the errors of its own request, and a 5xx those of any', () => {
  const isPassedOn = (httpStatus: number, request?: string, own: object = { request: '1.1' }): boolean => {
    const about = { process: '1', after: [], joinsBatch: false, isFixture: false };
    const call = { ...about, ...own, id: 'a', words: ['get', 'a'] };
    const response = { process: '1', httpStatus, ...(request === undefined ? {} : { request }) };
    const [event = {}] = withNotes(new Recording().call(0, 'get a').events, [call, response], () => false);
    return 'precedesHttpError' in event;
  };
  assert.not.ok(isPassedOn(404, '1.2'));
  assert.equal(
    [isPassedOn(404, '1.1'), isPassedOn(404), isPassedOn(503, '1.2'), isPassedOn(404, '1.2', {})],
    [true, true, true, true],
  );
});

test.run();
