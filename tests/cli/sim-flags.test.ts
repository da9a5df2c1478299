/** @module Tests the options with which `raftkv sim` takes new seeds and divides the mutants. */
import { Command } from 'commander';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { addFlags, checkFlags, partOf, type SimFlags } from '../../src/cli/sim/flags.ts';

function flagsOf(line: string): SimFlags {
  const command = addFlags(new Command().exitOverride().configureOutput({ writeErr: () => {} }));
  const flags = command.parse(line.split(' '), { from: 'user' }).opts<SimFlags>();
  checkFlags(flags);
  return flags;
}

test('--from random takes other seeds each time, and a number stays', () => {
  const firsts = [1, 2, 3].map(() => flagsOf('--from random').from);
  assert.ok(firsts.every(Number.isInteger) && new Set(firsts).size > 1);
  assert.is(flagsOf('--from 17').from, 17);
});

test('the parts have each mutant once', () => {
  const parts = ['1/2', '2/2'].map(part => partOf([...'abcde'], flagsOf(`--mutants --part ${part}`)));
  assert.equal(parts, [[...'ace'], [...'bd']]);
});

test('a wrong part is refused with its reason', () => {
  for (const part of ['0/2', '3/2', '1', 'x/y'])
    assert.throws(() => flagsOf(`--mutants --part ${part}`), /such as 1\/2/);
  assert.throws(() => flagsOf('--part 1/2'), /--part needs --mutants/);
});

test.run();
