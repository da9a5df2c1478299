/**
 * Checks that the command reference matches the command table.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMAND_TABLE } from '../../../src/cluster/gateway/commands/lookup.ts';
import { commandNames, commandReference } from '../../../src/cluster/gateway/documentation.ts';
import { readProjectText } from '../../helpers/project-text.ts';

test('docs/reference/commands.md is what the table says', () => {
  const written = readProjectText(new URL('../../../docs/reference/commands.md', import.meta.url));
  assert.is(written, commandReference(), 'run npm run docs');
});

test('src/base/command-names.ts has the names of the table', () => {
  const written = readProjectText(new URL('../../../src/base/command-names.ts', import.meta.url));
  assert.is(written, commandNames(), 'run npm run docs');
});

test('every command is listed once, with its kind', () => {
  const lists = commandReference().match(/^- (?:write|read|node|node, admins): .*$/gm) ?? [];
  const names = lists.flatMap(text => Array.from(text.matchAll(/`([^`]+)`/g), ([, name = '']) => name));
  assert.equal(
    names.map(name => name.toLowerCase()).sort(),
    COMMAND_TABLE.all.map(({ command }) => command.name).sort(),
  );
  assert.match(commandReference(), /^- write: .*`EXEC`/m);
  assert.match(commandReference(), /^- node, admins: .*`MONITOR`/m);
});

test('every difference from Redis is told beside its command', () => {
  for (const { command } of COMMAND_TABLE.all) {
    const { name, difference = '' } = command;
    if (difference === '') continue;
    const row = new RegExp(
      `^- (?:\`[^\`]+\`, )*\`${name.toUpperCase().replace('.', '\\.')}\`[^:]*: .*$`,
      'm',
    );
    const [text = ''] = row.exec(commandReference()) ?? [];
    const plain = difference.replace(/docs\/.*/, '');
    assert.ok(text.includes(plain), `${name}: ${text}`);
  }
});

test('what is told to be unknown is', () => {
  const [, names = ''] = /\*\*Not supported:\*\* ([^.]*)\./.exec(commandReference()) ?? [];
  const unknown = [...names.matchAll(/[A-Z-]+/g)].map(String);
  assert.ok(unknown.includes('MIGRATE'));
  for (const name of unknown) assert.is(COMMAND_TABLE.find(name), undefined, name);
});

test.run();
