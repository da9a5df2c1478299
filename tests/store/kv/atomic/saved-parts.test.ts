/** Tests that scripts, libraries and sessions come back in their order, although an undo records only their changes. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { LoadedScripts } from '../../../../src/store/kv/scripts/loaded-scripts.ts';
import { Sessions } from '../../../../src/store/kv/sessions.ts';
import { fc } from '../../../helpers/properties.ts';

const SCRIPT_CHANGES: readonly ((scripts: LoadedScripts, name: string) => unknown)[] = [
  (scripts, name) => scripts.add(name, `return ${name}`, true),
  (scripts, name) => scripts.add(name, `return ${name}`, false),
  (scripts, name) => scripts.setLibrary({ name, text: `library ${name}`, functions: [`f${name}`] }),
  (scripts, name) => scripts.deleteLibrary(name),
  (scripts, name) => (name === '0' ? scripts.clearScripts() : scripts.evict(20)),
  (scripts, name) => name === '0' && scripts.clearLibraries(),
];
const changes = fc.array(fc.tuple(fc.nat(SCRIPT_CHANGES.length - 1), fc.nat(6)), { size: 'medium' });

test('an undo restores scripts and libraries', () =>
  fc.assert(
    fc.property(changes, changes, (kept, undone) => {
      const scripts = new LoadedScripts();
      const facts = () => [scripts.hash(), scripts.byteSize, scripts.extraBytes, scripts.ownerOf('f1')?.text];
      for (const [kind, name] of kept) SCRIPT_CHANGES[kind]?.(scripts, String(name));
      const before = facts();
      const restore = scripts.save();
      for (const [kind, name] of undone) SCRIPT_CHANGES[kind]?.(scripts, String(name));
      scripts.endSave();
      restore();
      assert.deepEqual(facts(), before);
    }),
    { numRuns: 100 },
  ));

test('an undo restores closed sessions at their places, and forgets opened ones', () => {
  const sessions = new Sessions();
  const [first, second, third] = [sessions.open(1), sessions.open(2), sessions.open(3)];
  sessions.use(first, 4);
  const { hash } = sessions;
  const restore = sessions.save();
  sessions.close(third);
  sessions.close(sessions.open(5));
  sessions.open(6);
  sessions.endSave();
  restore();
  assert.deepEqual(
    [[...sessions.values()].map(({ id }) => id), sessions.hash],
    [[second, third, first], hash],
  );
});

test.run();
