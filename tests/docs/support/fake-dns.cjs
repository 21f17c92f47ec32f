// Preload this file to resolve names only from the JSON object in FAKE_DNS. Other names fail.
const dns = require('node:dns');
const { isIP } = require('node:net');
const { setImmediate } = require('node:timers');

const names = JSON.parse(process.env.FAKE_DNS);

dns.lookup = (name, options, done = options) => {
  const found = (isIP(name) ? [name] : (names[name] ?? [])).map((address) => ({
    address,
    family: 4,
  }));
  if (found.length === 0) setImmediate(done, new Error(`${name} not found`));
  else if (options.all) setImmediate(done, null, found);
  else setImmediate(done, null, found[0].address, 4);
};
