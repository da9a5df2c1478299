/**
 * The code that guards data, and the tests that may notice a change in it.
 *
 * @module
 */

/** Each area names its modules, and its own tests. A mutant meets the tests of its area first. */
const AREAS = [
  { name: 'raft', modules: /^src\/store\/raft\//, tests: /^tests\/store\/raft\// },
  { name: 'driver', modules: /^src\/store\/node\//, tests: /^tests\/store\/node\// },
  { name: 'storage', modules: /^src\/store\/storage\//, tests: /^tests\/store\/storage\// },
  {
    name: 'waiters',
    modules: /^src\/store\/(kv\/waiters|engine\/waiting)\//,
    tests: /^tests\/(store\/(kv\/waiters|engine\/waiting)\/|cluster\/gateway\/(blocking|waiting))/,
  },
  {
    name: 'hosts',
    modules: /^src\/cluster\/hosts\//,
    tests: /^tests\/(cluster\/hosts\/|sim\/hosts\.|e2e\/deployment\/change-hosts\.)/,
  },
  {
    name: 'data',
    modules: /^src\/cluster\/data\//,
    tests: /^tests\/(cluster\/data\/|e2e\/repair\.|ops\/backup\/rdb-file\.)/,
  },
  {
    name: 'threads',
    modules: /^src\/cluster\/(node-worker|router|supervisor)\//,
    tests:
      /^tests\/cluster\/((node-worker|router|supervisor)\/|library\/cluster-threads\.|common\/time\/speed\.)/,
  },
];

/** Modules of these areas that only describe a node, check it, keep its cores awake, or imitate a disk. */
const GUARD_NO_DATA = [
  /^src\/store\/raft\/status\.ts$/,
  /^src\/store\/node\/(status|trace)\/.*\.ts$/,
  /^src\/store\/storage\/(explain|inspect|disk\/(faulty|memory|dry-run)-disk)\.ts$/,
  /^src\/cluster\/data\/(inspect-data|file-reasons|stored-size)\.ts$/,
  /^src\/cluster\/hosts\/(refusal-log|host-report|fault-sync|fault-table|host-clients)\.ts$/,
  /^src\/cluster\/node-worker\/(awake-cores|idle-cores|message-trace|reply-text)\.ts$/,
  /^src\/cluster\/(router\/message-tap|supervisor\/lifecycle-detail)\.ts$/,
  /invariants\.ts$/,
];

/** Tests of several areas. */
const SHARED_TESTS = [
  /^tests\/sim\/(seeds|invariants|every-type)\./,
  /^tests\/store\/kv\/state-machine\./,
  /^tests\/cluster\/(cluster-faults|can-serve|expiry-after-failover)\./,
  /^tests\/cluster\/runtime\//,
];

export const AREA_NAMES = AREAS.map(({ name }) => name);

/** Returns undefined if the module guards no data. */
export function areaOf(module) {
  if (!module.endsWith('.ts') || GUARD_NO_DATA.some(pattern => pattern.test(module))) return undefined;
  return AREAS.find(({ modules }) => modules.test(module));
}

/** @param area leaves out the tests of the other areas */
export function isTest(file, area) {
  if (!file.endsWith('.test.ts') || file.endsWith('.long.test.ts')) return false;
  const areas = AREAS.filter(({ name }) => name === (area ?? name));
  return [...areas.map(({ tests }) => tests), ...SHARED_TESTS].some(pattern => pattern.test(file));
}
