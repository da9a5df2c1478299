/**
 * Tests that the package has the files that its pages link to.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const ROOT = resolve(import.meta.dirname, '../..');

test('the package contains the hooks of try, and everything that its pages link to', () => {
  const { stdout } = spawnSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  const [{ files }] = JSON.parse(stdout) as [{ readonly files: readonly { readonly path: string }[] }];
  const paths = files.map(({ path }) => path);
  const isPacked = (target: string): boolean =>
    paths.some(path => path === target || path.startsWith(`${target}/`));
  const links = paths
    .filter(path => path.endsWith('.md'))
    .flatMap(page =>
      Array.from(
        readFileSync(join(ROOT, page), 'utf8').matchAll(/\]\((?!\w+:|#)([^)\s#]+)/g),
        ([, target = '']) => ({
          page,
          target: posix.join(posix.dirname(page), target).replace(/\/$/, ''),
        }),
      ),
    );
  assert.ok(['tools/try/hooks/hook.cjs', 'tools/try/hooks/sitecustomize.py'].every(isPacked));
  assert.ok(links.length > 100, `${links.length} links`);
  assert.equal(
    links.filter(({ target }) => !isPacked(target)),
    [],
  );
});

test.run();
