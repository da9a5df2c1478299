/**
 * Writes the scripts of `record` and `export` on this machine.
 *
 * @module
 */
import { hasContent, outputFile, writeOutputFile } from '../../base/text/output-file.ts';
import type { LocalFiles } from './local-files.ts';

/** @param placeOf returns the place of a file that a line names */
export const recordedFiles = (
  placeOf: (path: string) => string,
): Pick<LocalFiles, 'checkNew' | 'writeNew'> => ({
  checkNew: path => void outputFile(placeOf(path), null),
  writeNew(wanted, text) {
    let name = wanted;
    // Another program may have created the file during the recording.
    for (let number = 2; hasContent(placeOf(name)); number++)
      name = wanted.replace(/(\.chaos)?$/, `-${number}$1`);
    writeOutputFile(placeOf(name), text);
    return name;
  },
});
