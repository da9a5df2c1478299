/**
 * The replies of a real Redis, stored in files so that tests can compare them without an installed Redis. They are the replies of Redis 7
 * to `AGREED_COMMANDS`, and of Redis 8.8 to later commands.
 *
 * After a change of the commands run `node tests/store/kv/record-replies.ts`, with a redis-server of one or both versions.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { AGREED_COMMANDS } from './agreed-commands.ts';
import { type Comparable, comparable } from './comparable.ts';
import { laterCommands } from './random/later-commands.ts';
import type { RedisProcess } from './redis-process.ts';
import type { Words } from './replica.ts';

type Version = 7 | 8;
type Commands = Readonly<Record<string, readonly Words[]>>;

const SEED = 8;
const COUNT = 400;

/** Commands by topic. */
export const RECORDED_COMMANDS: Readonly<Record<Version, Commands>> = {
  7: AGREED_COMMANDS,
  8: laterCommands(SEED, COUNT),
};

export const recordingOf = (version: Version): URL =>
  new URL(`../../../tests/store/kv/redis-${version}-replies.json`, import.meta.url);

/** Replies by topic, one for each command. */
export type Recording = Readonly<Record<string, readonly Comparable[]>>;

export function readRecording(version: Version = 7): Recording {
  return JSON.parse(readFileSync(recordingOf(version), 'utf8'));
}

async function askAll(redis: RedisProcess, commands: readonly Words[]): Promise<Comparable[]> {
  await redis.call(['FLUSHALL']);
  await redis.call(['SELECT', '0']);
  const replies: Comparable[] = [];
  for (const words of commands) replies.push(comparable(words, await redis.call(words)));
  return replies;
}

export async function record(redis: RedisProcess, version: Version = 7): Promise<Recording> {
  const recording: Record<string, Comparable[]> = {};
  for (const [topic, commands] of Object.entries(RECORDED_COMMANDS[version])) {
    recording[topic] = await askAll(redis, commands);
  }
  return recording;
}
