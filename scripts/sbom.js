/**
 * Lists the bundled packages in CycloneDX 1.5. Audit tools cannot see them otherwise, because they are no dependencies of the package.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeWhole } from './build-files.js';
import { packageFoldersOf } from './licences.js';

function componentOf(folder, type) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  const licenses = typeof license === 'string' ? [{ expression: license }] : [];
  return { type, 'bom-ref': purl, name, version, purl, licenses };
}

/** @param metafiles what esbuild reports about all shipped bundles */
export function writeSbom(metafiles) {
  const bundled = packageFoldersOf(metafiles).map(folder => componentOf(folder, 'library'));
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: componentOf('.', 'application') },
    // Two folders can contain the same version of a package.
    components: [...new Map(bundled.map(component => [component.purl, component])).values()],
  };
  writeWhole(join('dist', 'sbom.cdx.json'), Buffer.from(`${JSON.stringify(sbom, null, 2)}\n`));
}
