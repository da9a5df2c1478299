/**
 * Members sorted by score, and members with equal scores by their bytes. A B+ tree with counters finds a position by rank or by score in time that
 * grows with the logarithm of the size.
 *
 * Each node belongs to the tree that created it. After `copy`, the existing nodes belong to neither tree and stay unchanged: a change first copies
 * the node.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { violated } from '../assert.ts';

/** Maximum number of entries in a node. A larger node is split; a node with less than a quarter of it is merged with a neighbour. */
let NODE_MAX = 64;
let NODE_MIN = NODE_MAX / 4;

shrinkable(size => {
  NODE_MAX = size(NODE_MAX, 8);
  NODE_MIN = size(NODE_MIN, 2);
});

/** Identifies the tree that may change a node in place. */
type Owner = object;

interface Leaf {
  readonly owner: Owner;
  readonly scores: number[];
  readonly members: string[];
  readonly children: null;
}

interface Branch {
  readonly owner: Owner;
  /** Lower bound of each child: not greater than the child's first member, and greater than the last member of the child before it. */
  readonly scores: number[];
  readonly members: string[];
  readonly children: Node[];
  /** Number of members in this node and below. */
  size: number;
}

type Node = Leaf | Branch;

export type Visit = (member: string, score: number) => void;

const sizeOf = (node: Node): number => (node.children === null ? node.members.length : node.size);

export class ScoreTree {
  #owner: Owner = {};
  #root: Node;

  constructor(root?: Node) {
    this.#root = root ?? { owner: this.#owner, scores: [], members: [], children: null };
  }

  get size(): number {
    return sizeOf(this.#root);
  }

  /** Adds a member that is not in the tree. */
  insert(score: number, member: string): void {
    const root = this.#own(this.#root);
    this.#root = root;
    const split = this.#insert(root, score, member);
    if (split === null) return;
    this.#root = {
      owner: this.#owner,
      scores: [scoreAt(root, 0), scoreAt(split, 0)],
      members: [memberAt(root, 0), memberAt(split, 0)],
      children: [root, split],
      size: sizeOf(root) + sizeOf(split),
    };
  }

  /** Removes a member that is in the tree with this score. */
  remove(score: number, member: string): void {
    const root = this.#own(this.#root);
    this.#root = root;
    this.#remove(root, score, member);
    const only = root.children?.length === 1 ? root.children[0] : undefined;
    if (only !== undefined) this.#root = only;
  }

  /** Returns how many members come before the position of `member`. Null stands for a position after all members with this score. */
  rankOf(score: number, member: string | null): number {
    let node = this.#root;
    let rank = 0;
    while (node.children !== null) {
      const at = Math.max(0, placeIn(node, score, member, true) - 1);
      for (let before = 0; before < at; before++) rank += sizeOf(child(node, before));
      node = child(node, at);
    }
    return rank + placeIn(node, score, member, false);
  }

  /** Visits the members from rank `start` (included) to `end` (not included), in reverse order if `backwards`. */
  visit(start: number, end: number, visit: Visit, backwards = false): void {
    if (backwards) visitDown(this.#root, start, end, visit);
    else visitUp(this.#root, start, end, visit);
  }

  /** Returns an independent copy of the tree. */
  copy(): ScoreTree {
    this.#owner = {};
    return new ScoreTree(this.#root);
  }

  /** Returns `node` if this tree may change it, otherwise a copy that it may change. */
  #own<T extends Node>(node: T): T {
    if (node.owner === this.#owner) return node;
    const { scores, members, children } = node;
    return {
      ...node,
      owner: this.#owner,
      scores: scores.slice(),
      members: members.slice(),
      children: children?.slice() ?? null,
    };
  }

  #ownChild(node: Branch, at: number): Node {
    const owned = this.#own(child(node, at));
    node.children[at] = owned;
    return owned;
  }

  /** @returns the new node that was split off after `node`, or null */
  #insert(node: Node, score: number, member: string): Node | null {
    if (node.children === null) {
      const at = placeIn(node, score, member, false);
      insertAt(node.scores, at, score);
      insertAt(node.members, at, member);
      return node.members.length > NODE_MAX ? this.#cut(node, at) : null;
    }
    node.size++;
    const at = Math.max(0, placeIn(node, score, member, true) - 1);
    const split = this.#insert(this.#ownChild(node, at), score, member);
    if (split === null) return null;
    this.#adopt(node, at + 1, split);
    return node.children.length > NODE_MAX ? this.#cut(node, at + 1) : null;
  }

  #adopt(node: Branch, at: number, below: Node): void {
    insertAt(node.scores, at, scoreAt(below, 0));
    insertAt(node.members, at, memberAt(below, 0));
    insertAt(node.children, at, below);
  }

  /**
   * Splits a node.
   *
   * @param at position of the last insertion. A node that grew at its end keeps its other entries, so that rising scores produce full nodes.
   */
  #cut(node: Node, at: number): Node {
    const length = node.members.length;
    const from = at === length - 1 ? length - 1 : length >> 1;
    const { owner } = node;
    const scores = node.scores.splice(from);
    const members = node.members.splice(from);
    if (node.children === null) return { owner, scores, members, children: null };
    const children = node.children.splice(from);
    const size = children.reduce((sum, moved) => sum + sizeOf(moved), 0);
    node.size -= size;
    return { owner, scores, members, children, size };
  }

  #remove(node: Node, score: number, member: string): void {
    if (node.children === null) {
      const at = placeIn(node, score, member, false);
      removeAt(node.scores, at);
      removeAt(node.members, at);
      return;
    }
    node.size--;
    const at = Math.max(0, placeIn(node, score, member, true) - 1);
    const shrunk = this.#ownChild(node, at);
    this.#remove(shrunk, score, member);
    if (shrunk.members.length < NODE_MIN) this.#join(node, at);
  }

  /** Merges child `at` with a neighbour. If the result is too large for one node, it is split in halves. */
  #join(node: Branch, at: number): void {
    const left = at > 0 ? at - 1 : at;
    const second = node.children[left + 1];
    if (second === undefined) return;
    const first = this.#ownChild(node, left);
    const start = first.members.length;
    first.scores.push(...second.scores);
    first.members.push(...second.members);
    if (first.children !== null && second.children !== null) {
      first.children.push(...second.children);
      first.size += second.size;
      // The bound that a branch stores for its first child is not reliable: smaller members are added to the first child too.
      first.scores[start] = scoreAt(node, left + 1);
      first.members[start] = memberAt(node, left + 1);
    }
    removeAt(node.scores, left + 1);
    removeAt(node.members, left + 1);
    removeAt(node.children, left + 1);
    if (first.members.length > NODE_MAX) this.#adopt(node, left + 1, this.#cut(first, 0));
  }
}

function child(node: Branch, at: number): Node {
  return node.children[at] ?? violated(INSIDE);
}

const INSIDE = 'a position is inside its node';
const scoreAt = (node: Node, at: number): number => node.scores[at] ?? violated(INSIDE);
const memberAt = (node: Node, at: number): string => node.members[at] ?? violated(INSIDE);

/** Returns how many entries of `node` come before `member`. With `included`, an entry equal to `member` counts too. */
function placeIn({ scores, members }: Node, score: number, member: string | null, included: boolean): number {
  let low = 0;
  let high = scores.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const there = scores[middle] ?? violated(INSIDE);
    let isBefore = there < score;
    if (there === score) {
      const name = members[middle] ?? violated(INSIDE);
      isBefore = member === null || name < member || (included && name === member);
    }
    if (isBefore) low = middle + 1;
    else high = middle;
  }
  return low;
}

function visitUp(node: Node, start: number, end: number, visit: Visit): void {
  if (node.children === null) {
    const last = Math.min(end, node.members.length);
    for (let at = Math.max(0, start); at < last; at++) visit(memberAt(node, at), scoreAt(node, at));
    return;
  }
  let before = 0;
  for (const below of node.children) {
    if (before >= end) return;
    const size = sizeOf(below);
    if (before + size > start) visitUp(below, start - before, end - before, visit);
    before += size;
  }
}

function visitDown(node: Node, start: number, end: number, visit: Visit): void {
  if (node.children === null) {
    const first = Math.max(0, start);
    for (let at = Math.min(end, node.members.length) - 1; at >= first; at--) {
      visit(memberAt(node, at), scoreAt(node, at));
    }
    return;
  }
  let behind = node.size;
  for (let at = node.children.length - 1; at >= 0 && behind > start; at--) {
    const below = child(node, at);
    const before = behind - sizeOf(below);
    if (before < end) visitDown(below, start - before, end - before, visit);
    behind = before;
  }
}

/** Like `splice`, which would allocate an array for the removed items on each call. */
function insertAt<T>(items: T[], at: number, item: T): void {
  let carried = item;
  for (let place = at; place < items.length; place++) {
    const next = items[place] as T;
    items[place] = carried;
    carried = next;
  }
  items.push(carried);
}

function removeAt(items: unknown[], at: number): void {
  for (let place = at + 1; place < items.length; place++) items[place - 1] = items[place];
  items.pop();
}
