/**
 * Tests that commands keep the properties that they had in release e29ea72, except for corrected mistakes.
 *
 * `released-commands.txt` contains what that release replied: a line for each command (`nameFacts`), and below it calls of the command
 * (`callFacts`).
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readProjectText } from '../../helpers/project-text.ts';
import { callFacts, nameFacts, scriptCost } from './command-facts.ts';

const test = suite('commands since release e29ea72');

interface Fact {
  /** A call, or the name of a command. */
  readonly subject: string;
  readonly isCall: boolean;
  readonly released: string;
}

const FACTS: readonly Fact[] = readProjectText(
  new URL('../../../tests/cluster/gateway/released-commands.txt', import.meta.url),
)
  .trimEnd()
  .split('\n')
  .map(line => {
    const isCall = line.startsWith('  ');
    const mark = isCall ? ' => ' : ': ';
    const at = line.indexOf(mark);
    return { subject: line.slice(0, at).trim(), isCall, released: line.slice(at + mark.length) };
  });

const BETWEEN_LIST_AND_KILL =
  'client|getname 2 client|setname 3 client|setinfo 4 client|tracking -3 client|caching 3 client|trackinginfo 2 client|getredir 2';

/** Mistakes of the release that were corrected: what it replied, what is right, and the commands. */
const CORRECTIONS: readonly (readonly [wrong: string, right: string, commands: string])[] = [
  ['h: RW access update', 'h: RW update', 'hexpire hexpireat hpexpire hpexpireat hpersist hsetex'],
  ['h: RW access update', 'h: RW access delete', 'hgetdel'],
  ['k: RW access update', 'k: RW delete', 'delex'],
  ['a: RW access update', 'a: OW update', 'msetex'],
  ['s: RW access update', 's: RW delete', 'xdelex'],
  ['s: RW access update', 's: RW update delete', 'xackdel'],
  ['known to faults | -', 'known to faults | subcommands', 'module'],
  // The state machine checks each command of a script.
  ['adds |', 'never adds |', 'eval evalsha fcall'],
  // Workers need moves to empty a full queue. The state machine bounds what a move adds.
  ['adds |', 'never adds |', 'blmove brpoplpush lmove rpoplpush'],
  // Only the order differs.
  [`client|list -2 ${BETWEEN_LIST_AND_KILL}`, `${BETWEEN_LIST_AND_KILL} client|list -2`, 'client'],
  // Two subcommands are new.
  ['sentinels 3 |', 'sentinels 3 sentinel|ckquorum 3 sentinel|myid 2 |', 'sentinel'],
  // A monitoring tool needs no admin role.
  ['admin 0 0 0 @admin @dangerous', '0 0 0 @admin', 'latency slowlog'],
];

/** Commands for which a script paid by the size of their keys, although they take no longer for large ones. Corrected from level 4 on. */
const CHEAPER_FROM_LEVEL_4 =
  'bitfield bitfield_ro blmpop bzmpop geoadd geodist geohash geopos hexpire hexpireat hexpiretime hgetdel hgetex hpersist hpexpire hpexpireat ' +
  'hpexpiretime hpttl hsetex httl move msetex randomkey swapdb xackdel xdelex xsetid zrandmember';

const nameOf = ({ subject }: Fact): string => subject.split(' ')[0] ?? '';

function corrected(fact: Fact): string {
  const [wrong, right] =
    CORRECTIONS.find(([, , commands]) => commands.split(' ').includes(nameOf(fact))) ?? [];
  if (wrong === undefined || right === undefined || fact.released.startsWith(right)) return fact.released;
  return fact.released.replace(wrong, right);
}

test('COMMAND, events, costs, limits and the lists of clients are those of the release', () => {
  const changed = FACTS.flatMap(fact => {
    const { subject, isCall } = fact;
    const today = isCall ? callFacts(subject.split(' ')) : nameFacts(subject);
    return today === corrected(fact) ? [] : [`${subject}: ${today}, expected ${corrected(fact)}`];
  });
  assert.equal(changed, []);
});

test('every correction concerns a command of the release', () => {
  for (const [wrong, , commands] of CORRECTIONS) {
    for (const name of commands.split(' ')) {
      assert.ok(
        FACTS.some(fact => nameOf(fact) === name && fact.released.includes(wrong)),
        name,
      );
    }
  }
});

test('from level 4 on, scripts pay less for some commands', () => {
  const calls = FACTS.filter(({ isCall }) => isCall);
  const cheaper = calls.filter(({ subject }) => {
    const words = subject.split(' ');
    return scriptCost(words, 4) !== scriptCost(words);
  });
  assert.is([...new Set(cheaper.map(nameOf))].join(' '), CHEAPER_FROM_LEVEL_4);
});

test.run();
