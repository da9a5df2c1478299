/** Tests the texts of the container files. `tests/e2e/deployment/container.test.ts` runs them. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { containerFiles } from '../../../src/ops/deploy/container-files.ts';

const test = suite('container files');
const config = { ...DEFAULT_CONFIG, servers: ['one', 'two'], nodesPerServer: 2 };

test('the image has the ports of the config, and a numeric user, as runAsNonRoot demands', () => {
  const text = containerFiles(config).get('Dockerfile') ?? '';
  assert.match(text, /^EXPOSE 5001 5002$/m);
  assert.match(text, /^USER 1000:1000$/m);
});

const composeOf = (servers: readonly string[]) =>
  parse(containerFiles({ ...config, servers }).get('compose.yaml') ?? '');

test('the compose file uses the host’s network, and mounts the data and the whole folder of the secrets', () => {
  const { services, volumes } = composeOf(['one']);
  const { build, network_mode, volumes: mounts } = services.raftkv;
  assert.equal([build, network_mode], ['.', 'host']);
  assert.equal(mounts, [`${Object.keys(volumes)[0]}:/data`, './private/config:/etc/raftkv:ro,z']);
});

/** Returns what a shell makes of the host's name in the compose file and in the command of the image. */
function hostsOf(servers: readonly string[], variables: NodeJS.ProcessEnv): readonly string[] {
  const dockerfile = containerFiles({ ...config, servers }).get('Dockerfile') ?? '';
  const defaults = /^ENV (RAFTKV_HOST=.*)/m.exec(dockerfile)?.[1] ?? ':';
  return [
    `echo "${composeOf(servers).services.raftkv.environment.RAFTKV_HOST}"`,
    `${defaults}; echo ${/--host (".*")/.exec(dockerfile)?.[1]}`,
  ].map(script => {
    const { status, stdout, stderr } = spawnSync('/bin/sh', ['-c', script], {
      env: variables,
      encoding: 'utf8',
    });
    return status === 0 ? stdout.trim() : `fails: ${stderr}`;
  });
}

test('a build folder for one server needs no variable', () => {
  assert.equal(hostsOf(['one'], {}), ['one', 'one']);
});

test('a build folder for several servers has no default host, and the error names the variable', () => {
  assert.equal(hostsOf(['one', 'two'], { RAFTKV_HOST: 'two' }), ['two', 'two']);
  for (const variables of [{}, { RAFTKV_HOST: '' }])
    for (const said of hostsOf(['one', 'two'], variables)) assert.match(said, /^fails: .*set RAFTKV_HOST/);
});

test.run();
