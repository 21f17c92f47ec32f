// A map that survives a power failure. Each change replaces one file in the working directory.
const fs = require('node:fs');

const FILE = 'table.json';

function sync(path) {
  const descriptor = fs.openSync(path, 'r');
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

// An earlier process may have died between its rename and its sync.
sync('.');
const table = new Map(fs.existsSync(FILE) ? JSON.parse(fs.readFileSync(FILE, 'utf8')) : []);

exports.get = (key) => table.get(key);

/** If this throws, the process must exit, because the map may differ from the file. */
exports.set = (key, value) => {
  table.set(key, value);
  fs.writeFileSync(`${FILE}.new`, JSON.stringify([...table]));
  sync(`${FILE}.new`);
  fs.renameSync(`${FILE}.new`, FILE);
  sync('.');
};
