/**
 * Runs the sample of every command on small and on large values, here and in Redis, and lists the commands whose time grows faster here. Both stores
 * are one node in memory, and the commands are pipelined.
 *
 * @module
 */
import { encodeRequest } from '../../src/base/client/request.ts';
import type { BenchFlags } from '../flags.ts';
import { SAMPLES, sampleData, sampleWords } from '../loads/command-samples.ts';
import { RawClient } from '../loads/raw-client.ts';
import { startRedis } from '../peers/redis-server.ts';
import { keepResult, say } from '../results.ts';
import { serve } from '../serve.ts';

const SMALL = 2000;
const LARGE = 200_000;
const QUICK_LARGE = 40_000;
/** A command may slow down this many times more than in Redis, because the times of a few microseconds vary. */
const ALLOWED = 3;
const ROUNDS = 3;
const MIN_MS = 10;
const MAX_REPETITIONS = 256;
const REDIS_PORT_OFFSET = 20;

/** Microseconds per sample. Null if the store replied with an error, as Redis does for the commands that it does not have. */
type Times = ReadonlyMap<string, number | null>;

interface Row {
  readonly command: string;
  readonly ours: readonly (number | null)[];
  readonly redis: readonly (number | null)[];
}

/** `flags.names` selects commands. Default: all. */
export async function benchCommandGrowth(flags: BenchFlags): Promise<void> {
  const unknown = flags.names.find(name => !Object.hasOwn(SAMPLES, name));
  if (unknown !== undefined)
    throw new Error(`unknown command ${unknown}; expected a name in lower case, such as setbit`);
  const names = Object.keys(SAMPLES).filter(name => flags.names.length === 0 || flags.names.includes(name));
  const sizes = [SMALL, flags.quick ? QUICK_LARGE : LARGE];
  await using ours = await serve({ nodes: 1, durable: false, portStart: flags.port });
  const redis = await startRedis(flags.port + REDIS_PORT_OFFSET, { appendonly: 'no' });
  try {
    const port = ours.ports[0] ?? flags.port;
    // The first pass lets the engine compile the commands.
    await timesOf(port, names, SMALL);
    const [here, there]: [Times[], Times[]] = [[], []];
    for (const size of sizes) {
      say(`${names.length} commands on values of ${size} elements`);
      here.push(await timesOf(port, names, size));
      there.push(await timesOf(redis.port, names, size));
    }
    const of = (times: readonly Times[], name: string) => times.map(each => each.get(name) ?? null);
    report(
      names.map(command => ({ command, ours: of(here, command), redis: of(there, command) })),
      sizes,
      flags,
    );
  } finally {
    await redis.stop();
  }
}

/** A session rejects the sequence numbers of an earlier pass. */
const SEQUENCES_A_PASS = 10_000;
let passes = 0;

async function timesOf(port: number, names: readonly string[], size: number): Promise<Times> {
  const client = await RawClient.open(port);
  const send = async (commands: readonly (readonly string[])[]): Promise<number> => {
    const bytes = Buffer.concat(commands.map(words => encodeRequest(words, 'latin1')));
    const startMs = performance.now();
    await client.ask(bytes, commands.length);
    return performance.now() - startMs;
  };
  try {
    const data = [['flushall'], ...sampleData(size)];
    for (let at = 0; at < data.length; at += 1000) await send(data.slice(at, at + 1000));
    if (client.errors.length > 0) throw new Error(`the data was not stored: ${client.errors[0]}`);
    const times = new Map<string, number | null>();
    for (const name of names) {
      let sent = name === 'raft.once' ? SEQUENCES_A_PASS * passes++ : 0;
      const repeat = (count: number): Promise<number> =>
        send(Array.from({ length: count }, () => sampleWords(SAMPLES[name] ?? '', sent++)).flat());
      let count = 1;
      // The first run may convert the value.
      await repeat(count);
      while (count < MAX_REPETITIONS && (await repeat(count)) < MIN_MS) count *= 4;
      let minMs = Number.POSITIVE_INFINITY;
      for (let round = 0; round < ROUNDS; round++) minMs = Math.min(minMs, await repeat(count));
      times.set(name, client.errors.splice(0).length > 0 ? null : (1000 * minMs) / count);
    }
    return times;
  } finally {
    client.close();
  }
}

const growthOf = ([small = null, large = null]: Row['ours']): number | null =>
  small === null || large === null ? null : large / small;

function report(rows: readonly Row[], sizes: readonly number[], { json, targets }: BenchFlags): void {
  const failed = rows.filter(({ ours }) => growthOf(ours) === null).map(({ command }) => command);
  const faster = rows.filter(
    ({ ours, redis }) => (growthOf(ours) ?? 0) > ALLOWED * Math.max(growthOf(redis) ?? 1, 1),
  );
  const lineOf = ({ command, ours, redis }: Row): string =>
    `| ${command.toUpperCase()} | ${[...ours, ...redis].map(time => time?.toFixed(0) ?? '–').join(' | ')} |`;
  const table = [
    '| command | small, µs | large, µs | Redis, small | Redis, large |',
    '|---|---|---|---|---|',
  ];
  const lines = [
    `${faster.length} of ${rows.length} commands slow down more than ${ALLOWED} times as much as in Redis, from ${sizes.join(' to ')} elements.`,
    ...(faster.length === 0
      ? []
      : [
          '',
          ...table,
          ...faster.map(lineOf),
          '',
          '–: this Redis does not have the command, so any growth counts.',
        ]),
    ...(failed.length === 0 ? [] : [`Not measured, because of an error reply: ${failed.join(', ')}`]),
  ];
  process.stdout.write(`${json ? JSON.stringify(rows) : lines.join('\n')}\n`);
  targets.check('every command is measured', failed.length === 0);
  targets.check(
    'no command grows faster than in Redis',
    faster.every(({ redis }) => growthOf(redis) === null),
  );
  say(`kept in ${keepResult('command-growth', rows)}`);
}
