/**
 * Visits every state that the rules allow within some bounds. The search is breadth first, so a counterexample is short.
 *
 * @module
 */
import { Log } from '../../../src/sim/spec/log.ts';
import { HARMS, type Harm, newWorld, take, type World } from '../../../src/sim/spec/protocol.ts';
import { checkerOf, RULE_NAMES, type RuleName } from '../../../src/sim/spec/rules.ts';
import { stepText } from '../../../src/sim/spec/step-text.ts';
import { fingerprinter } from './fingerprint.ts';
import { type Bounds, type Move, Moves, range } from './moves.ts';

interface Path {
  readonly before: Path | null;
  readonly move: Move;
}

interface SearchResult {
  readonly states: number;
  /** Numbered steps and their harm. Null if all states are safe. */
  readonly counterexample: string | null;
}

function copyOf({ nodes, elections, leaders, first, committed, lastRead }: World): World {
  return {
    nodes: nodes.map(({ term, log, promise }) => ({ term, log, promise })),
    elections: elections.map(each => each && { requests: each.requests.slice(), votes: each.votes.slice() }),
    leaders: leaders.map(each => each && { ...each, acks: each.acks.slice(), heard: each.heard.slice() }),
    first,
    committed,
    lastRead,
  };
}

const stepsOf = (path: Path | null): Move => (path === null ? [] : [...stepsOf(path.before), ...path.move]);

/** Replays the path, to mark the steps that the dropped rule forbids. */
function textOf(world: World, path: Path, harm: Harm): string {
  const brokenRule = checkerOf(RULE_NAMES);
  const lines: string[] = [];
  for (const step of stepsOf(path)) {
    const rule = brokenRule(world, step);
    const mark = rule === null ? '' : `  <- breaks ${rule}`;
    lines.push(`${String(lines.length + 1).padStart(4)}. ${stepText(step, node => `n${node}`)}${mark}`);
    if (take(world, step) !== null) break;
  }
  return [...lines, `      ${HARMS[harm]}`].join('\n');
}

/** @returns null if a rule forbids the move */
function play(world: World, move: Move, brokenRule: ReturnType<typeof checkerOf>): World | Harm | null {
  let next = world;
  for (const step of move) {
    if (brokenRule(next, step) !== null) return null;
    if (next === world) next = copyOf(world);
    const harm = take(next, step);
    if (harm !== null) return harm;
  }
  return next;
}

export function search(bounds: Bounds, dropped?: RuleName): SearchResult {
  const brokenRule = checkerOf(RULE_NAMES.filter(name => name !== dropped));
  const moves = new Moves(bounds);
  const fingerprintOf = fingerprinter(bounds, dropped !== 'in-office');
  const first = newWorld(Log.empty({ voters: range(0, bounds.voters - 1), outgoing: [] }));
  const seen = new Set([fingerprintOf(first)]);
  const open = new Map<World, Path | null>([[first, null]]);
  for (const [world, before] of open) {
    open.delete(world);
    for (const move of moves.from(world)) {
      const next = play(world, move, brokenRule);
      if (next === null) continue;
      if (typeof next === 'string')
        return { states: seen.size, counterexample: textOf(first, { before, move }, next) };
      const fingerprint = fingerprintOf(next);
      if (seen.has(fingerprint)) continue;
      seen.add(fingerprint);
      open.set(next, { before, move });
    }
  }
  return { states: seen.size, counterexample: null };
}
