import { type Choices, compareGenerated } from './compare-generated';

/**
 * `portable` leaves out what depends on the file system, the user or the umask. A closed descriptor
 * becomes a number that is never open, because Node.js could reuse the real one.
 */
const PRELUDE = `const fs = require('fs'), { relative } = require('path');
  const { O_CREAT, O_RDWR, O_WRONLY, O_APPEND, O_TRUNC, O_DIRECTORY } = fs.constants;
  const LONG = 'é'.repeat(128), CLOSED = 2 ** 30;
  const form = (call) => new Proxy({}, { get: (_, name) => (...args) => call(name, args) });
  const sync = form((name, args) => fs[name + 'Sync'](...args)), { promises } = fs;
  // An invalid argument throws, whereas other errors go to the callback.
  const callback = form((name, args) => new Promise((resolve, reject) => {
    try { fs[name](...args, (error, result) => (error ? reject(error) : resolve(result))); }
    catch (error) { reject(new Error('threw ' + error.code)); }
  }));
  function portable(value) {
    if (Array.isArray(value)) return value.map(portable).sort();
    if (value instanceof fs.Dirent) return [value.parentPath, value.name, value.isFile()].join();
    if (!(value instanceof fs.Stats)) return value;
    return value.isFile() ? [value.size, value.nlink, value.mode & 0o700, value.mtimeMs === 5000, value.ctimeMs === 5000] : 'directory';
  }
  async function outcome(work) {
    try { return portable(await work()); } catch (error) { return [error.code ?? error.message, error.syscall, error.errno].join(); }
  }
  async function list(dir) {
    const names = [dir.readSync()?.name];
    for await (const { name } of dir) names.push(name);
    return [...names, await outcome(() => dir.closeSync()), await outcome(() => dir.readSync())];
  }
  const noDirectory = (path) => (fs.existsSync(path + '/') ? 't/missing' : path);
  const readable = (fd) => (fs.readSync(fd, Buffer.alloc(1), 0, 1, 0), fd);
  // A move onto an ancestor is one mistake, and a final slash another. POSIX allows either error.
  const oneMistake = (...paths) => relative(...paths.map(String)).endsWith('..') ? paths.map((path) => String(path).replace(/[/]$/, '')) : paths;
  const stat = (api, path, throwIfNoEntry) => api.stat(path, { throwIfNoEntry });
  const onlyCode = (error) => error.code;
  const tree = () => fs.readdirSync('t', { recursive: true }).sort()
    .map((name) => fs.statSync('t/' + name).isFile() ? name + '=' + fs.readFileSync('t/' + name) : name).join();`;

const NAMES = ['f', 'f', 'g', 'd', 'd', 'd/f', 'd/e', 'e', 'e/f', 'n', 'n/e', 'd/n'];

/** Each `$name` in a call becomes one of these. No path leaves the directory `t`. */
const PARTS: Record<string, readonly string[]> = {
  fs: ['sync', 'callback', 'promises'],
  async: ['callback', 'promises'],
  raw: ['sync', 'callback'],
  name: NAMES,
  plain: ['`t/$name`'],
  path: ['$plain', '$plain', '$plain', 'Buffer.from($plain)', '`t/$name$end`', '`t/$name$end`'],
  end: ['/', '/', '/.', '/..', '/../f', '//f', '/./n', '/${LONG}', '/${LONG}/f'],
  flag: [
    ...['r', 'r+', 'r+', 'w', 'w+', 'wx', 'a', 'a+', 'ax+'].map((flag) => `'${flag}'`),
    ...['O_CREAT', 'O_CREAT | O_RDWR', 'O_WRONLY | O_APPEND', 'O_RDWR | O_TRUNC', 'O_DIRECTORY'],
  ],
  data: [`'x'`, `'héllo'`, `Buffer.from('0123456789')`],
  mode: ['0o700', `'755'`],
  length: ['1', '3', '12', 'undefined'],
  size: ['0', '1', '3', '12', 'undefined'],
  at: ['null', 'null', '0', '2', '20', '-1'],
  wrong: ['undefined', 'null', '5', '{}'],
  bool: ['true', 'false'],
  slot: ['0', '1'],
  fd: ['fds[$slot]'],
  handle: ['handles[$slot]'],
};

/**
 * These avoid the differences that the manual lists: an empty transfer or `readFile` with an
 * unsuitable descriptor, a copy of a directory, a failed recursive `readdir` with a callback, and
 * the `syscall` of some errors.
 */
const CALLS = [
  '$fs.readFile($path)',
  '$fs.readFile($path, { flag: $flag, encoding: "utf8" })',
  '$fs.writeFile($path, $data)',
  '$fs.writeFile($path, $data, { flag: $flag, flush: $bool })',
  '$fs.writeFile($path, "")',
  '$fs.writeFile($plain, $wrong)',
  '$async.writeFile($plain, $data, { signal: AbortSignal.abort() })',
  '$async.readFile($plain, { signal: AbortSignal.abort() })',
  '$fs.appendFile($path, $data)',
  '$fs.truncate($path, $size)',
  '$fs.copyFile(noDirectory($path), $path, $slot)',
  '$fs.rename(...oneMistake($path, $path))',
  '$fs.rename(...oneMistake($plain, $path))',
  '$fs.mkdir($path)',
  '$fs.mkdir($path, { recursive: true })',
  'fs.rmdirSync(await $fs.mkdtemp(`t/$name$end`))',
  '$fs.rmdir($path)',
  '$fs.unlink($wrong)',
  '$fs.unlink($path)',
  '(async () => $fs.rm($path, { force: $bool }))().catch(onlyCode)',
  '(async () => $fs.rm($plain, { force: $bool, recursive: true }))().catch(onlyCode)',
  '$fs.readdir($path, { withFileTypes: $bool })',
  'sync.readdir("./t/", { withFileTypes: $bool, recursive: true })',
  'callback.readdir("t", { withFileTypes: $bool, recursive: true })',
  'promises.readdir(`./t/$name/`, { withFileTypes: $bool, recursive: true })',
  'list(await $fs.opendir($path))',
  'stat($fs, $path, $bool)',
  '$fs.lstat($path, { throwIfNoEntry: false })',
  '$fs.access($path, $slot)',
  'fs.existsSync($path)',
  'relative(".", await $fs.realpath($path))',
  '$fs.readlink($path)',
  '$fs.chmod($path, $mode)',
  '$fs.utimes($path, 5, new Date(5000))',
  'void fds.unshift(await $raw.open($path, $flag))',
  'void fds.unshift(await $raw.open($plain, $flag))',
  '$raw.close(fds.splice(1, 1, CLOSED)[0])',
  '$raw.read($fd, buffer, $slot, $length ?? 2, $at)',
  '$raw.read($fd, buffer, { length: $length, position: $at })',
  '$raw.write($fd, $data)',
  '$raw.write($fd, "text", $at)',
  '$raw.write($fd, buffer, $slot, $length, $at)',
  '$raw.writev($fd, [buffer, buffer].slice($slot), $at)',
  '$raw.readFile(readable($fd))',
  '$raw.writeFile($fd, $data)',
  '$raw.appendFile($fd, $data)',
  '$raw.ftruncate($fd, $size)',
  '$raw.fstat($fd)',
  '$raw.fsync($fd)',
  '$raw.fchmod($fd, $mode)',
  'void handles.unshift(await promises.open($path, $flag))',
  'void handles.unshift(await promises.open($plain, $flag))',
  'handles[1].close()',
  '(await Promise.all([outcome(() => handles[1].writeFile($data)), handles[1].close()]))[0]',
  '(await Promise.all([outcome(() => handles[1].writeFile(["a", "b"])), handles[1].close(), handles[1].close()]))[0]',
  '$handle.read(buffer, $slot, $length, $at)',
  '$handle.read({ buffer, position: $at })',
  '$handle.write($data)',
  '$handle.write(buffer, { length: $length, position: $at })',
  '$handle.writev([buffer, buffer], $at)',
  '$handle.readFile("utf8")',
  '$handle.appendFile($data).catch(onlyCode)',
  '$handle.truncate($size)',
  '$handle.stat()',
  '$handle.datasync()',
];

function program(random: Choices): string {
  const calls = random.list(60, 60, () => random.expand(random.pick(CALLS), PARTS));
  return `fs.mkdirSync('t/d/e', { recursive: true }); fs.mkdirSync('t/e');
    for (const name of ['t/f', 't/g', 't/d/f']) fs.writeFileSync(name, 'in ' + name);
    const buffer = Buffer.from('ABCDEF'), fds = [fs.openSync('t/f', 'r+'), fs.openSync('t/g', 'a+')];
    const handles = [await promises.open('t/f', 'r+'), await promises.open('t/d/f', 'a')];
    let steps = 0;
    const step = async (call, work) => log(call, await outcome(work), String(buffer), ++steps % 5 === 0 && tree());
    ${calls.map((call) => `await step(${JSON.stringify(call)}, ${call.includes('await') ? 'async ' : ''}() => ${call});`).join('\n')}
    for (const fd of fds) if (fd !== CLOSED) fs.closeSync(fd);
    for (const handle of handles) await handle.close();`;
}

compareGenerated(PRELUDE, 200, program, { pinned: 10 });
