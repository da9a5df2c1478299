/**
 * Updates a table of seeds in a source file.
 *
 * @module
 */
import { readFileSync, writeFileSync } from 'node:fs';

export interface PinnedRun {
  readonly name: string;
  readonly seed: number;
  /** Returns what the run of this seed fails to show, or null. */
  readonly complaintAt: (seed: number) => Promise<string | null> | string | null;
}

export interface SeedTable {
  /** Path from the root of the project. */
  readonly file: string;
  /** Name of the constant that maps names to seeds. */
  readonly constant: string;
  readonly maxSeed: number;
}

/** Keeps each seed that still works, and replaces the others. @returns whether every run has a seed */
export async function updateSeeds(table: SeedTable, runs: readonly PinnedRun[]): Promise<boolean> {
  let isComplete = true;
  for (const run of runs) {
    const complaint = await run.complaintAt(run.seed);
    if (complaint === null) continue;
    const seed = await search(run, table.maxSeed);
    const result = seed === null ? `No seed up to ${table.maxSeed} works` : `The new seed is ${seed}`;
    process.stdout.write(`${run.name}, seed ${run.seed}: ${complaint}. ${result}.\n`);
    if (seed === null) isComplete = false;
    else writeSeed(table, run.name, seed);
  }
  return isComplete;
}

async function search(run: PinnedRun, maxSeed: number): Promise<number | null> {
  for (let seed = 1; seed <= maxSeed; seed++) {
    if (seed !== run.seed && (await run.complaintAt(seed)) === null) return seed;
  }
  return null;
}

function writeSeed({ file, constant }: SeedTable, name: string, seed: number): void {
  const url = new URL(`../../${file}`, import.meta.url);
  const text = readFileSync(url, 'utf8');
  const [table, head, body = ''] = new RegExp(`(const ${constant}\\b[^{]*)\\{([^}]*)\\}`).exec(text) ?? [];
  if (table === undefined) throw new Error(`${file} has no table ${constant}`);
  const seeds = new Map(Array.from(body.matchAll(/(\S+): (\d+)/g), ([, key, value]) => [key, Number(value)]));
  seeds.set(name.includes('-') ? `'${name}'` : name, seed);
  const rows = [...seeds].map(([key, value]) => `  ${key}: ${value},\n`);
  writeFileSync(url, text.replace(table, `${head}{\n${rows.join('')}}`));
}
