/** Tests when `try --from` sees a way from the program to the source. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type ProgramSettings, wayToSource } from '../../../src/try/proxy/source/source-guard.js';

const test = suite('the way to the source');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-source-guard-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));
writeFileSync(
  join(folder, '.env.test'),
  'REDIS_URL=redis://localhost:7001\nQUEUE=redis://localhost:7002/1\n',
);
writeFileSync(join(folder, '.env.example'), 'QUEUE=redis://localhost:7003\n');

const FAR = '192.0.2.1';
const CASES: readonly (readonly [
  isDangerous: boolean,
  host: string,
  port: number,
  Partial<ProgramSettings>?,
])[] = [
  [true, 'localhost', 6379],
  [true, '::1', 6379],
  [true, '0.0.0.0', 6379],
  [false, FAR, 6379],
  [true, FAR, 6379, { inherited: { CACHE_HOST: FAR } }],
  [false, FAR, 6379, { inherited: { DATABASE_URL: `postgres://${FAR}:5432`, CACHE: `redis://${FAR}0` } }],
  [false, '127.0.0.1', 7000],
  [true, '127.0.0.1', 7000, { words: ['redis-cli', '-p', '7000'] }],
  [true, '127.0.0.1', 7000, { inherited: { BROKER: 'redis://localhost:7000' } }],
  [true, '127.0.0.1', 7000, { own: { CACHE_PORT: '7000' } }],
  [false, '127.0.0.1', 7000, { inherited: { REDIS_URL: 'redis://localhost:7000' } }],
  [false, '127.0.0.1', 7001],
  [true, '127.0.0.1', 7002],
  [false, '127.0.0.1', 7003],
];

test('only the default port, or an address that try does not replace, leads to the source', async () => {
  for (const [isDangerous, host, port, settings] of CASES) {
    const program = { words: ['npm', 'test'], inherited: {}, own: { REDIS_URL: '' }, folder, ...settings };
    assert.is(
      (await wayToSource({ host, port }, program)) !== null,
      isDangerous,
      JSON.stringify([host, port, settings]),
    );
  }
});

test.run();
