/** Tests the linearizability checker with hand-written histories, with brute force, and with large histories. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable, type Operation } from '../../src/harness/check.ts';
import { triesOf } from '../helpers/long-form.ts';
import { compareWithBruteForce, randomSource } from './random-histories.ts';

const check = suite('linearizability');

type Draft = Partial<Operation> & Pick<Operation, 'op'>;
const operation = (callNs: number, returnNs: number | null, draft: Draft): Operation => ({
  client: 0,
  key: 'k',
  ok: returnNs === null ? 'unknown' : true,
  callNs,
  returnNs,
  ...draft,
});
const verdict = (...history: Operation[]): string => checkLinearizable(history).verdict;

check('a read that follows an acknowledged write must see it', () => {
  const put = operation(0, 1, { op: 'put', value: 'a' });
  assert.is(verdict(put, operation(2, 3, { op: 'get', output: 'a' })), 'linearizable');
  assert.is(verdict(put, operation(2, 3, { op: 'get', output: null })), 'not-linearizable');
});

check('a read that overlaps a write may see either value, but never go back', () => {
  const put = operation(0, 10, { op: 'put', value: 'a' });
  const seen = operation(1, 2, { op: 'get', output: 'a' });
  const missed = operation(3, 4, { op: 'get', output: null });
  assert.is(verdict(put, seen), 'linearizable');
  assert.is(verdict(put, missed), 'linearizable');
  assert.is(verdict(put, seen, missed), 'not-linearizable');
});

check('an unknown write may appear late, or never', () => {
  const put = operation(0, null, { op: 'put', value: 'a' });
  const missed = operation(5, 6, { op: 'get', output: null });
  const seen = operation(7, 8, { op: 'get', output: 'a' });
  assert.is(verdict(put, missed), 'linearizable');
  assert.is(verdict(put, missed, seen), 'linearizable');
  assert.is(verdict(put, seen, operation(9, 10, { op: 'get', output: null })), 'not-linearizable');
});

check('a write that certainly was not executed must not be seen', () => {
  const put = operation(0, 1, { op: 'put', value: 'a', ok: false });
  assert.is(verdict(put, operation(2, 3, { op: 'get', output: 'a' })), 'not-linearizable');
});

check('a token appended twice is caught', () => {
  const append = operation(0, 1, { op: 'append', value: 'x;' });
  assert.is(verdict(append, operation(2, 3, { op: 'get', output: 'x;x;' })), 'not-linearizable');
});

/** Operations of alternating clients, each overlapping with the next one. */
const busyRegister = (count: number): Operation[] => {
  const next = randomSource(7);
  const value = (): string => String(next(5));
  let state: string | null = null;
  return Array.from({ length: count }, (_, at) => {
    const times = { client: at % 3, callNs: 10 * at, returnNs: 10 * at + 15 };
    const [expected, written] = [value(), value()];
    const kind = next(3);
    if (kind === 0) return { ...operation(0, 0, { op: 'get', output: state }), ...times };
    const isSwap = kind === 1;
    const isMet = expected === state;
    if (!isSwap || isMet) state = written;
    const draft: Draft = isSwap
      ? { op: 'cas', value: [expected, written], output: isMet }
      : { op: 'put', value: written };
    return { ...operation(0, 0, draft), ...times };
  });
};

check('a violation among hundreds of reads, writes and swaps is shown by the few that matter', () => {
  const history = busyRegister(600);
  assert.is(verdict(...history), 'linearizable');
  const put = operation(7_000, 7_001, { op: 'put', value: 'new' });
  const stale = operation(7_002, 7_003, { op: 'get', output: '3' });
  const refused = operation(7_002, 7_003, { op: 'cas', value: ['new', 'x'], output: false });
  for (const [last, sizes] of [
    [stale, [3, 4]],
    [refused, [2]],
  ] as const) {
    const [violation] = checkLinearizable([...history, put, last]).violations;
    const operations = violation?.operations ?? [];
    assert.ok(
      sizes.some(size => size === operations.length),
      violation?.explanation,
    );
    assert.equal(operations.slice(-2), [put, last]);
    assert.is(verdict(...operations), 'not-linearizable');
  }
});

check('two swaps from one value cannot both succeed', () => {
  const put = operation(0, 1, { op: 'put', value: 'a' });
  const first = operation(2, 9, { op: 'cas', value: ['a', 'b'], output: true });
  const second = operation(2, 9, { op: 'cas', value: ['a', 'c'], output: true });
  assert.is(verdict(put, first, second), 'not-linearizable');
  assert.is(verdict(put, first, { ...second, output: false }), 'linearizable');
});

check('lists and sets keep what was pushed', () => {
  const push = operation(0, 1, { op: 'rpush', value: 'a', output: 1 });
  const pushed = operation(2, 3, { op: 'rpush', value: 'b', output: 2 });
  assert.is(verdict(push, pushed, operation(4, 5, { op: 'lrange', output: ['a', 'b'] })), 'linearizable');
  assert.is(verdict(push, pushed, operation(4, 5, { op: 'lrange', output: ['b', 'a'] })), 'not-linearizable');
  const add = operation(0, 1, { op: 'sadd', value: 'a', output: 1 });
  assert.is(verdict(add, operation(2, 3, { op: 'smembers', output: ['a'] })), 'linearizable');
});

check('keys are judged apart, and the violation names its key and the operations that prove it', () => {
  const noise = Array.from({ length: 40 }, (_, i) =>
    operation(i * 10, i * 10 + 5, { op: 'put', key: 'other', value: `${i}` }),
  );
  const history = [
    ...noise,
    ...Array.from({ length: 20 }, (_, i) => operation(i * 10, i * 10 + 5, { op: 'put', value: `${i}` })),
    operation(300, 301, { op: 'get', output: '19' }),
    operation(302, 303, { op: 'get', output: '7' }),
    operation(304, 305, { op: 'get', output: '7' }),
  ];
  const result = checkLinearizable(history);
  assert.is(result.violations.length, 1);
  const [violation] = result.violations;
  assert.is(violation?.key, 'k');
  assert.ok((violation?.operations.length ?? 99) <= 3, violation?.explanation);
  assert.match(violation?.explanation ?? '', /told "7"/);
});

for (const [model, many] of [
  ['register', 15_000],
  ['text', 4_000],
  ['counter', 4_000],
  ['list', 4_000],
  ['set', 4_000],
  ['stream', 4_000],
  ['bank', 4_000],
] as const) {
  const count = triesOf(many);
  check(`agrees with brute force on ${count} random histories of up to 8 operations: ${model}`, () => {
    const bad = compareWithBruteForce(model, count, 20_26);
    assert.ok(bad > count / 10 && bad < count * 0.9, `the histories must be of both kinds: ${bad} bad`);
  });
}

/** Records overlapping clients of a real register. The history is linearizable by construction. */
function recorded(
  count: number,
  clients: number,
  unknownEvery: number,
  random: (below: number) => number,
): Operation[] {
  const history: Operation[] = [];
  const freeAt = new Array<number>(clients).fill(0);
  let state: string | null = null;
  for (let i = 0; i < count; i += 1) {
    const client = i % clients;
    const at = i * 100;
    const callNs = Math.max(freeAt[client] ?? 0, at - random(clients * 60));
    const returnNs = at + 1 + random(clients * 30);
    freeAt[client] = returnNs + 1;
    const unknown = unknownEvery > 0 && i % unknownEvery === 0;
    if (random(2) === 0) {
      history.push({ ...operation(callNs, returnNs, { op: 'get', output: state }), client });
    } else {
      const value = `v${i}`;
      if (!unknown || random(2) === 0) state = value;
      history.push({ ...operation(callNs, unknown ? null : returnNs, { op: 'put', value }), client });
    }
  }
  return history;
}

check('one hot key with unknown outcomes is decided, and one stale read among thousands is found', () => {
  const history = recorded(20_000, 16, 50, randomSource(7));
  assert.is(checkLinearizable(history).verdict, 'linearizable');
  const stale = history.map((each, i) =>
    i === 15_000
      ? { ...operation(each.callNs, each.returnNs ?? each.callNs + 1, { op: 'get', output: 'v1' }) }
      : each,
  );
  const result = checkLinearizable(stale);
  assert.is(result.verdict, 'not-linearizable');
});

/**
 * A history of one key with `clients` concurrent clients and only correct replies. Each call takes effect between its start and its return.
 */
function hotKey(
  clients: number,
  random: (below: number) => number,
  draft: (index: number) => Pick<Operation, 'op' | 'value' | 'output'>,
): Operation[] {
  const moments = Array.from({ length: 800 }, (_, index) => index * 100);
  return moments.map((at, index) => ({
    ...operation(Math.max(0, at - random(clients * 50)), at + 1 + random(clients * 50), draft(index)),
    client: index % clients,
  }));
}

const KINDS = {
  'appends that were told no length': () => {
    let text = '';
    return (index: number) => {
      if (index % 3 === 0) return { op: 'get', output: text || null };
      text += `<${index}>`;
      return { op: 'append', value: `<${index}>` };
    };
  },
  'pushes that were told no length': () => {
    const items: string[] = [];
    return (index: number) => {
      if (index % 3 === 0) return { op: 'lrange', output: [...items] };
      items.push(`${index}`);
      return { op: 'rpush', value: [`${index}`] };
    };
  },
  'members added to a set': () => {
    const members: string[] = [];
    return (index: number) => {
      if (index % 3 === 0) return { op: 'smembers', output: [...members] };
      members.push(`${index}`);
      return { op: 'sadd', value: `${index}` };
    };
  },
  'puts of new values': () => {
    let value: string | null = null;
    return (index: number) => {
      if (index % 3 === 0) return { op: 'get', output: value };
      value = `${index}`;
      return { op: 'put', value };
    };
  },
} as const;

for (const [kind, drafts] of Object.entries(KINDS)) {
  check(
    `50 clients on one key are decided at once, and a stale read is proven by few operations: ${kind}`,
    () => {
      const history = hotKey(50, randomSource(5), drafts());
      const limits = { maxSteps: 200_000, explainMs: 5_000 };
      assert.is(checkLinearizable(history, limits).verdict, 'linearizable');
      const stale = history.map((each, index) =>
        index === 600 ? { ...each, output: history[99]?.output ?? null } : each,
      );
      const { verdict: found, violations } = checkLinearizable(stale, limits);
      assert.is(found, 'not-linearizable');
      assert.ok((violations[0]?.operations.length ?? 99) <= 6, violations[0]?.explanation);
    },
  );
}

/** A few values that are written and appended to repeatedly. This requires the general search, which may have to give up. */
const hardKey = (key: string): Operation[] => {
  const random = randomSource(9);
  let state: string | null = null;
  return hotKey(50, random, index => {
    if (index % 3 === 0) return { op: 'get', output: state };
    if (random(4) === 0) state = `p${random(3)}`;
    else state = `${state ?? ''}x`;
    return state.startsWith('p') && state.length === 2
      ? { op: 'put', value: state }
      : { op: 'append', value: 'x' };
  }).map(each => ({ ...each, key }));
};

check('a key that takes too long holds back no other: the violation is told first, then explained', () => {
  const told: string[] = [];
  const put = operation(0, 1, { op: 'put', value: 'a', key: 'easy' });
  const history = [...hardKey('hard'), put, operation(2, 3, { op: 'get', output: null, key: 'easy' })];
  const limits = { maxSteps: 30_000, onViolation: (key: string) => told.push(key) };
  const result = checkLinearizable(history, limits);
  assert.equal([result.verdict, told, result.undecidedKeys], ['not-linearizable', ['easy'], ['hard']]);
});

check('a limit leaves one key undecided and decides the others', () => {
  const fine = operation(0, 1, { op: 'put', value: 'a', key: 'easy' });
  const result = checkLinearizable([...hardKey('hard'), fine], { maxSteps: 30_000 });
  assert.equal([result.verdict, result.undecidedKeys], ['undecided', ['hard']]);
  const inTime = checkLinearizable([...hardKey('hard'), fine], { searchMs: 50 });
  assert.equal([inTime.verdict, inTime.undecidedKeys], ['undecided', ['hard']]);
});

check.run();
