/**
 * Tests that a config or a script has the same meaning in every form in which people, editors and systems save it.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseConfig } from '../../../src/base/config/parse-config.ts';
import { decodeText } from '../../../src/base/text/decode-text.ts';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('forms of text files');

const SAVED: Readonly<Record<string, (text: string) => Buffer>> = {
  'utf-8': text => Buffer.from(text),
  'utf-8 with a mark': text => Buffer.from(`\ufeff${text}`),
  'utf-16le': text => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'utf-16be': text => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
};

/** Ways to save a file: the encoding, the line ends, and the whitespace that editors leave at the ends of lines and of the file. */
const saving = fc
  .record({
    encoding: fc.constantFrom(...Object.keys(SAVED)),
    lineEnd: fc.constantFrom('\n', '\r\n'),
    trailing: fc.constantFrom('', ' ', '\t  '),
    last: fc.constantFrom('', '\n', '\n\n\n'),
  })
  .map(({ encoding, lineEnd, trailing, last }) => (lines: readonly string[]) => {
    const text = lines.map(line => line + trailing).join('\n') + last;
    const bytes = SAVED[encoding]?.(text.replaceAll('\n', lineEnd)) ?? Buffer.alloc(0);
    return decodeText(bytes, 'f');
  });

const VALUES = {
  servers: fc.constantFrom('localhost', '10.0.0.1 10.0.0.2', 'a.example,b.example'),
  num_of_nodes_in_each_aws: fc.integer({ min: 1, max: 50 }),
  port_start: fc.integer({ min: 1024, max: 50_000 }),
  heartbeat_timeout: fc.constantFrom('0.05', '.1', '0.02'),
  election_timeout_start: fc.constantFrom('0.3', '0.5'),
  election_timeout_end: fc.constantFrom('0.6', '1', '2'),
  rpc_timeout: fc.constantFrom('1', '2.5'),
  reads: fc.constantFrom('lease', 'read-index'),
  data_limit_mb: fc.constantFrom('auto', '0', '512'),
};

const WRITTEN: readonly ((key: string, value: string) => string)[] = [
  (key, value) => `${key}: ${value}`,
  (key, value) => `${key}=${value}`,
  (key, value) => `${key}:${value}`,
  (key, value) => `${key.toUpperCase()} = "${value}"`,
  (key, value) => `  ${key.replaceAll('_', '-')} : '${value}'`,
  (key, value) => `${key.replaceAll('_', ' ')}: ${value}  # why`,
];

test('a config', async () => {
  const form = fc.constantFrom(...WRITTEN);
  const pairs = fc
    .record(VALUES)
    .chain(values =>
      fc.tuple(
        ...Object.entries(values).map(([key, value]) => form.map(write => [key, `${value}`, write] as const)),
      ),
    );
  await fc.assert(
    fc.property(pairs, saving, (entries, saved) => {
      const clean = parseConfig(entries.map(([key, value]) => `${key}: ${value}\n`).join(''), 'f');
      const lines = entries.map(([key, value, write]) => write(key, value));
      assert.equal(parseConfig(saved(lines), 'f'), clean, lines.join('\n'));
      const json = JSON.stringify(Object.fromEntries(entries), null, 2).split('\n');
      assert.equal(parseConfig(saved(json), 'f'), clean, json.join('\n'));
      const yaml = ['---', '# a comment', ...entries.map(([key, value]) => `${key}: "${value}"`)];
      assert.equal(parseConfig(saved(yaml), 'f'), clean, yaml.join('\n'));
    }),
    { numRuns: 1000 },
  );
});

const COMMANDS = [
  'nodes 5',
  'put city 東京',
  'kill leader',
  'at 3s pause leader,0',
  'partition 0,1 | 2,3,4',
  'expect available within 5s',
  'wait 10ms',
  '# a comment',
  '',
  'let old = leader',
];

/** A script keeps its text, and a command its spelling, for the output. */
function meaningOf(source: string) {
  const { statements, source: _text, ...header } = parseScript(source);
  return [
    header,
    statements.map(each => (each.kind === 'command' ? { ...each, text: each.text.toLowerCase() } : each)),
  ];
}

test('a script', async () => {
  await fc.assert(
    fc.property(fc.subarray(COMMANDS, { minLength: 1 }), saving, fc.boolean(), (lines, saved, shouts) => {
      const typed = shouts ? lines.map(line => (/^(put|let)/.test(line) ? line : line.toUpperCase())) : lines;
      assert.equal(meaningOf(saved(typed)), meaningOf(lines.join('\n')), typed.join('\n'));
    }),
    { numRuns: 1000 },
  );
});

test.run();
