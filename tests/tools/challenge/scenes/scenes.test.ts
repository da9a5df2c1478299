/** Tests that the scenes of `challenge raft` find planted bugs and name their rules, and that they pass correct Rafts. They run in virtual time. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { sideBySide } from '../../../../tools/challenge/challenge/side-by-side.ts';
import { challengeResultOf, type SceneResult } from '../../../../tools/challenge/scenes/challenge-result.ts';
import { diagnose } from '../../../../tools/challenge/scenes/diagnosis/diagnose.ts';
import type { Play, Scene } from '../../../../tools/challenge/scenes/scene.ts';
import { SceneEnd } from '../../../../tools/challenge/scenes/scene-end.ts';
import { SCENES } from '../../../../tools/challenge/scenes/scenes.ts';
import { sceneLine, scenesText } from '../../../../tools/challenge/scenes/scenes-report.ts';
import { campaign } from '../../../../tools/challenge/scenes/steering/election.ts';
import { deliverAgain } from '../../../../tools/challenge/scenes/steering/late-messages.ts';
import { carries } from '../../../../tools/challenge/traffic/traffic.ts';
import { casesOf } from '../../../helpers/long-form.ts';
import { hasProgram } from '../../../helpers/serve.ts';
import {
  type Changes,
  CORRECT_RAFTS,
  type CorrectRaft,
  PLANTED_BUGS,
  plant,
  plantedBug,
  writeRaft,
} from './planted-bugs.ts';
import { playVirtually } from './virtual-host.ts';

const test = suite('scenes of Raft');
const run = hasProgram('python3') ? test : test.skip;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-planted-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const named = (...names: readonly string[]): readonly Scene[] =>
  SCENES.filter(({ name }) => names.includes(name));
const textOf = (results: readonly SceneResult[]): string =>
  [...results.map(sceneLine), scenesText({ program: 'raft', results, commandOf: name => name })].join('\n');
const playBug = (bug: string, ...scenes: readonly string[]) =>
  playVirtually(plant(plantedBug(bug), folder), named(...scenes));

for (const name of Object.keys(CORRECT_RAFTS) as CorrectRaft[]) {
  run(`the correct Raft "${name}" passes, and gets into every variation`, async () => {
    const results = await playVirtually(writeRaft(folder, name, name), casesOf(SCENES, 6));
    assert.is(challengeResultOf(results).outcome, 'PASS', textOf(results));
    assert.equal(
      results.flatMap(({ missedVariations }) => missedVariations),
      [],
    );
    const snapshots = results.filter(({ level }) => level === 'snapshot');
    assert.ok(
      snapshots.every(({ isApplicable }) => isApplicable === (name === 'snapshots')),
      textOf(results),
    );
  });
}

test('each scene has a planted bug', () => {
  assert.equal(
    SCENES.filter(({ name }) => !PLANTED_BUGS.some(([, scene]) => scene === name)),
    [],
  );
});

/** The diagnosis of a stall has rules of its own, so the short form always tries these bugs. */
const STALLING_BUGS = ['keeps its vote', 'is silent after its second win', 'never goes back'].map(plantedBug);

run('each planted bug fails its scene under its own rule, with the decisive messages', async () => {
  const wrong: string[] = [];
  const bugs = new Set([...casesOf(PLANTED_BUGS, 6), ...STALLING_BUGS]);
  await sideBySide([...bugs], 2, async ([bug, scene, rule]) => {
    const results = await playBug(bug, scene);
    const [finding] = challengeResultOf(results).findings;
    const count = finding?.messages.length ?? 0;
    if (finding?.cause !== rule || count < 2 || count > 3) wrong.push(`${bug}\n${textOf(results)}`);
  });
  assert.equal(wrong, []);
});

run('figure-8 and restart-between-votes find the other forms of their bugs, in a variation', async () => {
  const forms = [
    'commits old terms, and needs one more copy for them',
    'checks the term of its last entry instead of the committed one',
    'stores a vote only together with a new term',
    'does not store the vote for itself',
  ];
  await sideBySide(forms, 2, async bug => {
    const [, scene, rule] = plantedBug(bug);
    const results = await playBug(bug, scene);
    assert.is(challengeResultOf(results).findings[0]?.cause, rule, `${bug}\n${textOf(results)}`);
    assert.is.not(results[0]?.variation ?? null, null, bug);
  });
});

run('one mistake is one finding, whatever the failed scenes were written for', async () => {
  const scenes = ['conflicting-log', 'old-term-append', 'longer-older-log'];
  const results = await playBug('acknowledges by index', ...scenes);
  const { findings } = challengeResultOf(results);
  assert.equal(
    findings.map(({ cause, scenes: failed }) => [cause, failed.toSorted()]),
    [['commit-majority', scenes.toSorted()]],
  );
  assert.match(textOf(results), /The proof: n\d acknowledged key \d+ = \d+; later n\d read nothing\./);
  assert.not.match(textOf(results), /voter/);
});

run('a failure without faults ends the challenge, and shows what was written and read', async () => {
  const program = writeRaft(folder, 'negates', 'plain', [['"value": value}', '"value": -value}']]);
  const results = await playVirtually(program, SCENES);
  assert.equal(
    results.filter(({ isPlayed }) => isPlayed).map(({ name }) => name),
    ['no-faults'],
  );
  assert.match(textOf(results), /executes each command.*wrote 7319000\d\d, read -7319000\d\d/s);
});

async function causesOf(name: string, changes: Changes, ...scenes: readonly string[]): Promise<string> {
  const results = await playVirtually(writeRaft(folder, name, 'plain', changes), named(...scenes));
  const { outcome, findings } = challengeResultOf(results);
  return [outcome, ...findings.map(({ cause }) => cause)].join(' ');
}

run('if only large values break a program, the other scenes find its bugs with small ones', async () => {
  const [, scene, rule, changes] = plantedBug('skips the previous term');
  const rounds = plantedBug('rounds its values')[3];
  const exits = [
    [
      'self.values[key] = request["value"]',
      'self.values[key] = request["value"]; assert request["value"] < 2**15',
    ],
  ] as const;
  assert.is(
    await causesOf('rounds', [...rounds, ...changes], 'no-faults', scene),
    `FAIL large-values ${rule}`,
  );
  const results = await playVirtually(
    writeRaft(folder, 'exits', 'plain', exits),
    named('no-faults', 'figure-8'),
  );
  assert.is(statusesOf(results), 'failed,passed');
  assert.match(textOf(results), 'Only large values break the program');
});

const subclass = (text: string): Changes => [['def main():', `class Raft(Raft):${text}\n\ndef main():`]];

/** A follower asks all other nodes, and then answers with the first value of the key. */
const STALE_READS = subclass(`
    first = {}
    def receive(self, src, body):
        if body["type"] == "read" and self.role != "leader":
            for node in self.others:
                self.send(node, "peek", client=src, request=body)
        elif body["type"] == "peek":
            self.send(src, "peeked", client=body["client"], request=body["request"])
        elif body["type"] == "peeked":
            self.waiting.add((body["client"], src))
            if all((body["client"], node) in self.waiting for node in self.others):
                self.send(body["client"], "read_ok", in_reply_to=body["request"]["msg_id"], value=self.first.get(body["request"]["key"], 0))
        else:
            for entry in body.get("entries", []):
                if entry["request"] and entry["request"]["type"] == "write":
                    self.first[entry["request"]["key"]] = entry["request"]["value"]
            super().receive(src, body)`);

run('a stale read is blamed on the state machine only if it went through the log', async () => {
  assert.is(await causesOf('stale', STALE_READS, 'no-faults'), 'FAIL unknown');
  const forgets = [
    [
      'value = self.values[key]\n',
      'value = self.values[key]\n        if kind == "read":\n            return {"type": "error", "code": 20}\n',
    ],
  ] as const;
  const noForwarding = ['elif self.leader:', 'elif False:'] as const;
  assert.is(await causesOf('forgets', [...forgets, noForwarding], 'no-faults'), 'FAIL state-machine');
});

run('a right check of the log is not blamed if the follower appends a repeated entry again', async () => {
  const repeats = subclass(`
    def on_append(self, src, body):
        before = body["before"]
        fits = before < len(self.log) and self.log[before]["term"] == body["before_term"]
        if body["term"] == self.term and fits and before + 1 < len(self.log):
            self.save({"at": len(self.log), "entries": body["entries"]})
        super().on_append(src, body)`);
  const program = writeRaft(folder, 'repeats', 'plain', repeats);
  const recording = (await playVirtually(program, [repeatThenSkip]))[0]?.failure?.recording;
  assert.ok(recording);
  const { rule, alsoFits = [] } = diagnose(recording) ?? {};
  assert.equal([rule, alsoFits.includes('keep-entries')], [null, true]);
});

/** A follower gets one entry twice and misses the next. Its log is then long enough for the entry after that. */
const repeatThenSkip: Scene = {
  ...{ name: 'own', level: 'network', tests: 'keep-entries' },
  async play(director) {
    const { cluster } = director;
    const [leader, follower, ...others] = director.cast;
    const { value } = await director.commit(leader);
    await deliverAgain(
      director,
      director.sentSince(0, leader).filter(one => one.to === follower && carries(one, value)),
    );
    director.connect([leader, ...others]);
    await director.commit(leader);
    director.connect(cluster.nodes);
    await director.allow(3);
    throw cluster.fail({ ...cluster.now(), kind: 'state', node: follower, rule: null, text: 'harm' });
  },
};

const fixedLeader = (heartbeat: string): Changes => [
  ['ELECTION = (0.5, 1.0)', 'ELECTION = (9999, 9999)'],
  ['HEARTBEAT = 0.1', `HEARTBEAT = ${heartbeat}`],
  [
    '        self.load()\n        self.wait()\n',
    '        self.load()\n        self.wait()\n        if me == "n0":\n            self.votes, self.term = set(nodes), 1\n            self.count_votes()\n',
  ],
];

run('a program without elections fails, but neither a slow one nor any on a busy machine', async () => {
  const never: Changes = [['ELECTION = (0.5, 1.0)', 'ELECTION = (9999, 9999)']];
  for (const changes of [fixedLeader('9999'), fixedLeader('0.1'), never])
    assert.is(await causesOf('no elections', changes, 'no-faults', 'new-term'), 'FAIL start-election');
  const slow: Changes = [
    ['ELECTION = (0.5, 1.0)', 'ELECTION = (10, 20)'],
    ['HEARTBEAT = 0.1', 'HEARTBEAT = 3'],
  ];
  assert.is(await causesOf('slow', slow, 'no-faults', 'new-term'), 'PASS');
  const load = { longWaitMs: 900, stalledShare: 0.5 };
  for (const changes of [fixedLeader('9999'), fixedLeader('0.1'), never]) {
    const results = await playVirtually(writeRaft(folder, 'busy', 'plain', changes), named('new-term'), 1, {
      load,
    });
    assert.is(challengeResultOf(results).outcome, 'UNDECIDED', textOf(results));
  }
});

const ANSWERS = 'if name in self.waiting:';
const statusesOf = (results: readonly SceneResult[]): string => results.map(({ status }) => status).join();

run('a Raft that gets stuck without faults fails, and the report says how far the request got', async () => {
  const stuck = {
    cas: /How far the cas of key \d+ got:.*sent: to n.*accepted: by n.*committed: .* has risen from \d+ to \d+/s,
    read: /How far the read of key \d+ got:\n +received: by n\d/,
    write: /How far the write of key \d+ got:.*sent: to n.*accepted: by n/s,
  };
  for (const [type, progress] of Object.entries(stuck)) {
    const program = writeRaft(folder, 'stuck', 'plain', [
      [ANSWERS, `if name in self.waiting and request["type"] != "${type}":`],
    ]);
    const results = await playVirtually(program, named('no-faults', 'new-term'));
    assert.is(statusesOf(results), `failed,${type === 'cas' ? 'passed' : 'not reached'}`, textOf(results));
    assert.match(textOf(results), progress);
  }
});

run(
  'a lost request fails nobody if a later attempt passes, if the machine was busy, or if no messages flow',
  async () => {
    const count = join(folder, 'attempts');
    const counts = `if request["type"] == "cas" and name in self.waiting and open("${count}", "a").write("x") and os.path.getsize("${count}") <= 4:`;
    const flaky = writeRaft(folder, 'flaky', 'plain', [
      [ANSWERS, `${counts}\n                continue\n            ${ANSWERS}`],
    ]);
    assert.is(statusesOf(await playVirtually(flaky, named('no-faults'))), 'passed');
    assert.ok(readFileSync(count, 'utf8').length > 4);

    const stuck = writeRaft(folder, 'stuck', 'plain', [
      [ANSWERS, 'if name in self.waiting and request["type"] != "cas":'],
    ]);
    const [busy] = await playVirtually(stuck, named('no-faults'), 1, {
      load: { longWaitMs: 900, stalledShare: 0.5 },
    });
    assert.equal([busy?.status, busy?.reason?.endsWith('this machine was busy')], ['not reached', true]);

    const slow = writeRaft(folder, 'slow', 'plain', [['ELECTION = (0.5, 1.0)', 'ELECTION = (99, 99)']]);
    assert.is(statusesOf(await playVirtually(slow, named('no-faults'))), 'not reached');
  },
);

run('a mistake in cas hides no other scene, and has its cause also if a node started late', async () => {
  const changes = ['compares before the log', 'votes twice'].flatMap(bug => plantedBug(bug)[3]);
  const program = writeRaft(folder, 'two mistakes', 'plain', changes);
  const results = await playVirtually(program, named('no-faults', plantedBug('votes twice')[1]));
  assert.equal(
    challengeResultOf(results).findings.map(({ cause }) => cause),
    ['state-machine', 'one-vote'],
  );
  const recording = results[0]?.failure?.recording;
  assert.ok(recording);
  recording.messages[0]?.deliveries.pop();
  assert.is(diagnose(recording)?.rule, 'state-machine');
});

run('a forbidden step fails a scene even if no client was harmed', async () => {
  const [finding] = challengeResultOf(await playBug('commits with half', 'even-split')).findings;
  assert.match(finding?.proof ?? '', /^n\d acknowledged key \d+ = \d+ when only 2 of 4 nodes had it/);
});

/** Compresses the whole message, or only its entries. */
const hidden = (field: string): readonly (readonly [string, string])[] => [
  ['import time\n', 'import time, zlib\n'],
  [
    '    def send(self, dest, kind, **fields):\n',
    `    def send(self, dest, kind, **fields):\n        if dest[0] == "n":\n            fields["blob"] = list(zlib.compress(json.dumps({name: fields.pop(name) for name in list(fields) if ${field}}).encode()[::-1]))\n`,
  ],
  [
    '        kind = body["type"]\n',
    '        kind = body["type"]\n        body.update(json.loads(zlib.decompress(bytes(body["blob"]))[::-1]) if "blob" in body else {})\n',
  ],
];

run('a scene that cannot see the values says so, and does not pass', async () => {
  const program = writeRaft(folder, 'hidden values', 'plain', hidden('name == "entries"'));
  const results = await playVirtually(program, named('shorter-log', 'figure-8'));
  assert.equal(
    results.map(({ status }) => status),
    ['passed', 'not reached'],
  );
  assert.match(results[1]?.reason ?? '', /^the messages do not show the written values/);
});

run(
  'if the messages show no fields, a rule is named only where their order alone proves the step',
  async () => {
    const causeOf = async (bug: string): Promise<string | undefined> => {
      const [, scene, , changes] = plantedBug(bug);
      const program = writeRaft(folder, 'hidden fields', 'plain', [...changes, ...hidden('True')]);
      return challengeResultOf(await playVirtually(program, named(scene))).findings[0]?.cause;
    };
    assert.is(await causeOf('commits alone'), 'commit-majority');
    for (const bug of [
      'compares only terms',
      'truncates always',
      'skips the previous term',
      'accepts an old leader',
      'forgets its log',
    ])
      assert.is(await causeOf(bug), 'unknown', bug);
  },
);

run('the rule is named even if the program has a name of its own for the term', async () => {
  for (const bug of ['votes twice', 'skips the previous term', 'accepts an old leader']) {
    const [, scene, rule, changes] = plantedBug(bug);
    const program = writeRaft(folder, 'own names', 'plain', changes);
    writeFileSync(program, readFileSync(program, 'utf8').replaceAll(/(?<=")term(?=")|\bterm(?==)/g, 'reign'));
    assert.is(challengeResultOf(await playVirtually(program, named(scene))).findings[0]?.cause, rule, bug);
  }
});

/** Plays one scene on raft.py with a subclass. */
async function playOn(code: string, play: Play): Promise<readonly SceneResult[]> {
  const program = writeRaft(folder, 'subclass', 'plain', [['def main():', `${code}\n\ndef main():`]]);
  return playVirtually(program, [{ name: 'own', level: 'network', tests: 'step-down', play }]);
}

const SLOW_WRITES = `
class Raft(Raft):
    unread, free = [], 0
    def receive(self, src, body):
        self.unread.append((src, body))
    def tick(self):
        while self.unread and self.free <= time.monotonic():
            src, body = self.unread.pop(0)
            if body["type"] == "write":
                self.free = max(self.free, time.monotonic() - HEARTBEAT) + 0.025
            super().receive(src, body)
        super().tick()
`;

run('a leader that has not yet read the refusals is neither accused nor taken for a winner', async () => {
  const results = await playOn(SLOW_WRITES, async director => {
    const [old, ...others] = director.cast;
    director.connect(others);
    const leader = await director.leaderAmong(others);
    await director.propose(old, 200);
    const voters = others.filter(node => node !== leader);
    assert.not(await campaign(director, old, voters));
  });
  assert.is(results[0]?.status, 'passed', textOf(results));
});

const SENDS_ALL = `
MOST_ENTRIES = 10000
class Raft(Raft):
    def append(self, request):
        super().append(request)
        self.next = {node: self.match[node] + 1 for node in self.others}
        self.replicate()
`;

run('a leader that sends its whole log after each write gets a shorter backlog', async () => {
  const [result] = await playOn(SENDS_ALL, async director => {
    director.connect();
    await director.fillLog(director.cast[0]);
    throw new SceneEnd('passed', 'filled');
  });
  assert.match(result?.story.at(-1)?.text ?? '', /receives [12]\d\d more writes/);
});

run(
  'a late message tests nothing after its receiver has timed out, so the scene is not reached',
  async () => {
    const [result] = await playOn('', async director => {
      const [leader, follower] = director.cast;
      const old = director.sentSince(0, leader).filter(({ to }) => to === follower);
      director.connect();
      await director.cluster.until(() => false, 2_000);
      await deliverAgain(director, old.slice(-1));
    });
    assert.is(result?.status, 'not reached');
    assert.match(result?.reason ?? '', /^n\d was in a newer term before the old message arrived/);
  },
);

run('a node that exits fails the scene, but names no rule', async () => {
  const program = writeRaft(folder, 'exits', 'plain', [['if value != request["from"]:', 'if 1 / 0:']]);
  assert.match(
    textOf(await playVirtually(program, named('no-faults'))),
    /no-faults failed\. A node exited\..*n\d exited: ZeroDivisionError/s,
  );
});

run('a scene is left out if the scene that it builds on has failed', async () => {
  const results = await playBug('executes twice', 'forwarded-twice', 'forwarded-after-restart');
  assert.equal(
    results.map(({ status, isApplicable }) => [status, isApplicable]),
    [
      ['failed', true],
      ['not reached', false],
    ],
  );
});

run('only the open scenes are repeated, and not those that can never be seen', async () => {
  const played: string[] = [];
  const scene = (name: string, misses: number, code: SceneEnd['code']): Scene => ({
    ...{ name, level: 'network', tests: 'one-vote' },
    async play() {
      played.push(name);
      if (played.filter(one => one === name).length <= misses) throw new SceneEnd(code, 'missed');
    },
  });
  const scenes = [scene('a', 3, 'not-reached'), scene('b', 0, 'not-reached'), scene('c', 9, 'not-visible')];
  const results = await playVirtually(writeRaft(folder, 'plain', 'plain'), scenes);
  assert.is(played.toSorted().join(''), 'aaaabc');
  assert.is(results.map(({ status }) => status).join(), 'passed,passed,not reached');
});

run('an interruption keeps the reason of the earlier attempts', async () => {
  for (const misses of [1, 3]) {
    const interruption = new AbortController();
    let attempts = 0;
    const play: Play = async director => {
      if (++attempts <= misses) throw new SceneEnd('not-reached', 'missed');
      interruption.abort();
      await director.allow(1);
    };
    const scene: Scene = { name: 'a', level: 'network', tests: 'one-vote', play };
    const [result] = await playVirtually(writeRaft(folder, 'plain', 'plain'), [scene], 1, interruption);
    assert.is(result?.reason, 'missed');
  }
});

run('a scene knows only what the scenes that it needs have found out', async () => {
  const known: Record<string, number | null> = {};
  const scene = (name: string, writes: number, needs: readonly string[]): Scene => ({
    ...{ name, level: 'network', tests: 'one-vote', needs },
    async play({ knowledge }) {
      known[name] = knowledge.writesForSnapshot;
      knowledge.writesForSnapshot = writes;
    },
  });
  const scenes = [scene('a', 60, []), scene('b', 250, ['a']), scene('c', 250, ['a']), scene('d', 0, [])];
  await playVirtually(writeRaft(folder, 'plain', 'plain'), scenes);
  assert.equal(known, { a: null, b: 60, c: 60, d: null });
});

run('a seed repeats a scene exactly', async () => {
  const program = writeRaft(folder, 'plain', 'plain');
  const storyOf = async (seed: number) =>
    (await playVirtually(program, named('longer-older-log'), seed))[0]?.story;
  assert.equal(await storyOf(7), await storyOf(7));
  assert.not.equal(await storyOf(7), await storyOf(8));
});

test.run();
