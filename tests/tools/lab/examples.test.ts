/** Tests that every example and every script of the manual has the same verdict in the lab as in `raftkv run --simulated`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import { readScriptText } from '../../../tools/lab/session/script-file.ts';
import { sessionOf } from './sessions.ts';

const test = suite('scripts in the lab');

const ROOT = resolve(import.meta.dirname, '../../..');
const filesIn = (folder: string, ending: string, recursive = true): readonly (readonly [string, string])[] =>
  readdirSync(join(ROOT, folder), { recursive, encoding: 'utf8' })
    .filter(name => name.endsWith(ending))
    .map(name => [name, readFileSync(join(ROOT, folder, name), 'utf8')]);

function isScript(text: string): boolean {
  try {
    return readScriptText(text).script.statements.length > 0;
  } catch (error) {
    if (error instanceof Error && 'code' in error) return false;
    throw error;
  }
}

const EXAMPLES = filesIn('examples', '.chaos').filter(([name]) => !name.startsWith('series'));
const MANUAL = filesIn('docs', '.md').flatMap(([name, page]) =>
  [...page.matchAll(/^```(\w*)\n(.*?)^```$/gms)]
    .filter(([, language, text = '']) => (language === '' || language === 'text') && isScript(text))
    .map(([, , text = ''], at) => [`${name}, script ${at + 1}`, text] as const),
);
const OWN = [
  'nodes 5\nkill leader\nexpect leader within 5s',
  'kill followers\nexpect no leader within 2s\nput a 1',
  'nodes 3\nconfig pre_vote no\nlet t = term\nisolate follower\nwait 3s\nexpect term > $t',
  'nodes 3\nlet t = term\nisolate follower\nwait 3s\nexpect term > $t',
  'nodes 3\nworkload register stale rate 200\nisolate follower\nwait 2s\nheal\nwait 500ms\nexpect no acknowledged write lost',
  'nodes 3\nworkload counter rate 100\nwait 500ms\nflushall\nexpect no acknowledged write lost',
  'nodes 3\nworkload register\nwait 1s\nexpect commit < 1000',
  'nodes 3\nconfig election_timeout_start 1\nconfig election_timeout_end 1\nput a 1',
].map(text => [text.replaceAll('\n', '; '), text] as const);

const [, menu = '[]'] =
  /id="examples">(.*?)<\/script>/s.exec(readFileSync(join(ROOT, 'dist/page/lab.html'), 'utf8')) ?? [];
const OFFERED = (JSON.parse(menu) as readonly { readonly text: string }[]).map(({ text }) => text);

async function inLab(script: string) {
  const session = sessionOf({ seed: 1, script });
  await session.runUntil(3_600_000, () => session.report !== null);
  session.end();
  assert.ok(session.report, 'the script did not end');
  return session.report;
}

for (const [name, text] of [...EXAMPLES, ...MANUAL, ...OWN]) {
  test(name, async () => {
    const file = readScriptText(text);
    const { outcome } = await runOnNewCluster(file, { seed: file.script.seed ?? 1, simulated: true });
    const { verdict, elapsedMs, lines } = await inLab(text);
    assert.is(verdict, outcome.verdict, lines.join('\n'));
    if (OFFERED.includes(text)) assert.is(verdict, 'PASS');
    // The clients of a workload keep their history in memory here, and draw other calls.
    if (!/^\s*workload\b/m.test(text)) assert.is(Math.round(elapsedMs), Math.round(outcome.elapsedMs));
  });
}

test('the manual has scripts, and the menu has examples', () => {
  assert.ok(MANUAL.length >= 8 && OFFERED.length >= 40, `${MANUAL.length} and ${OFFERED.length}`);
});

test('a script that does not hold names the line', async () => {
  const { verdict, lines } = await inLab('nodes 3\nput x 1\nexpect value of x is 2 within 1s\n');
  assert.equal([verdict, lines[0]], ['FAIL', 'line 3: expect value of x is 2 within 1s']);
});

test.run();
