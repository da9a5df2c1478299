/**
 * Notes that a process uses a test library. If that library reports no files, its default names tell which files are tests.
 *
 * @module
 */
'use strict';
const calls = require('./calls.cjs');

const TEST_LIBRARY =
  /\/node_modules\/(?:\.bin\/)?(@hapi\/lab|@japa|@playwright\/test|ava|jasmine|jasmine-core|jest|jest-cli|mocha|nodeunit|qunit|tap|tape|uvu|vitest|zora)(?:\/|$)/;

let isNoted = false;

/** @param {string} path of a module, or of the main file */
function noteTestLibrary(path) {
  if (isNoted) return;
  const testLibrary = process.execArgv.includes('--test') ? 'node:test' : TEST_LIBRARY.exec(path)?.[1];
  if (testLibrary === undefined) return;
  isNoted = true;
  calls.state.write({ testLibrary });
}

module.exports = { noteTestLibrary };
