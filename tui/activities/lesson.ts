/**
 * Shows the introduction and the captions of a running script. A guided lesson stops time at each text until the user continues.
 *
 * @module
 */
import { isBlocking } from '../../src/cluster/chaos/language/commands/kv.js';
import type { Speed } from '../../src/cluster/chaos/language/commands/time.js';
import { print } from '../../src/cluster/chaos/language/print.js';
import { printWord } from '../../src/cluster/chaos/language/word.js';
import { commentsOf } from '../../src/cluster/chaos/script/comments.js';
import type { ScriptCluster } from '../../src/cluster/chaos/script/run-on-cluster.js';
import type { ScriptStep } from '../../src/cluster/chaos/script/run-script.js';
import { commandsIn, type Script } from '../../src/cluster/chaos/script/script.js';
import type { LessonView } from '../../src/explain/view/activity-views.js';

export interface LessonOptions {
  readonly script: Script;
  readonly cluster: ScriptCluster;
  readonly isGuided: boolean;
  readonly show: (view: LessonView) => void;
}

/** The words of the Redis commands that set a TTL. */
const TTL_WORD = /(?:^| )(?:ex|px|p?setex|h?p?expire) /i;

/** Whether a Redis command blocks, and has a timeout. */
function canTimeOut(words: readonly string[]): boolean {
  const [name = '', first] = words;
  const afterBlock = words[words.findIndex(word => /^block$/i.test(word)) + 1];
  const ofPop = /mpop$/i.test(name) ? first : words.at(-1);
  return isBlocking(words) && Number(/^xread/i.test(name) ? afterBlock : ofPop) !== 0;
}

export class Lesson {
  /** The time for which the script has stood still. */
  waitedMs = 0;
  readonly #options: LessonOptions;
  readonly #introduction: string;
  /** Stopped clocks catch up with a log entry, which changes the logs. So they stop only for a script that needs them. */
  readonly #stoppedClocks: NonNullable<Speed['clocks']>;
  /** The clocks of the script's last `speed` command. */
  #clocks: Speed['clocks'];
  /** The clients with a blocking call that can time out, until the script checks its reply. Such a timeout keeps real time. */
  readonly #blockedClients = new Set<string | null>();
  #caption = '';
  #isOver = false;
  #continue: () => void = () => {};

  constructor(options: LessonOptions) {
    this.#options = options;
    const { source, statements } = options.script;
    this.#introduction = commentsOf(source).head;
    const setsTtl = commandsIn(statements).some(
      ({ action, text }) => action.kind !== 'say' && TTL_WORD.test(text),
    );
    this.#stoppedClocks = setsTtl ? 'all-clocks' : 'real-clocks';
  }

  /** Whether the caption box has something to show. */
  get hasText(): boolean {
    return this.#introduction !== '' || this.#caption !== '';
  }

  async introduce(): Promise<void> {
    if (this.#introduction === '') return;
    this.#show('acting');
    // The first picture would show nodes that are still loading.
    if (this.#options.isGuided) await this.#options.cluster.execute('wait until converged within 2s', 'tui');
    await this.#present('');
  }

  /** Resolves when the script may continue. A loop does not repeat the caption that is already on the screen. */
  async present(caption: string): Promise<void> {
    if (caption !== '' && caption !== this.#caption) await this.#present(caption);
  }

  afterLine({ action }: ScriptStep): void {
    if (action.kind === 'speed') this.#clocks = action.clocks;
    if (action.kind === 'call' && action.isOpen && canTimeOut(action.words.map(printWord)))
      this.#blockedClients.add(action.client);
    if ((action.kind === 'expect' || action.kind === 'wait-until') && action.condition.kind === 'reply')
      this.#blockedClients.delete(action.condition.client);
  }

  /** @param conclusion empty if the script has none, or has not passed */
  async end(conclusion: string): Promise<void> {
    this.#caption = conclusion || this.#caption;
    if (this.hasText) this.#show('ended');
  }

  next(): void {
    this.#continue();
  }

  /** Ends the current wait, and all later ones. */
  stop(): void {
    this.#isOver = true;
    this.#continue();
  }

  async #present(caption: string): Promise<void> {
    if (this.#isOver) return;
    this.#caption = caption;
    this.#show('acting');
    if (!this.#options.isGuided || this.#blockedClients.size > 0) return;
    const startMs = performance.now();
    const resume = await this.#stopTime();
    if (!this.#isOver) await this.#read();
    await resume();
    this.waitedMs += performance.now() - startMs;
  }

  async #read(): Promise<void> {
    await new Promise<void>(resolve => {
      this.#continue = resolve;
      this.#show('reading');
    });
    this.#show('acting');
  }

  /** @returns a function that restores the speed, which may be 0 */
  async #stopTime(): Promise<() => Promise<unknown>> {
    const { cluster } = this.#options;
    const { speed = 1 } = await cluster.status();
    const set = (to: number, clocks: Speed['clocks'] = 'real-clocks') =>
      cluster.execute(print({ kind: 'speed', speed: to, clocks }), 'tui');
    await set(0, this.#clocks === 'all-clocks' ? this.#clocks : this.#stoppedClocks);
    return () => set(speed, this.#clocks);
  }

  #show(state: LessonView['state']): void {
    const { isGuided, show } = this.#options;
    show({ introduction: this.#introduction, caption: this.#caption, isGuided, state });
  }
}
