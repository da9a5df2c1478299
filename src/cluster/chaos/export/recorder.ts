/**
 * Records the commands that run, and their replies: after `record`, and during the whole session of each terminal UI.
 *
 * @module
 */

import { type ClusterConfig, DEFAULT_CONFIG } from '../../../base/config/cluster-config.ts';
import { settingsOf } from '../../../base/config/with-settings.ts';
import { keysTouchedBy, UNNAMED_KEYS } from '../../../contract/calls/touched-keys.ts';
import { activeFaultsOf, faultsOf, linesOf } from '../../../contract/faults/active-faults.ts';
import { isPassable } from '../../../contract/link-faults.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { WriteFate } from '../../common/actions/write-fate.ts';
import type { CommandResult, EndedCall } from '../../control/handle.ts';
import { type Action, isCommandName, rowOf, withoutTry } from '../language/command-table.ts';
import type { ExecutionContext } from '../language/execution/execution-context.ts';
import { print } from '../language/print.ts';
import { quoteBytes } from '../language/quote.ts';
import type { Draft, OtherWrites, Recording } from '../language/session-recording.ts';
import { parseQuietly } from '../local-files.ts';
import type { RanCommand, Situation } from './ran-commands.ts';
import { draftOf, transferLine } from './recorded-lines.ts';
import { callReplyOf } from './recorded-replies.ts';

/** Limits of a record. After them, `record` drops further commands, and a session forgets its older half. */
const MAX_COMMANDS = 10_000;
const MAX_CHARACTERS = 16 * 1024 * 1024;
/** Further keys count as those of another client. */
const MAX_OWN_KEYS = 100_000;
/** Of more sessions, the oldest is forgotten. Its program has usually been killed. */
const MAX_SESSIONS = 16;

/** The name of the session of the program that runs the cluster. An attached program's session has the name of its owner. */
export const OWN_SESSION = '';

/** Formats a recording for clients that receive replies as plain text only. */
export const recordingText = ({ path, script, lines }: Recording): string =>
  `recorded ${lines} lines for ${JSON.stringify(path)}\n${script}`;

interface Take {
  /** The lines that give a new cluster the state of this one at the start. */
  readonly header: readonly string[];
  readonly seed: number;
  readonly start: Situation;
  readonly hadKeys: boolean;
  readonly commands: RanCommand[];
  /** The keys that the commands of other users have written. A session does not get these commands. */
  readonly sharedKeys: Set<string>;
  characters: number;
  missing: Draft['missing'];
}

/** Takes the outcome of a recorded command. */
export interface CommandRecord {
  called(call: EndedCall, fate?: WriteFate): void;
  ended(result: CommandResult): void;
}

const fullness = ({ commands, characters }: Take): number =>
  Math.max(commands.length / MAX_COMMANDS, characters / MAX_CHARACTERS);

function outsidersOf({ nodes, links, leader }: ClusterStatus): readonly number[] {
  const cut = links.filter(
    ({ from, to, faults }) => (from === leader || to === leader) && from !== to && !isPassable(faults),
  );
  const isCutOff = (node: number): boolean =>
    node !== leader && cut.some(({ from, to }) => from === node || to === node);
  return nodes.flatMap(({ node, state }) => (state !== 'up' || isCutOff(node) ? node : []));
}

export class Recorder {
  readonly #context: () => ExecutionContext;
  readonly #config: ClusterConfig | undefined;
  #recording: { readonly path: string; readonly take: Take } | null = null;
  /** A session that is half full has a second take, which replaces the first one at the limit. */
  readonly #sessions = new Map<string, readonly Take[]>();
  /** By key, the number of writes that the record has. The cluster counts the writes of all clients. */
  readonly #ownWrites = new Map<string, number>();
  #isWatching = false;
  #situations = 0;

  /** @param config absent if a script cannot have the settings of this cluster */
  constructor(context: () => ExecutionContext, config: ClusterConfig | undefined) {
    this.#context = context;
    this.#config = config;
  }

  get path(): string | null {
    return this.#recording?.path ?? null;
  }

  /** @param context has the seed and the variables with which the script begins */
  start(path: string, context: ExecutionContext): void {
    this.#recording = { path, take: this.#newTake(context) };
    this.#watchWrites();
  }

  /** Returns the recording so far, or null if none is running. */
  soFar(): { readonly path: string; readonly draft: Draft } | null {
    const recording = this.#recording;
    return recording && { path: recording.path, draft: this.#draftOf(recording.take) };
  }

  stop(): void {
    this.#recording = null;
    this.#watchWrites();
  }

  /** Begins to record a session, unless that has begun already. */
  openSession(name: string): void {
    if (this.#sessions.has(name)) return;
    this.#sessions.set(name, [this.#newTake(this.#context())]);
    const [oldest = name] = [...this.#sessions.keys()].filter(other => other !== OWN_SESSION);
    if (this.#sessions.size > MAX_SESSIONS) this.#sessions.delete(oldest);
    this.#watchWrites();
  }

  closeSession(name: string): void {
    this.#sessions.delete(name);
    this.#watchWrites();
  }

  #watchWrites(): void {
    const isNeeded = this.#recording !== null || this.#sessions.size > 0;
    if (isNeeded === this.#isWatching) return;
    this.#isWatching = isNeeded;
    this.#ownWrites.clear();
    this.#context().control.clients.watchWrites?.(isNeeded);
  }

  /** Call this for each recorded key command. @param words the command name first */
  claim(words: readonly string[]): void {
    if (!this.#isWatching || this.#ownWrites.size >= MAX_OWN_KEYS) return;
    for (const key of keysTouchedBy(words).written)
      this.#ownWrites.set(key, (this.#ownWrites.get(key) ?? 0) + 1);
  }

  /** Finds the keys among `asked` that unrecorded commands have written. */
  async otherWrites(asked: readonly string[]): Promise<OtherWrites> {
    const keys = [...new Set([...asked, UNNAMED_KEYS])];
    const counts = this.#isWatching ? await this.#context().control.clients.writesOf?.(keys) : undefined;
    const written = keys.filter((key, at) => (counts?.[at] ?? 0) > (this.#ownWrites.get(key) ?? 0));
    return {
      keys: written.filter(key => key !== UNNAMED_KEYS),
      hasMore: counts === null || written.includes(UNNAMED_KEYS),
    };
  }

  /** Returns the session so far; null: it is not recorded. */
  session(name: string): Draft | null {
    const [take] = this.#sessions.get(name) ?? [];
    return take === undefined ? null : this.#draftOf(take);
  }

  /**
   * Call this before a command runs. Returns null if the command is not recorded.
   *
   * @param typed the line, if it means the same in a script
   * @param sender the session of the user who has sent the command; null: that user has none; absent: the command belongs to all
   */
  begin(action: Action, typed?: string, sender?: string | null): CommandRecord | null {
    if ((this.#recording === null && this.#sessions.size === 0) || !isRecorded(action)) return null;
    const all = this.#takesWithRoom();
    const isPrivate = sender !== undefined && hasValues(action);
    const others = [...this.#sessions].flatMap(([name, takes]) =>
      isPrivate && name !== sender ? takes : [],
    );
    const takes = all.filter(take => !others.includes(take));
    const command: RanCommand = { action, typed, start: this.#situation(), end: null, call: null };
    const count = (text: string): void => {
      for (const take of takes) take.characters += text.length;
    };
    for (const take of takes) take.commands.push(command);
    count(typed ?? print(action));
    return {
      called: (call, fate) => {
        command.call = { ...callReplyOf(call, fate), end: this.#situation() };
        count(command.call.test ?? '');
        const { written } = keysTouchedBy(call.args);
        for (const { sharedKeys } of others)
          for (const key of written) sharedKeys.add(sharedKeys.size < MAX_OWN_KEYS ? key : UNNAMED_KEYS);
      },
      ended: result => {
        // A reply may have megabytes.
        const kept =
          rowOf(withoutTry(action)).group === 'KV'
            ? ({ kind: result.kind, text: '', code: '' } satisfies CommandResult)
            : result;
        command.end = { ...this.#situation(), result: kept };
      },
    };
  }

  #takesWithRoom(): readonly Take[] {
    for (const [name, takes] of this.#sessions) {
      const kept = takes.filter(take => fullness(take) < 1);
      const newest = kept.at(-1);
      if (newest === undefined || fullness(newest) >= 1 / 2)
        kept.push({ ...this.#newTake(this.#context()), missing: 'beginning' });
      this.#sessions.set(name, kept);
    }
    const take = this.#recording?.take;
    if (take !== undefined && fullness(take) >= 1) take.missing = 'end';
    return [...(take?.missing === null ? [take] : []), ...[...this.#sessions.values()].flat()];
  }

  #situation(): Situation {
    const { control, now } = this.#context();
    const status = control.status();
    const faults = activeFaultsOf(status);
    return {
      atMs: now(),
      number: this.#situations++,
      leader: status.leader,
      term: status.nodes[status.leader ?? -1]?.raft?.term ?? status.term,
      outsiders: outsidersOf(status),
      speed: status.speed ?? 1,
      hasFaults: faults.size > 0,
      hasLinkFaults: faultsOf(faults, 'links').length > 0,
    };
  }

  #newTake(context: ExecutionContext): Take {
    const header = headerOf(context, this.#config);
    const { control } = context;
    // The status may be older than the first write.
    const hadKeys =
      control.clients.hasWrites?.() === true || control.status().nodes.some(({ keys }) => keys > 0);
    return {
      header,
      seed: context.seed,
      start: this.#situation(),
      hadKeys,
      commands: [],
      sharedKeys: new Set(),
      characters: 0,
      missing: null,
    };
  }

  #draftOf(take: Take): Draft {
    const { chosen, anyMessage } = this.#context();
    const config = this.#config ?? DEFAULT_CONFIG;
    const { seed, hadKeys, missing } = take;
    return {
      seed,
      hadKeys,
      missing,
      sharedKeys: take.sharedKeys,
      ...draftOf({ ...take, end: this.#situation(), chosen, anyMessage, config }),
    };
  }
}

/** Returns the lines that give a new cluster the settings, the leader, the faults and the named nodes of this one. */
function headerOf(context: ExecutionContext, config: ClusterConfig | undefined): readonly string[] {
  const status = context.control.status();
  const nodes = status.nodes.length;
  const faults = [...activeFaultsOf(status).values()].filter(({ name }) => isCommandName(name));
  const namings = [...context.names].map(name => `let ${name} = ${quoteBytes(context.bytesOf({ name }))}`);
  return [
    `nodes ${nodes}`,
    ...(config === undefined ? [] : settingsOf(config).map(({ key, value }) => `config ${key} ${value}`)),
    `seed ${context.seed}`,
    ...(status.leader === null ? [] : [transferLine(status.leader, context)]),
    ...status.nodes.flatMap(({ node, state }) => (state === 'removed' ? [`remove ${node}`] : [])),
    ...namings.filter(line => /\d$/.test(line) && parseQuietly(line, { nodes }) !== null),
    ...linesOf(faults, nodes),
  ];
}

/** Whether a command or its reply may contain a stored value. */
function hasValues(action: Action): boolean {
  const plain = withoutTry(action);
  return 'condition' in plain || (rowOf(plain).group === 'KV' && !('change' in plain));
}

/** Commands that only read or wait are not recorded. The times of the other commands give the pauses. */
const isRecorded = (action: Action): boolean => {
  if (action.kind === 'try') return isRecorded(action.action);
  // The recording has the faults of `random` instead of that command.
  if (action.kind === 'random-stop') return false;
  const { logs, isRecorded: always } = rowOf(action);
  return always ?? logs[action.kind] !== null;
};
