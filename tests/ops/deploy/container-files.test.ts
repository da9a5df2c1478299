/** Tests the texts of the container files. `tests/e2e/deployment/container.test.ts` runs them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.js';
import { containerFiles } from '../../../src/ops/deploy/container-files.js';

const test = suite('container files');
const config = { ...DEFAULT_CONFIG, servers: ['one', 'two'], nodesPerServer: 2 };

test('the image has the ports of the config, and a numeric user, as runAsNonRoot demands', () => {
  const text = containerFiles(config, []).get('Dockerfile') ?? '';
  assert.match(text, /^EXPOSE 5001 5002$/m);
  assert.match(text, /^ENV RAFTKV_HOST=one$/m);
  assert.match(text, /^USER 1000:1000$/m);
});

test('the compose file uses the host’s network, and mounts the data and secrets of any name', () => {
  const { services, volumes } = parse(containerFiles(config, ['a #$b', '::1.key']).get('compose.yaml') ?? '');
  const { build, network_mode, environment, volumes: mounts } = services.raftkv;
  assert.equal([build, network_mode], ['.', 'host']);
  assert.is(environment.RAFTKV_HOST, `\${RAFTKV_HOST:-one}`);
  assert.equal(mounts, [
    `${Object.keys(volumes)[0]}:/data`,
    './config/a #$$b:/etc/raftkv/a #$$b:ro,z',
    { type: 'bind', source: './config/::1.key', target: '/etc/raftkv/::1.key', read_only: true },
  ]);
});

test.run();
