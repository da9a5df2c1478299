/**
 * Reads the scripts and style sheets that the build creates for HTML pages.
 *
 * @module
 */
import { existsSync, readFileSync } from 'node:fs';
import { OperationFailed } from '../../base/console/cli-error.ts';

const FOLDER = new URL('../../../dist/page/', import.meta.url);

type Asset =
  | 'viewer.js'
  | 'style.css'
  | 'report.js'
  | 'report.css'
  | 'lamport.js'
  | 'figure.js'
  | 'figure.css'
  | 'terms.css';

/** @throws OperationFailed in a clone without a build */
export function pageAsset(name: Asset): string {
  if (!existsSync(FOLDER))
    throw new OperationFailed('the scripts of the HTML pages are not built: run npm run build');
  return readFileSync(new URL(name, FOLDER), 'utf8');
}
