/**
 * What the routes of one seed share.
 *
 * @module
 */
import type { Ended, Terminal } from './command.ts';
import type { Dice } from './data.ts';
import { type Contents, differences } from './reader.ts';
import type { Stores } from './stores.ts';

export interface Trial {
  readonly dice: Dice;
  readonly stores: Stores;
  readonly terminal: Terminal;
  /** About the time that a command takes on this machine. Short TTLs end within it. */
  readonly spanMs: number;
  /** Records an event for the log and for the totals. */
  note(event: string): void;
}

export function demand(condition: boolean, what: string): asserts condition {
  if (!condition) throw new Error(what);
}

/** Demands that the contents equal one of the candidates. */
export function demandSame(what: string, found: Contents, ...candidates: readonly Contents[]): void {
  const all = candidates.map(expected => differences(found, expected));
  demand(
    all.some(({ length }) => length === 0),
    `${what}:\n${all[0]?.slice(0, 5).join('\n')}`,
  );
}

export interface Remedy {
  /** Matches the cause and the remedy in a message. */
  readonly said: RegExp;
  /** Whether that cause exists. */
  readonly isTrue: () => boolean;
  /** Does what the message says, apart from running the command again. */
  readonly follow?: () => unknown;
}

/** Does what a failed command has advised. @throws if the message has no known remedy, or blames something that has not happened */
export async function followRemedy(
  { note }: Trial,
  { code, said }: Ended,
  remedies: Readonly<Record<string, Remedy>>,
): Promise<void> {
  const [name, remedy] = Object.entries(remedies).find(([, each]) => each.said.test(said)) ?? [];
  demand(code === 1 && remedy !== undefined, 'the command has failed without a remedy');
  demand(remedy.isTrue(), `the command blames what has not happened: ${name}`);
  note(`remedy: ${name}`);
  await remedy.follow?.();
}
