/**
 * Transfers money with transactions and scripts that come near the limits of the store, or exceed them. The limit lies between the debit and the
 * credit, so a store that keeps the first half loses money.
 *
 * @module
 */
import type { ClientArgument } from '../../base/client/index.ts';
import type { LoadRandom } from '../../base/load-random.ts';
import { DEFAULT_LIMITS, DEFAULT_SCRIPT_LIMITS } from '../../store/kv/limits.ts';
import { BankWorkload, type Payment, transferIfCovered } from './bank.ts';
import { ask, type WorkloadCall } from './workload.ts';

type Commands = readonly (readonly ClientArgument[])[];

/** Commands between the debit and the credit. The last one leaves the key `scratch`, unless the store has refused it. */
type Ballast = (scratch: string, random: LoadRandom) => Commands;

const { valueBytes } = DEFAULT_LIMITS;
const MAX_COPIES = 6;
const PAGE_BYTES = 1024 * 1024;
/** Number of pages that makes the replies of one log entry too large. */
const PAGES = 140;

const LOOP = "for i = 1, tonumber(ARGV[1]) do end return redis.call('set', KEYS[1], 1)";
const FILL = "string.rep('x', tonumber(ARGV[1])) return redis.call('set', KEYS[1], 1)";

/** Each kind of ballast with its share of the transfers. Those that keep the nodes busy are rare. */
const BALLASTS: readonly (readonly [weight: number, ballast: Ballast])[] = [
  // A string just within the longest value, or just beyond it.
  [8, (scratch, random) => [['SETRANGE', scratch, valueBytes - random.below(2), 'x']]],
  // Copies that may reach the data limit.
  [
    2,
    (scratch, random) => {
      const copies = Array.from({ length: 1 + random.below(MAX_COPIES) }, (_, at) => `${scratch}:${at}`);
      const copying = [...copies.slice(1), scratch].map(to => ['COPY', `${scratch}:0`, to]);
      return [['SETRANGE', `${scratch}:0`, valueBytes - 1, 'x'], ...copying, ['DEL', ...copies]];
    },
  ],
  // A script with a tenth of the default steps, or with more than all of them.
  [
    2,
    (scratch, random) => [
      ['EVAL', LOOP, 1, scratch, DEFAULT_SCRIPT_LIMITS.steps / (random.below(4) === 0 ? 1 : 10)],
    ],
  ],
  [1, scratch => [['EVAL', FILL, 1, scratch, DEFAULT_SCRIPT_LIMITS.bytes]]],
  // Replies that are too large together.
  [
    1,
    scratch => [
      ['SETRANGE', `${scratch}:page`, PAGE_BYTES, 'x'],
      ...Array.from({ length: PAGES }, () => ['GET', `${scratch}:page`]),
      ['RENAME', `${scratch}:page`, scratch],
    ],
  ],
  [18, scratch => [['SET', scratch, 1]]],
];
const DRAWS = BALLASTS.flatMap(([weight, ballast]) => Array<Ballast>(weight).fill(ballast));

const CREDIT = "if redis.call('del', KEYS[1]) == 1 then redis.call('incrby', KEYS[2], ARGV[1]) end";
/** The whole transfer as one script. ARGV[2] is the offset of a byte, and ARGV[3] the number of empty iterations. */
const TRANSFER = `
  if tonumber(redis.call('get', KEYS[1]) or 0) < tonumber(ARGV[1]) then return 0 end
  redis.call('decrby', KEYS[1], ARGV[1])
  redis.call('setrange', KEYS[3], ARGV[2], 'x')
  for i = 1, tonumber(ARGV[3]) do end
  redis.call('del', KEYS[3])
  redis.call('incrby', KEYS[2], ARGV[1])
  return 1`;

export class LimitTransfersWorkload extends BankWorkload {
  override readonly name = 'limit-transfers';

  protected override transferOf(payment: Payment, random: LoadRandom): WorkloadCall['perform'] {
    const { from, to, amount } = payment;
    const scratch = `${from}:scratch`;
    if (random.below(3) === 0) {
      const offset = random.below(4) === 0 ? valueBytes - random.below(2) : 0;
      const iterations = random.below(32) === 0 ? DEFAULT_SCRIPT_LIMITS.steps : 0;
      const words = ['EVAL', TRANSFER, 3, from, to, scratch, amount, offset, iterations];
      return connection => ask(connection, words, reply => reply === 1);
    }
    const ballast = DRAWS[random.below(DRAWS.length)]?.(scratch, random) ?? [];
    const commands = [['DECRBY', from, amount], ...ballast, ['EVAL', CREDIT, 2, scratch, to, amount]];
    return connection => transferIfCovered(connection, payment, commands);
  }
}
