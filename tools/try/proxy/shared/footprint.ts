/**
 * What the clients of the proxy have written to a server that has other users, so that it can be taken back.
 *
 * - A command goes to the server only when its undo is proved: the server passes the checks of `preflight.ts`, and everything that the
 *   command can change has a copy on disk. Otherwise the command is refused.
 * - A key is restored or deleted only if the program wrote it and nobody else did. All other keys stay as they are, and are named.
 * - A reset fails unless every key of the start is back (`key-restorer.ts`).
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { printHostPort } from '../../../../src/base/addresses/host-port.ts';
import { messageOf } from '../../../../src/base/text/errors.ts';
import { printableLine } from '../../../../src/base/text/printable.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { CommandTable } from '../../../../src/cluster/gateway/gateway-command.ts';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import type { TargetFacts } from '../greet-target.ts';
import type { TargetServer } from '../open-server.ts';
import { Copier } from './copier.ts';
import { CopyFile, newCopyPath, thisProcess } from './copy-file.ts';
import { CopyCoverage, type Write } from './coverage.ts';
import { Evictions } from './evictions.ts';
import { StartKeys } from './final-check.ts';
import { FingerprintSchedule } from './fingerprint-schedule.ts';
import { finishEarlier } from './finish-restore.ts';
import { KeyRestorer } from './key-restorer.ts';
import { isUsed, type LedgerEntry } from './ledger.ts';
import { checkRestart, Unprovable } from './preflight.ts';
import { NO_SCRIPT_TEXT, planText, WAYS_OUT } from './restore-texts.ts';
import { ServerData } from './server-data.ts';
import { WriteEffects } from './write-effect.ts';

/** A command that the server has not answered yet. */
export interface Unanswered {
  /** Ends the command if it waits for data. */
  readonly cancel: () => void;
  readonly entries: readonly LedgerEntry[];
}

/** Thrown instead of a refusal of EVALSHA. The client is told NOSCRIPT, and sends the source, which may need a smaller copy. */
export class SourceNeeded extends Error {}

/** Time for which `reset` waits for the replies to the last writes. */
const ANSWER_LIMIT_MS = 30_000;
/** Time for which a refused command waits, so that the listener of `refusal` can end the program before it acts on the error. */
const HALT_LIMIT_MS = 1_000;

export class Footprint {
  /** A copy is valid only as long as this number stays the same. */
  round = 0;
  /** The commands that never write and never block, in lower case. They may go to the server unread. */
  readonly reads: ReadonlySet<string>;
  readonly #target: TargetServer;
  readonly #runId: string;
  readonly #report: (text: string) => void;
  readonly #data: ServerData;
  readonly #restorer: KeyRestorer;
  readonly #file: CopyFile;
  readonly #coverage: CopyCoverage;
  readonly #copier: Copier;
  readonly #fingerprints: FingerprintSchedule;
  readonly #unanswered = new Set<Unanswered>();
  #queue: Promise<unknown> = Promise.resolve();
  #resets = 0;
  #refused: string | null = null;
  #onRefusal: ((reason: string) => void) | null = null;
  #hasAskedForSource = false;
  #isClosed = false;

  /**
   * @param report is called with what the user must know about the data
   * @param mayRestart whether a fault may restart the server
   */
  constructor(
    facts: TargetFacts,
    table: CommandTable,
    target: TargetServer,
    report: (text: string) => void,
    mayRestart = false,
  ) {
    const user = target.username === undefined ? '' : `${encodeURIComponent(target.username)}@`;
    this.#target = target;
    this.#runId = facts.runId;
    this.#report = report;
    this.#data = new ServerData(target);
    const evictions = new Evictions(this.#data);
    const startKeys = new StartKeys(this.#data);
    const effects = new WriteEffects(table);
    this.reads = effects.reads();
    this.#file = new CopyFile(newCopyPath(target), {
      raftkvCopies: 1,
      url: `${target.tls === undefined ? 'redis' : 'rediss'}://${user}${printHostPort(target)}`,
      runId: facts.runId,
      owner: thisProcess(),
    });
    this.#copier = new Copier({
      target,
      data: this.#data,
      file: this.#file,
      effects,
      startKeys,
      mayMonitor: !facts.isRaftkv,
      mayEvict: () => evictions.policy !== null,
      onDue: () => this.#fingerprints.written(),
    });
    this.#fingerprints = new FingerprintSchedule(this.#copier, work => this.#inTurn(work));
    const parts = { copier: this.#copier, data: this.#data, file: this.#file, evictions, startKeys };
    this.#coverage = new CopyCoverage({ ...parts, effects, mayRestart });
    this.#restorer = new KeyRestorer({ ...parts, hasSnapshots: !facts.isRaftkv, report });
  }

  /** The file with the copies. It exists only while there is something to restore. */
  get path(): string {
    return this.#file.path;
  }

  /** Waits until the server has loaded its data, and finishes the work of earlier processes. Returns what will happen to the data. */
  survey(): Promise<string> {
    return this.#inTurn(async () => {
      const { database = 0 } = this.#target;
      await this.#data.open();
      await this.#data.loaded(() =>
        this.#report(`waiting until ${printHostPort(this.#target)} has loaded its data`),
      );
      for (const line of await finishEarlier(this.#target, this.#runId, this.#data)) this.#report(line);
      return planText(database, await this.#data.size(database).catch(() => null));
    });
  }

  /** Returns null if the command changes no data. */
  writeOf(args: CommandArguments, database: number): Write | null {
    return this.#coverage.writeOf(args, database);
  }

  /**
   * Copies all that the commands can change. Returns null if they need not wait.
   *
   * @param sinceMs when the proxy received the commands, by `performance.now`
   * @param isSingle whether the command is not part of a transaction
   * @returns the round in which the copies are valid, or null if the caller must ask again; rejects with the reason if the commands must not go to the server
   */
  cover(writes: readonly Write[], sinceMs: number, isSingle: boolean): Promise<number | null> | null {
    const isReady =
      this.#resets === 0 && !this.#isClosed && this.#copier.isPrepared && this.#coverage.start !== null;
    if (isReady && writes.every(write => this.#coverage.isCovered(write, sinceMs))) return null;
    // Another client may just have written one of the keys. Only MONITOR can tell, and a command that is sent cannot be called back.
    if (isReady && writes.every(write => this.#coverage.isCovered(write, Number.NEGATIVE_INFINITY)))
      return this.#coverage.catchUp().then(() => null);
    return this.#inTurn(() => this.#copyFor(writes, sinceMs, isSingle)).catch(async (error: Error) => {
      if (this.#onRefusal === null || this.#isClosed || error instanceof SourceNeeded) throw error;
      this.refused(error.message);
      await sleep(HALT_LIMIT_MS);
      throw error;
    });
  }

  async #copyFor(writes: readonly Write[], sinceMs: number, isSingle: boolean): Promise<number> {
    if (this.#isClosed) throw new ControlError('refused', 'the proxy is stopped');
    for (const write of writes.length === 0 ? [null] : writes) {
      const name = printableLine(write?.args[0] ?? 'MULTI').toUpperCase();
      try {
        await this.#coverage.beginRound();
        await this.#copier.prepare();
        if (write !== null && !this.#coverage.isCovered(write, sinceMs)) await this.#coverage.copyFor(write);
      } catch (error) {
        const isUnseen = isSingle && name === 'EVALSHA' && write?.reach === 'unseen';
        if (!isUnseen || this.#coverage.start === null) throw refusalOf(name, error);
        if (!this.#hasAskedForSource) this.#report(NO_SCRIPT_TEXT);
        this.#hasAskedForSource = true;
        throw new SourceNeeded('NOSCRIPT No matching script. Please use EVAL.');
      }
    }
    return this.round;
  }

  /** The word with which a connection makes itself known, and an object that stands for the listener. Null if nobody listens. */
  introduction(connection: number): { readonly word: string; readonly to: object } | null {
    const { monitor } = this.#copier;
    return monitor?.isListening === true ? { word: monitor.introduction(connection), to: monitor } : null;
  }

  /** Must be called when a connection that has introduced itself is closed. */
  forget(connection: number): void {
    this.#copier.monitor?.forget(connection);
  }

  /** Must be called just before covered commands go to the server, and then `flush`. Pass the result to `answered`. */
  sending(writes: readonly Write[], cancel: () => void): Unanswered {
    const { ledger, isMonitored } = this.#copier;
    const entries = writes.flatMap(({ effect }) => this.#copier.entriesOf(effect));
    const changed = entries.filter(entry => !isUsed(entry) || entry.left !== null);
    for (const entry of entries) {
      entry.isNamed = true;
      entry.left = null;
      entry.unanswered++;
    }
    this.#file.noteLater(changed);
    for (const { reach, database, effect } of writes) {
      // These two commands also reach keys that are created while they are on their way.
      if ('databases' in effect)
        for (const reached of effect.databases ?? ledger.whole) this.#noteScripted(reached);
      this.#restorer.mayHaveFlushed ||=
        reach === 'server' || reach === 'unseen' || (effect.kind === 'flush' && effect.databases === null);
      if (reach === 'named-keys') continue;
      for (const reached of reach === 'database' ? [database] : ledger.whole) {
        this.#noteScripted(reached);
        // MONITOR shows which keys a script writes, but not all that a module writes.
        if (!isMonitored || effect.kind !== 'script') ledger.noteUnobserved(reached);
      }
    }
    const unanswered = { cancel, entries };
    this.#unanswered.add(unanswered);
    return unanswered;
  }

  /** Writes to the file which keys the commands of `sending` name. */
  flush(): void {
    this.#file.flush();
  }

  /** Must be called when the reply has arrived, or when none can arrive any more. */
  answered(command: Unanswered): void {
    if (!this.#unanswered.delete(command)) return;
    for (const entry of command.entries) {
      entry.unanswered--;
      this.#copier.due.add(entry);
    }
    this.#fingerprints.written();
  }

  /** Must be called when a client was told that its command is refused. The next `reset` fails with this reason. */
  refused(reason: string): void {
    this.#refused ??= reason;
    this.#onRefusal?.(reason);
  }

  /** Resolves with the reason when the proxy first refuses a command. The caller must then end the program. */
  refusal(): Promise<string> {
    return new Promise(resolve => {
      this.#onRefusal = resolve;
    });
  }

  /** Copies and saves the data, because the server is about to stop. @throws ControlError `refused` if the restart could cost keys */
  beforeRestart(): Promise<void> {
    return this.#inTurn(async () => {
      try {
        const start = await this.#coverage.beginRound();
        if (start.keys > 0) checkRestart(start);
        // A larger server relies on its persistence. The next reset compares its keys.
        if (start.keys > 0) await this.#coverage.tryWholeServer();
        await this.#restorer.beforeRestart(start);
      } catch (error) {
        const refusal = refusalOf('the restart', error);
        this.refused(refusal.message);
        throw refusal;
      }
    });
  }

  /** Notes how the keys look now. A restore without MONITOR needs that. */
  async takeFingerprints(): Promise<void> {
    await this.#inTurn(() => this.#copier.takeFingerprints()).catch(() => {});
  }

  /**
   * Takes back what the program has written. New writes wait meanwhile.
   *
   * @throws ControlError `refused` if a key of the start is missing or changed, or if the proxy has refused a command since the last call
   */
  async reset(): Promise<void> {
    this.#resets++;
    const problems = await this.#inTurn(() => this.#restore()).finally(() => this.#resets--);
    const reasons = [this.#refused, ...problems].filter(reason => reason !== null);
    this.#refused = null;
    if (reasons.length > 0) throw new ControlError('refused', reasons.join('\n'));
  }

  /** Resolves when all restored keys are durable and their copies are deleted. */
  async synced(): Promise<void> {
    await this.#restorer.synced;
  }

  /** Restores nothing. The file stays if it contains copies. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#fingerprints.stop();
    this.#copier.monitor?.close();
    this.#data.close();
    this.#file.giveUp();
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result;
  }

  #noteScripted(database: number): void {
    const { scripted } = this.#copier.ledger;
    if (!scripted.has(database)) this.#file.noteScripted(database);
    scripted.add(database);
  }

  async #restore(): Promise<readonly string[]> {
    this.round++;
    await this.#lastAnswers();
    const problems = await this.#restorer.run(this.#coverage.start);
    this.#coverage.nextRound();
    return problems;
  }

  /** A command that still waits for data would take it from a restored key. */
  async #lastAnswers(): Promise<void> {
    const endMs = performance.now() + ANSWER_LIMIT_MS;
    for (const command of this.#unanswered) command.cancel();
    while (this.#unanswered.size > 0 && performance.now() < endMs) await sleep(1);
    this.#unanswered.clear();
  }
}

function refusalOf(what: string, error: unknown): ControlError {
  const why =
    error instanceof Unprovable ? error.message : `its data could not be copied: ${messageOf(error)}`;
  return new ControlError('refused', `the proxy refused ${what}, because ${why}. ${WAYS_OUT}`);
}
