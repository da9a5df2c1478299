/**
 * Tests that a recorded session can be converted to an animated picture. Every text has the right position and time, and the picture
 * contains no code.
 *
 * @module
 */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CastFile } from '../../tui/terminal/cast-file.ts';
import { repositoryFile } from './golden.ts';

const test = suite('picture of a session');
const MAX_BYTES = 300_000;

test('each row moves on to its next content when its time has come', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-picture-'));
  let nowMs = 0;
  const cast = new CastFile(join(folder.path, 'cast'), { columns: 20, rows: 3 }, () => nowMs);
  cast.output('\x1b[?1049h\x1b[2J\x1b[H');
  cast.output('\x1b[1;1Hstill <&>\x1b[2;1H\x1b[1m\x1b[38;2;1;2;3mfirst\x1b[0m 日本');
  nowMs = 2_000;
  // This is how the program replaces the second row.
  cast.output('\x1b[H\x1b[Esecond\x1b[K');
  nowMs = 4_000;
  cast.output('\x1b[3;4H\x1b[7mx\x1b[0m');
  cast.close();
  const out = join(folder.path, 'out.svg');
  execFileSync(process.execPath, [repositoryFile('scripts/picture.js'), join(folder.path, 'cast'), out]);
  const svg = readFileSync(out, 'utf8');
  assert.match(svg, '>still &lt;&amp;&gt;</text>');
  assert.match(svg, /class="c\d">first<\/text>/);
  assert.match(svg, 'fill:#010203;font-weight:700');
  assert.match(svg, 'textLength="32" class="c0">日本</text>');
  assert.match(svg, /<g transform="translate\(\d+\)"><text [^>]*>second/);
  // 2 of the 4 seconds, and the rest at the end.
  assert.match(svg, /@keyframes r1\{0%\{[^}]*\}[\d.]+%\{transform:translateX\(-160px\)\}/);
  assert.not.match(svg, 'r0{animation', 'what stands still costs nothing');
  assert.not.match(svg, /<script|\son\w+=|href|@import|url\(/);
});

test('the picture of the README loads quickly, and asks nothing of a network', () => {
  const path = repositoryFile('docs/picture.svg');
  assert.ok(statSync(path).size < MAX_BYTES);
  assert.not.match(readFileSync(path, 'utf8'), /<script|href|@import|url\(/);
});

test.run();
