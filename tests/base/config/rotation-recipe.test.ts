/** @module Runs the manual's steps for a change of the secrets on files as operators write them. */
import * as assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { loadAcceptedLinkSecrets, loadLinkSecret } from '../../../src/base/config/link-secret.ts';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { loadUsers } from '../../../src/base/config/users.ts';
import { Users } from '../../../src/cluster/gateway/config/users.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('the recipe that changes the secrets');

const FORMS: readonly (readonly [file: string, password: string])[] = [
  ['@-1', '@-1'],
  ['# admin\n\n  # since May\n@-1\ngiven-up\n', '@-1'],
  ['#v2\r\n#v1\r\n\r\n"@ # %s\\n" # admin\r\n', '@ # %s\\n'],
  ['#7@!\n', '#7@!'],
];

test('after each step, exactly the intended secrets are valid', () => {
  const steps = readFileSync(shippedFile('docs/operate/hosts.md'), 'utf8').match(
    /^# step \d.*?\n(?=\n|```)/gms,
  );
  using cwd = mkdtempDisposableSync(join(tmpdir(), 'raftkv-recipe-'));
  const config = {
    usersFile: '',
    passwordFile: join(cwd.path, 'password'),
    linkSecretFile: join(cwd.path, 'link-secret'),
  };
  for (const [file, password] of FORMS) {
    writeFileSync(config.passwordFile, file.replace('@', 'old'));
    writeFileSync(`${config.passwordFile}.new`, file.replace('@', 'new'));
    writeFileSync(config.linkSecretFile, 'old\n');
    writeFileSync(`${config.linkSecretFile}.new`, '# links\nnew\n');
    const [old, next] = [password.replace('@', 'old'), password.replace('@', 'new')];
    const valid = steps?.map(step => {
      execFileSync('sh', ['-ec', step], { cwd: cwd.path });
      const users = new Users(loadUsers(config));
      const passwords = [old, next, '# admin', '#v2', 'given-up', ''].filter(each =>
        users.logIn('default', each),
      );
      return [...passwords, loadLinkSecret(config, {}), ...loadAcceptedLinkSecrets(config, {})];
    });
    assert.deepEqual(valid, [
      [old, next, 'old', 'new'],
      [old, next, 'new', 'old'],
      [next, 'new'],
    ]);
  }
});

runOnPosix(test, 'the recipe needs a POSIX shell');
