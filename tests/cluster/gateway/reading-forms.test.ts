/**
 * Tests commands that write only if they name a second key. Without that key they are reads, which do not go through the log and do not
 * delay it.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Segment } from '../../../src/cluster/gateway/batching/segment.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';

const forms = suite('reading forms');

function segmentOf(words: readonly string[]): Segment {
  const segment = new Segment();
  const command = commandNamed(words[0] ?? '');
  if (command !== undefined) segment.add(command, words, 0);
  return segment;
}

for (const { words, reading } of [
  { words: ['SORT', 'list', 'ALPHA', 'LIMIT', '0', '10'], reading: 'sort_ro' },
  { words: ['sort', 'list', 'BY', 'STORE', 'GET', 'x'], reading: 'sort_ro' },
  { words: ['GEORADIUS', 'places', '15', '37', '200', 'km', 'ASC'], reading: 'georadius_ro' },
  { words: ['GEORADIUSBYMEMBER', 'places', 'Palermo', '200', 'km'], reading: 'georadiusbymember_ro' },
]) {
  forms(`${words.join(' ')} reads`, () => {
    const segment = segmentOf(words);
    assert.is(segment.hasWrite, false);
    assert.equal(segment.args, [[reading, ...words.slice(1)]]);
  });
}

for (const words of [
  ['SORT', 'list', 'STORE', 'sorted'],
  ['GEORADIUS', 'places', '15', '37', '200', 'km', 'STOREDIST', 'near'],
  ['SET', 'key', 'value'],
]) {
  forms(`${words.join(' ')} writes`, () => {
    const segment = segmentOf(words);
    assert.is(segment.hasWrite, true);
    assert.equal(segment.args, [words]);
  });
}

forms.run();
