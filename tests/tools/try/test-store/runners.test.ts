/**
 * Tests the examples of docs/develop/testing.md, each in its own test runner. They fail with the careless worker and pass with the careful one.
 * They end by themselves although no test stops the store.
 *
 * @module
 */
import { copyFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf } from '../../../helpers/long-form.ts';
import { hasRunners, PackedProject, programFile } from '../../../helpers/packed-project.ts';

const test = suite('test runners');
const project = hasRunners() ? new PackedProject() : null;
test.after(() => project?.remove());

interface Runner {
  readonly name: string;
  readonly folder: string;
  /** Empty for Node itself. */
  readonly program: string;
  readonly args: readonly string[];
}

const JEST = { folder: 'jest', program: 'jest/bin/jest.js' } as const;
const BROWSER = programFile('jest-environment-jsdom/build/index.js');

const RUNNERS: readonly Runner[] = [
  { ...JEST, name: 'jest', args: ['--rootDir', '.'] },
  { ...JEST, name: 'jest with the globals of a browser', args: ['--rootDir', '.', '--env', BROWSER] },
  { name: 'vitest', folder: 'vitest', program: 'vitest/vitest.mjs', args: ['run'] },
  {
    name: 'mocha',
    folder: 'mocha',
    program: 'mocha/bin/mocha.js',
    args: ['--timeout', '20000', 'billing.cjs'],
  },
  { name: 'node:test', folder: 'node', program: '', args: ['--test'] },
  { name: 'uvu', folder: 'uvu', program: 'uvu/bin.js', args: ['.', 'billing'] },
];

if (project === null) test.skip('the examples', () => {});
else {
  copyFileSync(project.at('billing.cjs'), project.at('careless.cjs'));
  for (const { name, folder, program, args } of casesOf(RUNNERS, 2)) {
    test(`${name}: a failing test and a passing one end the run`, () => {
      const command = program === '' ? args : [programFile(program), ...args];
      copyFileSync(project.at('careless.cjs'), project.at('billing.cjs'));
      const careless = project.node(folder, command);
      assert.ok(careless.status !== null && careless.status > 0, careless.text);
      assert.match(careless.text, /\b10\b/);
      copyFileSync(project.at('careful.cjs'), project.at('billing.cjs'));
      const careful = project.node(folder, command);
      assert.is(careful.status, 0, careful.text);
    });
  }
}

test.run();
