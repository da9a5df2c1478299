/** Tests that the reference of the library is current and complete. Run this file with `write` to update the page. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { libraryReference } from '../scripts/generate/library-reference.ts';
import { ClusterClients } from '../src/cluster/control/clients/cluster-clients.ts';
import { ClusterActions } from '../src/cluster/library/cluster-actions.ts';
import * as checker from '../src/harness/check.ts';
import * as library from '../src/index.ts';
import { readProjectText } from './helpers/project-text.ts';

const ROOT = resolve(import.meta.dirname, '..');
const PAGE = join(ROOT, 'docs/reference/library.md');

const generated = libraryReference(ROOT);
if (process.argv[2] === 'write') writeFileSync(PAGE, generated);

const TITLES: readonly string[] = generated.match(/(?<=^#+ ).*/gm) ?? [];

test('no two headings have the same anchor', () => {
  assert.is(new Set(TITLES.map(title => title.toLowerCase().replace('.', ''))).size, TITLES.length);
});

test('the page is current', () => {
  assert.fixture(readProjectText(PAGE), generated, 'run npm run docs');
});

test('each export and each method that exists at run time has a section', () => {
  const methods = (owner: string, prototype: object): readonly string[] =>
    Object.getOwnPropertyNames(prototype)
      .filter(name => name !== 'constructor' && name !== 'perform')
      .map(name => `${owner}.${name}`);
  const names = [
    ...Object.keys({ ...library, ...checker }),
    ...methods('Cluster', library.Cluster.prototype),
    ...methods('Cluster', ClusterActions.prototype),
    ...methods('ClusterClients', ClusterClients.prototype),
    'startRedis',
    'RedisServer.explore',
  ];
  assert.equal(
    names.filter(name => !TITLES.includes(name) && !TITLES.includes(`class ${name}`)),
    [],
  );
});

test('a method has its whole signature, and internal options are left out', () => {
  assert.match(generated, 'get(key: string | Uint8Array, node?: number): Promise<KvResult>');
  assert.not.match(generated, /@internal|testNodeEntry|: undefined$/m);
});

test('the page shows the fields that a result inherits', () => {
  assert.match(generated, 'interface WorkloadResult extends WorkloadCheck');
  assert.match(generated, /interface WorkloadCheck \{[^}]*faults:[^}]*undecided:/);
});

test.run();
