/**
 * Plays one row of the table of races. One client first runs the commands of both clients in turn, in both orders. Then the two clients
 * send them at once, for many sets of keys in one pipeline. The history gets each distinct outcome once.
 *
 * @module
 */
import type { CommandOutcome } from '../../../base/client/connection.js';
import { plain } from '../../../base/client/reply.js';
import type { Operation } from '../../history/history.js';
import type { Probe } from '../probe.js';
import type { ProbeClient } from '../probe-client.js';
import { RACE_SCENE } from './check-race.js';
import { KEY_WORD, type Race } from './race-table.js';

/** Each round uses the same keys again, so a write that the store repeats later disturbs the next round. */
const ROUNDS = 4;
/** The only error that a race may cause: the loser of `RENAME` gets it. */
const LOSER_ERROR = /no such key/i;

/** What one client sends in one pipeline. */
interface Part {
  readonly client: ProbeClient;
  /** The number of the client in the history. */
  readonly number: number;
  readonly step: 'in-turn' | 'set-up' | 'at-once';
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

/** Returns the reply as JSON, with the key names of the table. Returns null for a failure, which says nothing about the race. */
function replyText(outcome: CommandOutcome, line: string, keySet: string): string | null {
  if (outcome.kind === 'unknown') return null;
  if (outcome.kind === 'failed') return LOSER_ERROR.test(outcome.error.message) ? '"no such key"' : null;
  const reply = plain(outcome.reply);
  // A TTL falls as time passes, so only its presence counts.
  if (line.startsWith('TTL ') && Number(reply) > 0) return '"a TTL"';
  return JSON.stringify(reply).replaceAll(keySet, '');
}

/** Returns a function that sends the part. That function resolves with null if a command fails. */
function senderOf(probe: Probe, part: Part): () => Promise<Answers | null> {
  const { client, lines, keySets } = part;
  const forms = lines.map(line => line.split(' '));
  const wordIn = (keySet: string, word: string): string => {
    if (!KEY_WORD.test(word)) return word;
    probe.storeKeys.add(keySet + word);
    return keySet + word;
  };
  const commands = keySets.flatMap(keySet => forms.map(words => words.map(word => wordIn(keySet, word))));
  return async () => {
    const callNs = probe.nowNs();
    const outcomes = await client.pipeline(commands);
    const returnNs = probe.nowNs();
    if (outcomes === null) return null;
    probe.mayWriteLate ||= outcomes.some(({ kind }) => kind === 'unknown');
    const replies: string[][] = [];
    for (const [place, keySet] of keySets.entries()) {
      const own = outcomes.slice(place * lines.length, (place + 1) * lines.length);
      const texts = own.map((outcome, at) => replyText(outcome, lines[at] ?? '', keySet));
      if (!texts.every(text => text !== null)) return null;
      replies.push(texts);
    }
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
  command.replaceAll('$', String(number)),
  ...reads,
];

/** Resolves with whether both orders have run. */
async function playInTurn(probe: Probe, race: Race, client: ProbeClient): Promise<boolean> {
  for (const order of [
    [1, 2],
    [2, 1],
  ]) {
    const lines = [...race.setUp, ...order.flatMap(number => linesOf(race, number))];
    const keySets = [`${probe.keyPrefix}turn${order[0]}:`];
    const answers = await senderOf(probe, { client, number: 1, step: 'in-turn', lines, keySets })();
    if (answers === null) return false;
    probe.operations.push(lineOf(probe, answers, 0));
  }
  return true;
}

/**
 * The probe ends at its first failure, because a command with an unknown outcome could disturb a later round.
 *
 * @param width the number of times that each client sends its command in one pipeline
 */
export async function playRace(probe: Probe, race: Race, width: number): Promise<void> {
  const [first, second] = await Promise.all([probe.open(), probe.open()]);
  if (!(await playInTurn(probe, race, first))) return;
  const keySets = Array.from({ length: width }, (_, place) => `${probe.keyPrefix}${place}:`);
  const setUp = senderOf(probe, { client: first, number: 1, step: 'set-up', lines: race.setUp, keySets });
  const racers = [first, second].map((client, at) =>
    senderOf(probe, { client, number: at + 1, step: 'at-once', lines: linesOf(race, at + 1), keySets }),
  );
  const seen = new Set<string>();
  for (let round = 0; round < ROUNDS && !probe.site.isStopping(); round++) {
    const [isCleared, prepared] = await Promise.all([
      round === 0 || first.prepare(['DEL', ...probe.storeKeys]),
      setUp(),
    ]);
    if (!isCleared || prepared === null) return;
    const parts = [prepared, ...(await Promise.all(racers.map(send => send())))];
    if (!parts.every(answers => answers !== null)) return;
    for (const place of keySets.keys()) {
      const outcome = parts.map(({ replies }) => replies[place]?.join('\n')).join('\n');
      if (!seen.has(outcome)) probe.operations.push(...parts.map(answers => lineOf(probe, answers, place)));
      seen.add(outcome);
    }
  }
}
