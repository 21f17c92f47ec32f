require('ringsim/jest');
const { eventually, withFaults } = require('ringsim/check');
const { get, put } = require('./api');

const args = ['store-$INDEX:80', 'store-1:80', 'store-2:80', 'store-3:80'];
const apps = [{ name: 'store', run: './server.js', copies: 3, args }];

test.simulate('the last acknowledged write wins', { apps }, async () => {
  const updated = [];
  await withFaults(async () => {
    for (const key of 'abcdefghijklmnop') {
      try {
        await put(key, 'old');
        await put(key, 'new');
        updated.push(key);
      } catch {
        // A failed write may still take effect, so the key can have either value.
      }
    }
  });
  for (const key of updated) expect(await eventually(() => get(key))).toBe('new');
});
