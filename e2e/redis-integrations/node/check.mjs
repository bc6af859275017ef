// connect-redis, Keyv, and rate-limiter-flexible with ioredis.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { test } from 'node:test';
import KeyvRedis from '@keyv/redis';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import Redis from 'ioredis';
import Keyv from 'keyv';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { createClient } from 'redis';

const url = process.env.REDIS_URL;
const lossyUrl = process.env.REDIS_LOSSY_URL;

test('connect-redis', async (t) => {
  const client = await createClient({ url: `${url}/3` }).connect();
  const store = new RedisStore({ client });
  const server = express()
    .use(session({ store, secret: 'check', resave: false, saveUninitialized: false }))
    .get('/', (request, response) => response.json((request.session.visits = (request.session.visits ?? 0) + 1)))
    .listen(0, '127.0.0.1');
  t.after(() => Promise.all([server.close(), client.close()]));
  await once(server, 'listening');
  await store.clear();

  const address = `http://127.0.0.1:${server.address().port}/`;
  const first = await fetch(address);
  assert.equal(await first.json(), 1);
  assert.equal(await (await fetch(address, { headers: { cookie: first.headers.get('set-cookie') } })).json(), 2);
  assert.equal((await store.all()).length, 1);
  await store.clear();
  assert.equal(await store.length(), 0);
});

test('Keyv', async (t) => {
  const keyv = new Keyv(new KeyvRedis(`${url}/4`, { throwOnErrors: true }), { namespace: 'check', throwOnErrors: true });
  t.after(() => keyv.disconnect());
  await keyv.set('a', { n: 1 }, 60_000);
  await keyv.setMany([{ key: 'b', value: 2 }, { key: 'c', value: 3 }]);
  assert.deepEqual(await keyv.get(['a', 'b', 'x']), [{ n: 1 }, 2, undefined]);
  assert.equal(await keyv.delete('b'), true);
  await keyv.clear();
  assert.equal(await keyv.has('c'), false);
});

test('rate-limiter-flexible', async (t) => {
  const storeClient = new Redis(`${url}/5`);
  t.after(() => storeClient.quit());
  const limiter = new RateLimiterRedis({ storeClient, points: 20, duration: 600 });
  const user = randomUUID();
  const results = await Promise.allSettled(Array.from({ length: 50 }, () => limiter.consume(user)));
  assert.equal(results.filter((result) => result.status === 'fulfilled').length, 20);
  assert.equal((await limiter.get(user)).consumedPoints, 50);
});

test('ioredis after a lost reply', async (t) => {
  const resending = new Redis(lossyUrl);
  const careful = new Redis(lossyUrl, { autoResendUnfulfilledCommands: false });
  t.after(() => Promise.all([resending.quit(), careful.quit()]));
  assert.equal(await resending.incrby(randomUUID(), 1_000_000), 2_000_000);
  const key = randomUUID();
  await assert.rejects(careful.incrby(key, 1_000_000));
  assert.equal(await careful.get(key), '1000000');
});

test('node-redis after a lost reply', async (t) => {
  const client = await createClient({ url: lossyUrl, commandOptions: { timeout: 6000 } }).on('error', () => {}).connect();
  t.after(() => client.close());
  const key = randomUUID();
  await assert.rejects(client.incrBy(key, 1_000_000));
  assert.equal(await client.get(key), '1000000');
});
