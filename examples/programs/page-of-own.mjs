/** Shows a page to each of five users. The program closes the connection after a timeout, so that no call can receive the late reply. */
import { patiently } from './patiently.mjs';
import { PlainConnection } from './plain-connection.mjs';

const USERS = ['ann', 'bob', 'cem', 'dora', 'eve'];
let connection = new PlainConnection();

async function call(words, limitMs) {
  try {
    return await connection.call(words, limitMs);
  } catch (error) {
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
