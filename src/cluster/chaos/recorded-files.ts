/**
 * Writes the scripts of `record` and `export` on this machine.
 *
 * @module
 */
import { hasContent, outputFile, writeOutputFile } from '../../base/text/output-file.ts';
import type { LocalFiles } from './local-files.ts';

/**
 * @param placeOf returns the place of a file that a line names
 * @param earlier the kind of file beside which the script gets another name, so that a script with `record` can run again
 */
export const recordedFiles = (
  placeOf: (path: string) => string,
  earlier: 'recording' | null = null,
): Pick<LocalFiles, 'checkNew' | 'writeNew'> => ({
  checkNew: path => void outputFile(placeOf(path), earlier),
  writeNew(wanted, text) {
    let name = wanted;
    // The file may also have appeared during the recording.
    for (let number = 2; hasContent(placeOf(name)); number++)
      name = wanted.replace(/(\.chaos)?$/, `-${number}$1`);
    writeOutputFile(placeOf(name), text);
    return name;
  },
});
