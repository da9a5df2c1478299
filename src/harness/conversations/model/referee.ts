/**
 * Judges a conversation by a sequential model. Where a correct store has a choice, such as the moment at which a key expires, the referee
 * follows every possible world. It accuses the store only if no world explains an event.
 *
 * @module
 */
import type { GuaranteeName } from '../../guarantees/guarantees.ts';
import type { TalkEvent } from '../turns.ts';
import { MAX_AGE_MS } from './commands.ts';
import { copyOf, textOf } from './database.ts';
import { applyEvent } from './events.ts';
import { missesPush } from './messages.ts';
import { isError, type Reply, UnexpectedError, Unsure } from './replies.ts';
import { isDue } from './waiters.ts';
import { Contradiction, emptyWorld, type Finding, type Rules, type World } from './world.ts';

/** With more attempts to explain one event, the conversation ends without an accusation. */
const MAX_ATTEMPTS = 400;

export class Referee {
  /** `suspects`: a lost connection would explain the finding, so it needs `all-present`. */
  state: 'open' | 'over' | 'suspects' = 'open';
  /** The number of events that the model has taken. A finding is about the last of them. */
  taken = 0;
  /** Why the model has stopped following the conversation. */
  doubt: Unsure | null = null;
  readonly #rules: Rules;
  #worlds: readonly World[] = [emptyWorld()];
  #finding: Finding | null = null;
  #startNs: number | null = null;

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  get finding(): Finding | null {
    return this.state === 'over' ? this.#finding : null;
  }

  /** Counts only the situations that every world has had. */
  get evidence(): readonly (readonly [GuaranteeName, number])[] {
    const leastOf = (name: GuaranteeName): number =>
      Math.min(...this.#worlds.map(({ evidence }) => evidence.get(name) ?? 0));
    return [...(this.#worlds[0]?.evidence.keys() ?? [])].map(name => [name, leastOf(name)]);
  }

  /** Returns the clients that lack a reply or a push, in the world in which fewest do. */
  awaited(): readonly number[] {
    if (this.state !== 'open') return [];
    return this.#worlds.map(awaitedIn).reduce((few, other) => (other.length < few.length ? other : few));
  }

  take(event: TalkEvent<Reply>): void {
    if (this.state === 'suspects') {
      if (event.kind === 'wake' && isError(event.reply)) this.#giveUp(new UnexpectedError(event.reply));
      if (event.kind === 'all-present') this.state = 'over';
    }
    if (this.state !== 'open') return;
    this.taken++;
    this.#startNs ??= event.callNs;
    try {
      if (event.returnNs - this.#startNs > (MAX_AGE_MS / 2) * 1e6) throw new Unsure();
      this.#explain(event);
    } catch (error) {
      if (!(error instanceof Unsure)) throw error;
      this.#giveUp(error);
    }
  }

  #giveUp(doubt: Unsure): void {
    this.doubt = doubt;
    this.#finding = null;
    this.state = 'over';
  }

  #explain(event: TalkEvent<Reply>): void {
    const worlds: World[] = [];
    let finding: Finding | null = null;
    const attempts = this.#worlds.map(before => ({ before, choices: [] as readonly boolean[] }));
    // Each new choice adds the attempt with the other answer.
    for (const { before, choices } of attempts) {
      if (attempts.length > MAX_ATTEMPTS) throw new Unsure();
      const world = copyOf(before);
      const made: boolean[] = [];
      const choose = (): boolean => {
        const answer = choices[made.length];
        if (answer === undefined) attempts.push({ before, choices: [...made, true] });
        made.push(answer ?? false);
        return answer ?? false;
      };
      try {
        applyEvent({ world, rules: this.#rules, callNs: event.callNs, choose }, event);
        worlds.push(world);
      } catch (error) {
        if (!(error instanceof Contradiction)) throw error;
        finding ??= error.finding;
      }
    }
    if (worlds.length > 0) {
      this.#worlds =
        worlds.length === 1 ? worlds : [...new Map(worlds.map(each => [textOf(each), each])).values()];
      return;
    }
    const needsOthers =
      this.#worlds.some(({ waiters }) => waiters.some(({ client }) => client !== event.client)) ||
      (event.kind === 'send' && finding?.guarantee === 'no-message-gap');
    this.#finding = finding;
    this.state = needsOthers ? 'suspects' : 'over';
  }
}

/** A client in a transaction or in a wait cannot show that it has got all pushes. It is awaited afterwards. */
function awaitedIn(world: World): readonly number[] {
  return [...world.clients].flatMap(([number, client]) => {
    const waiter = world.waiters.find(each => each.client === number);
    const isAwaited =
      waiter === undefined ? client.queued === null && missesPush(client) : isDue(world, waiter);
    return isAwaited ? [number] : [];
  });
}
