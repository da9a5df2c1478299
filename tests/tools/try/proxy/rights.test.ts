/**
 * Takes each right away in turn from the user of a source. `migrate` and `--from` must then copy everything, or name the missing right.
 *
 * @module
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import { SILENT } from '../../../../src/base/console/progress-line.ts';
import { messageOf } from '../../../../src/base/text/errors.ts';
import { MigrationCheckpoint } from '../../../../src/ops/migrate/checkpoint.ts';
import { migrate } from '../../../../src/ops/migrate/migration.ts';
import { openRedis } from '../../../../src/ops/migrate/redis-end.ts';
import { PrivateCopy } from '../../../../tools/try/proxy/source/private-copy.ts';
import { readSource } from '../../../../tools/try/proxy/source/read-source.ts';
import { freePorts } from '../../../helpers/free-ports.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { casesOf } from '../../../helpers/long-form.ts';
import { eventually } from '../../../helpers/serve.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';

const test = suite('rights at a source');
const HOST = '127.0.0.1';
const USER = { username: 'reader', password: 'reader' };

/** Returns the rights that a page of the manual lists. */
function rightsIn(page: string): readonly string[] {
  const text = readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), 'utf8');
  return /`(~\* \+@read[^`]*)`/.exec(text)?.[1]?.split(' ') ?? assert.unreachable(page) ?? [];
}

const READS =
  'scan dbsize type pttl pexpiretime get strlen getrange exists lrange smembers sscan hgetall hscan zrange zscan dump memory|usage';
const LIBRARY = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";
const DATA = [
  ...Array.from({ length: 20 }, (_, at) => `set app:${at} ${at}`),
  ...['set app:short v ex 3600', 'rpush app:list a b', 'sadd app:set a', 'zadd app:zset 1 a'],
  ...['hset app:hash token t name n', 'xadd app:stream 1-1 a b'],
];

async function call(port: number, ...lines: readonly (string | readonly string[])[]): Promise<string> {
  const connection = await connect({ host: HOST, port, timeoutMs: HANG_MS });
  const outcomes = await Promise.all(
    lines.map(line => connection.execute(typeof line === 'string' ? line.split(' ') : line)),
  );
  connection.close();
  return JSON.stringify(
    outcomes.map(each => (each.kind === 'ok' ? plain(each.reply) : each.error.replyCode)),
  );
}

/** Counts what has arrived, with other commands than those of the copy. */
const arrived = (port: number): Promise<string> =>
  call(
    port,
    ...['dbsize', 'fcall one 0', 'hpersist app:hash fields 1 token', 'persist app:short'],
    ...['llen app:list', 'xlen app:stream', 'select 3', 'dbsize'],
  );

const SERVERS = [
  { name: 'Redis 7', version: 7, masters: 1 },
  { name: 'Redis 8', version: 8, masters: 1 },
  { name: 'Valkey', version: 'valkey', masters: 1 },
  { name: 'a Redis Cluster', version: 8, masters: 2 },
] as const;

for (const { name, version, masters } of casesOf(SERVERS, 2)) {
  (isRedisInstalled(version) ? test : test.skip)(
    `${name}: all is copied, or the missing right is named`,
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'raftkv-rights-'));
      const target = await freePorts(5);
      const ports = [target + 1, target + 2].slice(0, masters);
      const [port = 0] = ports;
      const inCluster = (at: number): string[] =>
        masters === 1
          ? []
          : [
              '--cluster-enabled',
              'yes',
              '--cluster-port',
              `${at + 2}`,
              '--cluster-config-file',
              `${at}.conf`,
            ];
      const servers = await Promise.all(
        [target, ...ports].map(at =>
          RedisProcess.start(at, version, [
            '--bind',
            HOST,
            '--dir',
            folder,
            ...(at === target ? [] : inCluster(at)),
          ]),
        ),
      );
      try {
        if (masters > 1) {
          await call(port, 'cluster addslotsrange 0 8000', `cluster meet ${HOST} ${port + 1} ${port + 3}`);
          await call(port + 1, 'cluster addslotsrange 8001 16383');
          for (const at of ports)
            await eventually(
              'the cluster',
              async () => /state:ok/.exec(await call(at, 'cluster info')) ?? undefined,
            );
        }
        // Each master redirects the keys of the other.
        for (const at of ports) await call(at, ...DATA, 'hexpire app:hash 3600 fields 1 token');
        await call(ports.at(-1) ?? 0, ['function', 'load', LIBRARY]);
        if (masters === 1) await call(port, 'select 3', 'set app:far v');
        const whole = (far: number): string =>
          JSON.stringify([DATA.length, 1, version === 7 ? 'ERR' : [1], 1, 2, 1, 'OK', far]);

        /** Each copy returns what it has told the user. */
        const copies = {
          'operate/migrate.md': async (): Promise<readonly string[]> => {
            const from = await openRedis({ host: HOST, port, ...USER });
            const to = await openRedis({ host: HOST, port: target });
            const checkpoint = new MigrationCheckpoint(join(mkdtempSync(join(folder, 'c-')), 'c'), 'a', 'b');
            const result = await migrate({
              from,
              to,
              checkpoint,
              progress: SILENT,
              overwrite: false,
            }).finally(() => {
              from.close();
              to.close();
            });
            // A Redis Cluster has no other database.
            if (masters > 1) await call(target, 'select 3', 'set app:far v');
            return result.warnings;
          },
          'develop/real-redis.md': async (): Promise<readonly string[]> => {
            const options = { server: { host: HOST, port, ...USER }, database: null, match: null };
            const source = await readSource(options, { onProgress: () => undefined });
            await new PrivateCopy(source, assert.unreachable).writeTo({ host: HOST, port: target });
            return source.notes.slice(1);
          },
        };
        for (const [page, copy] of Object.entries(copies)) {
          const listed = rightsIn(page);
          const single = [...READS.split(' '), ...(version === 7 ? [] : ['hpttl', 'hpexpiretime'])];
          const without = (...rights: readonly string[]): readonly string[] =>
            listed.filter(each => !rights.includes(each));
          const users: readonly (readonly [lacks: string | null, rights: readonly string[]])[] = [
            [null, listed],
            ...listed.map(right => [right === '+@read' ? 'the right +' : right, without(right)] as const),
            ...single.map(command => [`+${command}`, [...listed, `-${command}`]] as const),
            ['~*', [...without('~*'), '~app:*']],
            ['+', without('+info', '+select', '+cluster|slots')],
            ['+select', [...without('+info', '+select'), '+select|0']],
          ];
          for (const [lacks, rights] of users) {
            for (const at of ports) {
              const done = await call(at, ['acl', 'setuser', 'reader', 'reset', 'on', '>reader', ...rights]);
              assert.is(done, '["OK"]');
            }
            await call(target, 'flushall', 'function flush');
            const told = (await copy().catch((error: unknown) => [messageOf(error)])).join('\n');
            const about = `${page} with ${rights.join(' ')}: ${told}`;
            if (masters > 1 && page.includes('real-redis'))
              assert.match(told, 'belongs to a Redis Cluster', about);
            else if (lacks === null) assert.equal([told, await arrived(target)], ['', whole(1)], about);
            else assert.ok(told.includes(lacks) || (await arrived(target)) === whole(1), about);
          }
        }
      } finally {
        await Promise.all(servers.map(server => server.stop()));
        rmSync(folder, { recursive: true, force: true });
      }
    },
  );
}

test.run();
