/** Tests that passwords and the link secret can change while hosts are at different steps of the change. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadAcceptedLinkSecrets, loadLinkSecret } from '../../../src/base/config/link-secret.ts';
import { loadUsers } from '../../../src/base/config/users.ts';
import { digestsOf } from '../../../src/cluster/gateway/config/users.ts';
import { linkSecurity } from '../../../src/cluster/hosts/link-security.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually } from '../../helpers/serve.ts';
import { A, B, LinkedHost, withHosts } from './hosts-harness.ts';

const test = suite('rotation of secrets');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-rotation-'));
test.after(() => rmSync(folder, { recursive: true }));

function fileWith(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const OLD = 'the-old-link-secret-1';
const NEW = 'the-new-link-secret-2';
/** The file of the secret before the change, and after each of its steps. */
const STEPS = [`${OLD}\n`, `${OLD}\r\naccept: ${NEW}\r\n`, `${NEW}\naccept: ${OLD}`, `${NEW}\n${OLD}\n`];

/** Returns whether two hosts at these steps connect. */
async function connects(stepOfA: number, stepOfB: number): Promise<boolean> {
  const port = await freePorts(1);
  const hosts = [A, B].map(host => ({ host, port }));
  const hostAt = (host: string, step: number): LinkedHost => {
    const config = { linkSecretFile: fileWith('link', STEPS[step] ?? '') };
    const security = linkSecurity(
      loadLinkSecret(config, {}),
      null,
      [A, B],
      loadAcceptedLinkSecrets(config, {}),
    );
    return new LinkedHost({ host, hosts, security });
  };
  const pair = [hostAt(A, stepOfA), hostAt(B, stepOfB)];
  await withHosts(pair, () =>
    eventually('a link or a refusal', async () => {
      const isDecided = pair.every(host => host.ups > 0 || host.logged('wrong-secret').length > 0);
      return isDecided ? true : undefined;
    }),
  );
  return pair.every(({ ups }) => ups > 0);
}

test('hosts at neighbouring steps connect, whichever of them dials', async () => {
  for (let step = 0; step < STEPS.length - 1; step++) {
    assert.ok(await connects(step, step + 1), `steps ${step} and ${step + 1}`);
    assert.ok(await connects(step + 1, step), `steps ${step + 1} and ${step}`);
  }
});

test('after the last step, the old secret is rejected, although a line still has it', async () => {
  assert.equal([await connects(0, 3), await connects(3, 0)], [false, false]);
});

test('both files of passwords can hold a second password', () => {
  const passwordFile = fileWith('password', 'old-1\naccept: "new 1" # until May\ngiven-up\n');
  const usersFile = fileWith('users', 'shop read-write old-2\nann admin hers\nshop read-write new-2\n');
  const digests = (...passwords: readonly string[]) =>
    passwords.map(password => createHash('sha256').update(password).digest('hex'));
  assert.equal(loadUsers({ passwordFile, usersFile }).map(digestsOf), [
    digests('old-1', 'new 1'),
    digests('old-2', 'new-2'),
    digests('hers'),
  ]);
});

test.run();
