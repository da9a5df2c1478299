/**
 * Tests passwords from files and from the environment, and which of these settings a client uses.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clientAccess } from '../../../src/base/config/client-access.ts';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { ConfigError } from '../../../src/base/config/config-error.ts';
import { loadLinkSecret } from '../../../src/base/config/link-secret.ts';
import { loadConfig } from '../../../src/base/config/load-config.ts';
import { loadUsers } from '../../../src/base/config/users.ts';
import { Users } from '../../../src/cluster/gateway/config/users.ts';

const test = suite('users and access');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-users-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const fileOf = (name: string, text: string): string => {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
};
const errorOf = (text: string): ConfigError => {
  try {
    loadUsers({ passwordFile: '', usersFile: fileOf('bad', text) });
  } catch (error) {
    assert.instance(error, ConfigError);
    return error as ConfigError;
  }
  throw new Error('accepted');
};

test('nothing configured: nobody is asked for a password', () => {
  assert.equal(loadUsers(DEFAULT_CONFIG), []);
  assert.equal(loadUsers(DEFAULT_CONFIG, { RAFTKV_PASSWORD: '' }), []);
});

test('a password is the same however its file was saved', () => {
  const savings = ['open sésame', '\ufeffopen sésame\r\n', 'open sésame \t\n\n'].map(text =>
    Buffer.from(text),
  );
  savings.push(Buffer.from('\ufeffopen sésame\r\n', 'utf16le'));
  for (const bytes of savings) {
    const passwordFile = join(folder, 'saved');
    writeFileSync(passwordFile, bytes);
    const [admin] = loadUsers({ passwordFile, usersFile: '' });
    assert.is(admin?.passwordSha256, sha256('open sésame'), bytes.toString('hex'));
  }
  writeFileSync(join(folder, 'latin1'), Buffer.from('sésame', 'latin1'));
  const load = () => loadUsers({ passwordFile: join(folder, 'latin1'), usersFile: '' });
  assert.throws(load, /latin1:1: expected UTF-8 text$/);
});

test('the environment wins over the password file, and both over a default in the users file', () => {
  const passwordFile = fileOf('password', 'from file\r\nsecond line\n');
  const users = loadUsers({ passwordFile, usersFile: '' });
  assert.equal(users, [{ name: 'default', role: 'admin', passwordSha256: sha256('from file') }]);
  const usersFile = fileOf('users', `# who\n\ndefault admin a\nann read-write  two words\n`);
  assert.equal(loadUsers({ passwordFile, usersFile }, { RAFTKV_PASSWORD: 'from environment' }), [
    { name: 'default', role: 'admin', passwordSha256: sha256('from environment') },
    { name: 'ann', role: 'read-write', passwordSha256: sha256('two words') },
  ]);
});

test('a server takes its admin’s password from a file that the environment names, and never another user’s', () => {
  const RAFTKV_PASSWORD_FILE = fileOf('named', 'from named file\n');
  const admin = { name: 'default', role: 'admin', passwordSha256: sha256('from named file') };
  assert.equal(loadUsers(DEFAULT_CONFIG, { RAFTKV_PASSWORD_FILE }), [admin]);
  assert.equal(loadUsers(DEFAULT_CONFIG, { RAFTKV_PASSWORD_FILE, RAFTKV_USER: 'default' }), [admin]);
  const ofClient = { RAFTKV_USER: 'viewer', RAFTKV_PASSWORD: 'hers' };
  assert.throws(
    () => loadUsers(DEFAULT_CONFIG, ofClient),
    /^RAFTKV_USER: .* belongs to viewer: start it without/,
  );
  assert.equal(loadUsers(DEFAULT_CONFIG, { RAFTKV_USER: 'viewer' }), []);
});

test('a digest may stand for the password', () => {
  const usersFile = fileOf('digests', `ann admin sha256:${sha256('x').toUpperCase()}\n`);
  assert.equal(loadUsers({ passwordFile: '', usersFile }), [
    { name: 'ann', role: 'admin', passwordSha256: sha256('x') },
  ]);
});

test('mistakes are told by line, and never quote what may be a password', () => {
  const cases: readonly (readonly [string, number, RegExp])[] = [
    ['ann hunter2', 1, /expected «name role password»/],
    ['# x\nann boss hunter2', 2, /role of read-only, read-write, admin/],
    ['ann admin sha256:hunter2', 1, /64 hexadecimal digits/],
    ['ann admin a\nann read-only hunter2', 2, /same role in each line of ann/],
    ['\n', 0, /at least one user/],
  ];
  for (const [text, line, expected] of cases) {
    const error = errorOf(text);
    assert.is(error.line, line, text);
    assert.match(error.message, expected);
    assert.not.match(error.message, /hunter2/);
  }
  assert.throws(() => loadUsers({ passwordFile: join(folder, 'none'), usersFile: '' }), /no such file/);
  assert.throws(
    () => loadUsers({ passwordFile: fileOf('empty', '\n'), usersFile: '' }),
    /expected a password/,
  );
});

test('files of a config are looked for beside it; keys of TLS belong together', () => {
  const base = 'port_start: 9000\n';
  const good = fileOf('good.txt', `${base}password_file: p\ntls_cert: a/c.pem\ntls_key: /k.pem\n`);
  const { config } = loadConfig({ path: good });
  assert.is(config.passwordFile, join(folder, 'p'));
  assert.is(config.tlsCertFile, join(folder, 'a/c.pem'));
  assert.is(config.tlsKeyFile, resolve(folder, '/k.pem'));
  assert.is(config.usersFile, '');
  for (const lines of ['tls_cert: c.pem', 'tls_key: k.pem', 'tls_clients: certified', 'tls_clients: some']) {
    assert.throws(() => loadConfig({ path: fileOf('wrong.txt', `${base}${lines}\n`) }), /expected/, lines);
  }
});

test('a client takes user, password and certificates from the environment, else from the config', () => {
  const CA = '-----BEGIN CERTIFICATE-----\nof the config';
  const SYSTEM = '-----BEGIN CERTIFICATE-----\nof the system';
  const CERT = '-----BEGIN CERTIFICATE-----\nown';
  const KEY = '-----BEGIN PRIVATE KEY-----\nown';
  const ca = fileOf('ca.pem', CA);
  const passwordFile = fileOf('secret', 'of the config\n');
  const config = { passwordFile, tlsCertFile: 'c', tlsCaFile: ca };
  assert.equal(clientAccess(null, {}), {});
  assert.equal(clientAccess(config, {}), { password: 'of the config', tls: { ca: CA } });
  assert.equal(clientAccess(config, { RAFTKV_USER: 'ann', RAFTKV_PASSWORD: 'hers' }), {
    username: 'ann',
    password: 'hers',
    tls: { ca: CA },
  });
  assert.equal(clientAccess(config, { RAFTKV_USER: 'ann' }), { username: 'ann', tls: { ca: CA } });
  assert.equal(clientAccess({ ...config, passwordFile: '/none' }, {}), { tls: { ca: CA } });
  // Certificates that the system trusts apply if no setting names others.
  const system = { SSL_CERT_FILE: fileOf('system.pem', SYSTEM) };
  const environment = {
    ...system,
    RAFTKV_PASSWORD_FILE: passwordFile,
    RAFTKV_TLS_CERT: fileOf('c.pem', CERT),
    RAFTKV_TLS_KEY: fileOf('k.pem', KEY),
  };
  const certified = clientAccess(null, environment);
  assert.is(certified.password, 'of the config');
  assert.equal([certified.tls?.cert, certified.tls?.key], [CERT, KEY]);
  const on = clientAccess(null, { ...system, RAFTKV_TLS: '1' });
  for (const { tls } of [certified, on]) assert.ok(String(tls?.ca).includes(SYSTEM));
  assert.equal(Object.keys(on.tls ?? {}), ['ca']);
});

/** Returns which of the tried passwords each user can log in with, and the warnings. */
const letIn = (usersFile: string, tried: readonly string[]) => {
  const said: string[] = [];
  const accounts = loadUsers({ passwordFile: '', usersFile: fileOf('forms', usersFile) }, {}, text =>
    said.push(text),
  );
  const users = new Users(accounts);
  const latin1 = (text: string): string => Buffer.from(text).toString('latin1');
  return {
    said,
    passwords: accounts.map(({ name }) => tried.filter(text => users.logIn(name, latin1(text)) !== null)),
  };
};

test('comments, quotes and SHA256: are no parts of a password, and lock out nobody who used them as such', () => {
  const digest = sha256('pépin').toUpperCase();
  const written = ['pépin # cellar', '"pépin"', `SHA256:${digest}`, `sha256:${digest}`, "'pépin' # x"];
  const file = written.map((text, at) => `user${at} read-write ${text}`).join('\n');
  const { passwords, said } = letIn(`# all of them\n${file}\n`, ['pépin', ...written, 'pep']);
  assert.equal(passwords, [
    ['pépin', written[0]],
    ['pépin', written[1]],
    ['pépin', written[2]],
    ['pépin'],
    ['pépin', written[4]],
  ]);
  assert.is(said.length, 4);
  assert.match(
    said[0] ?? '',
    /forms:2: the comment is not part of the password; the line exactly as written works/,
  );
  assert.not.match(said.join('\n'), /pépin|cellar/);
});

test('a digest without its mark, and typographic quotes, are passwords as they are written, with a warning', () => {
  const digest = sha256('secret');
  const warningsOf = (password: string): readonly string[] => {
    const warnings: string[] = [];
    const usersFile = fileOf('doubtful', `anna admin ${password}\n`);
    const [anna] = loadUsers({ passwordFile: '', usersFile }, {}, text => warnings.push(text));
    assert.is(anna?.passwordSha256, password.startsWith('sha256:') ? digest : sha256(password));
    return warnings;
  };
  for (const written of [digest, `SHA-256:${digest}`, `sha256=${digest}`])
    assert.match(
      warningsOf(written).join(),
      /doubtful:1: this text is the password itself; a digest is written sha256:/,
    );
  assert.match(warningsOf('“secret”').join(), /doubtful:1: the typographic quotes are part of the password/);
  assert.equal(warningsOf(`sha256:${digest}`), []);
  assert.equal(warningsOf('secret'), []);
});

test('a password may have the marks of comments and quotes within it', () => {
  const written = ['a#b', 'it"s', '"', '\'a"', '""a', "''#1"];
  const { passwords, said } = letIn(written.map((text, at) => `u${at} admin ${text}`).join('\n'), written);
  assert.equal(
    passwords,
    written.map(text => [text]),
  );
  assert.equal(said, []);
});

test('a comment above the password is passed over, by servers as by clients', () => {
  const passwordFile = fileOf('headed', '# of the admin\n\n  \n"two words"\n');
  const said: string[] = [];
  const users = new Users(loadUsers({ passwordFile, usersFile: '' }, {}, text => said.push(text)));
  assert.ok(users.logIn('default', 'two words'));
  assert.not(users.logIn('default', '# of the admin'));
  assert.equal(said, []);
  for (const [at, head] of [
    '#\n# Store\n#',
    '########',
    '#password',
    '#v2\n#v1',
    '  # note\n  # more',
  ].entries()) {
    const other = new Users(
      loadUsers({ passwordFile: fileOf(`head${at}`, `${head}\nreal\n`), usersFile: '' }),
    );
    assert.ok(other.logIn('default', 'real'), head);
    for (const line of head.split('\n')) assert.not(other.logIn('default', line), line);
  }
  assert.is(clientAccess({ ...DEFAULT_CONFIG, passwordFile }, {}).password, 'two words');
  const alone = fileOf('alone', '#7fQ!\nan older one: 8gR?\n');
  assert.is(clientAccess({ ...DEFAULT_CONFIG, passwordFile: alone }, {}).password, '#7fQ!');
});

test('a #word above another password is refused, and works alone or in quotes', () => {
  const load = (text: string) => loadUsers({ passwordFile: fileOf('commented', text), usersFile: '' });
  for (const text of ['#TODO1\nreal\n', '  #v2\r\n\r\n"#real"\r\n'])
    assert.throws(() => load(text), /commented:1: expected a password, found a comment/, text);
  for (const text of ['#7fQ!\n\n', '#7fQ!\naccept: other\n', '"#7fQ!"\ngiven-up\n'])
    assert.ok(new Users(load(text)).logIn('default', '#7fQ!'), text);
});

test('a lone #word that serves as the password or as the link secret gets a warning', () => {
  const warnings: string[] = [];
  const warn = (line: string): unknown => warnings.push(line);
  loadUsers({ passwordFile: fileOf('quoted', '"#7fQ!"\n'), usersFile: '' }, {}, warn);
  loadUsers({ passwordFile: fileOf('bare', '#TODO1\n'), usersFile: '' }, {}, warn);
  loadUsers({ passwordFile: '', usersFile: fileOf('users', 'bob admin #temp\n') }, {}, warn);
  loadLinkSecret({ linkSecretFile: fileOf('link', '#secret-for-the-links\n') }, {}, warn);
  assert.equal(
    warnings.flatMap(line => /(\w+):1: this line looks like a comment/.exec(line)?.[1] ?? []),
    ['bare', 'users', 'link'],
  );
});

test('a comment is refused as the link secret', () => {
  for (const first of ['# the secret of the links', '#TODO', '####', '#links', '  #v2']) {
    const linkSecretFile = fileOf('link', `${first}\r\nreal\n`);
    const refusal = /link:1: expected the link secret, found a comment/;
    assert.throws(() => loadLinkSecret({ linkSecretFile }, {}), refusal, first);
    assert.throws(() => loadLinkSecret(DEFAULT_CONFIG, { RAFTKV_LINK_SECRET_FILE: linkSecretFile }), refusal);
    assert.is(loadLinkSecret({ linkSecretFile }, { RAFTKV_LINK_SECRET: 'given' }), 'given');
  }
  const load = (text: string) => loadLinkSecret({ linkSecretFile: fileOf('link', text) }, {});
  assert.throws(() => load('# fill in the secret\n'), /found a comment/);
  for (const text of ['#7fQ!\n', '#7fQ!\n# since May\naccept: other\n']) assert.is(load(text), '#7fQ!');
});

/** The places of a password: the setting, the file's text, and the line. */
const placesOf = (written: string) =>
  [
    ['usersFile', `# who\ndefault admin ${written}\n`, 2],
    ['usersFile', `default admin other-1\r\ndefault admin ${written}\r\n`, 2],
    ['passwordFile', `${written}\n`, 1],
    ['passwordFile', `${written}\naccept: other-1\n`, 1],
    ['passwordFile', `# admin\nother-1\naccept: ${written}\n`, 3],
  ] as const;

test('a placeholder is refused with its line, wherever it stands', () => {
  for (const written of [
    '# fill in',
    '#TODO',
    '#change-me',
    '#',
    '####',
    '#to do',
    '# a # b',
    '""',
    "''",
    '" "',
    '“”',
    '"" # "x"',
  ])
    for (const [key, text, line] of placesOf(written)) {
      const load = () => loadUsers({ ...DEFAULT_CONFIG, [key]: fileOf('slip', text) });
      assert.throws(load, new RegExp(`slip:${line}: expected a password, found`), text);
    }
  assert.match(errorOf(`ann admin sha256:${sha256('')}`).message, /bad:1: .* an empty one/);
  assert.throws(() => loadUsers(DEFAULT_CONFIG, { RAFTKV_PASSWORD: '""' }), /RAFTKV_PASSWORD: .* empty/);
  const RAFTKV_PASSWORD_FILE = fileOf('slip', '# admin\n""\n');
  assert.throws(() => loadUsers(DEFAULT_CONFIG, { RAFTKV_PASSWORD_FILE }), /slip:2: .* empty/);
});

test('a real password with # or quotes logs in, wherever it stands', () => {
  const forms = [
    ['a#b'],
    ['#7fQ!'],
    ['#start'],
    ['#kQzWpLmXv'],
    ['#horse-battery'],
    ['it"s'],
    ['"# a b"', '# a b'],
    [`'""'`, '""'],
    ['#7fQ! # May', '#7fQ!'],
  ];
  for (const [written = '', password = written] of forms)
    for (const [key, text] of placesOf(written)) {
      const users = new Users(loadUsers({ ...DEFAULT_CONFIG, [key]: fileOf('real', text) }));
      assert.is(users.logIn('default', password)?.role, 'admin', text);
    }
  assert.ok(new Users(loadUsers(DEFAULT_CONFIG, { RAFTKV_PASSWORD: '# a' })).logIn('default', '# a'));
});

test('no second source turns a lower role into an admin', () => {
  const file = fileOf('given', 'reader-1\n');
  const load = (name: string, passwordFile: string, environment: NodeJS.ProcessEnv) => () =>
    loadUsers(
      { passwordFile, usersFile: fileOf('roles', `ops admin ops-1\n${name} read-only reader-1\n`) },
      environment,
    );
  for (const name of ['default', 'ann'])
    for (const environment of [{ RAFTKV_PASSWORD: 'reader-1' }, { RAFTKV_PASSWORD_FILE: file }])
      assert.throws(load(name, '', environment), /roles:2: \w+ is read-only here, but RAFTKV_PASSWORD/);
  assert.throws(load('default', file, {}), /roles:2: default is read-only here, but password_file/);
  assert.is(load('ann', '', { RAFTKV_PASSWORD: 'ops-1' })().length, 3);
});

test.run();
