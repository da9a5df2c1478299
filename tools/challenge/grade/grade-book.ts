/**
 * The files with the grades of a class. They are written after each hand-in, so that an interrupted run loses nothing and can be resumed.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { OutputFolder } from '../../../src/base/text/output-folder.ts';
import { hideAllPasswords, jsonWithoutSecrets } from '../../../src/base/text/secrets.ts';
import type { Challenge } from '../challenge/challenges.ts';
import { type Grade, notTested } from './grade.ts';
import { gradesCsv } from './grades-csv.ts';
import { gradesPage } from './grades-page.ts';
import { type ClassFolder, type HandIn, TABLE_FILES } from './hand-ins.ts';
import { filesIn } from './prepare-folder.ts';
import { checkReport } from './report-files.ts';

/** The content of the file that exists only while a run is unfinished. */
interface Progress {
  readonly settings: string;
  readonly grades: readonly { readonly digest: string; readonly grade: Grade }[];
}

export interface BookOptions extends ClassFolder {
  readonly folder: string;
  readonly challenge: Pick<Challenge, 'id' | 'title' | 'line'>;
  /** Everything that decides a grade, apart from the hand-in. A run with other settings starts again. */
  readonly settings: unknown;
}

/** A larger file is no source code, and its size stands for its content. */
const MAX_HASHED_BYTES = 64 * 1024 * 1024;

/** Returns a digest of the names and the content of a file or folder, or null if it cannot be read. */
export function digestOf(path: Buffer | string): string | null {
  try {
    const hash = createHash('sha256');
    const files = statSync(path).isFile() ? [{ name: '', path }] : filesIn(path);
    for (const file of files) {
      const { size } = statSync(file.path);
      hash.update(`${file.name}\0${size}\0`);
      if (size <= MAX_HASHED_BYTES) hash.update(readFileSync(file.path));
    }
    return hash.digest('hex');
  } catch {
    return null;
  }
}

const ungraded = ({ name }: HandIn): Grade => ({
  name,
  file: null,
  page: null,
  ...notTested('the grading has not reached it; run the same command again to resume'),
  why: 'no verdict',
});

const jsonOf = (value: unknown): string => `${jsonWithoutSecrets(value, 2)}\n`;

export class GradeBook {
  readonly #files: OutputFolder;
  readonly #options: BookOptions;
  readonly #settings: string;
  readonly #grades = new Map<HandIn, { readonly digest: string | null; readonly grade: Grade }>();

  /**
   * Takes over the grades of an unfinished run with the same settings, for each hand-in that has not changed.
   *
   * @throws TextError if the run would replace an edited file
   */
  constructor(options: BookOptions) {
    this.#options = options;
    this.#files = new OutputFolder(options.folder);
    for (const name of Object.values(TABLE_FILES)) this.#files.check(name);
    this.#settings = createHash('sha256').update(JSON.stringify(options.settings)).digest('hex');
    const earlier = this.#readProgress();
    for (const handIn of options.handIns) {
      const saved = earlier.get(handIn.name);
      if (saved !== undefined && saved.digest === digestOf(handIn.path)) this.#grades.set(handIn, saved);
      else checkReport(join(options.folder, handIn.report));
    }
  }

  get gradedCount(): number {
    return this.#grades.size;
  }

  get page(): string {
    return join(this.#options.folder, TABLE_FILES.page);
  }

  gradeOf(handIn: HandIn): Grade | undefined {
    return this.#grades.get(handIn)?.grade;
  }

  /** Returns a row for each hand-in, also for those that have no grade yet. */
  rows(): readonly Grade[] {
    return this.#options.handIns.map(handIn => this.gradeOf(handIn) ?? ungraded(handIn));
  }

  add(handIn: HandIn, grade: Grade): void {
    // The lecturer's build command may have changed the folder, so the digest is taken after the test.
    this.#grades.set(handIn, { digest: digestOf(handIn.path), grade });
    const grades = [...this.#grades.values()].flatMap(({ digest, grade: one }) =>
      digest === null ? [] : [{ digest, grade: one }],
    );
    const progress: Progress = { settings: this.#settings, grades };
    this.#files.write(TABLE_FILES.progress, jsonOf(progress));
    this.writeTables();
  }

  writeTables(): void {
    const { challenge, skipped } = this.#options;
    const rows = this.rows();
    this.#files.write(TABLE_FILES.page, hideAllPasswords(gradesPage(challenge, rows, skipped)));
    this.#files.write(TABLE_FILES.csv, hideAllPasswords(gradesCsv(rows)));
    this.#files.write(TABLE_FILES.json, jsonOf(rows));
  }

  /** The next run then grades every hand-in again. */
  finish(): void {
    this.#files.remove(TABLE_FILES.progress);
  }

  #readProgress(): ReadonlyMap<string, Progress['grades'][number]> {
    try {
      const text = readFileSync(join(this.#options.folder, TABLE_FILES.progress), 'utf8');
      const { settings, grades } = JSON.parse(text) as Progress;
      return new Map(settings === this.#settings ? grades.map(saved => [saved.grade.name, saved]) : []);
    } catch {
      return new Map();
    }
  }
}
