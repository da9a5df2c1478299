/**
 * Selects nodes: by number, by role, at random, or by a name set with `let`.
 *
 * @module
 */
import type { ArgumentReader } from './argument-reader.ts';

/** One node. `follower` and `random` choose a random node among those that are up. */
export type NodePick =
  | { readonly kind: 'node'; readonly node: number }
  | { readonly kind: 'leader' | 'follower' | 'random'; readonly except?: readonly NodePick[] }
  | { readonly kind: 'name'; readonly name: string };

/** Several nodes. `all` selects every node to which the command can apply. */
export type NodeSet =
  | { readonly kind: 'picks'; readonly picks: readonly NodePick[] }
  | { readonly kind: 'all' | 'followers' }
  | { readonly kind: 'random-count'; readonly count: number };

const PICK_WORDS = ['leader', 'follower', 'random'] as const;

const pickWordOf = (text: string): (typeof PICK_WORDS)[number] | undefined =>
  PICK_WORDS.find(word => word === text.toLowerCase());

/** Reads one node: `0`, `leader`, `follower`, `random` or `$name`. */
export const readPick = (reader: ArgumentReader): NodePick => {
  const token = reader.next(reader.nodeExpectation());
  return pickOf(reader, token.text, token.start);
};

const pickOf = (reader: ArgumentReader, text: string, start: number): NodePick => {
  const word = pickWordOf(text);
  if (word !== undefined) return { kind: word };
  const name = variableIn(text);
  if (name !== null) return { kind: 'name', name: reader.knownName(name, start) };
  return { kind: 'node', node: reader.nodeNumber(text, start) };
};

/** Returns the name in a word such as `$old`, which may have braces around the name. Null for any other word. */
export function variableIn(word: string): string | null {
  const [, bare, inBraces] = /^\$(?:(\w+)|\{(\w+)\})$/.exec(word) ?? [];
  return bare ?? inBraces ?? null;
}

/** Reads a comma-separated list of nodes in one word, such as `0,leader,$old`. */
export const readPickList = (reader: ArgumentReader): readonly NodePick[] => {
  const token = reader.next(reader.nodeExpectation());
  const picks: NodePick[] = [];
  const seen = new Set<string>();
  let at = token.start;
  for (const part of token.text.split(',')) {
    const pick = pickOf(reader, part, at);
    const name = printPick(pick);
    if (seen.has(name) && pick.kind !== 'random' && pick.kind !== 'follower') {
      reader.fail(at, 'each node once', part);
    }
    seen.add(name);
    picks.push(pick);
    at += part.length + 1;
  }
  return picks;
};

/** Reads `all`, `followers` or a list of nodes. Use this where a number may follow, as in `delay random 2 50ms`. */
export const readNodeWord = (reader: ArgumentReader): NodeSet => {
  if (reader.keyword('all') || reader.keyword('*')) return { kind: 'all' };
  if (reader.keyword('followers')) return { kind: 'followers' };
  return { kind: 'picks', picks: readPickList(reader) };
};

/** Like `readNodeWord`, and also reads `random N`. */
export const readNodeSet = (reader: ArgumentReader): NodeSet => {
  if (reader.peekIs('random') && /^\d+$/.test(reader.peekText(1) ?? '')) {
    reader.keyword('random');
    return { kind: 'random-count', count: reader.integer(1, reader.nodeLimit(), 'a number of nodes') };
  }
  return readNodeWord(reader);
};

export const printPick = (pick: NodePick): string => {
  switch (pick.kind) {
    case 'node':
      return String(pick.node);
    case 'name':
      return `$${pick.name}`;
    case 'leader':
    case 'follower':
    case 'random':
      return pick.except === undefined
        ? pick.kind
        : `${pick.kind} except ${pick.except.map(printPick).join(',')}`;
  }
};

export const printNodeSet = (set: NodeSet): string => {
  switch (set.kind) {
    case 'picks':
      return set.picks.map(printPick).join(',');
    case 'random-count':
      return `random ${set.count}`;
    case 'all':
    case 'followers':
      return set.kind;
  }
};
