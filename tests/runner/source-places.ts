/**
 * Translates the places in stack traces from `dist/` to the source files. With `--enable-source-maps`, Node.js would read the map of every
 * module in every test process and thread instead, which adds half to the time of loading.
 *
 * @module
 */
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const PLACE = /(file:\/\/[^\s()]+\.js):(\d+):(\d+)/g;

export const withSourcePlaces = (output: string): string =>
  output.replace(PLACE, (place, url: string, line: string, column: string) => {
    const mapFile = `${fileURLToPath(url)}.map`;
    if (!existsSync(mapFile)) return place;
    const map = new SourceMap(JSON.parse(readFileSync(mapFile, 'utf8')));
    const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
    if (!('originalSource' in entry)) return place;
    return `${resolve(dirname(mapFile), entry.originalSource)}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  });
