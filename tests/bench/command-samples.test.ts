/**
 * Tests that `npm run bench -- commands` measures every row of the command table.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SAMPLES, sampleData, sampleWords } from '../../bench/loads/command-samples.ts';
import { COMMANDS } from '../../src/store/kv/commands/all-commands.ts';
import { isErrorReply } from '../../src/store/kv/replies/reply.ts';
import { Replica } from '../store/kv/replica.ts';

test('every row of the command table has a sample that calls it', () => {
  assert.equal(Object.keys(SAMPLES).sort(), COMMANDS.map(({ name }) => name).sort());
  for (const [name, sample] of Object.entries(SAMPLES))
    assert.ok(
      sampleWords(sample, 0).some(([first]) => first === name),
      name,
    );
});

test('the samples run repeatedly without an error', () => {
  const replica = new Replica();
  assert.equal(replica.runAll(sampleData(200)).filter(isErrorReply), []);
  for (const sample of Object.values(SAMPLES)) {
    const replies = [0, 1, 2]
      .flatMap(repetition => sampleWords(sample, repetition))
      .map(words => replica.run(...words));
    assert.equal(replies.filter(isErrorReply), [], sample);
  }
});

test.run();
