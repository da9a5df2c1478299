/**
 * Runs random programs through the gateway beside a client that writes directly, and interrupts them at random moments. The server varies
 * in eviction, persistence, rights and tunnels. In the end, every key has its earlier value or that of the other client, or the output names
 * it. A reset that leaves a key of the start changed must fail.
 *
 * @module
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type ClientConnection, connect, plain } from '../../../../src/base/client/index.ts';
import { COMMAND_TABLE } from '../../../../src/cluster/gateway/commands/lookup.ts';
import { greetTarget } from '../../../../tools/try/proxy/greet-target.ts';
import { Footprint } from '../../../../tools/try/proxy/shared/footprint.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { casesOf } from '../../../helpers/long-form.ts';
import { fc } from '../../../helpers/properties.ts';
import { eventually } from '../../../helpers/serve.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { keepCopiesApart } from './copies-folder.ts';
import { freePort, openProxy } from './redis-setup.ts';
import { openTunnel, restoreFrom } from './shared-redis.ts';

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];
const DATABASES = [0, 1];
/** What `contentsOf` returns for a key that does not exist. */
const ABSENT = ' lasting';
const key = fc.constantFrom(...KEYS);
const database = fc.constantFrom(...DATABASES);

type Commands = readonly (readonly string[])[];

/** All keys are lists, so that every command has an effect. */
const step: fc.Arbitrary<Commands> = fc
  .tuple(key, key, database)
  .chain(([one, two, number]) =>
    fc.constantFrom<Commands>(
      [['rpush', one, 'program']],
      [['lpop', one]],
      [['del', one, two]],
      [['rename', one, two]],
      [['lmove', one, two, 'left', 'right']],
      [['pexpire', one, '3600000']],
      [['select', String(number)]],
      [['move', one, String(number)]],
      [['copy', one, two, 'db', String(number), 'replace']],
      [['multi'], ['select', String(number)], ['rpush', one, 'program'], ['exec']],
      [['eval', 'redis.call("rpush", KEYS[1], "program")', '1', one]],
      [['eval', 'redis.call("del", ARGV[1]) redis.call("rpush", ARGV[2], "program")', '0', one, two]],
      [['flushdb']],
      [['flushall']],
      [['swapdb', '0', '1']],
    ),
  );

/** Most servers have the first value. */
const mostly = <const Value>(usual: Value, ...others: readonly Value[]): fc.Arbitrary<Value> =>
  fc.oneof(
    { weight: 3, arbitrary: fc.constant(usual) },
    { weight: 2, arbitrary: fc.constantFrom(...others) },
  );

const scenario = fc.record({
  /** `maxmemory` of a server that evicts, as a multiple of its used memory. */
  limit: mostly<number>(0, 20, 20, 1.9),
  save: mostly<string>('', '3600 1'),
  rights: mostly<string>(
    '+@all',
    '-monitor',
    '-monitor',
    '-restore',
    '-config',
    '-info',
    '-@dangerous',
    '-bgsave',
    '-scan',
    '-echo',
  ),
  tunnel: mostly<string>('none', 'tcp', 'tcp', 'unix'),
  filled: fc.array(fc.tuple(database, key), { maxLength: 10 }),
  programs: fc.array(fc.array(step, { minLength: 1, maxLength: 8 }), { minLength: 1, maxLength: 3 }),
  /** The other client replaces a key after this many steps of the programs. */
  others: fc.array(fc.tuple(fc.nat(12), database, key), { maxLength: 3 }),
  /** A reset comes after this many steps, while the programs go on. */
  resetAt: fc.nat(24),
  /** The gateway ends after this many steps. */
  endAt: fc.nat(24),
  /** `crash`: the gateway restores nothing, and only its file is left. */
  end: fc.constantFrom('reset', 'reset', 'crash'),
});

for (const version of casesOf([7, 8], 1)) {
  const test = suite(`a shared Redis ${version}`);
  keepCopiesApart(test);
  const isInstalled = isRedisInstalled(version);
  if (!isInstalled) process.stdout.write(`skipped: needs redis-server ${version}\n`);
  (isInstalled ? test : test.skip)('keeps its data under random programs', async () => {
    const address = { host: '127.0.0.1', port: await freePort() };
    const folder = mkdtempSync(join(tmpdir(), 'raftkv-shared-'));
    const files = [
      '--dir',
      folder,
      '--unixsocket',
      join(folder, 's'),
      '--rdbcompression',
      'no',
      '--hz',
      '200',
    ];
    const redis = await RedisProcess.start(address.port, version, files);
    const direct = await connect({ ...address, timeoutMs: HANG_MS });
    const [tcp, unix] = [await openTunnel(address), await openTunnel({ path: join(folder, 's') })];
    const ports: Readonly<Record<string, number>> = { none: address.port, tcp: tcp.port, unix: unix.port };
    const seen = { restored: 0, named: 0, refused: 0, saved: 0 };
    const property = fc.property(
      scenario,
      async ({ filled, programs, others, resetAt, endAt, end, ...server }) => {
        const target = { ...address, port: ports[server.tunnel] ?? 0, username: 'proxy', password: 'secret' };
        await direct.command(['config', 'set', 'maxmemory', '0', 'save', '']);
        // Without INFO, the proxy of the last case could not wait for its BGSAVE.
        await eventually('the end of BGSAVE', async () => {
          const info = String(plain(await direct.command(['info', 'persistence'])));
          return info.includes('rdb_bgsave_in_progress:0') || undefined;
        });
        await direct.command(['flushall']);
        for (const [number, name] of filled) await inDatabase(direct, number, [['rpush', name, 'old', name]]);
        const used = Number(
          /used_memory:(\d+)/.exec(String(plain(await direct.command(['info', 'memory']))))?.[1],
        );
        const limit = String(Math.round(server.limit * used));
        await direct.command([
          'config',
          'set',
          'maxmemory-policy',
          'allkeys-random',
          'maxmemory',
          limit,
          'save',
          server.save,
        ]);
        await direct.command(['acl', 'setuser', 'proxy', 'on', '>secret', '~*', '+@all', server.rights]);
        if (server.save !== '') await direct.command(['save']);
        const facts = await greetTarget(target);
        const expected = await contentsOf(direct);
        const earlier = new Map(expected);
        const isMonitored = server.tunnel !== 'unix' && !/-monitor|-@dangerous|-echo/.test(server.rights);
        const told: string[] = [];
        const footprint = new Footprint(facts, COMMAND_TABLE, target, text => told.push(text));
        const proxy = await openProxy(target.port, { footprint, target });
        const failures: string[] = [];
        const reset = (): Promise<unknown> =>
          footprint.reset().catch((error: Error) => failures.push(error.message));
        const pending: Promise<unknown>[] = [];
        const byOther = new Set<string>();
        const sent: Promise<unknown>[] = [];
        let pause = null as Promise<unknown> | null;
        /** Without MONITOR, the proxy takes a simultaneous write for that of the program. The programs therefore pause for the work. */
        const run = (work: () => Promise<unknown>, isApart: boolean): void => {
          if (isMonitored || !isApart) {
            pending.push(work());
            return;
          }
          const done = Promise.all([pause, ...sent])
            .then(() => Promise.all(pending))
            .then(() => footprint.takeFingerprints())
            .then(work)
            .then(() => {
              if (pause === done) pause = null;
            });
          pause = done;
        };
        // A closed proxy may still have a write on its way, for which the other client cannot wait.
        const writesAfterEnd = others.some(([at]) => at >= endAt && at < programs.flat().length);
        let steps = 0;
        const stepDone = (): void => {
          for (const [, number, name] of others.filter(([at]) => at === steps)) {
            expected.set(`${number} ${name}`, `other,${steps} lasting`);
            byOther.add(`${number} ${name}`);
            const commands = [
              ['del', name],
              ['rpush', name, 'other', String(steps)],
            ];
            run(() => inDatabase(direct, number, commands), true);
          }
          if (steps === resetAt) pending.push(reset());
          if (steps++ === endAt) run(() => proxy.close(), writesAfterEnd);
        };
        const clients = await Promise.all(
          programs.map(() => connect({ ...target, port: proxy.port, timeoutMs: HANG_MS })),
        );
        await Promise.all(
          clients.map(async (client, at) => {
            for (const commands of programs[at] ?? []) {
              while (pause !== null) await pause;
              const replies = Promise.all(commands.map(command => client.execute(command)));
              sent.push(replies);
              stepDone();
              await replies;
            }
            client.close();
          }),
        );
        await pause;
        await Promise.all([...pending, proxy.close()]);
        const left = await contentsOf(direct);
        if (end === 'reset') await reset();
        footprint.close();
        if (end === 'crash' && existsSync(footprint.path))
          told.push(...(await restoreFrom(footprint.path, address.port, false)).lines);
        told.push(...failures);
        seen.refused += Number(failures.some(failure => failure.includes('the proxy refused')));
        const snapshot =
          server.save === '' || existsSync(footprint.path)
            ? null
            : readFileSync(join(folder, 'dump.rdb'), 'latin1');
        for (const [place, value] of await contentsOf(direct)) {
          const [number, name] = place.split(' ');
          const isNamed = new RegExp(
            `"${name}"${number === '0' ? '(?! in)' : ` in database ${number}`}`,
          ).test(told.join('\n'));
          if (snapshot !== null && value.startsWith('old,') && value === earlier.get(place)) {
            assert.ok(snapshot.includes('old'), `${place} is not in the snapshot`);
            seen.saved++;
          }
          const isLeftByScript =
            !isMonitored &&
            !filled.some(([each]) => String(each) === number) &&
            expected.get(place) === ABSENT &&
            /^(program,?)+ /.test(value) &&
            unnamedKeysOf(programs.flat(2)).includes(name);
          // The manual names this limit.
          if (isLeftByScript) continue;
          if (value === expected.get(place)) seen.restored += Number(value !== left.get(place));
          else if (end === 'reset' || value !== earlier.get(place)) {
            assert.ok(
              isNamed,
              `${place} is ${value}, not ${expected.get(place)}, and the output is: ${told.join('\n')}`,
            );
            assert.ok(
              end === 'crash' || byOther.has(place) || !isMonitored,
              `${place} is not restored, though only the program wrote it: ${told.join('\n')}`,
            );
            const isLost =
              end === 'reset' && earlier.get(place)?.startsWith('old') === true && !byOther.has(place);
            assert.ok(!isLost || failures.length > 0, `${place} is changed, and no reset has failed`);
            seen.named++;
          }
        }
      },
    );
    try {
      await fc.assert(property, { numRuns: 120, endOnFailure: true });
      // With some seeds, the named keys are as many as the restored ones.
      assert.ok(2 * seen.restored > seen.named && seen.refused > 0 && seen.saved > 0, JSON.stringify(seen));
    } finally {
      for (const each of [direct, tcp, unix]) each.close();
      await redis.stop();
      rmSync(folder, { recursive: true });
    }
  });
  test.run();
}

/** Returns the keys that scripts create without naming them as keys. */
const unnamedKeysOf = (commands: Commands): readonly (string | undefined)[] =>
  commands.filter(([verb, , keyCount]) => verb === 'eval' && keyCount === '0').map(words => words.at(-1));

const inDatabase = (client: ClientConnection, number: number, commands: Commands): Promise<unknown> =>
  Promise.all(
    [['select', String(number)], ['multi'], ...commands, ['exec']].map(words => client.command(words)),
  );

/** Returns the elements of every key, and whether it expires. */
async function contentsOf(client: ClientConnection): Promise<Map<string, string>> {
  const places = DATABASES.flatMap(number => KEYS.map(name => [number, name] as const));
  const contents = places.map(async ([number, name]) => {
    const [, elements, left] = await Promise.all(
      [
        ['select', number],
        ['lrange', name, 0, -1],
        ['pttl', name],
      ].map(async words => plain(await client.command(words))),
    );
    return [`${number} ${name}`, `${String(elements)} ${Number(left) > 0 ? 'expiring' : 'lasting'}`] as const;
  });
  return new Map(await Promise.all(contents));
}
