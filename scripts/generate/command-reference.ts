/**
 * Writes the files that are generated from the command table: `docs/reference/commands.md` and `src/base/command-names.ts`.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { commandNames, commandReference } from '../../src/cluster/gateway/documentation.ts';

writeFileSync(new URL('../../docs/reference/commands.md', import.meta.url), commandReference());
writeFileSync(new URL('../../src/base/command-names.ts', import.meta.url), commandNames());
