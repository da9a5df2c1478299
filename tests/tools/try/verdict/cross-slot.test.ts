import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { crossSlotCalls } from '../../../../tools/try/verdict/cross-slot.ts';
import { Recording } from './findings/recording.ts';
import { observe } from './programs.ts';

function risksIn(...lines: readonly string[]): readonly string[] {
  const recording = new Recording();
  for (const [at, line] of lines.entries())
    recording.call(at, line, line.startsWith('set') ? { outcome: 'queued' } : {});
  const rulings = crossSlotCalls(observe(() => [recording.withLines()], []));
  return rulings.map(({ rule, finding }) => `${rule} at ${finding.calls[0]?.source}: ${finding.harm}`);
}

test('a command, a script or a transaction of a Cluster client with keys of two slots is a risk', () => {
  const risk = (line: number) => [`tolerable-state at app.js:${line}: ann and bob are in different slots`];
  assert.equal(risksIn('cluster slots', 'del ann bob', 'del ann bob'), risk(3));
  assert.equal(risksIn('CLUSTER SHARDS', 'evalsha abc 2 ann bob'), risk(7));
  assert.equal(risksIn('cluster nodes', 'multi', 'set ann 1', 'set bob 1', 'exec'), risk(4));
});

test('a hash tag, an argument that is no key, and a client of a single server are no risk', () => {
  assert.equal(risksIn('cluster slots', 'del {users}:ann {users}:bob', 'evalsha abc 1 ann bob'), []);
  assert.equal(risksIn('cluster info', 'del ann bob'), []);
});

test.run();
