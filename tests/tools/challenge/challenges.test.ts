/**
 * Tests each of the Gossip Glomers challenges with a correct program from `examples/`, and with a typical mistake in it. The load is
 * shorter than published; everything else is the same.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CHALLENGES } from '../../../tools/challenge/challenge/challenges.ts';
import { checkProgram } from '../../../tools/challenge/challenge/check-program.ts';
import { type NodeTestResult, verdictOf } from '../../../tools/challenge/challenge/node-test.ts';
import { faultText } from '../../../tools/challenge/checkers/check-result.ts';
import { maelstromTest } from '../../../tools/challenge/commands/maelstrom-options.ts';
import { challengeOf, publishedFlags } from '../../../tools/challenge/commands/published.ts';
import { isLong } from '../../helpers/long-form.ts';

const test = suite('challenges');
const EXAMPLES = resolve(import.meta.dirname, '../../../examples');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-challenges-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));
const run = spawnSync('python3', ['--version']).status === 0 ? test : test.skip;

interface ProtocolError {
  readonly name: string;
  /** Replacements in the program. Each pair contains a text that occurs exactly once, and its replacement. */
  readonly changes: readonly (readonly [string, string])[];
  /** Expected text of the verdict. */
  readonly says: RegExp;
}

interface Case {
  readonly right: string;
  readonly wrong: ProtocolError & { readonly of?: string };
}

const BROADCAST = 'challenges/broadcast.py';
const LOG = 'challenges/log.py';
const TRANSACTIONS = 'challenges/transactions.py';
const OWN_LOGS: ProtocolError = {
  name: 'every node has logs of its own',
  changes: [['return names[int(key) % len(names)]', 'return me']],
  says: /inconsistent-offsets/,
};
const ANSWER = 'send(src, type="txn_ok", in_reply_to=back, txn=done)';

const CASES: Readonly<Record<string, Case>> = {
  1: {
    right: 'nodes/node.py',
    wrong: {
      name: 'answers in small letters',
      changes: [['"echo": body["echo"]}', '"echo": body["echo"].lower()}']],
      says: /changed/,
    },
  },
  2: {
    right: 'nodes/node.py',
    wrong: {
      name: 'asks another node for each id',
      changes: [
        [
          '        ids += 1  #',
          '        if not src.startswith("n") and me != "n0":\n' +
            '            send("n0", {"type": "generate", "client": src, "msg_id": body["msg_id"]})\n            return None\n' +
            '        ids += 1  #',
        ],
        [
          '        return {"type": "generate_ok", "id"',
          '        if "client" in body:\n' +
            '            send(src, {"type": "given", "client": body["client"], "id": ids, "in_reply_to": body["msg_id"]})\n' +
            '            return None\n        return {"type": "generate_ok", "id"',
        ],
        [
          '    if kind == "gossip_ok":',
          '    if kind == "given":\n' +
            '        send(body["client"], {"type": "generate_ok", "id": body["id"], "in_reply_to": body["in_reply_to"]})\n' +
            '        return None\n    if kind == "gossip_ok":',
        ],
      ],
      says: /not-available/,
    },
  },
  '3a': {
    right: BROADCAST,
    wrong: {
      name: 'tells only the newest messages',
      changes: [['messages=known)', 'messages=known[-3:])']],
      says: /lost/,
    },
  },
  '3b': {
    right: BROADCAST,
    wrong: {
      name: 'keeps what it hears to itself',
      changes: [['for name, has in confirmed.items():', 'for name, has in []:']],
      says: /not-converged/,
    },
  },
  '3c': {
    right: BROADCAST,
    wrong: {
      name: 'takes what was sent for received',
      changes: [
        ['            sent_at.update(', '            has.update(missing)\n            sent_at.update('],
      ],
      says: /not-converged/,
    },
  },
  '3d': {
    right: BROADCAST,
    wrong: {
      name: 'tells all neighbours each message',
      of: 'nodes/node.py',
      changes: [],
      says: /messages per operation over the limit/,
    },
  },
  '3e': {
    right: BROADCAST,
    wrong: {
      name: 'sends each message by itself',
      changes: [
        ['        send(src, type="spread_ok"', '        spread()\n        send(src, type="spread_ok"'],
        ['        if me != hub:\n            spread()', '        spread()'],
      ],
      says: /messages per operation over the limit/,
    },
  },
  4: {
    right: 'challenges/counter.py',
    wrong: {
      name: 'all nodes write the same key',
      changes: [
        ['key=me, value=sums[me]', 'key="sum", value=sum(sums.values())'],
        ['type="read", key=name)', 'type="read", key="sum")'],
      ],
      says: /wrong-sum/,
    },
  },
  '5a': {
    right: LOG,
    wrong: {
      name: 'counts offsets from 1 and polls from 0',
      changes: [['return {"offset": len(log) - 1}', 'return {"offset": len(log)}']],
      says: /inconsistent-offsets/,
    },
  },
  '5b': { right: LOG, wrong: OWN_LOGS },
  '5c': { right: LOG, wrong: OWN_LOGS },
  '6a': {
    right: TRANSACTIONS,
    wrong: {
      name: 'refuses to read a key that is missing',
      changes: [
        [
          ANSWER,
          'missing = any(value is None for _, _, value in done)\n' +
            `        ${ANSWER} if not missing else send(src, type="error", code=20, text="?", in_reply_to=back)`,
        ],
      ],
      says: /not-available/,
    },
  },
  '6b': {
    right: TRANSACTIONS,
    wrong: {
      name: 'answers when the others have it',
      changes: [
        [
          ANSWER,
          'answer = dict(type="txn_ok", in_reply_to=back, txn=done)\n' +
            '        if not written:\n            send(src, **answer)\n        later[last_id + 1] = (src, answer)',
        ],
        ['last_id = 0\n', 'last_id = 0\nlater = {}\n'],
        [
          '        unconfirmed[src].pop(',
          '        if body["number"] in later:\n            client, answer = later.pop(body["number"])\n' +
            '            send(client, **answer)\n        unconfirmed[src].pop(',
        ],
      ],
      says: /not-available/,
    },
  },
  '6c': {
    right: TRANSACTIONS,
    wrong: {
      name: 'tells others of writes that were replaced',
      changes: [['written[key] = [clock, me, value]', 'written.setdefault(key, [clock, me, value])']],
      says: /G1b/,
    },
  },
};

function programWith({ changes, name }: ProtocolError, source: string): string {
  let text = readFileSync(join(EXAMPLES, source), 'utf8');
  for (const [from, to] of changes) {
    assert.is(text.split(from).length, 2, `${source} has once: ${from}`);
    text = text.replace(from, () => to);
  }
  const path = join(folder, `${name.replaceAll(' ', '-')}.py`);
  writeFileSync(path, text);
  chmodSync(path, 0o755);
  return path;
}

/** A fault lasts longer than this timeout of a client. */
const IMPATIENT = { timeout: 1_000, converge: 3 };
const ATTEMPTS = 3;

/**
 * Repeats a run that had too few replies for a verdict, or a machine too busy to measure latencies. If it stays undecided, the test fails.
 *
 * @param isWrong only a wrong program gets short timeouts, because a correct one misses them on a busy machine
 */
async function judged(
  id: string,
  program: string,
  isWrong: boolean,
  attempts = ATTEMPTS,
): Promise<NodeTestResult> {
  const challenge = challengeOf(id);
  const published = maelstromTest(program, publishedFlags(challenge), 7);
  const outcome = await checkProgram(
    {
      ...published,
      ...{ seconds: 4, faultsEveryMs: 8_000, settle: 1, startTimeout: 60, limits: challenge.limits },
      // With one final read the test always waits for all of this time.
      converge: published.readsOnce === true ? 3 : 10,
      ...(isWrong ? IMPATIENT : {}),
    },
    { onNotice: () => undefined, onCall: () => undefined },
    new AbortController().signal,
  );
  const isOpen = verdictOf(outcome).startsWith('UNDECIDED');
  return isOpen && attempts > 1 ? judged(id, program, isWrong, attempts - 1) : outcome;
}

test('there is a case for every challenge', () => {
  assert.equal(Object.keys(CASES).sort(), CHALLENGES.map(({ id }) => id).sort());
});

/** The short form has no challenge with a limit on latency, which only an idle machine can measure. */
const SHORT_FORM = ['1'];

for (const [id, { right, wrong }] of Object.entries(CASES)) {
  if (!isLong && !SHORT_FORM.includes(id)) continue;
  run(`${id}: ${right} meets it, and a program that ${wrong.name} does not`, async () => {
    const [good, bad] = await Promise.all([
      judged(id, join(EXAMPLES, right), false),
      judged(id, programWith(wrong, wrong.of ?? right), true),
    ]);
    assert.equal(good.result.faults.map(faultText), []);
    assert.is(verdictOf(good), 'PASS');
    assert.match(verdictOf(bad), wrong.says);
  });
}

test.run();
