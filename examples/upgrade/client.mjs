import assert from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { withFaults } from 'ringsim/check';

await withFaults(async () => {
  for (let i = 0; i < 20; i++) {
    const price = await fetch(`http://shop-${1 + (i % 2)}`, { signal: AbortSignal.timeout(500) })
      .then((reply) => reply.text())
      .catch(() => 'unavailable');
    assert.ok(price === '5' || price === 'unavailable', `the price is ${price}`);
    await sleep(100);
  }
});
