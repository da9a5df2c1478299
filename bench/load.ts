/**
 * Runs the load generator as a program, which prints one JSON line `LoadResult`.
 *
 * Usage: `node load.ts '{"ports":[5001],"command":"set",…}'`.
 *
 * @module
 */
import type { LoadOptions } from './loads/closed-loop.ts';
import { runLoadHere } from './run-load.ts';

const options = JSON.parse(process.argv[2] ?? '{}') as LoadOptions;
const result = await runLoadHere(options);
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
