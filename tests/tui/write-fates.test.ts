/** Types writes into the screen of a real cluster, and compares the fate that the screen shows with the content of the store. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/index.ts';
import { withSettings } from '../../src/base/config/with-settings.ts';
import type { WriteFate } from '../../src/cluster/common/actions/write-fate.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { wantedDetails } from '../../tui/actions/open-explanation.ts';
import { readFates } from '../../tui/activities/fate-watch.ts';
import { readDetails } from '../../tui/activities/read-details.ts';
import { wantedFatesOf } from '../../tui/session/interests.ts';
import { RunningCommands } from '../../tui/session/running-commands.ts';
import { NO_EVENTS } from '../../tui/state/event-lines.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { User } from './user.ts';

/** A user whose commands go to a real cluster. */
class Student {
  readonly user = new User({ columns: 130, rows: 40 }, { events: NO_EVENTS });
  readonly #cluster: Cluster;
  readonly #commands: RunningCommands;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#commands = new RunningCommands({
      opening: () => Promise.resolve(cluster),
      report: report => void this.user.learns(report),
      pauseLoad: async () => () => {},
    });
  }

  /** Types a line, and does not wait for its reply. */
  send(line: string): Promise<unknown> {
    const effects = this.user
      .learns({ kind: 'input', event: { kind: 'paste', text: `${line}\n` }, nowMs: Date.now() })
      .press()
      .effects();
    const sent = effects.filter(effect => effect.kind === 'execute');
    return Promise.all(sent.map(effect => this.#commands.execute(effect.id, effect.line)));
  }

  async run(...lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      const result = await this.#cluster.execute(line);
      assert.is(result.kind, 'done', `${line}: ${result.text}`);
    }
  }

  /** Lets time pass while the screen reads the cluster. */
  async watch(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 200) {
      await sleep(Math.min(left, 200));
      this.user.learns({ kind: 'status', status: await this.#cluster.status() });
      const wanted = wantedFatesOf(this.user.state);
      if (wanted === null) continue;
      this.user.learns({ kind: 'fates', polled: await readFates(this.#cluster, wanted), nowMs: Date.now() });
    }
  }

  /** Reads what the open window needs. */
  async readDetails(): Promise<void> {
    const request = wantedDetails(this.user.state);
    const details = request && (await readDetails(request, this.#cluster, null));
    if (details !== null) this.user.learns(details);
  }

  /** Opens the list of calls, and returns its rows. */
  async calls(): Promise<readonly string[]> {
    this.user.press('escape', 'L');
    await this.readDetails();
    return this.user.rows();
  }

  /** Returns the window of the newest call of another client with this key. */
  async callWith(key: string): Promise<string> {
    await this.calls();
    const { mode } = this.user.state;
    assert.ok(mode.kind === 'calls');
    const at = mode.calls?.findIndex(({ args }) => args[1] === key) ?? -1;
    this.user.press(...new Array<string>(at).fill('down'), 'enter');
    await this.readDetails();
    return this.explained();
  }

  fateOf(line: string): WriteFate | undefined {
    return this.user.state.events.lines.find(({ text }) => text === line)?.fate;
  }

  /** Checks that `L`, Enter and the Events panel say the same about the newest write. Returns the text of Enter. */
  told(line: string, word: string): string {
    const { user } = this;
    const rowsOf = (): string[] => user.rows().filter(row => row.includes('you') && row.includes(line));
    user.press('3', 'z');
    assert.ok(rowsOf().length > 0, user.screen());
    for (const row of rowsOf()) assert.match(row, new RegExp(`${line} +. ${word}`));
    user.press('escape', 'escape', 'L');
    assert.match(rowsOf().join('\n'), new RegExp(`${word} +${line}`));
    const text = this.explained(user.press('enter'));
    user.press('escape');
    return text;
  }

  explained({ state: { mode } } = this.user): string {
    return mode.kind === 'text' ? mode.lines.join('\n') : '';
  }

  /** Checks that the entry of a committed write holds its value. */
  async checkEntry(line: string, value: string): Promise<void> {
    const outcome = this.fateOf(line)?.outcome;
    assert.ok(outcome?.kind === 'committed', JSON.stringify(outcome));
    const entry = await this.#cluster.debug(
      `entry:${outcome.entry.index}`,
      await this.#cluster.waitForLeader(),
    );
    assert.is((entry as { readonly term: number }).term, outcome.entry.term);
    assert.match(JSON.stringify(entry), `"${value}"`);
  }
}

interface Scene {
  readonly cluster: Cluster;
  readonly student: Student;
  readonly leader: number;
  readonly follower: number;
  readonly third: number;
  readonly city: () => Promise<string | null>;
}

const inClass = (work: (scene: Scene) => Promise<void>) => () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    const leader = await cluster.waitForLeader();
    const student = new Student(cluster);
    await student.run('put city Lisbon');
    await student.watch(200);
    const city = async (): Promise<string | null> => {
      await student.run('wait until converged');
      return (await cluster.get('city')).value;
    };
    await work({ cluster, student, leader, follower: (leader + 1) % 3, third: (leader + 2) % 3, city });
  });

/** Longer than the timeout of a request. */
const TIMEOUT_MS = 4_000;
const WRITE = 'set city Porto';

test(
  'an acknowledged write is committed, and stands out in the log',
  inClass(async ({ student }) => {
    await student.send(WRITE);
    await student.watch(400);
    await student.checkEntry(WRITE, 'Porto');
    assert.match(student.explained(student.user.press('L', 'enter')), /Committed as entry \d+ of term 1/);
    const rows = student.user.press('escape', '4', 'z', 'home').rows();
    const column = rows.find(row => /◆\d/.test(row))?.indexOf('◆') ?? -1;
    const terms = rows.filter(row => /n\d +[★●]/.test(row) && row.startsWith('┃')).map(row => row[column]);
    assert.equal(terms, ['1', '1', '1'], rows.join('\n'));
  }),
);

test(
  'L lists the typed writes also if the cluster cannot list the calls of other clients',
  inClass(async ({ student }) => {
    await student.send(WRITE);
    const { user } = student;
    user.press('L').learns({ kind: 'calls', calls: [], problem: 'only on one host' });
    assert.match(user.screen(), /done +set city Porto.*other clients: only on one host/s);
  }),
);

test(
  'a write to a minority leader is unknown, then replaced, and an open window follows it',
  inClass(async ({ student, leader, city }) => {
    const line = `n${leader}> ${WRITE}`;
    await student.run('filter * * PreVote', `isolate ${leader}`);
    void student.send(line);
    await student.watch(400);
    const waiting = student.explained(student.user.press('L', 'enter'));
    assert.match(waiting, new RegExp(`no answer yet[^]*in the log of n${leader}\\.`));
    student.user.press('escape');
    await student.watch(TIMEOUT_MS);
    assert.match(student.told(line, 'unknown'), 'on 2 of the 3 voters, and it is on 1');
    student.user.press('L', 'enter');
    await student.run('heal', `isolate ${leader}`);
    await student.watch(3_000);
    assert.match(
      student.explained(),
      new RegExp(`Replaced by entry \\d+ of term[^]*in the log of n${leader}`),
    );
    await student.run('heal');
    await student.watch(1_000);
    assert.match(student.explained(), 'No log has that entry any more');
    student.user.press('escape');
    student.told(line, 'replaced');
    assert.is(await city(), 'Lisbon');
  }),
);

test(
  'a write that its minority leader resends is committed in a later term, and is never called replaced',
  inClass(async ({ student, leader, city }) => {
    const line = `n${leader}> ${WRITE}`;
    await student.run(`isolate ${leader}`);
    void student.send(line);
    await student.watch(1_600);
    assert.equal(student.fateOf(line)?.outcome, { kind: 'unknown', doubt: 'resending' });
    await student.run('heal');
    await student.watch(1_000);
    await student.checkEntry(line, 'Porto');
    assert.match(
      student.explained(student.user.press('L', 'enter')),
      /At first, the write was entry \d+ of term 1/,
    );
    assert.is(await city(), 'Porto');
  }),
);

test(
  'a write whose leader is killed after a follower has stored it is committed, also across a restart and snapshots',
  inClass(async ({ student, leader, city }) => {
    await student.run(`filter * ${leader} AppendEntriesReply`);
    const answered = student.send(WRITE);
    await sleep(50);
    await student.run(`kill ${leader}`);
    await answered;
    assert.match(student.told(WRITE, 'unknown'), 'Still unknown');
    await student.run('heal', `revive ${leader}`, 'wait until converged', `via ${leader} put other 1`);
    await student.run('snapshot 0', 'snapshot 1', 'snapshot 2');
    await student.watch(600);
    assert.match(student.told(WRITE, 'committed'), /Committed as entry \d+ of term 1\./);
    assert.is(await city(), 'Porto');
  }),
);

test(
  'a write that only its killed leader has stored is replaced',
  inClass(async ({ student, leader, city }) => {
    await student.run(`filter ${leader} * AppendEntries`);
    void student.send(WRITE);
    await sleep(50);
    await student.run(`kill ${leader}`, 'heal');
    await student.watch(3_000);
    assert.match(student.told(WRITE, 'replaced'), `in the log of n${leader} (n${leader}: as last seen`);
    await student.run(`revive ${leader}`);
    assert.is(await city(), 'Lisbon');
  }),
);

test(
  'a write that full disks hold up is unknown for that reason, and is committed when they have room',
  inClass(async ({ student, follower, third, city }) => {
    await student.run(`disk ${follower} full`, `disk ${third} full`);
    void student.send(WRITE);
    await student.watch(TIMEOUT_MS);
    assert.match(student.told(WRITE, 'unknown'), /A full disk keeps n\d, n\d from storing it/);
    await student.run(`disk ${follower} ok`, `disk ${third} ok`);
    await student.watch(3_000);
    student.told(WRITE, 'committed');
    await student.checkEntry(WRITE, 'Porto');
    assert.is(await city(), 'Porto');
  }),
);

test(
  'the lost write of First steps is replaced',
  inClass(async ({ student, city }) => {
    await student.send('filter leader * AppendEntries');
    void student.send(WRITE);
    await student.watch(TIMEOUT_MS);
    student.told(WRITE, 'unknown');
    assert.equal(student.user.press('K').sent(), ['kill leader']);
    await student.run('kill leader');
    await student.watch(TIMEOUT_MS);
    assert.match(student.told(WRITE, 'replaced'), 'Replaced');
    assert.is(await city(), 'Lisbon');
  }),
);

test(
  'a write behind a filter is unknown, and is committed after heal',
  inClass(async ({ student, leader, city }) => {
    await student.run('filter leader * AppendEntries');
    void student.send(WRITE);
    await student.watch(TIMEOUT_MS);
    student.told(WRITE, 'unknown');
    assert.match(student.user.press('3', 'z').screen(), `unknown: in the log of n${leader}`);
    student.user.press('escape', 'escape');
    await student.run('heal');
    await student.watch(1_000);
    student.told(WRITE, 'committed');
    await student.checkEntry(WRITE, 'Porto');
    assert.is(await city(), 'Porto');
  }),
);

test(
  'a write whose entry is outdated stays unknown while a clogged link holds its resent copy',
  inClass(async ({ student, leader, city }) => {
    const line = `n${leader}> ${WRITE}`;
    await student.run(`isolate ${leader}`);
    void student.send(line);
    await student.run(`wait until leader is not ${leader}`, 'heal', `clog ${leader} *`);
    await student.watch(TIMEOUT_MS);
    assert.match(student.told(line, 'unknown'), 'clogged link');
    await student.run('heal');
    await student.watch(1_000);
    await student.checkEntry(line, 'Porto');
    assert.is(await city(), 'Porto');
  }),
);

test(
  'a write that reaches no leader stays unknown, and says that no log has it',
  inClass(async ({ student, follower, city }) => {
    const line = `n${follower}> ${WRITE}`;
    await student.run('filter * * Propose');
    void student.send(line);
    await student.watch(TIMEOUT_MS + 1_000);
    assert.match(student.told(line, 'unknown'), `n${follower} no longer sends it`);
    await student.run('heal');
    assert.is(await city(), 'Lisbon');
  }),
);

test(
  'an open call and a transaction get their fates too',
  inClass(async ({ student, city }) => {
    for (const line of ['as ann multi', `as ann ${WRITE}`]) await student.send(line);
    await student.run('filter leader * AppendEntries');
    void student.send('as ann exec');
    await student.send('as bob start set river Douro');
    await student.watch(TIMEOUT_MS);
    student.told('as bob start set river Douro', 'unknown');
    await student.run('heal');
    await student.watch(1_000);
    student.told('as bob start set river Douro', 'committed');
    await student.checkEntry('as ann exec', 'Porto');
    assert.is(await city(), 'Porto');
  }),
);

/** Each command has a key of its own, whose value is `old` at first. */
const COMMANDS = [
  { line: 'set k0 new', row: '✓ committed: OK', window: 'Its result is OK.', value: 'new' },
  { line: 'cas k1 old new', row: '✓ committed: OK', window: 'Its result is OK.', value: 'new' },
  { line: 'cas k2 other new', row: '- committed: (nil)', window: 'has changed nothing', value: 'old' },
  { line: 'incr k3', row: '✗ committed: (error)', window: 'The command has failed', value: 'old' },
  { line: 'append k4 er', row: '✓ committed: (integer) 5', window: 'is (integer) 5.', value: 'older' },
  { line: 'getset k5 new', row: '? committed: result unknown', window: 'result is unknown', value: 'new' },
] as const;

const DELAYS: Readonly<Record<string, (scene: Scene) => string>> = {
  'a filter': () => 'filter leader * AppendEntries',
  'a clogged link': ({ follower, leader }) => `clog ${follower} ${leader}`,
  'a paused node': ({ follower }) => `pause ${follower}`,
};

for (const [delay, faultOf] of Object.entries(DELAYS))
  for (const client of ['via N', 'as ann via N', 'as ann via N start']) {
    // A paused node refuses a client without a name, and an open call waits for its reply.
    if (delay === 'a paused node' && client !== 'as ann via N') continue;
    test(
      `behind ${delay}, "${client}" learns the result that the data confirms`,
      inClass(async scene => {
        const { cluster, student, follower } = scene;
        for (const [at, { line, row, window, value }] of COMMANDS.entries()) {
          const typed = `${client.replace('N', String(follower))} ${line}`;
          await student.run(`put k${at} old`, 'wait until converged', faultOf(scene));
          void student.send(typed);
          await student.watch(2 * TIMEOUT_MS);
          assert.is(student.fateOf(typed)?.outcome.kind, 'unknown', typed);
          await student.run('heal', 'resume all');
          await student.watch(2_000);
          await student.checkEntry(typed, `k${at}`);
          assert.is((await cluster.get(`k${at}`)).value, value);
          assert.match(student.user.press('3', 'z').screen(), `${line}  ${row}`);
          await student.calls();
          const { mode } = student.user.state;
          assert.ok(mode.kind === 'calls' && mode.calls?.length === 0, 'no write is listed twice');
          assert.match(student.explained(student.user.press('enter')), window);
          student.user.press('escape', 'escape');
        }
      }),
    );
  }

for (const isRecorded of [false, true])
  test(
    `each open call of one client gets its own fate, ${isRecorded ? 'with' : 'without'} a record of the calls`,
    inClass(async ({ student }) => {
      if (isRecorded) await student.run('debug calls');
      await student.run('filter leader * AppendEntries');
      for (const line of ['set a first', 'ping', 'set b second']) {
        await student.send(`as ann start ${line}`);
        await student.watch(200);
      }
      await student.watch(2 * TIMEOUT_MS);
      await student.run('heal');
      await student.watch(1_000);
      await student.checkEntry('as ann start set a first', 'first');
      await student.checkEntry('as ann start set b second', 'second');
      assert.is(student.fateOf('as ann start ping'), undefined);
    }),
  );

test(
  'an aborted transaction and a malformed write get no success and no invented reason',
  inClass(async ({ student, city }) => {
    await student.send('set onlykey');
    assert.not.match(student.explained(student.user.press('L', 'enter')), /leader|Committed/);
    for (const line of ['as ann watch city', 'as ann multi', `as ann ${WRITE}`, 'set city Faro'])
      await student.send(line);
    await student.run('filter leader * AppendEntries');
    await student.send('as ann exec');
    await student.run('heal');
    await student.watch(1_000);
    assert.match(student.told('as ann exec', 'committed'), 'Its result is (nil)');
    assert.is(await city(), 'Faro');
  }),
);

test(
  'the call of a Redis client names only the logs that have its entry, its result, and no guess',
  inClass(async ({ cluster, student, leader, follower, third }) => {
    const { nodes } = await cluster.status();
    const send = async (node: number, ...words: string[]): Promise<void> => {
      const { host = '', port = 0 } = nodes[node] ?? {};
      const client = await connect({ host, port, timeoutMs: HANG_MS });
      await client.execute(words);
      client.close();
    };
    await student.run('debug calls', `isolate ${leader}`);
    await Promise.all([0, 20, 40, 60].map(ms => sleep(ms).then(() => send(leader, 'SET', 'lost', '1'))));
    await send(follower, 'INCR', 'city');
    const popped = send(follower, 'BLPOP', 'jobs', '0');
    await student.watch(600);
    const text = await student.callWith('city');
    assert.match(text, /Committed as entry \d+ of term [2-9]\. The command has failed.*Stored by 2 nodes/s);
    assert.not.match(text, `n${leader}`);
    assert.not.match(await student.callWith('lost'), /Committed|because/);
    assert.not.match(await student.callWith('jobs'), 'majority');
    await Promise.all([send(third, 'RPUSH', 'jobs', 'paint'), popped]);
    await student.readDetails();
    assert.match(student.explained(), /It was executed\.\nThe client got the reply.*paint/s);
  }),
);

/** Shorter than a fault, so that many writes get no reply. */
const SHORT_TIMEOUT = withSettings([{ line: 1, key: 'rpc_timeout', value: '0.4' }], 'test', LOCAL_CONFIG);

test('under random faults, every certain fate agrees with the store, and never changes', () =>
  withVirtualCluster({ nodes: 5, config: SHORT_TIMEOUT }, async cluster => {
    await cluster.waitForLeader();
    const student = new Student(cluster);
    const faults = cluster.execute(
      'random kill,isolate,partition,one-way,delay,pause,drop every 1s for 20s overlap',
    );
    const certain = new Map<string, string>();
    const lines: string[] = [];
    const check = (): void => {
      for (const line of lines) {
        const kind = student.fateOf(line)?.outcome.kind ?? 'unknown';
        assert.is(kind, certain.get(line) ?? kind, line);
        if (kind !== 'unknown') certain.set(line, kind);
      }
    };
    for (let write = 0; write < 100; write++) {
      lines.push(`n${write % 5}> incr key${write}`);
      void student.send(lines[write] ?? '');
      await student.watch(200);
      check();
    }
    await faults;
    await student.watch(2 * TIMEOUT_MS);
    check();
    for (const [write, line] of lines.entries()) {
      const { value } = await cluster.get(`key${write}`);
      // Without a fate, the node has refused the write, or was killed at once.
      if (student.fateOf(line) !== undefined)
        assert.is(value, certain.get(line) === 'committed' ? '1' : null, line);
    }
    const unanswered = student.user.state.events.lines.filter(({ kind }) => kind === 'fate');
    assert.ok(unanswered.length > 0, 'some write was decided after its client had given up');
  }));

test.run();
