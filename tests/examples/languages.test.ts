/**
 * Runs the tests of `examples/clients` with the test runner of each language, against `raftkv serve`.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { hasProgram, RAFTKV } from '../helpers/serve.ts';

const test = suite('tests in other languages');
const PYTHON = '/usr/bin/python3';
/** Debian's JUnit 5 and Go libraries. */
const JUNIT = '/usr/share/java/junit-platform-console-standalone.jar';
const GO_LIBRARIES = '/usr/share/gocode';
const LONGEST_RUN_MS = 100_000;

const folder = mkdtempSync(join(tmpdir(), 'raftkv-languages-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const programs = join(folder, 'bin');
mkdirSync(programs);
writeFileSync(join(programs, 'raftkv'), `#!/bin/sh\nexec '${process.execPath}' '${RAFTKV}' "$@"\n`);
chmodSync(join(programs, 'raftkv'), 0o755);
const environment = {
  ...process.env,
  PATH: `${programs}${delimiter}${process.env.PATH}`,
  GO111MODULE: 'off',
  GOPATH: GO_LIBRARIES,
};

/** Returns whether a command succeeds, which needs a library, and prints a message if not. */
function hasLibrary(name: string, program: string, ...args: readonly string[]): boolean {
  const found = spawnSync(program, args, { stdio: 'ignore', env: environment }).status === 0;
  if (!found) process.stdout.write(`skipped: needs ${name}, which is not installed\n`);
  return found;
}

/** Runs a command in a copy of an example's folder. Its output must contain `summary`, which counts the tests that passed. */
function passes(example: string, summary: string, program: string, ...args: readonly string[]): void {
  const copy = join(folder, example);
  cpSync(shippedFile(`examples/clients/${example}`), copy, { recursive: true });
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd: copy,
    env: environment,
    encoding: 'utf8',
    timeout: LONGEST_RUN_MS,
  });
  assert.is(status, 0, `${stdout}${stderr}`);
  assert.match(stdout, summary);
}

test('docs/develop/any-language.md shows the test as it runs', () => {
  const page = readFileSync(shippedFile('docs/develop/any-language.md'), 'utf8');
  const [, file = '', code = ''] = /<!-- file: (\S+) -->\n```python\n([\s\S]*?)```/.exec(page) ?? [];
  assert.match(code, 'def test_');
  assert.match(readFileSync(shippedFile(`examples/clients/${file}`), 'utf8'), code);
});

const when = (installed: boolean): typeof test | typeof test.skip => (installed ? test : test.skip);

when(hasLibrary('pytest and redis-py', PYTHON, '-c', 'import pytest, redis'))('pytest', () =>
  passes('pytest', '2 passed', PYTHON, '-m', 'pytest'),
);

when(hasProgram('rspec') && hasLibrary('redis-rb', 'ruby', '-e', 'require "redis"'))('RSpec', () =>
  passes('rspec', '2 examples, 0 failures', 'rspec', 'billing_spec.rb'),
);

when(hasProgram('phpunit') && hasLibrary('phpredis', 'php', '-r', 'exit(class_exists("Redis") ? 0 : 1);'))(
  'PHPUnit',
  () => passes('phpunit', 'OK (2 tests', 'phpunit', 'BillingTest.php'),
);

when(hasProgram('go') && hasLibrary('redigo', 'go', 'list', 'github.com/gomodule/redigo/redis'))('Go', () => {
  passes('go', '--- PASS: TestCarefulRetryBillsOnce', 'go', 'test', '-v');
});

when(hasProgram('javac') && hasLibrary('JUnit 5', 'java', '-jar', JUNIT, '--help'))('JUnit', () => {
  passes('junit', '', 'javac', '-cp', JUNIT, '-sourcepath', '.', '-d', 'classes', 'BillingTest.java');
  passes(
    'junit',
    '2 tests successful',
    'java',
    '-jar',
    JUNIT,
    '-cp',
    'classes',
    '--select-class',
    'BillingTest',
  );
});

test.run();
