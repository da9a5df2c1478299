/**
 * Sends the commands to a real redis-server of each installed version and records its replies (`recorded-replies.ts`).
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { record, recordingOf } from './recorded-replies.ts';
import { isRedisInstalled, RedisProcess } from './redis-process.ts';

for (const version of [7, 8] as const) {
  if (!isRedisInstalled(version)) continue;
  await using redis = await RedisProcess.start(7301, version);
  const topics = Object.entries(await record(redis, version)).map(([topic, replies]) => {
    const lines = replies.map(reply => `    ${JSON.stringify(reply)}`);
    return `  ${JSON.stringify(topic)}: [\n${lines.join(',\n')}\n  ]`;
  });
  writeFileSync(recordingOf(version), `{\n${topics.join(',\n')}\n}\n`);
}
