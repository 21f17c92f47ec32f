import assert from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, withFaults } from 'ringsim/check';
import rpc from './rpc.js';

const { call } = rpc;
const acknowledged = new Map();

// An append that gets no answer in three attempts may or may not be in the log.
async function write(name, until, { cachesView }) {
  let view;
  for (let count = 1; performance.now() < until; count++) {
    const id = `${name}${count}`;
    for (
      let attempt = 1;
      attempt <= 3 && !acknowledged.has(id) && performance.now() < until;
      attempt++
    ) {
      try {
        if (!view || !cachesView) view = await call('views', '/view');
        acknowledged.set(id, (await call(view.primary, '/append', { id }, 1200)).index);
      } catch {
        view = undefined;
      }
      await sleep(700 + Math.random() * 600);
    }
  }
}

await withFaults(() => {
  const until = performance.now() + 24_000;
  return Promise.all([
    write('a', until, { cachesView: true }),
    write('b', until, { cachesView: false }),
  ]);
});

const { log, copy } = await eventually(async () => {
  const { number, primary, backup } = await call('views', '/view');
  acknowledged.set('last', (await call(primary, '/append', { id: 'last' })).index);
  const logs = { log: await call(primary, '/read'), copy: await call(backup, '/dump') };
  assert.equal((await call('views', '/view')).number, number, 'the view is still changing');
  return logs;
});
for (const [id, index] of acknowledged)
  assert.equal(log[index], id, `${id} was acknowledged at index ${index}`);
for (const [index, id] of log.entries()) {
  assert.equal(log.indexOf(id), index, `${id} is in the log twice`);
  assert.equal(
    copy[index],
    id,
    `the backup has ${copy[index]} at index ${index}, but the primary has ${id}`,
  );
}
