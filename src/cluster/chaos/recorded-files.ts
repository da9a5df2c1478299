/**
 * Writes the scripts of `record` and `export` on this machine.
 *
 * @module
 */
import { statSync } from 'node:fs';
import { hasContent, outputFile, writeOutputFile } from '../../base/text/output-file.ts';
import type { LocalFiles } from './local-files.ts';

/**
 * @param placeOf returns the place of a file that a line names
 * @param earlier the kind of file beside which the script gets another name, so that a script with `record` can run again
 */
export function recordedFiles(
  placeOf: (path: string) => string,
  earlier: 'recording' | null = null,
): Omit<LocalFiles, 'readMatrix'> {
  const replace = (name: string, text: string): void => writeOutputFile(placeOf(name), text);
  const writeNew = (wanted: string, text: string): string => {
    let name = wanted;
    // The file may also have appeared during the recording.
    for (let number = 2; hasContent(placeOf(name)); number++)
      name = wanted.replace(/(\.chaos)?$/, `-${number}$1`);
    replace(name, text);
    return name;
  };
  return {
    checkNew: path => void outputFile(placeOf(path), earlier),
    writeNew,
    writeDraft: (path, text) =>
      statSync(placeOf(path), { throwIfNoEntry: false })?.isFile() === false ? null : writeNew(path, text),
    replace,
  };
}
