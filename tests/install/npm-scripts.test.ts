/** Tests that the scripts of package.json run the sources as they are now, and never a previous build. */
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';

test('every npm script builds before it starts the bundles', () => {
  const { scripts } = JSON.parse(readFileSync(shippedFile('package.json'), 'utf8')) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  const running = Object.entries(scripts).filter(([, line]) =>
    /(tests\/run|search\/main|bench\/main)\.ts/.test(line),
  );
  assert.ok(running.length > 0);
  for (const [name, line] of running)
    assert.match(scripts[`pre${name}`] ?? line, /^(node scripts\/build\.js|npm run build)( &&|$)/, name);
});

test.run();
