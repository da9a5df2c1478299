/**
 * Parses `test` and `concurrent-test`, with the options of the command line that apply to a running cluster.
 *
 * @module
 */

import type { CommandResult } from '../../src/cluster/control/handle.ts';
import type { ExperimentName } from '../../src/harness/experiments.ts';

export const TEST_EXPERIMENTS = {
  test: ['static', 'dynamic', 'kill-leader', 'value-size', 'kill-nodes'],
  'concurrent-test': ['static', 'dynamic'],
} as const satisfies Record<string, readonly ExperimentName[]>;

/** The lowest and the highest value of each option. */
export const TEST_OPTIONS = {
  '--seconds': [1, 86_400],
  '--clients': [1, 1_000],
  '--rate': [1, 1_000_000],
  '--seed': [0, 4_294_967_295],
  '--timeout': [10, 600_000],
  '--faults-every': [50, 600_000],
} as const;
type TestOption = keyof typeof TEST_OPTIONS;

export interface TestRequest {
  readonly kind: 'test';
  readonly command: keyof typeof TEST_EXPERIMENTS;
  readonly experiment: ExperimentName;
  readonly options: Readonly<Partial<Record<TestOption, number>>>;
}

type Invalid = Extract<CommandResult, { kind: 'invalid' }>;

const invalid = (reason: string): Invalid => ({
  kind: 'invalid',
  text: `Invalid operation: ${reason}`,
  reason,
});

/** Returns null if the line is another command. Without an experiment, the test is `static`. */
export function parseTest(line: string): TestRequest | Invalid | null {
  if (!/^\s*(?:concurrent-)?test(?:\s|$)/.test(line)) return null;
  const [name, ...words] = line.trim().split(/\s+|(?<=\s--[a-z-]+)=/);
  const command = name === 'test' ? 'test' : 'concurrent-test';
  const named = words[0]?.startsWith('-') === false ? words.shift() : 'static';
  const experiment = TEST_EXPERIMENTS[command].find(one => one === named);
  if (experiment === undefined)
    return invalid(`expected ${TEST_EXPERIMENTS[command].join(', ')}; found ${named}`);
  const options: Partial<Record<TestOption, number>> = {};
  for (let at = 0; at < words.length; at += 2) {
    const [word = '', value = ''] = words.slice(at);
    if (!Object.hasOwn(TEST_OPTIONS, word))
      return invalid(`expected ${Object.keys(TEST_OPTIONS).join(', ')}; found ${word}`);
    const [min, max] = TEST_OPTIONS[word as TestOption];
    if (!/^\d+$/.test(value) || Number(value) < min || Number(value) > max)
      return invalid(`${word}: expected a whole number from ${min} to ${max}; found ${value || 'nothing'}`);
    options[word as TestOption] = Number(value);
  }
  return { kind: 'test', command, experiment, options };
}
