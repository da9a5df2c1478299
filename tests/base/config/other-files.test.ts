/**
 * Tests the errors for lines and files of Redis in place of a config.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseConfig } from '../../../src/base/config/parse-config.ts';

function errorOf(text: string): string {
  try {
    parseConfig(text);
    return 'none';
  } catch (error) {
    return String(error);
  }
}

test('a line with a password is named by its first word only', () => {
  const lines = [
    'requirepass hunter2',
    'requirepass: hunter2',
    'requirepass "hunter2:x"',
    'masterauth hunter2=',
    '"password": "hunter2",',
    'user anna on >hunter2',
    'sentinel auth-pass main hunter2',
    'link_secret hunter2',
    'tls-key-file-pass hunter2',
  ];
  for (const line of lines) {
    const error = errorOf(`port_start: 5001\n${line}`);
    assert.match(error, 'config.txt:2:', line);
    assert.not.match(error, 'hunter2', line);
  }
});

test('the keys that name files with passwords stay valid in every spelling', () => {
  for (const line of ['password_file: a', 'Password File = a', '"password-file": "a",', 'password file a'])
    assert.is(parseConfig(line).passwordFile, 'a', line);
  assert.match(errorOf('pasword_file: a'), 'did you mean password_file?');
});

test('a redis.conf is named, and a config with one line of Redis gets the error of that line', () => {
  assert.match(errorOf('# bind to all\nbind 0.0.0.0\nport 6379'), 'this is a config file of Redis');
  assert.match(errorOf('servers localhost\nport 6379'), 'config.txt:2:');
});

test.run();
