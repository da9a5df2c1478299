/**
 * Divides the logs into cells with a text. An entry with a command of its own gets a cell, and the entries between them share one.
 *
 * @module
 */
import { textWidth } from '../../src/base/display/clusters.ts';
import { fit, storedText } from '../../src/base/display/text.ts';
import { hasSecretArguments } from '../../src/base/text/secret-commands.ts';
import { maskSecrets } from '../../src/base/text/secrets.ts';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { type LogColumn, type LogOutline, logColumns } from '../../src/explain/view/log-columns.ts';
import { outlineOf, termAt } from '../../src/explain/view/log-terms.ts';
import type { RepairMark } from '../../src/explain/view/repair-stages.ts';
import { shortText } from '../../src/explain/view/short-command.ts';
import type { EntryDigest, LogRun } from '../../src/store/node/status/log-digest.ts';
import { type LogDigests, runAt, runsOf } from '../state/log-digests.ts';
import { forksOf } from '../state/log-place.ts';
import type { Glyphs } from '../theme/theme.ts';

/** The entries `from` to `to` share a column of this width. */
export interface CellColumn {
  readonly kind: 'cell';
  readonly from: number;
  readonly to: number;
  readonly width: number;
}

export interface CellOptions {
  readonly status: ClusterStatus;
  readonly digests: LogDigests;
  readonly glyphs: Glyphs;
  readonly repair: RepairMark | null;
  /** These entries get a cell of their own, and stay in view. The first ones come first. */
  readonly pinned: readonly number[];
  /** The indexes of the user's writes, newest first. They come before the commands of other clients. */
  readonly marked: readonly number[];
  /** Whether the entry gets the mark of a wrong one. */
  readonly isWrong: (node: NodeStatus, index: number) => boolean;
  readonly width: number;
  readonly foldWidth: number;
}

/** The two edges of a cell. */
const EDGES = 2;
/** A text gets at most this share of a row, within these limits. */
const TEXT_SHARE = 0.25;
const [MIN_TEXT, MAX_TEXT] = [7, 24];
/** The width of `1 load`, so that the newest cell keeps its width while its content is read. */
const MIN_WIDTH = 6;
const MAX_OWN_CELLS = 60;

const OPERATIONS = { 'add-voter': '+n#', 'add-learner': '+n# learns', remove: '-n#', update: 'n#' } as const;

const argumentText = (word: string): string =>
  word.endsWith('…') ? `${storedText(word.slice(0, -1))}…` : storedText(word);

function digestText(digest: EntryDigest, glyphs: Glyphs): string {
  switch (digest.kind) {
    case 'routine':
      return 'load';
    case 'empty':
      return 'no-op';
    case 'time':
    case 'part':
      return digest.kind;
    case 'members': {
      const changes = digest.operations.map(({ kind, node }) => OPERATIONS[kind].replace('#', String(node)));
      return `${glyphs.members} ${changes.join(' ') || 'done'}`;
    }
    case 'command': {
      const words = hasSecretArguments(digest.words) ? digest.words.slice(0, 1) : digest.words;
      const text = shortText(words.map(word => maskSecrets(argumentText(word)))).trimEnd();
      return digest.more === 0 ? text : `${text} +${digest.more}`;
    }
  }
}

export class LogCells {
  readonly columns: readonly (CellColumn | (LogColumn & { readonly kind: 'fold' }))[];
  readonly #options: CellOptions;
  readonly #members: readonly NodeStatus[];

  constructor(options: CellOptions) {
    const { status, width, foldWidth } = options;
    this.#options = options;
    this.#members = status.nodes.filter(({ raft, state }) => raft !== null && state !== 'removed');
    const logs = this.#members.flatMap(({ raft }) => (raft === null ? [] : outlineOf(raft)));
    const own = this.#ownIndexes();
    const starts = this.#starts(logs, own);
    const placeOf = (index: number): number => starts.findLastIndex(start => start <= index) + 1;
    const cells = new Map<number, CellColumn>();
    const cellAt = (place: number): CellColumn =>
      cells.getOrInsertComputed(place, () => this.#cell(starts[place - 1] ?? 0, (starts[place] ?? 0) - 1));
    // Each cell counts as one entry, so that the usual choice keeps the differences in view.
    const inCells = logs.map(({ first, last, commit, shape }) => ({
      first: placeOf(first),
      last: placeOf(last),
      commit: placeOf(commit),
      shape: shape.map((value, at) => (at % 2 === 0 ? placeOf(value) : value)),
    }));
    const room = {
      width,
      foldWidth,
      pinned: this.#byImportance(own, starts.at(-1) ?? 0).map(placeOf),
      widthOf: (place: number) => cellAt(place).width,
    };
    this.columns = logColumns(inCells, room).map(column =>
      column.kind === 'entry'
        ? cellAt(column.index)
        : { kind: 'fold', from: starts[column.from - 1] ?? 0, to: (starts[column.to] ?? 0) - 1 },
    );
  }

  /** Returns what stands between the edges of a node's cell; empty if the node has none of its entries. */
  textOf(node: NodeStatus, { from, to }: Pick<CellColumn, 'from' | 'to'>): string {
    const { glyphs, isWrong, width } = this.#options;
    const deleted = this.#deletedRuns(node, from);
    const term = deleted === null ? termAt(node, from) : (deleted[0]?.term ?? null);
    if (deleted === null && term === null) return '';
    const last = deleted === null ? Math.min(to, node.raft?.lastIndex ?? 0) : to;
    const head = deleted === null ? `${term}${isWrong(node, from) ? ` ${glyphs.cut}` : ''}` : glyphs.cut;
    const content = this.#contentText(node, from, last, term);
    const max = Math.max(MIN_TEXT, Math.min(MAX_TEXT, Math.floor(width * TEXT_SHARE)));
    return `${head} ${from === last ? fit(content, max, glyphs.ellipsis) : content}`.trimEnd();
  }

  /** An entry has the same content on every node, so another node's report stands in until the node's own arrives. */
  #runsFor(node: NodeStatus, from: number, to: number, term: number | null): readonly LogRun[] {
    const { digests, status } = this.#options;
    for (const { node: reporter } of [node, ...this.#members]) {
      const runs = runsOf(digests, status, reporter).filter(
        run => run.term === term && run.from <= to && from <= run.to,
      );
      if (runs.length > 0) return runs;
    }
    return [];
  }

  #contentText(node: NodeStatus, from: number, to: number, term: number | null): string {
    const { glyphs } = this.#options;
    const runs = this.#runsFor(node, from, to, term);
    if (from === to) return runs[0] === undefined ? '' : digestText(runs[0].digest, glyphs);
    // The newest entries are read within moments. Older ones that no node has reported are not called load.
    const routine = runs.filter(({ digest }) => digest.kind === 'routine');
    if (routine.length === 0) return glyphs.ellipsis;
    return routine.some(run => run.from <= from) ? 'load' : `${glyphs.ellipsis}load`;
  }

  /** Returns the node's reports of an entry that the shown step has deleted; null: the step has not deleted it. */
  #deletedRuns(node: NodeStatus, index: number): readonly LogRun[] | null {
    const { repair, digests, status } = this.#options;
    if (repair?.kind !== 'deleted' || !repair.nodes.includes(node.node)) return null;
    if (index < repair.from || index > repair.to) return null;
    const term = termAt(node, index);
    if (term !== null && termAt(node, repair.from) !== repair.deletedTerm) return null;
    const run = runAt(runsOf(digests, status, node.node), index, term ?? repair.deletedTerm ?? null);
    return run === undefined ? [] : [run];
  }

  /** Wrong commands come before the places at which the logs differ, then the end of the longest log, and the other commands. */
  #byImportance(own: readonly number[], end: number): readonly number[] {
    const { status, pinned, isWrong } = this.#options;
    const isWrongCommand = (index: number): boolean =>
      this.#members.some(node => {
        const wrong = isWrong(node, index) ? this.#runsFor(node, index, index, termAt(node, index)) : [];
        return (this.#deletedRuns(node, index) ?? wrong)[0]?.digest.kind === 'command';
      });
    return [...pinned, ...own.filter(isWrongCommand), ...forksOf(status), end - 1, ...own].filter(
      index => index > 0,
    );
  }

  /** Returns the entries that get a cell of their own: the pinned ones, and the newest that are no routine. */
  #ownIndexes(): readonly number[] {
    const { digests, status, pinned, marked } = this.#options;
    const indexes = this.#members.flatMap(node =>
      runsOf(digests, status, node.node).flatMap(({ from, term, digest }) => {
        const isShown = (): boolean =>
          termAt(node, from) === term || this.#deletedRuns(node, from)?.[0]?.term === term;
        return digest.kind !== 'routine' && isShown() ? from : [];
      }),
    );
    const newest = [...new Set(indexes)].sort((one, other) => other - one).slice(0, MAX_OWN_CELLS);
    return [...new Set([...pinned, ...marked.slice(0, MAX_OWN_CELLS), ...newest])];
  }

  /** Returns the first index of each cell, and the index after the last one. No log changes its term within a cell. */
  #starts(logs: readonly LogOutline[], own: readonly number[]): readonly number[] {
    const termStarts = logs.flatMap(({ shape }) => shape.filter((_, at) => at % 2 === 0));
    const end = Math.max(0, ...logs.map(({ last }) => last)) + 1;
    const { repair } = this.#options;
    const all = [
      ...termStarts,
      end,
      ...(repair === null ? [] : [repair.to + 1]),
      ...own.flatMap(index => [index, index + 1]),
    ];
    return [...new Set(all)].sort((one, other) => one - other);
  }

  #cell(from: number, to: number): CellColumn {
    const texts = this.#members.map(node => this.textOf(node, { from, to }));
    const widest = Math.max(MIN_WIDTH, String(from).length, ...texts.map(textWidth));
    return { kind: 'cell', from, to, width: widest + EDGES };
  }
}
