/**
 * The built entry `raftkv-tui/test`. A test cannot import that name, because `tests/package.json` makes this folder another package.
 *
 * @module
 */
export * from '../../dist/commonjs/tools/try/test-store/entry/index.js';
