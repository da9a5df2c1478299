/**
 * Shows the introduction and the captions of a running script. A guided lesson stops time at each text, replays what the nodes have
 * done since the previous text, and waits until the user continues.
 *
 * @module
 */
import { blockingMsOf } from '../../src/base/blocking-commands.ts';
import type { Speed } from '../../src/cluster/chaos/language/commands/time.ts';
import { print } from '../../src/cluster/chaos/language/print.ts';
import { printWord } from '../../src/cluster/chaos/language/word.ts';
import { commentsOf } from '../../src/cluster/chaos/script/comments.ts';
import type { ScriptCluster } from '../../src/cluster/chaos/script/run-on-cluster.ts';
import type { ScriptStep } from '../../src/cluster/chaos/script/run-script.ts';
import { commandsIn, type Script } from '../../src/cluster/chaos/script/script.ts';
import type { RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';
import type { LessonView } from '../../src/explain/view/activity-views.ts';
import { electionStages } from '../../src/explain/view/election-stages.ts';
import { beginRecording, readRecording } from '../../src/explain/view/record-election.ts';
import type { Activities } from '../state/state.ts';

export interface LessonOptions {
  readonly script: Script;
  readonly cluster: ScriptCluster;
  readonly isGuided: boolean;
  readonly show: (changed: Pick<Activities, 'lesson'> & Partial<Pick<Activities, 'lastReplay'>>) => void;
  /** Begins the slow replay of a record. */
  readonly replay: (record: RecordedElection) => void;
}

/** The words of the Redis commands that set a TTL. */
const TTL_WORD = /(?:^| )(?:ex|px|p?setex|h?p?expire) /i;

/** Whether a Redis command blocks, and has a timeout. */
const canTimeOut = (words: readonly string[]): boolean =>
  ![0, Number.POSITIVE_INFINITY].includes(blockingMsOf(words));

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
  /** The id of the recording that began at the last text; null: nothing is recorded. */
  #recording: number | null = null;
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

  get isGuided(): boolean {
    return this.#options.isGuided;
  }

  /** The caption box of a guided lesson also names the keys, so it appears without a text too. */
  get #hasBox(): boolean {
    return this.isGuided || this.#introduction !== '' || this.#caption !== '';
  }

  async introduce(): Promise<void> {
    if (this.#hasBox) this.#show('acting');
    if (this.#introduction === '') return this.#record();
    // The first picture would show nodes that are still loading.
    if (this.isGuided) await this.#execute('wait until converged within 2s');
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
    await this.#replay();
    this.#caption = conclusion || this.#caption;
    if (this.#hasBox) this.#show('ended');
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
    if (!this.isGuided || this.#blockedClients.size > 0) {
      this.#caption = caption;
      return this.#show('acting');
    }
    const startMs = performance.now();
    const resume = await this.#stopTime();
    await this.#replay();
    this.#caption = caption;
    await this.#wait('reading');
    this.#show('acting', { lastReplay: null });
    await this.#record();
    await resume();
    this.waitedMs += performance.now() - startMs;
  }

  readonly #execute = (line: string) => this.#options.cluster.execute(line, 'tui');

  async #record(): Promise<void> {
    const isRecorded = this.isGuided && !this.#isOver;
    this.#recording = isRecorded ? await beginRecording(this.#execute, 'lesson') : null;
  }

  async #replay(): Promise<void> {
    const record = this.#recording === null ? null : await readRecording(this.#execute, this.#recording);
    if (record === null || electionStages(record).length === 0 || this.#isOver) return;
    this.#options.replay(record);
    await this.#wait('replaying');
  }

  async #wait(state: LessonView['state']): Promise<void> {
    if (this.#isOver) return;
    await new Promise<void>(resolve => {
      this.#continue = resolve;
      this.#show(state);
    });
  }

  /** @returns a function that restores the speed, which may be 0 */
  async #stopTime(): Promise<() => Promise<unknown>> {
    const { speed = 1 } = await this.#options.cluster.status();
    const set = (to: number, clocks: Speed['clocks'] = 'real-clocks') =>
      this.#execute(print({ kind: 'speed', speed: to, clocks }));
    await set(0, this.#clocks === 'all-clocks' ? this.#clocks : this.#stoppedClocks);
    return () => set(speed, this.#clocks);
  }

  #show(state: LessonView['state'], changed?: Pick<Activities, 'lastReplay'>): void {
    const { isGuided, show } = this.#options;
    show({
      ...changed,
      lesson: { introduction: this.#introduction, caption: this.#caption, isGuided, state },
    });
  }
}
