/** Tests the report page. It contains all results, loads no other files, and no text can become markup. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable } from '../../../src/harness/check.ts';
import { lostText } from '../../../src/harness/guarantees/verdict-text.ts';
import { MARKER_CLIENT } from '../../../src/harness/history/history.ts';
import { drawOperations } from '../../../src/harness/history/picture.ts';
import { escapeHtml } from '../../../src/harness/report/html.ts';
import { reportPage } from '../../../src/harness/report/page.ts';
import { scriptPage, scriptSummary, scriptsPage } from '../../../src/harness/report/script-page.ts';
import { summaryJson, summaryText } from '../../../src/harness/summary.ts';
import { description, result, scripts } from './sample-report.ts';

const test = suite('report');

const page = reportPage(description, result);

test('the page needs no network', () => {
  for (const [, target = ''] of page.matchAll(/\b(?:src|href)="([^"]*)"/g)) {
    assert.ok(target === 'data:,' || target.startsWith('#'), target);
  }
  assert.not.match(page, /@import|url\(|https?:\/\//);
});

test('verdict, culprits, gaps, roles, matrix, events and the way to repeat are in it', () => {
  for (const part of [
    'FAIL',
    'the history is not linearizable',
    'client 4: get → &quot;old&quot;',
    '1 acknowledged write lost',
    'kill leader',
    'n0: leader, term 1',
    '"rows":[[0,1],[0.5,0]]',
    'killed',
    'Leader killed',
    'raftkv concurrent-test dynamic --seed 7',
    '1,000 ms without an acknowledgement',
    'nothing acknowledged for 100 ms or more',
    'title="put, 0 s to 1 s"',
    '2026-03-04 05:06 UTC, raftkv 1.2.3',
    '2 × a processor',
    'unknown after',
    'prefers-color-scheme: dark',
    '@media print',
  ]) {
    assert.ok(page.includes(part), part);
  }
});

test('a proof names its clients without a separator, and a broken guarantee stands out', () => {
  const call = { key: 'k', ok: true, client: MARKER_CLIENT } as const;
  const check = checkLinearizable([
    { ...call, op: 'put', value: 'a', callNs: 0, returnNs: 1e6 },
    { ...call, op: 'get', output: null, callNs: 2e6, returnNs: 3e6 },
  ]);
  const guarantees = [
    { guarantee: 'linearizability', status: 'broken', violations: 1, proofs: check.violations },
  ] as const;
  const failed = reportPage(description, { ...result, check, guarantees });
  assert.not.match(failed, /999,?999/);
  assert.match(failed, 'client marker: put');
  assert.match(failed, 'the client began the first of these calls only after the second had ended');
  assert.match(failed, '<tr class="failed"><td>linearizability</td><td>BROKEN');
  assert.equal([1, 2].map(lostText), ['1 acknowledged write is lost', '2 acknowledged writes are lost']);
});

test('reads: all correct, or how many are proven wrong; numbers have thousands separators', () => {
  const { check, measurements } = result;
  const readsByKey = new Map([['k2', 16_138]]);
  const good = { ...check, verdict: 'linearizable', violations: [] } as const;
  const passing = reportPage(description, {
    ...result,
    ok: true,
    check: good,
    measurements: { ...measurements, readsByKey },
  });
  assert.ok(passing.includes('<b>16,138</b>reads, all correct'));
  const bad = { ...measurements, readsByKey: new Map([['<key>', 16_138]]) };
  const failing = reportPage(description, { ...result, measurements: bad });
  assert.ok(failing.includes('<li class="tile bad"><b>1</b>read proven wrong of 16,138'));
});

test('keys and values cannot become markup', () => {
  assert.not.ok(page.includes('<key>'));
  assert.not.ok(page.includes('</script><b>'));
  assert.is(page.split('</script>').length, 3, 'the data and the script');
  assert.is(escapeHtml(`<a b="c" d='e'>&`), '&lt;a b=&quot;c&quot; d=&#39;e&#39;&gt;&amp;');
});

test('marks of direction in keys and values turn nothing, in pages and in pictures', () => {
  const turned = {
    client: 1,
    op: 'get',
    key: 'k',
    output: '\u202eevil',
    ok: true,
    callNs: 1,
    returnNs: 2,
  } as const;
  assert.is(escapeHtml('a\u202eb\x1b'), 'a\\u202eb\\x1b');
  assert.match(drawOperations([turned]), /get → "\\u202eevil"/);
});

test('every element that opens closes', () => {
  const open: string[] = [];
  const body = page.replace(/<script[\s\S]*?<\/script>/g, '').replace(/<style>[\s\S]*?<\/style>/, '');
  for (const [, close, name = '', selfClosed] of body.matchAll(/<(\/?)([a-z][a-z0-9]*)\b[^>]*?(\/?)>/g)) {
    if (selfClosed === '/' || ['meta', 'input', 'link'].includes(name)) continue;
    if (close === '/') assert.is(open.pop(), name);
    else open.push(name);
  }
  assert.equal(open, []);
});

test('the ids of the page are unique', () => {
  const ids = [...page.matchAll(/ id="([^"]+)"/g)].map(([, id]) => id);
  assert.is(new Set(ids).size, ids.length, ids.join(' '));
});

test('a script: its purpose, steps, faults, roles, what failed and what was seen', () => {
  const [passed, failed] = scripts.map(scriptPage);
  for (const part of [
    'The leader dies. Another takes over.',
    'PASS',
    'kill leader',
    'leader 1, term 2',
    'seed 4',
  ]) {
    assert.ok(passed?.includes(part), part);
  }
  assert.ok(passed?.includes('n1: leader, term 2, from 0.3 s'));
  assert.not.ok(passed?.includes('killed <b>'));
  for (const part of ['FAIL', 'Line 6', 'seen: key &quot;&lt;k&gt;&quot;', '<tr class="failed">', 'p99 ms']) {
    assert.ok(failed?.includes(part), part);
  }
  const index = scriptsPage(scripts.map((script, at) => ({ result: script, href: `${at}/report.html` })));
  assert.ok(index.includes('1 of 2 scripts passed') && index.includes('href="1/report.html"'));
  const summary = JSON.parse(JSON.stringify(scriptSummary(scripts[1])));
  assert.equal([summary.ok, summary.failure.line, summary.load.longestGapMs], [false, 6, 1_000]);
});

test('the summary compares reads, and counts the ones that cannot be explained', () => {
  assert.match(summaryText(description, result), /Reads compared {2}8: 5 correct, 1 wrong, 2 undecided/);
  const json = JSON.parse(JSON.stringify(summaryJson(description, result)));
  assert.equal(json.reads, { compared: 8, correct: 5, wrong: 1, doubtful: 2 });
  assert.is(json.longestGapMs, 1000);
  assert.is(json.violations[0].operations[0].client, 4);
});

test('time without measured clients is marked, and does not look like an outage', () => {
  const marks = (elapsedMs: number) =>
    scriptPage({ ...scripts[1], elapsedMs }).match(/class="unmeasured" style="[^"]*"/g);
  assert.equal(
    marks(4_000),
    new Array(2).fill('class="unmeasured" style="left:75%;right:calc(100% - 100%)"'),
  );
  assert.is(marks(3_000), null);
  const measurements = { ...result.measurements, idle: [{ fromMs: 0, toMs: 1_000 }] };
  assert.match(scriptPage({ ...scripts[1], measurements }), 'style="left:0%;right:calc(100% - 50%)"');
});

test('the proof of a script is drawn, with the numbers that the clients began with', () => {
  const read = { client: 2_000_003, op: 'get', key: 'k', output: 'old', ok: true, callNs: 1, returnNs: 2 };
  const explanation = `${'No order explains the replies. '.repeat(8)}See client 2000003.\n  client 2000003 called get`;
  const page = scriptPage({
    ...scripts[1],
    steps: scripts[1].steps.map(step => (step.ok ? step : { ...step, answer: explanation })),
    proof: { key: 'k', operations: [read], explanation },
  });
  assert.match(page, /class="lead">[^<]*See client 3\.<.*class="picture".*client 3: get/s);
  assert.not.match(page, '2000003');
});

test('faults are in the order of their start, a short axis has distinct times, and any name has a link', () => {
  const faults = [
    { kind: 'kill', line: 'kill 1', fromMs: 50, toMs: 60 },
    { kind: 'kill', line: 'kill 0', fromMs: 10, toMs: 200 },
  ] as const;
  const page = scriptPage({ ...scripts[0], elapsedMs: 200, faults });
  assert.match(page, /<td>kill 0<\/td>.*<td>kill 1<\/td>/s);
  assert.match(page, />0 s<.*>0\.05 s<.*>0\.1 s<.*>0\.15 s</s);
  assert.match(
    scriptsPage([{ result: scripts[0], href: 'a#b?/report.html' }]),
    'href="a%23b%3F/report.html"',
  );
  const timeline = { ...scripts[0].timeline, firstTerm: 1, term: 4 };
  assert.match(reportPage(description, { ...result, timeline }), '<b>3</b>elections');
});

test.run();
