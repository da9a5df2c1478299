/**
 * Checks the sentences of a step against the states of the nodes, by the rules in figure 2 of the Raft paper. It uses no code of the
 * store, and reads only the words that a user reads. A sentence that gives a reason must match one of the checks.
 *
 * @module
 */

export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly isEmpty: boolean;
  /** The value that the entry writes. */
  readonly value: string | null;
}

export interface NodeState {
  readonly node: number;
  readonly isUp: boolean;
  readonly role: string;
  readonly term: number;
  readonly vote: number | null;
  readonly leader: number | null;
  readonly commit: number;
  readonly applied: number;
  readonly snapshotIndex: number;
  readonly log: readonly Entry[];
}

export type States = readonly NodeState[];

export interface Step {
  readonly text: string;
  /** The states before the previous action. A timer that ran out at its very end is told one step later. */
  readonly earlier: States;
  readonly before: States;
  readonly after: States;
  /** The value of the followed write; null: no write is followed. */
  readonly value: string | null;
  /** The highest commit index that any node has had. A node that restarts may forget its own. */
  readonly highestCommit: number;
  readonly isLast: boolean;
  /** The fault of a node, in the words of the command language. */
  readonly faultOf: (node: number) => string | null;
  readonly isCut: (from: number, to: number) => boolean;
}

const entryAt = (state: NodeState | undefined, index: number): Entry | undefined =>
  state?.log.find(entry => entry.index === index);

const has = (state: NodeState | undefined, index: number, term: number): boolean =>
  entryAt(state, index)?.term === term;

const holders = (states: States, index: number, term: number): States =>
  states.filter(state => has(state, index, term));

const isMajority = (count: number, { after }: Step): boolean => 2 * count > after.length;

const isCommitted = (states: States, index: number, term: number): boolean =>
  holders(states, index, term).some(({ commit }) => commit >= index);

/** A node acts at some moment of a step, so a statement about it must hold at the beginning or at the end. */
const atEitherEnd = (
  { earlier, before, after }: Step,
  node: number,
  holds: (state: NodeState) => boolean,
): boolean => [earlier[node], before[node], after[node]].some(state => state !== undefined && holds(state));

/** Whether the named nodes, or as many nodes as the text counts, fulfil the condition. */
function each(names: string, step: Step, holds: (node: number) => boolean): boolean {
  const named = [...names.matchAll(/n(\d+)/g)].map(([, node]) => Number(node));
  if (named.length > 0) return named.every(holds);
  return step.after.filter(({ node }) => holds(node)).length >= Number.parseInt(names, 10);
}

const endsAt = ({ log }: NodeState, index: number, term: number): boolean =>
  log.at(-1)?.index === index && log.at(-1)?.term === term;

/** Whether the node has won its election with a log that ended at this entry. */
const wonWith = (state: NodeState, index: number, term: number): boolean =>
  state.role === 'leader' &&
  term < state.term &&
  has(state, index, term) &&
  has(state, index + 1, state.term);

const ledBefore = (step: Step, node: number): boolean =>
  atEitherEnd(step, node, ({ role }) => role === 'leader');

/** Leaders: N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term == currentTerm. */
function commitsByCounting(step: Step, names: string | undefined, index: number): boolean {
  return step.after.some(({ node, commit, log }) => {
    const term = log.find(entry => entry.index === index)?.term ?? 0;
    const leadsInThatTerm = atEitherEnd(step, node, state => state.role === 'leader' && state.term === term);
    const hasAdvanced = commit >= index && (step.before[node]?.commit ?? 0) < index;
    const haveIt = names === undefined || each(names, step, one => has(step.after[one], index, term));
    return (
      leadsInThatTerm && hasAdvanced && haveIt && isMajority(holders(step.after, index, term).length, step)
    );
  });
}

/** AppendEntries 3: an entry that conflicts with one of the leader is deleted, with all that follow it. */
function isDeleted(step: Step, names: string, index: number, term: number): boolean {
  const hasLost = (node: number): boolean =>
    has(step.before[node], index, term) && !has(step.after[node], index, term);
  return each(names, step, hasLost) && !isCommitted([...step.before, ...step.after], index, term);
}

const isWrite = ({ after, value }: Step, index: number): boolean =>
  after.some(state => entryAt(state, index)?.value === value);

/** The named groups of a pattern: `who` and `names` as text, and all others as numbers. */
type Groups = Readonly<Record<'node' | 'index' | 'term' | 'otherIndex' | 'otherTerm' | 'count', number>> & {
  readonly who: string;
  readonly names: string | undefined;
};

type Check = readonly [name: string, pattern: string, holds: (groups: Groups, step: Step) => boolean];

const WHO = String.raw`(?<who>n\d+(?:(?:, | and )n\d+)*|\d+ nodes)`;
const NODE = String.raw`n(?<node>\d+)`;
const INDEX = String.raw`(?<index>\d+)`;
const TERM = String.raw`(?<term>\d+)`;
const OTHER_INDEX = String.raw`(?<otherIndex>\d+)`;
const COUNT = String.raw`(?<count>\d+)`;
const ENTRY = `entry ${INDEX} of term ${TERM}`;
const OTHER_ENTRY = String.raw`entry ${OTHER_INDEX} of term (?<otherTerm>\d+)`;
const MAJORITY = String.raw`A majority (?:\((?<names>[^)]+)\) )?has acknowledged`;

const ENTRY_CHECKS: readonly Check[] = [
  [
    'commit',
    `${MAJORITY} entry ${INDEX}, so it is committed`,
    ({ names, index }, step) => commitsByCounting(step, names, index) && isWrite(step, index),
  ],
  [
    'commit with a later entry',
    `${MAJORITY} the log up to ${ENTRY}, the leader's own term. This commits entry \\d+, and with it the \\w+ entry ${OTHER_INDEX}`,
    ({ names, index, term, otherIndex }, step) =>
      commitsByCounting(step, names, index) &&
      isCommitted(step.after, index, term) &&
      otherIndex < index &&
      isWrite(step, otherIndex),
  ],
  [
    'older term',
    `Entry ${INDEX} is of the older term ${TERM}, so it must wait until a majority has ${NODE}'s own first entry, the empty entry ${OTHER_INDEX}`,
    ({ index, term, node, otherIndex }, { after }) => {
      const first = after[node]?.log.find(entry => entry.term === after[node]?.term);
      const isFirst = first?.index === otherIndex && first.isEmpty && first.term > term;
      return isFirst && has(after[node], index, term) && !isCommitted(after, index, term);
    },
  ],
  [
    'commit unknown to the leader',
    `Entry ${INDEX} is committed, but ${NODE} does not know that until[^.]*`,
    ({ index, node }, step) =>
      (step.after[node]?.commit ?? 0) < index && index <= step.highestCommit && isWrite(step, index),
  ],
  [
    'leader lacks the entry',
    `The write, ${ENTRY}, is not committed, and ${NODE} lacks it. So as long as n\\d+ leads, it overwrites`,
    ({ index, term, node }, { after }) =>
      !has(after[node], index, term) && (after[node]?.term ?? 0) > term && !isCommitted(after, index, term),
  ],
  [
    'overwritten',
    `${WHO} ha\\w+ overwritten the write, ${ENTRY}, with the leader ${NODE}'s ${OTHER_ENTRY}`,
    ({ who, index, term, node, otherIndex, otherTerm }, step) =>
      isDeleted(step, who, index, term) &&
      otherIndex === index &&
      has(step.after[node], index, otherTerm) &&
      each(who, step, one => has(step.after[one], index, otherTerm)),
  ],
  [
    'deleted',
    `${WHO} ha\\w+ deleted the write, ${ENTRY}, because the leader ${NODE} has other entries from entry ${OTHER_INDEX} on`,
    ({ who, index, term, node, otherIndex }, step) =>
      isDeleted(step, who, index, term) &&
      each(
        who,
        step,
        one => !has(step.before[one], otherIndex, entryAt(step.after[node], otherIndex)?.term ?? 0),
      ),
  ],
  [
    'gone',
    'No log has the write any more, and no node has applied it',
    (_, { after, value }) => after.every(({ log }) => log.every(entry => entry.value !== value)),
  ],
  [
    'stranded',
    `Only ${WHO} still ha\\w+ ${ENTRY}, which is not committed`,
    ({ who, index, term }, step) =>
      each(who, step, one => has(step.after[one], index, term)) && !isCommitted(step.after, index, term),
  ],
  [
    'appended',
    `The leader ${NODE} has appended the write to its log(?: again,)? as ${ENTRY}`,
    ({ node, index, term }, { after, value }) =>
      has(after[node], index, term) && entryAt(after[node], index)?.value === value,
  ],
  [
    'copies',
    `${WHO} ha\\w+ stored entry ${INDEX}(?<names>, so it is stored by a majority)? \\(${COUNT} of`,
    ({ who, names, index, count }, step) =>
      isMajority(count, step) === (names !== undefined) &&
      each(
        who,
        step,
        one => holders(step.after, index, entryAt(step.after[one], index)?.term ?? 0).length === count,
      ),
  ],
  [
    'mismatch',
    `${WHO} (?:rejects|each reject) the new entries, because its log does not have the leader's entry ${INDEX}`,
    ({ who, index }, step) =>
      each(who, step, one => {
        const leader = step.after[step.after[one]?.leader ?? one];
        return !has(step.before[one], index, entryAt(leader, index)?.term ?? 0);
      }),
  ],
  [
    'step back',
    `${WHO} has reported a mismatch, so the leader ${NODE} steps back in its log to entry ${INDEX}`,
    ({ who, node, index }, step) => {
      const resent = step.after[node]?.log.filter(entry => entry.index >= index) ?? [];
      const lacksOne = (one: number): boolean =>
        resent.some(entry => !has(step.before[one], entry.index, entry.term));
      return ledBefore(step, node) && each(who, step, lacksOne);
    },
  ],
  [
    'snapshot',
    `Compaction has removed entries that ${WHO} needs, so ${NODE} sends a snapshot of its data up to entry ${INDEX}`,
    ({ who, node, index }, step) =>
      step.after[node]?.snapshotIndex === index &&
      each(who, step, one => (step.before[one]?.commit ?? index) < index),
  ],
  [
    'paused',
    `because ${WHO} (?:is|are) paused`,
    ({ who }, step) => each(who, step, one => step.faultOf(one) === 'pause'),
  ],
  [
    'full disk',
    `${WHO} ha\\w+ received [^.]*, because (?:its disk is|their disks are) full`,
    ({ who }, step) => each(who, step, one => step.faultOf(one) === 'full'),
  ],
  [
    'outcome open',
    'For all the client knows, the write may still take effect',
    (_, { after, value }) => after.some(({ log }) => log.some(entry => entry.value === value)),
  ],
  [
    'forwarded',
    `${NODE} (?:is not the leader, so it has forwarded|has no result for its client yet, so it retries)`,
    ({ node }, step) => atEitherEnd(step, node, ({ role }) => role !== 'leader'),
  ],
];

const ELECTION_CHECKS: readonly Check[] = [
  [
    'log behind',
    `${WHO} (?:refuses? to|would not) vote for ${NODE}, because \\w+ own logs? \\w+ more up to date: \\w+ ends? at ${ENTRY}, the log of n\\d+ ends at ${OTHER_ENTRY}`,
    ({ who, node, index, term, otherIndex, otherTerm }, step) =>
      (term > otherTerm || (term === otherTerm && index > otherIndex)) &&
      atEitherEnd(step, node, state => endsAt(state, otherIndex, otherTerm)) &&
      each(who, step, one =>
        atEitherEnd(step, one, state => endsAt(state, index, term) || wonWith(state, index, term)),
      ),
  ],
  [
    'has voted',
    `${WHO} (?:refuses? to|would not) vote for ${NODE} in term ${TERM}, because \\w+ ha\\w+ voted for (?:itself|n${COUNT}) in that term`,
    ({ who, node, term, count }, step) =>
      each(who, step, one =>
        atEitherEnd(
          step,
          one,
          ({ vote, term: own }) =>
            own === term && vote !== node && vote === (Number.isNaN(count) ? one : count),
        ),
      ),
  ],
  [
    'has a leader',
    `${WHO} (?:(?:refuses? to|would not) vote for|ignores?) n\\d+(?: in term \\d+)?, because (?:it leads itself|${NODE} leads already|\\w+ ha\\w+ heard from the leader n${COUNT})`,
    ({ who, node, count }, step) =>
      each(who, step, one =>
        atEitherEnd(step, one, ({ leader }) => leader === [node, count, one].find(Number.isFinite)),
      ),
  ],
  [
    'voter in a newer term',
    `${WHO} (?:(?:refuses? to|would not) vote for n\\d+, because \\w+ )?(?:is|are) in the newer term ${TERM}(?:, and so rejects?)?`,
    ({ who, term }, step) => each(who, step, one => atEitherEnd(step, one, state => state.term === term)),
  ],
  [
    'vote',
    `${WHO} votes? for ${NODE} in term ${TERM}`,
    ({ who, node, term }, step) =>
      each(who, step, one => step.after[one]?.vote === node && step.after[one].term === term),
  ],
  [
    'elected',
    `${NODE} has the votes of a majority \\(${COUNT} of \\d+\\), so it leads in term ${TERM}`,
    ({ node, count, term }, step) => {
      const voters = step.after.filter(
        state => state.term > term || (state.term === term && state.vote === node),
      );
      return (
        isMajority(count, step) &&
        voters.length >= count &&
        step.after[node]?.log.some(entry => entry.term === term) === true
      );
    },
  ],
  [
    'defeated',
    `${NODE} has lost: too many nodes have refused, so no`,
    ({ node }, { after }) => after[node]?.role !== 'leader',
  ],
  [
    'withdrew',
    `${NODE} gives up, because it has learned of the newer term ${TERM} from n${COUNT}`,
    ({ node, term, count }, step) =>
      atEitherEnd(step, node, state => state.term < term) &&
      [node, count].every(one => (step.after[one]?.term ?? 0) >= term),
  ],
  [
    'timed out',
    `${WHO} ha\\w+ heard no leader for too long, so`,
    ({ who }, step) => each(who, step, one => atEitherEnd(step, one, ({ leader }) => leader === null)),
  ],
  [
    'steps down for a newer term',
    `${NODE} no longer leads, because it has learned of the newer term ${TERM} from n${COUNT}`,
    ({ node, term, count }, step) =>
      ledBefore(step, node) &&
      (step.before[node]?.term ?? term) < term &&
      [node, count].every(one => (step.after[one]?.term ?? 0) >= term),
  ],
  [
    'steps down without a majority',
    `${NODE} no longer leads, because no majority has replied`,
    ({ node }, step) => ledBefore(step, node) && step.after[node]?.role !== 'leader',
  ],
];

const READ_CHECKS: readonly Check[] = [
  [
    'read asks',
    `${NODE} may (?:lack the newest writes|have been replaced), so it`,
    ({ node }, step) => atEitherEnd(step, node, ({ leader }) => leader !== null),
  ],
  [
    'read confirmed',
    `A majority has confirmed ${NODE}, so no other leader can have newer writes`,
    ({ node }, step) =>
      atEitherEnd(
        step,
        node,
        ({ role, term }) =>
          role === 'leader' && isMajority(step.after.filter(state => state.term >= term).length, step),
      ),
  ],
  [
    'read deferred',
    `${NODE} holds the read until it has committed an entry of its own term ${TERM}`,
    ({ node, term }, step) => atEitherEnd(step, node, state => !has(state, state.commit, term)),
  ],
];

const CHECKS = [...ENTRY_CHECKS, ...ELECTION_CHECKS, ...READ_CHECKS].map(
  ([name, pattern, holds]) => [name, new RegExp(pattern, 'g'), holds] as const,
);

/** A rule says what holds in general, and names no node and no entry. */
const isRule = (sentence: string): boolean => !/\d/.test(sentence);

/** A refusal counts too, because it must have a reason. */
const GIVES_REASON = /\b(?:because|so|refuses?|ignores?|rejects?)\b/i;

function groupsOf({ groups = {} }: RegExpMatchArray): Groups {
  const numbers = Object.entries(groups).map(([name, text]) => [name, Number(text)]);
  return { ...Object.fromEntries(numbers), who: groups.who, names: groups.names };
}

function checkRemovalsAreTold({ text, before, after, value }: Step): void {
  for (const { node, log } of before) {
    const removed = log.filter(entry => entry.value === value && !has(after[node], entry.index, entry.term));
    for (const { index, term } of removed) {
      const isTold = new RegExp(`(?:overwritten|deleted) the write, entry ${index} of term ${term}\\b`).test(
        text,
      );
      if (!isTold) throw new Error(`n${node} has lost entry ${index}, and the step does not say so`);
    }
  }
}

/** The story of a write ends when the reachable nodes have applied it, or when no log has it. */
function checkEnd({ after, value, isCut }: Step): void {
  const indexes = after.flatMap(({ log, commit }) =>
    log
      .filter(entry => entry.value === value)
      .map(({ index }) => (index <= commit ? index : Number.POSITIVE_INFINITY)),
  );
  if (indexes.length === 0) return;
  const [leader] = after
    .filter(({ role, isUp }) => isUp && role === 'leader')
    .sort((a, b) => b.term - a.term);
  const reached = after.filter(
    ({ node, isUp }) =>
      isUp && leader !== undefined && !isCut(node, leader.node) && !isCut(leader.node, node),
  );
  if (reached.length === 0 || reached.some(({ applied }) => applied < Math.min(...indexes)))
    throw new Error(
      'the story has ended, but a log has the write, which the reachable nodes have not applied',
    );
}

/** Each pattern finds an effect that is told before its cause. */
const WRONG_ORDERS = [
  /(n\d+) refuses to vote for n\d+ in term (\d+), because it has voted for itself.* \1 starts term \2\b/,
  /votes? for (n\d+) in term (\d+)\b.* \1 starts term \2\b/,
  /in term (\d+), because \w+ \w+ voted for (n\d+) .* votes? for \2 in term \1\./,
  /(n\d+) votes for n\d+ in term (\d+)\..* \1 (?:gives up|no longer leads), because it has learned of the newer term \2\b/,
  /newer term (\d+) from (n\d+)\..* \2 starts term \1\b/,
  /(n\d+) has stored entry.* \1 (?:rejects the new entries|installs the snapshot)/,
];

/** Returns the names of the checks that have passed. @throws Error if a statement is false, unchecked or missing */
export function auditStep(step: Step): readonly string[] {
  const passed: string[] = [];
  let unchecked = step.text;
  for (const [name, pattern, holds] of CHECKS) {
    for (const match of step.text.matchAll(pattern)) {
      if (!holds(groupsOf(match), step)) throw new Error(`false: ${match[0]}`);
      passed.push(name);
    }
    unchecked = unchecked.replace(pattern, '');
  }
  const claim = unchecked.split(/[.;]/).find(sentence => GIVES_REASON.test(sentence) && !isRule(sentence));
  if (claim !== undefined) throw new Error(`no checked reason: ${claim.trim()}`);
  if (WRONG_ORDERS.some(pattern => pattern.test(step.text))) throw new Error('an effect precedes its cause');
  if (step.value !== null) checkRemovalsAreTold(step);
  if (step.value !== null && step.isLast) checkEnd(step);
  return passed;
}
