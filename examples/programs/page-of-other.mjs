/**
 * Shows a page to each of five users, and waits at most half a second for the user's address.
 *
 * The mistake: the program keeps the connection after a timeout. The late reply still arrives, and the next call takes it for its own. A
 * user sees the address of another user. page-of-own.mjs is right.
 */
import { patiently } from './patiently.mjs';
import { PlainConnection } from './plain-connection.mjs';

const USERS = ['ann', 'bob', 'cem', 'dora', 'eve'];
let connection = new PlainConnection();

async function call(words, limitMs) {
  try {
    return await connection.call(words, limitMs);
  } catch (error) {
    if (error.name === 'AbortError') throw error;
    connection.close();
    connection = new PlainConnection();
    throw error;
  }
}

const addresses = USERS.flatMap(user => [`address:${user}`, `${user}@example.com`]);
await patiently(() => call(['MSET', ...addresses], 3000));
for (const user of USERS) {
  const address = await call(['GET', `address:${user}`], 500).catch(() => 'try again later');
  console.log(`page of ${user}: ${address}`);
}
connection.close();
