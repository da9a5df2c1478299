/**
 * The commands that conversations send. A test asks a server for each of them, and leaves out those that the server lacks.
 *
 * @module
 */
import { DATA_FORMS } from './data-source.ts';
import type { Command } from './turns.ts';

/** The commands of the generator itself, written like `DATA_FORMS`. */
const OTHER_FORMS = [
  'TTL|PTTL|PERSIST|GETEX|WATCH k',
  'EXPIRE|PEXPIRE|EXPIREAT k n',
  'EXPIRE k n NX|XX|GT|LT',
  'SET k v EX|PX n',
  'SET k v NX|XX|GET PX n',
  'SETEX k n v',
  'GETEX k EX n',
  'GETEX k PERSIST',
  'MULTI|DISCARD|UNWATCH',
  'EVAL|EVAL_RO return 1 k',
  'SUBSCRIBE|PSUBSCRIBE|SSUBSCRIBE|UNSUBSCRIBE|PUNSUBSCRIBE|SUNSUBSCRIBE k',
  'PUBLISH|SPUBLISH k v',
  'CLIENT TRACKING ON|OFF',
  'CLIENT TRACKING ON NOLOOP|OPTIN|OPTOUT',
  'CLIENT TRACKING ON BCAST PREFIX k',
  'BLPOP|BRPOP|BZPOPMIN|BZPOPMAX k 0.01',
  'BRPOPLPUSH k j 0.01',
  'BLMOVE k j LEFT LEFT 0.01',
  'BLMPOP 0.01 1 k LEFT COUNT n',
];

/** Returns the name of a command with its options, such as `EXPIRE NX`. Only these words are in capitals. */
export function featureOf(command: Command): string {
  const words = command.filter(word => /^[A-Z_]+$/.test(word) && word !== 'LEFT' && word !== 'RIGHT');
  // Redis 6.2 has added this argument.
  const hasCount = /^[LR]POP$/.test(command[0] ?? '') && command.length > 2;
  return [...words, ...(hasCount ? ['count'] : [])].join(' ');
}

/** Returns one valid command for each feature. They write no other keys than these two. */
export function sampleCommands(key: string, otherKey: string): ReadonlyMap<string, Command> {
  const words: Readonly<Record<string, string>> = { k: key, j: otherKey, v: '1', m: 'x', n: '1', i: '0' };
  const commands = [...DATA_FORMS, ...OTHER_FORMS].flatMap(form =>
    form
      .split(' ')
      .reduce<readonly Command[]>(
        (begun, choices) =>
          begun.flatMap(start => choices.split('|').map(word => [...start, words[word] ?? word])),
        [[]],
      ),
  );
  return new Map(commands.map(command => [featureOf(command), command]));
}
