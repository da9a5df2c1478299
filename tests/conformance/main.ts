/**
 * `npm run conformance -- DIR …`: replays recorded cases of other projects.
 *
 * A folder is a clone of etcd-io/raft or porcupine, or contains such clones. The exit code is 1 after a failure, and 2 if no suite
 * recognises a folder. A suite without a case fails.
 *
 * @module
 */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { Report } from './report.ts';
import { suitesIn } from './suites.ts';

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

function refuse(why: string): never {
  process.stderr.write(`Invalid operation\n${why}\n`);
  process.exit(2);
}

const EXPECTED = 'a clone of etcd-io/raft or anishathalye/porcupine';
const names = process.argv.slice(2);
if (names.length === 0) refuse(`name ${EXPECTED}: npm run conformance -- DIR`);
const found = names.flatMap(name => {
  if (!statSync(name, { throwIfNoEntry: false })?.isDirectory()) refuse(`${name}: no such folder`);
  const suites = suitesIn(resolve(name));
  return suites.length > 0 ? suites : refuse(`${name}: expected ${EXPECTED}`);
});

const report = new Report(print);
for (const [suite, folder] of found) {
  const { passed, failed } = report;
  suite.run(folder, report);
  if (report.passed + report.failed === passed + failed) report.fail(folder, ['the folder has no cases']);
  print(`${suite.name}: ${report.passed - passed} passed, ${report.failed - failed} failed (${folder})`);
}
print(report.summary());
process.exitCode = Number(report.failed > 0);
