import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { addSecret } from '../../../src/base/text/secrets.ts';
import { CastFile } from '../../../tui/terminal/cast-file.ts';

test('a recording is asciicast 2: what was written without secrets, when, and each new size', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-cast-'));
  const path = join(folder.path, 'a.cast');
  let nowMs = 5_000;
  const cast = new CastFile(path, { columns: 80, rows: 24 }, () => nowMs);
  nowMs += 1_234;
  cast.output('\x1b[2J★ "n2"\r\n');
  nowMs += 1_000;
  cast.resized({ columns: 100, rows: 30 });
  cast.output(`put a ${addSecret('pass-1')} ok`);
  cast.close();
  cast.output('late');
  const [header, ...events] = readFileSync(path, 'utf8')
    .trimEnd()
    .split('\n')
    .map(line => JSON.parse(line));
  assert.is(header.version, 2);
  assert.equal([header.width, header.height], [80, 24]);
  assert.equal(events, [
    [1.234, 'o', '\x1b[2J★ "n2"\r\n'],
    [2.234, 'r', '100x30'],
    [2.234, 'o', 'put a ****** ok'],
  ]);
});

test.run();
