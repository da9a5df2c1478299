import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Returns the address of a module of another checkout. Up to 0.15.0, the build has a copy of each module.
 *
 * @param dist the output folder of that checkout
 * @param name the path of the module's source, without its extension
 */
export function moduleOfBuild(dist: string, name: string): string {
  const copy = join(dist, `${name}.js`);
  return pathToFileURL(existsSync(copy) ? copy : join(dist, '..', `${name}.ts`)).href;
}
