/**
 * Plays a race or a drill. In a race, one client first runs the commands of both clients in turn, in both orders. Then the two clients
 * send them at once, for many sets of keys in one pipeline. The history gets each distinct outcome once.
 *
 * @module
 */

import type { Operation } from '../../history/history.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient } from '../probe-client.ts';
import type { StoreTraits } from '../store-traits.ts';
import { RACE_SCENE } from './check-race.ts';
import { KEY_PATTERN, KEY_WORD, type Race } from './race-table.ts';
import { replyText } from './reply-text.ts';
import { type Run, runInTurn } from './right-replies.ts';
import { sendLines } from './send-lines.ts';

/** Each round uses the same keys again, so a write that the store repeats later disturbs the next round. */
const ROUNDS = 2;
/** Each `SCAN` walks through all keys of the store, and takes many calls. */
const MAX_SCAN_WIDTH = 4;

/** What one client sends in one pipeline. */
interface Part {
  readonly client: ProbeClient;
  /** The number of the client in the history. */
  readonly number: number;
  readonly step: 'alone' | 'in-turn' | 'set-up' | 'at-once';
  /** The client sends these lines of the table once for each set of keys. */
  readonly lines: readonly string[];
  /** The prefix of each set of keys. */
  readonly keySets: readonly string[];
}

interface Answers {
  readonly part: Part;
  /** The replies for each set of keys. */
  readonly replies: readonly (readonly string[])[];
  readonly callNs: number;
  readonly returnNs: number;
}

/** Returns a function that sends the part. That function resolves with null if a command fails. */
function senderOf(probe: Probe, part: Part): () => Promise<Answers | null> {
  const { client, lines, keySets } = part;
  const forms = lines.map(text => ({ text, commands: text.split(', ').map(command => command.split(' ')) }));
  const wordIn = (keySet: string, word: string): string => {
    if (word === '""') return '';
    if (word === KEY_PATTERN) return keySet + word;
    if (!KEY_WORD.test(word)) return word;
    probe.storeKeys.add(keySet + word);
    return keySet + word;
  };
  const sent = keySets.flatMap(keySet =>
    forms.map(({ text, commands }) => ({
      text,
      commands: commands.map(words => words.map(word => wordIn(keySet, word))),
    })),
  );
  return async () => {
    const callNs = probe.nowNs();
    const all = await sendLines(probe, client, sent);
    const returnNs = probe.nowNs();
    if (all === null) return null;
    const replies = keySets.map((keySet, place) =>
      lines.map((line, at) => replyText(line, all[place * lines.length + at] ?? null).replaceAll(keySet, '')),
    );
    return { part, replies, callNs, returnNs };
  };
}

function lineOf(probe: Probe, { part, replies, callNs, returnNs }: Answers, place: number): Operation {
  return {
    client: part.number,
    op: `probe/${RACE_SCENE}/${part.step}`,
    key: probe.name,
    value: part.lines,
    output: replies[place] ?? [],
    ok: true,
    callNs,
    returnNs,
    node: part.client.node,
  };
}

const linesOf = ({ command, reads }: Race, number: number): readonly string[] => [
  command.replaceAll('$', String(number)).replaceAll('%', String(3 - number)),
  ...reads,
];

/** Returns the lines of both clients in turn, in both orders. */
export const turnsOf = (race: Race): readonly (readonly string[])[] =>
  [1, 2].map(first => [...race.setUp, ...linesOf(race, first), ...linesOf(race, 3 - first)]);

/** A store without TTLs still races for the other commands. */
const isOffered = ({ lacks = [] }: StoreTraits, line: string): boolean =>
  !['TTL', 'EXPIRE'].some(name => lacks.includes(name) && line.startsWith(`${name} `));

function fittedTo(store: StoreTraits, race: Race): Race {
  const has = (line: string): boolean => isOffered(store, line);
  return { ...race, setUp: race.setUp.filter(has), reads: race.reads.filter(has) };
}

/** Resolves with whether both orders have run. */
async function playInTurn(probe: Probe, row: Race, client: ProbeClient): Promise<boolean> {
  const { store } = probe.site;
  const runs = await Promise.all(
    turnsOf(fittedTo(store, row)).map((lines, at) => {
      const keySets = [`${probe.keyPrefix}turn${at + 1}:`];
      return senderOf(probe, { client, number: 1, step: 'in-turn', lines, keySets })();
    }),
  );
  if (!runs.every(answers => answers !== null)) return false;
  probe.operations.push(...runs.map(answers => lineOf(probe, answers, 0)));
  for (const { lines, replies } of turnsOf(row).map(runInTurn))
    client.note(
      'right',
      replies.filter((_, at) => isOffered(store, lines[at] ?? '')),
    );
  return true;
}

const keySetsOf = ({ keyPrefix }: Probe, length: number): readonly string[] =>
  Array.from({ length }, (_, place) => `${keyPrefix}${place}:`);

/** Runs the lines in one pipeline, as often as a race of this width runs its command. Resolves with that number, or with 0 after a failure. */
export async function playDrill(probe: Probe, { lines, replies }: Run, width: number): Promise<number> {
  const client = await probe.open();
  const keySets = keySetsOf(probe, 2 * ROUNDS * width);
  const answers = await senderOf(probe, { client, number: 1, step: 'alone', lines, keySets })();
  if (answers === null) return 0;
  const outcomes = new Map(answers.replies.map((each, place) => [each.join('\n'), place]));
  for (const place of outcomes.values()) probe.operations.push(lineOf(probe, answers, place));
  client.note('right', replies);
  return keySets.length;
}

/**
 * The probe ends at its first failure, because a command with an unknown outcome could disturb a later round. Resolves with the number of times
 * that the command has run.
 *
 * @param width the number of times that each client sends its command in one pipeline
 */
export async function playRace(probe: Probe, row: Race, width: number): Promise<number> {
  const race = fittedTo(probe.site.store, row);
  const length = race.command.startsWith('SCAN ') ? Math.min(width, MAX_SCAN_WIDTH) : width;
  const [first, second] = await Promise.all([probe.open(), probe.open()]);
  if (!(await playInTurn(probe, row, first))) return 0;
  const keySets = keySetsOf(probe, length);
  const setUp = senderOf(probe, { client: first, number: 1, step: 'set-up', lines: race.setUp, keySets });
  const racers = [first, second].map((client, at) =>
    senderOf(probe, { client, number: at + 1, step: 'at-once', lines: linesOf(race, at + 1), keySets }),
  );
  const seen = new Set<string>();
  let round = 0;
  for (; round < ROUNDS && !probe.site.isStopping(); round++) {
    const [isCleared, prepared] = await Promise.all([
      round === 0 || first.prepare(['DEL', ...probe.storeKeys]),
      setUp(),
    ]);
    if (!isCleared || prepared === null) break;
    const parts = [prepared, ...(await Promise.all(racers.map(send => send())))];
    if (!parts.every(answers => answers !== null)) break;
    for (const place of keySets.keys()) {
      const outcome = parts.map(({ replies }) => replies[place]?.join('\n')).join('\n');
      if (!seen.has(outcome)) probe.operations.push(...parts.map(answers => lineOf(probe, answers, place)));
      seen.add(outcome);
    }
  }
  return 2 * round * length;
}
