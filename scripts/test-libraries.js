/**
 * Installs the libraries of `tests/package.json`, which only slow tests and benchmarks run.
 *
 * @module
 */
import { join } from 'node:path';
import { installPackage } from './install-package.js';

installPackage(join(import.meta.dirname, '..', 'tests'));
