/**
 * Transfers money between the accounts of a bank with MULTI and WATCH. A bank is one object, and its total amount of money never changes.
 *
 * @module
 */
import type { ClientArgument, ClientConnection } from '../../base/client/index.ts';
import { plain } from '../../base/client/reply.ts';
import type { LoadRandom } from '../../base/load-random.ts';
import {
  ask,
  type CallOutcome,
  CONFLICT,
  type Draw,
  prepare,
  transact,
  type Workload,
  type WorkloadCall,
} from './workload.ts';

const ACCOUNTS = ['a', 'b', 'c', 'd', 'e'] as const;
const OPENING_BALANCE = 100;
const MAX_TRANSFER = 30;
/** Maximum number of open banks that a client remembers. */
const MAX_REMEMBERED = 10_000;

const accountKey = (bank: string, account: string): string => `${bank}:${account}`;

/** `from` and `to` are the keys of two accounts. */
export interface Payment {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

export class BankWorkload implements Workload {
  readonly name: string = 'bank';
  readonly #open = new Set<string>();

  next({ random, keys, readShare }: Draw): WorkloadCall {
    const isRead = random.next() < readShare;
    const bank = isRead ? keys.forRead(random) : keys.forWrite(random);
    if (!this.#open.has(bank)) return this.#opening(bank);
    if (isRead) return this.finalRead(bank);
    const from = random.below(ACCOUNTS.length);
    const to = (from + 1 + random.below(ACCOUNTS.length - 1)) % ACCOUNTS.length;
    const [payer, payee, amount] = [
      ACCOUNTS[from] ?? 'a',
      ACCOUNTS[to] ?? 'b',
      1 + random.below(MAX_TRANSFER),
    ];
    const perform = this.transferOf(
      { from: accountKey(bank, payer), to: accountKey(bank, payee), amount },
      random,
    );
    return { op: 'transfer', key: bank, value: [payer, payee, String(amount)], perform };
  }

  protected transferOf(payment: Payment, _random: LoadRandom): WorkloadCall['perform'] {
    const { from, to, amount } = payment;
    const commands = [
      ['DECRBY', from, amount],
      ['INCRBY', to, amount],
    ];
    return connection => transferIfCovered(connection, payment, commands);
  }

  finalRead(bank: string): WorkloadCall {
    return {
      op: 'balances',
      key: bank,
      perform: connection =>
        ask(connection, ['MGET', ...ACCOUNTS.map(account => accountKey(bank, account))], reply => {
          const balances = Array.isArray(reply) ? reply : [];
          if (balances.every(balance => balance === null)) return null;
          // A single missing account is recorded as a balance of -1, which no model can explain.
          return ACCOUNTS.map((account, index) => `${account}=${balances[index] ?? -1}`);
        }),
    };
  }

  #opening(bank: string): WorkloadCall {
    const balances = ACCOUNTS.flatMap(account => [accountKey(bank, account), String(OPENING_BALANCE)]);
    return {
      op: 'open',
      key: bank,
      value: ACCOUNTS.map(account => `${account}=${OPENING_BALANCE}`),
      perform: async connection => {
        const outcome = await ask(connection, ['MSETNX', ...balances], reply => reply === 1);
        if (this.#open.size >= MAX_REMEMBERED) this.#open.clear();
        if (outcome.kind === 'ok') this.#open.add(bank);
        return outcome;
      },
    };
  }
}

/** Returns the keys of a bank, so that they can be deleted. */
export const accountKeysOf = (bank: string): readonly string[] =>
  ACCOUNTS.map(account => accountKey(bank, account));

/** Watches both accounts, and runs `commands` as a transaction if the payer has enough money. */
export async function transferIfCovered(
  connection: ClientConnection,
  { from, to, amount }: Payment,
  commands: readonly (readonly ClientArgument[])[],
): Promise<CallOutcome> {
  const watched = await prepare(connection, ['WATCH', from, to]);
  if ('refused' in watched) return watched.refused;
  const present = await prepare(connection, ['GET', from]);
  if ('refused' in present) return present.refused;
  if (Number(plain(present.reply) ?? 0) < amount) {
    await connection.execute(['UNWATCH']);
    return { kind: 'ok', output: false };
  }
  const outcome = await transact(connection, commands);
  if (outcome.kind !== 'done') return outcome;
  return outcome.replies === null ? CONFLICT : { kind: 'ok', output: true };
}
