/** Checks that `docs/reference/config.md` lists every key of the config once, with its default. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { CONFIG_KEYS, parseConfig } from '../../../src/base/config/parse-config.ts';

const test = suite('the page about the config file');

const page = readFileSync(shippedFile('docs/reference/config.md'), 'utf8');
const rows = [...page.matchAll(/^\| `(\w+)` \| (.+?) \|/gm)].map(([, key = '', text = '']) => ({
  key,
  text,
}));

test('it has a row for every key, in the order of the messages', () => {
  assert.equal(
    rows.map(({ key }) => key),
    CONFIG_KEYS,
  );
});

test('a default that is a value means the same as leaving the key out', () => {
  const base = parseConfig('servers: localhost');
  const values = rows.flatMap(({ key, text }) => {
    const value = /^`([^`]+)`$/.exec(text)?.[1];
    return value === undefined ? [] : [`${key}: ${value}`];
  });
  assert.ok(values.length > 15);
  for (const line of values) assert.equal(parseConfig(line), base, line);
});

test.run();
