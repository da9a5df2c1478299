/**
 * Tells the interpreter that nobody waits for a `CHAOS` line any more. Only the text of a line travels there, so the text carries a ticket.
 *
 * @module
 */
import type { CommandResult } from './handle.ts';

type Execute = (line: string) => Promise<CommandResult>;

export const HANG_UP = '--hang-up';

const withTicket = (ticket: string, line: string): string => `--ticket ${ticket} ${line}`;

export function splitTicket(text: string): { readonly ticket: string | null; readonly line: string } {
  const [head = '', ticket = null] = /^--ticket (\d{15}) /.exec(text) ?? [];
  return { ticket, line: text.slice(head.length) };
}

/** The running lines of one connection. They outlive its node, because `random kill` may kill that node. */
export class AwaitedLines {
  readonly #execute: Execute;
  readonly #tickets = new Set<string>();

  constructor(execute: Execute) {
    this.#execute = execute;
  }

  readonly execute: Execute = line => {
    // No other command goes on changing the cluster while its sender waits.
    if (!/\brandom\s+\S+\s+every\s/i.test(line)) return this.#execute(line);
    const ticket = Math.random().toFixed(15).slice(2);
    this.#tickets.add(ticket);
    return this.#execute(withTicket(ticket, line)).finally(() => this.#tickets.delete(ticket));
  };

  readonly hangUp = (): void => {
    for (const ticket of this.#tickets) this.#execute(withTicket(ticket, HANG_UP)).catch(() => {});
  };
}
