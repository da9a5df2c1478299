/**
 * The condition on what has become of a client's last write, as the terminal UI shows it.
 *
 * @module
 */
import { isFinal, type ListedFate, type WriteFate } from '../../../common/actions/write-fate.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import type { SentWrite, SessionClients } from '../execution/session-clients.ts';
import { type ConditionRow, not } from './condition-row.ts';
import { type Observation, undecided } from './observation.ts';
import { readOwner } from './reply-syntax.ts';

const FATE_WORDS = ['committed', 'replaced', 'unknown'] as const;

export interface FateCondition {
  readonly kind: 'fate';
  /** Null: the last write of any client. */
  readonly client: string | null;
  readonly fate: (typeof FATE_WORDS)[number];
  readonly negated: boolean;
}

const freshFates = (node: number, { control }: ExecutionContext): Promise<readonly ListedFate[]> =>
  control.perform({ kind: 'debug', node, variable: 'fresh-fates' }) as Promise<readonly ListedFate[]>;

/** Returns what the cluster now knows about a write, or undefined if it no longer tracks the write. */
export const latestFate = async (
  known: WriteFate,
  context: ExecutionContext,
): Promise<WriteFate | undefined> =>
  isFinal(known)
    ? known
    : (await freshFates(known.origin, context)).findLast(({ fate }) => fate.id === known.id)?.fate;

/** Only the reply has the id of the fate. Until then, the line stands for it. */
async function fateOf(
  { result, typedLine, node }: SentWrite,
  context: ExecutionContext,
): Promise<WriteFate | undefined> {
  if (result !== null) return result.fate && latestFate(result.fate, context);
  return (await freshFates(node() ?? 0, context)).findLast(({ waitingLine }) => waitingLine === typedLine)
    ?.fate;
}

async function checkFate(
  { client, fate: wanted, negated }: FateCondition,
  context: ExecutionContext,
  clients: SessionClients,
): Promise<Observation> {
  const write = clients.lastWriteOf(client);
  if (write === undefined) return undecided(`${client ?? 'the script'} has sent no write`);
  const { result } = write;
  const outcome = (await fateOf(write, context))?.outcome;
  if (outcome === undefined && result?.ok === false && !result.unknown)
    return { holds: negated, seen: `the write was refused: ${result.text}` };
  if (outcome === undefined && result?.unknown === true) return undecided('no node keeps track of the write');
  const isDone = result?.ok === true && !(result.reply?.type === 'status' && result.reply.value === 'QUEUED');
  const actual = outcome?.kind ?? (isDone ? 'committed' : 'unknown');
  const entry =
    outcome?.kind === 'committed' ? outcome.entry : outcome?.kind === 'replaced' ? outcome.by : null;
  const where =
    entry === null
      ? ''
      : ` ${actual === 'replaced' ? 'by' : 'as'} entry ${entry.index} of term ${entry.term}`;
  const seen = actual === 'unknown' ? 'the fate of the write is unknown' : `the write is ${actual}${where}`;
  // A write with an unknown fate may still get either of the others.
  if (actual === 'unknown' && negated && wanted !== 'unknown') return undecided(seen);
  return { holds: (actual === wanted) !== negated, seen };
}

export const FATE: ConditionRow<FateCondition> = {
  kinds: ['fate'],
  forms: ['fate [of CLIENT] is [not] FATE'],
  parameters: { FATE: FATE_WORDS },
  manual: {
    '`fate of ann is replaced`, `is not …`':
      'The last write of the client `ann` is `committed`, `replaced` by an entry of a later leader, or still `unknown`. Without `of`, the last write of any client counts. A write that changes nothing, such as an `EXEC` that `WATCH` aborts, is `committed` too. See [a repaired log](../../examples/repaired-log.chaos).',
  },
  reads: 'cluster',
  parse(reader) {
    if (!reader.keyword('fate')) return null;
    const client = readOwner(reader);
    reader.expectKeyword('is');
    const negated = reader.keyword('not');
    return { kind: 'fate', client, negated, fate: reader.choice(FATE_WORDS) };
  },
  print: ({ client, negated, fate }) =>
    `fate ${client === null ? '' : `of ${client} `}is ${not(negated)}${fate}`,
  check: (condition, context, { clients }) => checkFate(condition, context, clients),
};
