// Durable files. After a failed write the state of a file is unknown, so the process exits and recovers.
const fs = require('node:fs');

function orExit(work) {
  try {
    return work();
  } catch (error) {
    console.error(`disk failure: ${error.message}`);
    process.exit(1);
  }
}

function sync(path, flags, text) {
  const fd = fs.openSync(path, flags);
  if (text) fs.writeFileSync(fd, text);
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

exports.read = (path) =>
  orExit(() => (fs.readdirSync('.').includes(path) ? fs.readFileSync(path, 'utf8') : ''));
exports.append = (path, text) => orExit(() => sync(path, 'a', text));
exports.replace = (path, text) =>
  orExit(() => {
    sync(`${path}.tmp`, 'w', text);
    fs.renameSync(`${path}.tmp`, path);
    sync('.', 'r');
  });
