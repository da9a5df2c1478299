/**
 * Tests that the programs of `examples/programs` and `examples/found` have the same findings on this project's own store and in front of
 * each installed server.
 *
 * The short form tries one program on two stores. The long form tries it on all stores, and every other program on the stores in turn.
 * All programs on all stores take several minutes: `RAFTKV_PROGRAMS=all node tests/tools/try/proxy/same-findings.test.ts`. In place of `all`,
 * `lock,rsmq` chooses programs by their names. The libraries of `examples/found` need `npm ci --prefix examples/found/node`.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf, isLong } from '../../../helpers/long-form.ts';
import { tryResult } from '../../../helpers/try-result.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { freePort } from './redis-setup.ts';

/** Library, program, its fault, and for Python the module that the program needs. */
type Found = readonly [name: string, file: string, fault: string, module?: string];

const EXAMPLES = resolve(import.meta.dirname, '../../../../examples');
const { FOUND, interpreterFor } = (await import(
  pathToFileURL(join(EXAMPLES, 'found/programs.mjs')).href
)) as {
  readonly FOUND: readonly Found[];
  interpreterFor(module?: string): string | undefined;
};

/** Programs of `examples/programs`, with their fault and the bugs that it shows. */
const OWN = [
  ['job-twice.mjs', 'break before reply of 5th lpush', 'sent-twice LPUSH'],
  ['job-once.mjs', 'break before reply of 5th evalsha', ''],
  ['counter-twice.mjs', 'break before reply of 5th incr', 'sent-twice INCR'],
  ['counter-once.mjs', 'break before reply of 5th sadd', ''],
  ['lock-by-two.mjs', 'break before reply of 2nd del', 'sent-twice DEL'],
  ['lock-by-one.mjs', 'break before reply of 5th evalsha', ''],
  ['pay-twice.mjs', 'delay 600ms of next get paid:3', 'claimed-twice GET'],
  ['pay-once.mjs', 'delay 600ms of next set paid:3', ''],
  ['mail-new-id.mjs', 'break before reply of 5th hset', 'sent-twice HSET'],
  ['mail-same-id.mjs', 'break before reply of 5th hset', ''],
  ['page-of-other.mjs', 'delay 1250ms of next get', 'crossed-reply GET'],
  ['page-of-own.mjs', 'delay 1250ms of next get', ''],
] as const;
const HELPERS = ['patiently.mjs', 'plain-connection.mjs'];

/** The bugs that the programs of `examples/found` show under their faults. */
const FOUND_BUGS: Readonly<Record<string, string>> = {
  'bullmq.mjs': 'sent-twice EVALSHA',
  'bull.mjs': 'sent-twice EVALSHA',
  'bee-queue.mjs': 'sent-twice EVALSHA',
  'groupmq.mjs': 'other-answer EVALSHA',
  'node-resque.mjs': 'sent-twice EVALSHA',
  'rsmq.mjs': 'sent-twice EVALSHA',
  'redis-lock.mjs': 'sent-twice DEL',
  'redis-semaphore.mjs': 'other-answer SET',
  'node-idempotency.mjs': 'other-answer SET',
  'async-cache-dedupe.mjs': 'error-swallowed DEL',
  'celery_queue.py': 'taken-and-lost BRPOP',
  'huey_queue.py': 'taken-and-lost BRPOP',
  'rq_queue.py': 'taken-and-lost LPOP',
  'rq_compact.py': 'taken-and-lost LPOP',
  'redis_asyncio.py': 'crossed-reply GET',
  'walrus_limit.py': 'never-expires EVALSHA',
};

interface Program {
  readonly file: string;
  readonly folder: string;
  readonly fault: string;
  readonly bugs: string | undefined;
  /** What the program needs besides its interpreter. */
  readonly library?: string;
  readonly interpreter: () => string | undefined;
}

const PROGRAMS: readonly Program[] = [
  ...OWN.map(([file, fault, bugs]) => ({
    file,
    fault,
    bugs,
    folder: 'programs',
    interpreter: () => process.execPath,
  })),
  ...FOUND.map(([library, file, fault, module]) => ({
    library,
    file,
    fault,
    bugs: FOUND_BUGS[file],
    folder: module === undefined ? 'found/node' : 'found/python',
    interpreter: () => interpreterFor(module),
  })),
];

const STORES = (['own', 7, 8, 'valkey'] as const).filter(store => store === 'own' || isRedisInstalled(store));

interface Case {
  readonly program: Program;
  readonly store: (typeof STORES)[number];
}

const onAllStores = (program: Program): readonly Case[] => STORES.map(store => ({ program, store }));

/** Returns the cases in groups that run at the same time, because most programs wait most of the time. */
function groupsOfCases(wanted: readonly string[] | undefined): readonly (readonly Case[])[] {
  if (wanted !== undefined) {
    return PROGRAMS.filter(({ file }) => wanted.some(name => name === 'all' || file.includes(name))).map(
      onAllStores,
    );
  }
  const others = isLong ? PROGRAMS.slice(1) : [];
  const groups = Array.from({ length: Math.ceil(others.length / STORES.length) }, (_, group) =>
    STORES.flatMap((store, at) => {
      const program = others[group * STORES.length + at];
      return program === undefined ? [] : [{ program, store }];
    }),
  );
  return [...PROGRAMS.slice(0, 1).map(program => casesOf(onAllStores(program), 2)), ...groups];
}

/** Returns why the program fails, without times, ids and the words that depend on them. Empty if it passes. */
async function bugsOf(
  { program: { folder, file, fault }, store }: Case,
  interpreter: string,
): Promise<string> {
  const port = await freePort();
  const redis = store === 'own' ? null : await RedisProcess.start(port, store);
  try {
    const { findings, failure } = await tryResult({
      program: [interpreter, join(EXAMPLES, folder, file)],
      fault,
      flags: redis === null ? [] : ['--target', `redis://127.0.0.1:${port}`],
    });
    const bugs = findings
      .filter(({ level }) => level === 'wrong')
      .map(({ kind, calls }) => `${kind} ${/^\w*/.exec(calls[0]?.command ?? '')?.[0]}`);
    return bugs.length === 0 ? (failure ?? '') : [...new Set(bugs)].sort().join(', ');
  } finally {
    await redis?.stop();
  }
}

const test = suite('the same findings on every store');
const nameOf = ({ program, store }: Case): string => `${program.file} on store ${store}`;

test('every program of the examples has its findings here', () => {
  const files = [...OWN.map(([file]) => file), ...HELPERS];
  assert.equal(readdirSync(join(EXAMPLES, 'programs')).sort(), files.sort());
  assert.equal(
    FOUND.map(([, file]) => file),
    Object.keys(FOUND_BUGS),
  );
});

for (const group of groupsOfCases(process.env.RAFTKV_PROGRAMS?.split(','))) {
  const cases = group.flatMap(each => {
    const interpreter = each.program.interpreter();
    if (interpreter !== undefined) return [{ ...each, interpreter }];
    process.stdout.write(`skipped: needs ${each.program.library}\n`);
    test.skip(nameOf(each), () => {});
    return [];
  });
  if (cases.length === 0) continue;
  test(cases.map(nameOf).join(', '), async () => {
    assert.equal(
      await Promise.all(cases.map(async each => `${nameOf(each)}: ${await bugsOf(each, each.interpreter)}`)),
      cases.map(each => `${nameOf(each)}: ${each.program.bugs}`),
    );
  });
}

test.run();
