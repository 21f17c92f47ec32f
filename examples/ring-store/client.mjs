import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, linearizable, withFaults } from 'ringsim/check';
import { get, put } from './api.js';

const keys = ['apple', 'cherry', 'plum'];
const record = linearizable();

async function writeAndRead(key) {
  for (const value of ['1', '2', '3', '4']) {
    await record({ key, value }, () => put(key, value));
    await sleep(Math.random() * 100);
    await record({ key }, () => get(key));
  }
}

await withFaults(() => Promise.all(keys.map(writeAndRead)));

for (const key of keys) {
  await eventually(() => get(key));
  await record({ key }, () => get(key));
}
