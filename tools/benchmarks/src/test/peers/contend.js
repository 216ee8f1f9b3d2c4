// contend.js PORT KEY ROUNDS: the side of node-redlock in OtherLanguagesTest, which describes the protocol.

const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');
const Redlock = require('redlock');

async function main(port, key, rounds) {
  const client = new Redis({ host: '127.0.0.1', port, retryStrategy: () => null });
  const waiting = new Redlock([client], { retryCount: -1, retryDelay: 50, retryJitter: 20 });

  const trying = new Redlock([client], { retryCount: 0 });
  console.log(await trying.lock(key, 60000).then(() => 'overlap', () => 'refused'));
  const first = await waiting.lock(key, 60000);
  console.log('holding');
  await once(process.stdin, 'data');
  await first.unlock();
  for (let round = 0; round < rounds; round++) {
    const lock = await waiting.lock(key, 60000);
    const value = Number(await client.get(`${key}:sum`));
    await sleep(5);
    await client.set(`${key}:sum`, value + 1);
    await client.incr(`${key}:count`);
    await lock.unlock();
  }
  console.log('done');
  await client.quit();
  process.stdin.destroy();
}

main(Number(process.argv[2]), process.argv[3], Number(process.argv[4]));
