/**
 * Tests that the bundled programs come with the licence text of every package in them.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';

const test = suite('licences');
const entries = readFileSync(shippedFile('dist/program/LICENCES.txt'), 'utf8').split(/\n-{80}\n(?=\S+ \d)/);

test('every bundled package has a licence text', () => {
  assert.ok(entries.length > 20, `${entries.length} packages`);
  for (const entry of entries) assert.match(entry, /copyright|permission/i, entry.split('\n')[0]);
});

test('the NOTICE file of a package is included', () => {
  const notice = readFileSync(shippedFile('node_modules/es-toolkit/NOTICE'), 'utf8').trim();
  assert.ok(entries.some(entry => entry.includes(notice)));
});

test('the bill of materials names every bundled package with its version', () => {
  const { bomFormat, components } = JSON.parse(readFileSync(shippedFile('dist/sbom.cdx.json'), 'utf8'));
  assert.is(bomFormat, 'CycloneDX');
  const purls = components.map(({ purl }: { purl: string }) => decodeURIComponent(purl));
  for (const entry of entries) assert.ok(purls.includes(`pkg:npm/${entry.split(' ', 2).join('@')}`), entry);
});

test('a stack trace from the bundles has the names of the source', async () => {
  const { startCluster } = await import(pathToFileURL(shippedFile('dist/program/index.js')).href);
  const error = await startCluster({ nodes: -1 }).catch((thrown: unknown) => thrown);
  assert.match(error.stack, /at resolveOptions /);
});

test.run();
