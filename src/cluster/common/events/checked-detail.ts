/**
 * Checks the details of events and the reports of nodes in a trace. Anybody can write such a file.
 *
 * @module
 */
import type { DetailOf, EventCode, EventDetail } from '../../../contract/status/event-detail.ts';
import type { RaftReport } from '../../../store/node/trace/reporter.ts';

type Check = (value: unknown) => boolean;

const number: Check = value => typeof value === 'number';
const text: Check = value => typeof value === 'string';
const flag: Check = value => typeof value === 'boolean';
const word: Check = value => typeof value === 'string' && /^[\w-]+$/.test(value);
const nodes: Check = value => Array.isArray(value) && value.every(number);
const numbersByName: Check = value =>
  typeof value === 'object' && value !== null && Object.values(value).every(number);
const textOrNull: Check = value => value === null || text(value);
const entry: Check = value => ['index', 'term'].every(name => number(Object(value)[name]));
const optional =
  (check: Check): Check =>
  value =>
    value === undefined || check(value);

const stepDownReason: Check = value => {
  if (value === undefined) return true;
  const { why, term, from } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return why === 'newer-term' ? number(term) && number(from) : why === 'no-majority' || why === 'removed';
};

/** The details that the readers of a trace need. For any other event, they only show the text. */
const FIELDS: { readonly [Code in EventCode]?: Record<Exclude<keyof DetailOf<Code>, 'code'>, Check> } = {
  campaign: { term: number, isTransfer: flag },
  vote: { voter: number, term: number },
  leader: { term: number },
  'step-down': { term: number, reason: stepDownReason },
  voters: { voters: nodes, outgoing: nodes, learners: nodes, formerCount: optional(number) },
  'entries-deleted': { first: entry, last: entry, isBySnapshot: optional(flag) },
  'caught-up': { entries: number, index: number },
  started: {},
  killed: {},
  paused: {},
  resumed: {},
  stopped: {},
  removed: {},
  left: {},
  crashed: { error: textOrNull, isOutOfMemory: optional(flag), finding: optional(word) },
  'random-fault': { message: text, startedAtMs: optional(number), held: optional(Array.isArray) },
  'message-lost': {
    message: word,
    from: number,
    to: number,
    reason: word,
    cut: optional(nodes),
    others: number,
  },
  command: {
    kind: word,
    source: word,
    action: word,
    line: text,
    isTry: flag,
    numbers: optional(numbersByName),
    failure: textOrNull,
    startedAtMs: optional(number),
    isCall: optional(flag),
    clocks: optional(textOrNull),
  },
};

type Checks = Readonly<Record<string, Check>>;

/** Returns the checks that one field of an object selects, such as its `kind`; null if there are none, or the object fails one. */
function checksFor(raw: unknown, field: string, table: Readonly<Record<string, Checks>>): Checks | null {
  const values = (raw ?? {}) as Readonly<Record<string, unknown>>;
  const name = values[field];
  const checks = typeof name === 'string' && Object.hasOwn(table, name) ? table[name] : undefined;
  return checks !== undefined && Object.entries(checks).every(([key, check]) => check(values[key]))
    ? checks
    : null;
}

const REFUSALS: Readonly<Record<string, Checks>> = {
  'newer-term': { term: number },
  'has-voted': { votedFor: number },
  'has-leader': { leader: number },
  'log-behind': { own: entry, candidate: entry },
  'hears-leader': { leader: number },
  'just-started': {},
};

const REPORTS: {
  readonly [Kind in RaftReport['kind']]: Record<
    Exclude<keyof Extract<RaftReport, { kind: Kind }>, 'kind'>,
    Check
  >;
} = {
  started: { term: number, compacted: number },
  became: {
    role: value => ['follower', 'pre-candidate', 'candidate', 'leader'].includes(value as string),
    term: number,
    leader: value => value === null || number(value),
  },
  granted: { candidate: number, term: number, isPreVote: flag },
  counted: { votes: nodes },
  'vote-refused': {
    candidate: number,
    term: number,
    isPreVote: flag,
    reason: value => checksFor(value, 'why', REFUSALS) !== null,
  },
  defeated: {},
  withdrew: { term: number, from: number },
  'stepped-down': { term: number, reason: value => value !== undefined && stepDownReason(value) },
  'snapshot-sent': { follower: number, index: number },
  'snapshot-accepted': { leader: number, index: number },
  offered: { leader: number, previous: entry, isEarlier: flag },
  'append-rejected': {
    leader: number,
    previous: entry,
    ownTerm: value => value === null || number(value),
    isCommitted: optional(flag),
  },
  conflict: { leader: number, own: entry, leadersTerm: number },
  deleted: { leader: number, first: entry, last: entry, isBySnapshot: optional(flag) },
  'snapshot-part': { leader: number, receivedBytes: number, totalBytes: number },
  'caught-up': { leader: number, entries: number, index: number },
  compacted: { index: number },
  members: { voters: nodes, learners: nodes },
};

/** Returns the report in a line of a trace, without the other fields of the line; null if the report is malformed or unknown. */
export function checkedReport(line: Readonly<Record<string, unknown>>): RaftReport | null {
  const checks = checksFor(line, 'kind', REPORTS);
  return (
    checks &&
    (Object.fromEntries(
      ['kind', ...Object.keys(checks)].filter(name => name in line).map(name => [name, line[name]]),
    ) as RaftReport)
  );
}

/** Returns null if the detail is malformed, or if no reader needs it. */
export function checkedDetail(raw: unknown): EventDetail | null {
  return checksFor(raw, 'code', FIELDS) === null ? null : (raw as EventDetail);
}
