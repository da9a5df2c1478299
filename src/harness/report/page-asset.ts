/**
 * Reads the scripts and style sheets that the build creates for HTML pages.
 *
 * @module
 */
import { readFileSync } from 'node:fs';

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

export const pageAsset = (name: Asset): string => readFileSync(new URL(name, FOLDER), 'utf8');
