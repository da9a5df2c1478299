/**
 * Reads and writes plan files.
 *
 * @module
 */
import { existsSync, writeFileSync } from 'node:fs';
import { UnusableFile } from '../base/console/cli-error.ts';
import { outputFile } from '../base/text/output-file.ts';
import { isStandardInput, nameOfFile, readText } from '../base/text/read-text.ts';
import { formatPlan, type PlanFile, PlanFileError, parsePlan } from '../sim/plan/plan-file.ts';

/** @throws UnusableFile if the file does not exist or is not a plan, TextError if it cannot be read */
export function readPlan(path: string): PlanFile {
  if (!isStandardInput(path) && !existsSync(path)) throw new UnusableFile(`${path}: no such file`);
  const text = readText(path);
  try {
    return parsePlan(text);
  } catch (error) {
    if (error instanceof PlanFileError) throw new UnusableFile(`${nameOfFile(path)}: ${error.message}`);
    throw error;
  }
}

/** @throws TextError if the path has another file */
export function savePlan(path: string, file: PlanFile): void {
  writeFileSync(outputFile(path, 'plan'), formatPlan(file));
}
