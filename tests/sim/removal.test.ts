/** Tests when the simulator accuses a leader of a removal that leaves no working majority. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Group } from '../../src/sim/machine/group.ts';

/** Returns three voters, and the accusations against their leaders. */
function watchedGroup() {
  const nodes = [0, 1, 2].map(index => ({ index, life: 'up', generation: 1 }));
  const accusations: string[] = [];
  const coverage = { add: () => {} };
  const group = new Group(3, coverage as never, nodes as never, message => accusations.push(message));
  /** Asks a new leader, which has not applied an entry of its term yet, for the removal of a node. */
  const remove = (term: number, result: object, node = 2): void => {
    const control = (_request: object, done: (result: object) => void): void => done(result);
    const driver = { term, appliedTerm: term - 1, configuration: { voters: [1, 2, 3] }, control };
    group.watchChanges(driver as never);
    driver.control({ kind: 'remove', node, force: false }, () => {});
  };
  const crash = (index: number): void => {
    nodes[index] = { index, life: 'down', generation: 2 };
  };
  return { accusations, remove, crash };
}

test('a removal is wrong if one of the two remaining voters is down', () => {
  const { accusations, remove, crash } = watchedGroup();
  crash(1);
  remove(2, { ok: true, index: 9 });
  assert.equal(accusations, ['n2 was removed while 1 of the 2 remaining voters were down']);
});

test('a retry may confirm a removal that was proposed before that voter went down', () => {
  const { accusations, remove, crash } = watchedGroup();
  remove(2, { ok: false, code: 'timeout' });
  crash(1);
  remove(3, { ok: true, index: 9 });
  assert.equal(accusations, []);
});

test('the open removal of another node excuses nothing', () => {
  const { accusations, remove, crash } = watchedGroup();
  remove(2, { ok: false, code: 'timeout' }, 0);
  crash(1);
  remove(3, { ok: true, index: 9 });
  assert.is(accusations.length, 1);
});

test.run();
