/**
 * Job queues on a stream. Some clients add jobs. Others read jobs as consumers of a group, acknowledge them, claim jobs of other consumers, and
 * delete finished jobs.
 *
 * @module
 */
import type { ClientArgument, ClientConnection, PlainReply } from '../../base/client/index.ts';
import { plain } from '../../base/client/reply.ts';
import type { LoadRandom } from '../../base/load-random.ts';
import {
  ask,
  type CallOutcome,
  type Draw,
  prepare,
  transact,
  type Workload,
  type WorkloadCall,
} from './workload.ts';

/** Every group receives every job. */
const GROUPS = ['workers', 'audit'] as const;
const FIELD = 'job';
/**
 * Number of consumers per group. Clients share them: with fewer different calls, a history can contain more calls without a reply and still be
 * decided.
 */
const CONSUMERS = 4;

/** Shares of the writes in percent. If there is nothing to acknowledge or delete, the client reads new jobs instead. */
const KINDS = [
  ['add', 30],
  ['take', 30],
  ['acknowledge', 22],
  ['claim', 10],
  ['take-again', 4],
  ['remove', 3],
  ['trim', 1],
] as const;

type Kind = (typeof KINDS)[number][0];

function drawKind(random: LoadRandom): Kind {
  let left = random.below(100);
  for (const [kind, share] of KINDS) {
    left -= share;
    if (left < 0) return kind;
  }
  return 'take';
}

/** Share of the received jobs that a client leaves for others to claim. */
const LEFT_SHARE = 0.2;
const MAX_TAKEN = 3;
/** Length to which a stream is trimmed: shorter than a full stream, but longer than the list of waiting jobs. */
const TRIMMED_LENGTH = 12;
/** Maximum number of jobs of each kind, and of groups, that a client remembers. */
const MAX_REMEMBERED = 100;
const MAX_PENDING = 10_000;

type Connection = ClientConnection;

/** `entry` is the job as it is recorded: `ID=TEXT`. */
interface Job {
  readonly key: string;
  readonly group: string;
  readonly entry: string;
}

const idOf = (entry: string): string => entry.slice(0, entry.indexOf('='));

const listOf = (reply: PlainReply | undefined): readonly PlainReply[] => (Array.isArray(reply) ? reply : []);

/** Converts stream entries (`[id, [FIELD, text]]`) to `ID=TEXT`. Deleted entries have no fields and are left out. */
const entriesOf = (reply: PlainReply | undefined): readonly string[] =>
  listOf(reply).flatMap(entry => {
    const [id, fields] = listOf(entry);
    return Array.isArray(fields) ? [`${id}=${fields[1]}`] : [];
  });

export class JobQueueWorkload implements Workload {
  readonly name = 'job-queue';
  readonly #taken: Job[] = [];
  readonly #leftByOthers: Job[] = [];
  readonly #done: Job[] = [];
  /** The groups that this client has created or found, as `KEY GROUP`. */
  readonly #groups = new Set<string>();

  next({ random, keys, readShare, token }: Draw): WorkloadCall {
    const group = GROUPS[random.below(GROUPS.length)] ?? GROUPS[0];
    if (random.next() < readShare) {
      const key = keys.forRead(random);
      return random.next() < 0.5 ? streamOf(key) : this.#pendingOf(key, group);
    }
    const consumer = `c${random.below(CONSUMERS)}`;
    const kind = drawKind(random);
    if (kind === 'acknowledge') {
      const job = drawFrom(this.#taken, random);
      if (job !== undefined) return this.#acknowledge(job);
    }
    if (kind === 'remove') {
      const job = drawFrom(this.#done, random);
      if (job !== undefined) return remove(job);
    }
    const key = keys.forWrite(random);
    switch (kind) {
      case 'add':
        return add(key, token);
      case 'claim':
        return this.#claim(key, group, consumer, random);
      case 'take-again':
        return this.#take(key, [group, consumer, '0'], random);
      case 'trim':
        return trim(key);
      default:
        return this.#take(key, [group, consumer, '>', String(1 + random.below(MAX_TAKEN))], random);
    }
  }

  finalRead(key: string): WorkloadCall {
    return streamOf(key);
  }

  moreFinalReads(key: string): readonly WorkloadCall[] {
    return GROUPS.map(group => this.#pendingOf(key, group));
  }

  #take(key: string, value: readonly [string, string, string, string?], random: LoadRandom): WorkloadCall {
    const [group, consumer, from, count] = value;
    const limit = count === undefined ? [] : ['COUNT', count];
    const args = ['XREADGROUP', 'GROUP', group, consumer, ...limit, 'STREAMS', key, from];
    return {
      op: 'xreadgroup',
      key,
      value: count === undefined ? [group, consumer, from] : [group, consumer, from, count],
      perform: connection =>
        this.#keep({ key, group }, random, this.#askGroup(connection, { key, group }, args, takenOf)),
    };
  }

  #claim(key: string, group: string, consumer: string, random: LoadRandom): WorkloadCall {
    const job = random.next() < 0.5 ? drawFrom(this.#leftByOthers, random) : undefined;
    if (job !== undefined) {
      const args = ['XCLAIM', job.key, job.group, consumer, 0, idOf(job.entry)];
      return {
        op: 'xclaim',
        key: job.key,
        value: [job.group, consumer, job.entry],
        perform: connection => this.#keep(job, random, this.#askGroup(connection, job, args, entriesOf)),
      };
    }
    const count = 1 + random.below(MAX_TAKEN);
    const args = ['XAUTOCLAIM', key, group, consumer, 0, '0', 'COUNT', count];
    return {
      op: 'xautoclaim',
      key,
      value: [group, consumer, String(count)],
      perform: connection =>
        this.#keep(
          { key, group },
          random,
          this.#askGroup(connection, { key, group }, args, reply => entriesOf(listOf(reply)[1])),
        ),
    };
  }

  #acknowledge(job: Job): WorkloadCall {
    const { key, group, entry } = job;
    return {
      op: 'xack',
      key,
      value: [group, entry],
      perform: async connection => {
        const outcome = await ask(connection, ['XACK', key, group, idOf(entry)], Number);
        if (outcome.kind === 'ok') remember(this.#done, job);
        return outcome;
      },
    };
  }

  /** Reads the texts of the pending jobs from the stream in the same transaction. Jobs deleted from the stream have no text and are left out. */
  #pendingOf(key: string, group: string): WorkloadCall {
    return {
      op: 'xpending',
      key,
      value: group,
      perform: async connection => {
        const outcome = await readPending(connection, { key, group });
        const replied = outcome.kind === 'ok' && Array.isArray(outcome.output) ? outcome.output : [];
        const entry = replied[0];
        if (entry !== undefined) remember(this.#leftByOthers, { key, group, entry });
        return outcome;
      },
    };
  }

  /** Creates the group first, because not every store answers NOGROUP without it. A store that has lost the group gets it again. */
  async #askGroup(
    connection: Connection,
    at: Omit<Job, 'entry'>,
    args: readonly ClientArgument[],
    outputOf: (reply: PlainReply) => readonly string[],
  ): Promise<CallOutcome> {
    const name = `${at.key} ${at.group}`;
    if (!this.#groups.has(name)) {
      const refused = await makeGroup(connection, at);
      if (refused !== null) return refused;
      if (this.#groups.size >= MAX_REMEMBERED) this.#groups.clear();
      this.#groups.add(name);
    }
    const outcome = await ask(connection, args, outputOf);
    if (outcome.kind === 'failed' && outcome.error === 'NOGROUP') this.#groups.delete(name);
    return outcome;
  }

  async #keep(
    { key, group }: Omit<Job, 'entry'>,
    random: LoadRandom,
    asked: Promise<CallOutcome>,
  ): Promise<CallOutcome> {
    const outcome = await asked;
    if (outcome.kind !== 'ok' || !Array.isArray(outcome.output)) return outcome;
    for (const entry of outcome.output) {
      if (random.next() >= LEFT_SHARE) remember(this.#taken, { key, group, entry });
    }
    return outcome;
  }
}

function remember(jobs: Job[], job: Job): void {
  jobs.push(job);
  if (jobs.length > MAX_REMEMBERED) jobs.shift();
}

const drawFrom = (jobs: Job[], random: LoadRandom): Job | undefined =>
  jobs.length === 0 ? undefined : jobs.splice(random.below(jobs.length), 1)[0];

const takenOf = (reply: PlainReply): readonly string[] => entriesOf(listOf(listOf(reply)[0])[1]);

const add = (key: string, text: string): WorkloadCall => ({
  op: 'xadd',
  key,
  value: text,
  perform: connection => ask(connection, ['XADD', key, '*', FIELD, text], String),
});

const streamOf = (key: string): WorkloadCall => ({
  op: 'xrange',
  key,
  perform: connection => ask(connection, ['XRANGE', key, '-', '+'], entriesOf),
});

const remove = ({ key, entry }: Job): WorkloadCall => ({
  op: 'xdel',
  key,
  value: [entry],
  perform: connection => ask(connection, ['XDEL', key, idOf(entry)], Number),
});

const trim = (key: string): WorkloadCall => ({
  op: 'xtrim',
  key,
  value: TRIMMED_LENGTH,
  perform: connection => ask(connection, ['XTRIM', key, 'MAXLEN', TRIMMED_LENGTH], Number),
});

/** Creates the group. Groups start before the first job, so it does not matter when a group is created. */
async function makeGroup(
  connection: Connection,
  { key, group }: Omit<Job, 'entry'>,
): Promise<CallOutcome | null> {
  const made = await prepare(connection, ['XGROUP', 'CREATE', key, group, '0', 'MKSTREAM']);
  if (!('refused' in made)) return null;
  const { refused } = made;
  return refused.kind === 'failed' && refused.error === 'BUSYGROUP' ? null : refused;
}

/** Returns the replies, or null if the group does not exist yet. */
async function lookAtPending(
  connection: Connection,
  { key, group }: Omit<Job, 'entry'>,
): Promise<CallOutcome | null> {
  const outcome = await transact(connection, [
    ['XRANGE', key, '-', '+'],
    ['XPENDING', key, group, '-', '+', MAX_PENDING],
  ]);
  if (outcome.kind !== 'done') return outcome;
  const [stream, pending] = outcome.replies ?? [];
  if (stream?.kind !== 'array' || pending?.kind !== 'array') return null;
  const names = new Map(entriesOf(plain(stream)).map(entry => [idOf(entry), entry]));
  const output = listOf(plain(pending)).flatMap(row => {
    const [id = '', consumer = '', , deliveries = ''] = listOf(row).map(String);
    const entry = names.get(id);
    return entry === undefined ? [] : [entry, consumer, deliveries];
  });
  return { kind: 'ok', output };
}

async function readPending(connection: Connection, at: Omit<Job, 'entry'>): Promise<CallOutcome> {
  const outcome = (await lookAtPending(connection, at)) ?? (await makeGroup(connection, at));
  return outcome ?? (await lookAtPending(connection, at)) ?? { kind: 'failed', error: 'NOGROUP' };
}
