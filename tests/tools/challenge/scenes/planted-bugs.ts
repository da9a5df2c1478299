/** Classic mistakes as changes of a correct Raft, each with the scene that must find it and the rule that it breaks. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { RuleId } from '../../../../tools/challenge/scenes/diagnosis/rules.ts';
import { COMMITS_OLD_TERMS, RAFT_MUTANTS, type RaftMutant } from '../raft-mutants.ts';

export type Changes = RaftMutant['changes'];

const changesOf = (name: string): Changes => RAFT_MUTANTS.find(mutant => mutant.name === name)?.changes ?? [];

const fileOf = (path: string): string => resolve(import.meta.dirname, '../../../..', path);
export const RAFT_PY = fileOf('examples/nodes/raft.py');

/** Section 6 of the paper: a node refuses vote requests while it believes in a leader. */
const STICKY = `
class Raft(Raft):
    heard = 0
    def receive(self, src, body):
        if body["type"] == "append" and body["term"] >= self.term:
            self.heard = time.monotonic()
        if body["type"] == "request_vote" and (self.role == "leader" or time.monotonic() < self.heard + ELECTION[0]):
            return self.send(src, "voted", term=self.term, granted=False)
        super().receive(src, body)
`;

/** Returns raft.py without its role lines, and with a subclass. */
const raftPy = (addition = ''): string =>
  readFileSync(RAFT_PY, 'utf8')
    .replace('            raft.tell()\n', '')
    .replace('def main():', () => `${addition}\n\ndef main():`);

/** The source code of each correct Raft. */
export const CORRECT_RAFTS = {
  plain: () => raftPy(),
  sticky: () => raftPy(STICKY),
  snapshots: () => raftPy(readFileSync(fileOf('tests/tools/challenge/scenes/snapshot-raft.py'), 'utf8')),
  'pre-vote': () => readFileSync(fileOf('tests/tools/challenge/scenes/pre-vote-raft.py'), 'utf8'),
} as const;
export type CorrectRaft = keyof typeof CORRECT_RAFTS;

const COMPARISON = '(body["last_term"], body["last"]) >= (self.log[last]["term"], last)';
/** Without this, some mistakes end in an IndexError, which any test would notice. */
const NO_CRASH: Changes = [
  ['while self.applied < self.commit:', 'while self.applied < min(self.commit, len(self.log) - 1):'],
];
const NO_NO_OP: Changes = [['            self.append(None)', '            self.deadline = 0']];
const WITHIN_LOG: Changes = [
  ['before = self.next[node] - 1', 'before = min(self.next[node], len(self.log)) - 1'],
];
const NO_PREVIOUS_TERM: Changes = [[' or self.log[before]["term"] != body["before_term"]', '']];
const ONLY_TERMS: Changes = [[COMPARISON, 'body["last_term"] >= self.log[last]["term"]'], ...NO_CRASH];
const VOTES_TWICE = changesOf('votes twice in a term');

const afterLoad = (code: string): Changes => [
  ['        self.load()\n', `        self.load()\n        ${code}\n`],
];

/** The default of `base` is `plain`. */
export type PlantedBug = readonly [
  bug: string,
  scene: string,
  rule: RuleId,
  changes: Changes,
  base?: CorrectRaft,
];

const ELECTION_BUGS: readonly PlantedBug[] = [
  ['votes twice', 'two-candidates', 'one-vote', VOTES_TWICE],
  ['votes twice despite a sticky leader', 'two-candidates', 'one-vote', VOTES_TWICE, 'sticky'],
  [
    'votes twice with pre-vote',
    'two-candidates',
    'one-vote',
    [[' and choice in (None, src)', '']],
    'pre-vote',
  ],
  [
    'does not vote for itself',
    'two-candidates',
    'one-vote',
    [['self.term + 1, "vote": self.me}', 'self.term + 1, "vote": None}']],
  ],
  [
    'clears its vote at a heartbeat',
    'two-candidates',
    'one-vote',
    [
      [
        'self.role, self.leader = "follower", src',
        'self.role, self.leader, self.vote = "follower", src, None',
      ],
    ],
  ],
  [
    'keeps its vote',
    'new-term',
    'vote-again',
    [['{"term": term, "vote": None}', '{"term": term, "vote": self.vote}']],
  ],
  [
    'counts old votes',
    'late-votes',
    'majority-of-votes',
    [['"candidate" and body["term"] == self.term', '"candidate"'], ...NO_CRASH],
  ],
  [
    'adds up the votes of several terms',
    'late-votes',
    'majority-of-votes',
    [['"candidate", None, {self.me}', '"candidate", None, self.votes | {self.me}'], ...NO_CRASH],
  ],
  [
    'counts a vote twice',
    'duplicate-votes',
    'majority-of-votes',
    [['self.votes.add(src)', 'self.votes.add(random.random())'], ...NO_CRASH],
  ],
  [
    'is elected by half',
    'even-split',
    'majority-of-votes',
    [['len(self.votes) >= self.majority', '2 * len(self.votes) > len(self.others)']],
  ],
  [
    'compares only lengths',
    'longer-older-log',
    'up-to-date',
    [[COMPARISON, 'body["last"] >= last'], ...NO_CRASH],
  ],
  ['compares only terms', 'shorter-log', 'up-to-date', ONLY_TERMS],
  [
    'accepts an old leader',
    'old-term-append',
    'reject-old-term',
    [['if body["term"] < self.term:', 'if False:'], ...NO_CRASH],
  ],
  [
    'ignores the term of a reply',
    'old-term-append',
    'step-down',
    [
      [
        '            if body["term"] > self.term:',
        '            if body["term"] > self.term and kind != "appended":',
      ],
    ],
  ],
  [
    'is silent after its second win',
    'figure-8',
    'heartbeats',
    [
      [
        '            self.append(None)',
        '            self.wins = getattr(self, "wins", 0) + 1\n            self.append(None)',
      ],
      [
        '    def replicate(self):\n',
        '    def replicate(self):\n        if self.wins > 1:\n            return self.wait()\n',
      ],
    ],
  ],
];

const LOG_BUGS: readonly PlantedBug[] = [
  [
    'commits alone',
    'deposed-leader-writes',
    'commit-majority',
    changesOf('commits before a majority has the entry'),
  ],
  [
    'commits with half',
    'even-split',
    'commit-majority',
    [['reverse=True)[self.majority - 1]', 'reverse=True)[len(self.others) // 2]']],
  ],
  [
    'acknowledges by index',
    'longer-older-log',
    'commit-majority',
    [
      [
        '            self.append({"client": client, **body})',
        '            self.append({"client": client, **body})\n            self.at[len(self.log) - 1] = (client, body)',
      ],
      [
        '        self.outbox = []\n        self.told',
        '        self.outbox, self.at = [], {}\n        self.told',
      ],
      [
        '            request = self.log[self.applied]["request"]\n',
        '            request = self.log[self.applied]["request"]\n            client, asked = self.at.pop(self.applied, (None, {}))\n            if asked.get("type") == "write":\n                self.send(client, "write_ok", in_reply_to=asked["msg_id"])\n',
      ],
    ],
  ],
  [
    'counts old acknowledgements',
    'late-acks',
    'commit-majority',
    [['self.role != "leader" or body["term"] != self.term', 'self.role != "leader"'], ...WITHIN_LOG],
  ],
  [
    'keeps its match indexes',
    'late-acks',
    'commit-majority',
    [['{node: 0 for node in self.others}', '{node: self.match.get(node, 0) for node in self.others}']],
  ],
  [
    'takes a reply for its whole log',
    'late-acks',
    'commit-majority',
    [['self.match[src] = max(self.match[src], body["last"])', 'self.match[src] = len(self.log) - 1']],
  ],
  [
    'confirms its whole log',
    'conflicting-log',
    'confirm-matching',
    [['ok=True, last=last', 'ok=True, last=len(self.log) - 1'], ...WITHIN_LOG, ...NO_NO_OP],
  ],
  ['commits old terms', 'figure-8', 'commit-own-term', COMMITS_OLD_TERMS],
  [
    'commits old terms, and needs one more copy for them',
    'figure-8',
    'commit-own-term',
    [
      [
        '            self.commit = everywhere\n',
        '            self.commit = everywhere\n        self.commit = max(self.commit, sorted(self.match.values())[-min(self.majority, len(self.match))])\n',
      ],
      ...NO_NO_OP,
      ...NO_CRASH,
    ],
  ],
  [
    'checks the term of its last entry instead of the committed one',
    'figure-8',
    'commit-own-term',
    [
      ['self.log[everywhere]["term"] == self.term', 'self.log[-1]["term"] == self.term'],
      ...NO_NO_OP,
      ...NO_CRASH,
    ],
  ],
  [
    'commits old terms despite a no-op',
    'figure-8',
    'commit-own-term',
    [[' and self.log[everywhere]["term"] == self.term', ''], ...NO_CRASH],
  ],
  [
    'commits old terms with pre-vote',
    'figure-8',
    'commit-own-term',
    [
      ['if journal[index][0] == epoch and is_quorum', 'if is_quorum'],
      ['while done < safe:', 'while done < min(safe, len(journal) - 1):'],
      ['if journal[safe][0] == epoch', 'if journal[min(safe, len(journal) - 1)][0] == epoch'],
    ],
    'pre-vote',
  ],
  [
    'truncates always',
    'late-append',
    'keep-entries',
    [...changesOf('cuts its log at every message'), ...NO_CRASH],
  ],
  [
    'truncates, and sends no heartbeats while a follower is behind',
    'late-append',
    'keep-entries',
    [
      ...changesOf('cuts its log at every message'),
      ...NO_CRASH,
      [
        '        for node in self.others:\n            self.send_entries(node)',
        '        for node in [one for one in self.others if self.match[one] < len(self.log) - 1] or self.others:\n            self.send_entries(node)',
      ],
    ],
  ],
  [
    'truncates uncommitted entries',
    'late-append',
    'keep-entries',
    [['if at >= len(self.log) or self.log[at]["term"] != entry["term"]:', 'if at > self.commit:']],
  ],
  ['skips the previous term', 'conflicting-log', 'check-previous', NO_PREVIOUS_TERM],
  [
    'skips the previous term, and answers clients first',
    'conflicting-log',
    'check-previous',
    [...NO_PREVIOUS_TERM, ['min(body["commit"], last))', 'min(body["commit"], last))\n        self.apply()']],
  ],
  [
    'skips the check for heartbeats',
    'conflicting-log',
    'check-previous',
    [
      [
        ' or self.log[before]["term"] != body["before_term"]',
        ' or (entries and self.log[before]["term"] != body["before_term"])',
      ],
      ...NO_NO_OP,
    ],
  ],
  [
    'keeps conflicting entries',
    'conflicting-log',
    'replace-conflicts',
    [[' or self.log[at]["term"] != entry["term"]:', ':']],
  ],
  [
    'commits beyond the matched entries',
    'conflicting-log',
    'apply-committed',
    [
      ['min(body["commit"], last))', 'min(body["commit"], len(self.log) - 1))'],
      // After a refusal, the leader first asks without entries, as many programs do.
      ['body["last"]) + 1', 'body["last"]) + 1\n            self.asks = src'],
      [
        '        self.next[node] += len(entries)',
        '        if getattr(self, "asks", None) == node:\n            entries, self.asks = [], None\n        self.next[node] += len(entries)',
      ],
    ],
  ],
  [
    'never goes back',
    'far-behind',
    'repair-log',
    [['self.next[src] = max(self.match[src], body["last"]) + 1', 'pass']],
  ],
];

const CLIENT_BUGS: readonly PlantedBug[] = [
  [
    'reads without the log',
    'deposed-leader-reads',
    'confirm-reads',
    changesOf('answers reads without the log'),
  ],
  [
    'reads before its no-op',
    'new-leader-reads',
    'read-after-commit',
    [['if journal[safe][0] == epoch and is_quorum', 'if is_quorum']],
    'pre-vote',
  ],
  [
    'rounds its values',
    'no-faults',
    'large-values',
    [['"value": value}', '"value": int(float("%g" % value))}']],
  ],
  [
    'compares before the log',
    'no-faults',
    'state-machine',
    [
      [
        '            self.append({"client": client, **body})',
        '            is_write = body["type"] == "cas" and self.values.get(json.dumps(body["key"])) == body["from"]\n' +
          '            self.append({"client": client, **body, **({"force": True} if is_write else {})})',
      ],
      ['if value != request["from"]:', 'if "force" not in request:'],
    ],
  ],
  [
    'refuses what is in its log',
    'figure-8',
    'refuse-safely',
    [
      [
        '        if self.role == "leader":\n            self.wait()\n',
        '        if self.role == "leader":\n            self.wait()\n        while self.waiting:\n            client, msg_id = self.waiting.pop()\n            self.send(client, "error", in_reply_to=msg_id, code=11)\n',
      ],
    ],
  ],
  [
    'executes twice',
    'forwarded-twice',
    'execute-once',
    changesOf('carries out a request twice that comes twice'),
  ],
  [
    'forgets its requests in a new term',
    'forwarded-twice',
    'execute-once',
    [['            self.append(None)', '            self.done = set()\n            self.append(None)']],
  ],
  [
    'remembers only its own requests',
    'forwarded-after-restart',
    'execute-once',
    [
      ['            if name in self.done:\n                continue\n            self.done.add(name)\n', ''],
      [
        '            self.waiting.add((client, body["msg_id"]))\n',
        '            if (client, body["msg_id"]) in self.done:\n                return\n            self.done.add((client, body["msg_id"]))\n            self.waiting.add((client, body["msg_id"]))\n',
      ],
    ],
  ],
];

/** Makes a mistake only in a process that has found a log on its disk. */
const onlyAfterRestart = (from: string, to: string): Changes => [
  ...afterLoad('self.is_restarted = self.term > 0'),
  [from, `(${to} if self.is_restarted else ${from})`],
  ...NO_CRASH,
];

const RESTART_BUGS: readonly PlantedBug[] = [
  ['forgets its log', 'restart-after-ack', 'store-log', changesOf('forgets its log at a restart')],
  ['stores nothing', 'restart-after-ack', 'store-state', [['open(FILE, "a")', 'open(os.devnull, "a")']]],
  [
    'forgets its term',
    'restart-in-new-term',
    'store-vote',
    [...changesOf('forgets its term at a restart'), ...NO_CRASH],
  ],
  ['forgets its vote', 'restart-between-votes', 'store-vote', afterLoad('self.vote = None')],
  [
    'stores a vote only together with a new term',
    'restart-between-votes',
    'store-vote',
    [
      [
        '            if body["term"] > self.term:\n',
        '            self.is_new_term = body["term"] > self.term\n            if self.is_new_term:\n',
      ],
      [
        'self.save({"term": self.term, "vote": src})',
        '(self.save if self.is_new_term else self.restore)({"term": self.term, "vote": src})',
      ],
    ],
  ],
  [
    'does not store the vote for itself',
    'restart-between-votes',
    'store-vote',
    [...afterLoad('self.vote = None if self.vote == self.me else self.vote'), ...NO_NO_OP],
  ],
  [
    'does not apply its log again',
    'restart-after-many',
    'restore-state',
    afterLoad('self.commit = self.applied = len(self.log) - 1'),
  ],
  [
    'applies its whole log at a restart',
    'restart-conflicting-log',
    'apply-committed',
    [...afterLoad('self.commit = len(self.log) - 1'), ...NO_CRASH],
  ],
  [
    'compares only terms after a restart',
    'restart-shorter-log',
    'up-to-date',
    onlyAfterRestart(COMPARISON, 'body["last_term"] >= self.log[last]["term"]'),
  ],
  [
    'truncates after a restart',
    'restart-late-append',
    'keep-entries',
    onlyAfterRestart('self.log[at]["term"] != entry["term"]', 'True'),
  ],
  [
    'skips the previous term after a restart',
    'restart-conflicting-log',
    'check-previous',
    onlyAfterRestart('self.log[before]["term"] != body["before_term"]', 'False'),
  ],
];

const inSnapshotRaft = (bug: string, scene: string, rule: RuleId, changes: Changes): PlantedBug => [
  bug,
  scene,
  rule,
  changes,
  'snapshots',
];
const INSTALL = 'self.save(body["image"])';

const SNAPSHOT_BUGS: readonly PlantedBug[] = [
  inSnapshotRaft('installs no data', 'snapshot-catch-up', 'install-snapshot', [
    [INSTALL, 'self.save({**body["image"], "state": self.values})'],
  ]),
  inSnapshotRaft('keeps its old values', 'snapshot-catch-up', 'install-snapshot', [
    [INSTALL, 'self.save({**body["image"], "state": {**body["image"]["state"], **self.values}})'],
  ]),
  inSnapshotRaft('installs a snapshot that is older than its own', 'late-snapshot', 'late-snapshot', [
    [
      'if body["image"]["index"] > self.commit:',
      'if not self.log.base <= body["image"]["index"] <= self.commit:',
    ],
  ]),
  inSnapshotRaft('installs an old snapshot', 'late-snapshot', 'late-snapshot', [
    ['if body["image"]["index"] > self.commit:', 'if True:'],
    [INSTALL, 'self.save({**body["image"], "all": True})'],
    ['if matches else []', 'if matches and "all" not in record else []'],
    ['image=self.snapshot', 'image={**self.snapshot, "all": True}'],
  ]),
  inSnapshotRaft('has no last term after a snapshot', 'vote-after-snapshot', 'up-to-date', [
    [
      COMPARISON,
      '(body["last_term"], body["last"]) >= (self.log[last]["term"] if last > self.log.base else 0, last)',
    ],
  ]),
  inSnapshotRaft('has no last term after its own snapshot', 'vote-after-snapshot', 'up-to-date', [
    [
      COMPARISON,
      '(body["last_term"], body["last"]) >= (0 if last == getattr(self, "own", -1) else self.log[last]["term"], last)',
    ],
    ['            index = self.applied\n', '            index = self.own = self.applied\n'],
  ]),
  inSnapshotRaft(
    'does not load its snapshot',
    'restart-after-snapshot',
    'restore-state',
    afterLoad('self.values = {}'),
  ),
  inSnapshotRaft(
    'does not load its requests',
    'forwarded-after-snapshot',
    'execute-once',
    afterLoad('self.done = set()'),
  ),
];

export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...ELECTION_BUGS,
  ...LOG_BUGS,
  ...CLIENT_BUGS,
  ...RESTART_BUGS,
  ...SNAPSHOT_BUGS,
];

export function plantedBug(name: string): PlantedBug {
  const found = PLANTED_BUGS.find(([bug]) => bug === name);
  if (found === undefined) throw new Error(`no planted bug: ${name}`);
  return found;
}

/** Writes a program with changes. @returns its path */
export function writeRaft(folder: string, name: string, base: CorrectRaft, changes: Changes = []): string {
  let text = CORRECT_RAFTS[base]();
  for (const [from, to] of changes) {
    if (text.split(from).length !== 2)
      throw new Error(`${name}: the Raft "${base}" must contain once: ${from}`);
    text = text.replace(from, () => to);
  }
  const file = join(folder, `${name.replaceAll(' ', '-')}.py`);
  writeFileSync(file, text, { mode: 0o755 });
  return file;
}

export function plant([bug, , , changes, base = 'plain']: PlantedBug, folder: string): string {
  if (changes.length === 0) throw new Error(`${bug}: no change`);
  return writeRaft(folder, bug, base, changes);
}
