/**
 * Judges the sentences and the messages of one moment of a page against the own state of the nodes.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { arrowsOf } from '../../../src/explain/page/recording/arrows.ts';
import type { Moments } from '../../../src/explain/page/recording/moments.ts';
import { activityAt } from '../../../src/explain/page/recording/words.ts';
import type { TrueLog, Truth } from './truth.ts';

const NAMES = String.raw`(n\d+(?:(?:,| and) n\d+)*)`;
const nodesIn = (names: string): readonly number[] => Array.from(names.matchAll(/\d+/g), Number);

/** The moment lies between `fromMs` and `toMs` of the simulator. Returns the kinds of sentence that it has judged. */
export function judgeCounts(
  truth: Truth,
  moments: Moments,
  at: number,
  fromMs: number,
  toMs: number,
): readonly string[] {
  const text = activityAt(moments, at);
  const { nodes } = moments.at(at);
  const where = `page at ${fromMs}: "${text}"`;
  const logsOf = (node: number): readonly TrueLog[] => truth.logsBetween(node, fromMs, toMs);
  const judged: string[] = [];
  const each = (kind: string, pattern: string, judge: (...found: string[]) => boolean): void => {
    for (const [, ...found] of text.matchAll(new RegExp(pattern, 'g'))) {
      if (!judge(...found))
        assert.unreachable(
          `${where} has a false ${kind}: ${JSON.stringify(nodes.map(({ node }) => logsOf(node)))}`,
        );
      judged.push(kind);
    }
  };
  /** A turn takes no time, so the page may show any number between those of its states. */
  const isWithin = (shown: string, own: readonly number[]): boolean =>
    Number(shown) >= Math.min(...own) && Number(shown) <= Math.max(...own);

  each('copies', String.raw`entry (\d+) is committed: (\d+) of (\d+) ha`, (index, copies, all) => {
    const has = (log: TrueLog): boolean => truth.has(log, Number(index));
    const least = nodes.filter(({ node }) => logsOf(node).length > 0 && logsOf(node).every(has)).length;
    const most = nodes.filter(({ node }) => logsOf(node).some(has)).length;
    if (nodes.filter(({ last }) => last >= Number(index)).length > most) judged.push('differing copy');
    return isWithin(copies, [least, most]) && Number(all) === nodes.length;
  });
  each('end of a log', String.raw`${NAMES} (?:ha\w+ the log up to|writes up to entry) (\d+)`, (names, last) =>
    nodesIn(names).every(node =>
      isWithin(
        last,
        logsOf(node).map(({ commit, open }) => commit + open.length),
      ),
    ),
  );
  each('commit', String.raw`${NAMES} learns? that (\d+) is committed`, (names, index) =>
    nodesIn(names).every(node =>
      isWithin(
        index,
        logsOf(node).map(({ commit }) => commit),
      ),
    ),
  );
  each(
    'majority',
    String.raw`n(\d+) has the votes of a majority \((\d+) of (\d+)\), so it leads in term (\d+)`,
    (node, votes, voters, term) => {
      const won = truth.rounds.find(round => round.hasWon && round.term === Number(term));
      return won?.candidate === Number(node) && won.votes === Number(votes) && 2 * won.votes > Number(voters);
    },
  );
  each('lost round', String.raw`n(\d+) got only (\d+) of the \d+ (pre-)?votes`, (node, votes, pre?: string) =>
    truth.rounds.some(
      round =>
        round.candidate === Number(node) &&
        round.atMs <= toMs &&
        round.isPreVote === (pre !== undefined) &&
        round.votes === Number(votes),
    ),
  );
  // A message that starts at this moment has only entries that its sender has by now.
  const started = moments.recording.flights.filter(
    flight => flight[7] === at && flight[0] >= (moments.times[at] ?? 0) - 0.01,
  );
  for (const { from, label } of arrowsOf(moments, at, started)) {
    const [, index] = /^entr(?:y |ies \d+–)(\d+)$/.exec(label) ?? [];
    const sender = nodes.find(({ node }) => node === from);
    if (index === undefined || sender === undefined) continue;
    assert.ok(
      Number(index) <= sender.last,
      `${where}: n${from} sends ${label}, but its log ends at ${sender.last}`,
    );
    judged.push('sent entry');
  }
  return judged;
}
