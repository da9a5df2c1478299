/**
 * Number of calls and total duration of each command, from its arrival to its outcome.
 *
 * @module
 */
import type { Command } from '../../../store/kv/execution/command.ts';
import { isErrorReply, type Reply } from '../../../store/kv/replies/reply.ts';

export interface CommandStat {
  calls: number;
  micros: number;
  /** Number of executed commands that returned an error. */
  failed: number;
  /** Number of commands that were refused before execution. */
  rejected: number;
}

const newStat = (): CommandStat => ({ calls: 0, micros: 0, failed: 0, rejected: 0 });

export class CommandStats {
  /** Statistics of the store commands, indexed by opcode because this is updated for every command. */
  readonly #ofStore: (CommandStat & { readonly name: string })[] = [];
  readonly #ofGateway = new Map<string, CommandStat>();

  /** Counts a store command. `reply` is undefined if the command was certainly not executed. */
  count(command: Command, elapsedMs: number, reply: Reply | undefined): void {
    const stat = this.#of(command);
    if (reply === undefined) {
      stat.rejected++;
      return;
    }
    stat.calls++;
    stat.micros += elapsedMs * 1000;
    if (typeof reply === 'object' && isErrorReply(reply)) stat.failed++;
  }

  reject(command: Command): void {
    this.#of(command).rejected++;
  }

  /** Counts a command of the gateway itself. Its duration is not measured, because it is negligible. */
  countOther(name: string): void {
    let stat = this.#ofGateway.get(name);
    if (stat === undefined) {
      stat = newStat();
      this.#ofGateway.set(name, stat);
    }
    stat.calls++;
  }

  /** Marks a gateway command as failed. The command itself was already counted when it started. */
  failOther(name: string): void {
    const stat = this.#ofGateway.get(name);
    if (stat !== undefined) stat.failed++;
  }

  clear(): void {
    this.#ofStore.length = 0;
    this.#ofGateway.clear();
  }

  /** Statistics of all commands, sorted by name. */
  all(): readonly (readonly [string, CommandStat])[] {
    const ofStore = [...new Set(Object.values(this.#ofStore))].map(stat => [stat.name, stat] as const);
    return [...ofStore, ...this.#ofGateway].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  #of({ opcode, name }: Command): CommandStat {
    let stat = this.#ofStore[opcode];
    if (stat === undefined) {
      // The variants of a command have one name and several opcodes.
      stat = Object.values(this.#ofStore).find(each => each.name === name) ?? { name, ...newStat() };
      this.#ofStore[opcode] = stat;
    }
    return stat;
  }
}
