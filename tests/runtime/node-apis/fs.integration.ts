import { compareWithNode } from './compare-with-node';

/** `inAllForms` logs the outcome of each call in its three forms, and the files that it leaves. */
const PRELUDE = `const fs = require('fs'), fsp = require('fs/promises');
  const { promisify } = require('util'), { once } = require('events'), { pipeline } = require('stream/promises');
  const FORMS = [(name) => fs[name + 'Sync'], (name) => promisify(fs[name]), (name) => fsp[name]];
  const text = (path) => fs.readFileSync(path, 'latin1');
  const tree = () => fs.readdirSync('t', { recursive: true }).sort()
    .map((name) => fs.statSync('t/' + name).isFile() ? name + '=' + text('t/' + name) : name).join();
  function reset() {
    fs.rmSync('t', { recursive: true, force: true });
    fs.mkdirSync('t/d/e', { recursive: true }); fs.mkdirSync('t/empty');
    fs.writeFileSync('t/f', 'hello'); fs.writeFileSync('t/d/g', 'world');
  }
  async function inAllForms(log, attempt, name, calls) {
    for (const args of calls) for (const form of FORMS) {
      reset(); log(name, args); await attempt(() => form(name)(...args)); log(tree());
    }
  }
  const codeOf = async (work) => { try { await work(); return 'no error'; } catch (error) { return error.name + ' ' + error.code; } };`;

const BAD = `['t/none'], ['t/none/x'], ['t/f/x'], ['']`;

/** The argument lists with which each call is made. */
const CALLS = {
  readFile: `['t/f'], ['t/f', 'hex'], ['t/d/../f', { encoding: 'utf8' }], [Buffer.from('t//f')], ['t/d'], ['t/f/'],
    ['t/none/../f'], ['t/n', { flag: 'a+' }], ${BAD}`,
  writeFile: `['t/f', 'a'], ['t/n', 'é'], ['t/n', '6869', 'hex'], ['t/n', Uint16Array.of(1, 2)], ['t/f', ''], ['t/d', 'a'],
    ['t/n/', 'a'], ['t/none/x', 'a'], ['t/f', 'a', { flag: 'wx' }], ['t/f', 'a', { flag: 'r+', flush: true }]`,
  appendFile: `['t/f', '!'], ['t/n', Buffer.from('new')], ['t/d', 'a'], ['t/f', 'a', { flag: 'ax' }]`,
  copyFile: `['t/f', 't/n'], ['t/f', 't/d/g'], ['t/f', 't/f'], ['t/f', 't/d/g', 1], ['t/none', 't/n'], ['t/f', 't/d'], ['t/f', 't/none/x']`,
  rename: `['t/f', 't/n/'], ['t/d/.', 't/n'], ['t/d/g', 't/d'], ['t/f', 't/' + 'n'.repeat(256)],
    ['t/f', 't/n'], ['t/f', 't/d/g'], ['t/f', 't/f'], ['t/d', 't/empty'], ['t/empty', 't/d'], ['t/d', 't/d/e/x'],
    ['t/f', 't/d'], ['t/d', 't/f'], ['t/none', 't/n'], ['t/f', 't/none/x']`,
  mkdir: `['t/n/'], ['t/n', 0o700], ['t/d'], ['t/f'], ['t/d', { recursive: true }], ['t/f', { recursive: true }], ${BAD}`,
  rmdir: `['t/empty/.'], ['t/empty/..'], ['t/empty'], ['t/d'], ['t/f'], ${BAD}`,
  rm: `['t/f'], ['t/d', { recursive: true }], ['t/none', { force: true }], ['t/none'], ['t/d']`,
  unlink: `['t/f'], ['t/d'], ${BAD}`,
  readdir: `['t'], ['t/d/', 'buffer'], ['t/empty'], ['t/d', { withFileTypes: true }], ['t/f'], ${BAD}`,
  truncate: `['t/f'], ['t/f', 2], ['t/f', 7], ['t/d'], ${BAD}`,
  access: `['t/f'], ['t/f', 6], ['t/f', 1], ['t/d', 1], ${BAD}`,
  stat: BAD,
  lstat: BAD,
  readlink: `['t/f'], ['t/none']`,
  chmod: `['t/none', 0o600]`,
  utimes: `['t/none', 1, 2]`,
};

compareWithNode(PRELUDE, {
  ...Object.fromEntries(
    Object.entries(CALLS).map(([name, calls]) => [
      name,
      `await inAllForms(log, attempt, '${name}', [${calls}]);`,
    ]),
  ),
  'the promise of a large write takes several steps, between which other code runs': `
    const handle = await fs.promises.open('f', 'a'), controller = new AbortController();
    const written = handle.appendFile('a'.repeat(2e6), { signal: controller.signal });
    controller.abort();
    log(await codeOf(() => written), fs.statSync('f').size);
    await handle.close();
    await fs.promises.writeFile('g', 'é'.repeat(6e5));
    log(fs.readFileSync('g', 'utf8') === 'é'.repeat(6e5));`,
  'recursive calls': `reset();
    const short = (path) => path?.replace(process.cwd() + '/', '');
    log(short(fs.mkdirSync('t/a/b/c', { recursive: true })), short(await fsp.mkdir('t/a/x/y/', { recursive: true })), tree());
    log(await codeOf(() => fs.mkdirSync('t/f/x/y', { recursive: true })), await fsp.rm('t/d').catch((error) => [error.code, error.message]));
    log(fs.readdirSync('t', { recursive: true, withFileTypes: true }).map((each) => [each.parentPath, each.name, each.isFile()].join()).sort());
    log(short(fs.realpathSync('t/d/../f')), short(await fsp.realpath('t/./d/')), short(fs.realpathSync.native('t')));
    const made = fs.mkdtempSync('t/x-'); log(/^t.x-\\w{6}$/.test(made), fs.readdirSync(made), made === await fsp.mkdtemp('t/x-'));`,
  attributes: `reset();
    const show = (stats) => log(stats.isFile() && stats.size, stats.isDirectory(), stats.isSymbolicLink(), stats.mode & 0o170700, stats instanceof fs.Stats);
    show(fs.statSync('t/f')); show(await fsp.lstat('t/d'));
    fs.chmodSync('t/f', '500'); show(fs.statSync('t/f'));
    fs.utimesSync('t/d/g', 5, new Date(7000)); const { atimeMs, mtime, ino } = fs.statSync('t/d/g'); log(atimeMs, mtime);
    fs.appendFileSync('t/d/g', 'x'); fs.renameSync('t/d/g', 't/h');
    log(Date.now() - fs.statSync('t/h').mtimeMs < 5000, fs.statSync('t/h').ino === ino, fs.statSync('t/f').ino === ino);
    log(fs.statSync('t/none', { throwIfNoEntry: false }), fs.existsSync('t/f/x'), fs.existsSync(5), await promisify(fs.exists)('t/f'));`,
  'open flags': `for (const flags of ['r', 'r+', 'rs+', 'w', 'w+', 'wx', 'a', 'a+', 'ax+', 'as', fs.constants.O_RDWR | fs.constants.O_CREAT, fs.constants.O_DIRECTORY])
      for (const path of ['t/f', 't/n', 't/d']) {
        reset(); log(flags, path);
        await attempt(async () => {
          const fd = fs.openSync(path, flags), buffer = Buffer.alloc(3);
          await attempt(() => fs.writeSync(fd, 'ab')); await attempt(() => [fs.readSync(fd, buffer), buffer]);
          await attempt(() => fs.writeSync(fd, 'Z', 1)); log(tree()); await attempt(() => fs.ftruncateSync(fd, 4));
          fs.fsyncSync(fd); fs.closeSync(fd);
          return tree();
        });
      }`,
  positions: `const fd = fs.openSync('f', 'w+'), buffer = Buffer.from('......');
    log(fs.writeSync(fd, Buffer.from('abcdef'), 1, 4), fs.writeSync(fd, 'XY', 8), fs.writeSync(fd, buffer, { length: 1 }), text('f'));
    log(fs.writevSync(fd, [Buffer.from('1'), Buffer.from('23')], 0), fs.writeSync(fd, '4142', null, 'hex'), text('f'));
    log(fs.readSync(fd, buffer, 1, 3, 2), buffer, fs.readSync(fd, buffer, { position: 9n }), buffer, fs.readSync(fd, buffer, 0, 6, 99));
    log(fs.readFileSync(fd), fs.readFileSync(fd)); fs.ftruncateSync(fd, 2); fs.writeFileSync(fd, 'end'); log(text('f'));
    buffer.fill(0); fs.fdatasyncSync(fd); log(text('f'), fs.fstatSync(fd).size); fs.closeSync(fd);`,
  'a descriptor follows its file': `reset(); const fd = fs.openSync('t/f', 'a+');
    fs.renameSync('t/f', 't/d/n'); fs.writeSync(fd, '!'); log(tree());
    fs.unlinkSync('t/d/n'); fs.writeSync(fd, '?'); log(tree(), fs.fstatSync(fd).size); fs.closeSync(fd);
    for (const [name, ...args] of [['close'], ['fsync'], ['fdatasync'], ['fstat'], ['ftruncate'], ['write', 'a'], ['read', Buffer.alloc(1)]])
      for (const form of FORMS.slice(0, 2)) await attempt(() => form(name)(fd, ...args));`,
  callbacks: `const call = (name, ...args) => new Promise((resolve) => { fs[name](...args, (...results) => resolve(results)); log('returned'); });
    const [, fd] = await call('open', 'f', 'w+');
    log(await call('write', fd, 'abcdef'), await call('write', fd, Buffer.from('xy'), 1), await call('writev', fd, [Buffer.from('z')]));
    log(await call('read', fd, Buffer.alloc(2), 0, 2, 1), await call('read', fd, { buffer: Buffer.alloc(2), position: 0 }), (await call('read', fd))[1]);
    log({ ...await promisify(fs.read)(fd, Buffer.alloc(1), 0, 1, 0) }, await call('fsync', fd), await call('close', fd), await call('unlink', 'f'));
    const order = []; const done = call('stat', '.').then(() => order.push('stat'));
    process.nextTick(() => order.push('tick')); await null; order.push('job'); await done; log(order.at(-1));`,
  'file handles': `const file = await fsp.open('f', 'w+');
    log({ ...await file.write('abc') }, { ...await file.write(Buffer.from('XYZ'), 1, 2, 5) }, { ...await file.writev([Buffer.from('d')]) });
    log({ ...await file.read(Buffer.alloc(3), 0, 3, 1) }, (await file.read({ position: 0 })).bytesRead, await file.readFile());
    await file.appendFile('+'); await file.writeFile(['1', Buffer.from('2')]); await fsp.writeFile(file, '3'); log(text('f'));
    log(await file.truncate(2), await file.sync(), await file.datasync(), await file.chmod(0o600), (await file.stat()).size);
    log(await file.close(), file.fd, await file.close());
    for (const name of ['sync', 'stat', 'read', 'write']) await attempt(() => file[name]());
    await fsp.writeFile('g', fs.createReadStream('f')); log(text('g'));
    const directory = await fsp.open('.'); await directory.sync(); await directory.close();`,
  'invalid arguments': `reset(); const fd = fs.openSync('t/f', 'r+'), ignore = () => {};
    for (const work of [() => fs.readFileSync(), () => fs.readFileSync('a\\0'), () => fs.readFileSync('t/f', 'morse'), () => fs.writeFileSync('t/f', 5),
      () => fs.writeFileSync('t/f', {}), () => fs.writeFile('t/f', 'a'), () => fs.writeFile('t/f', undefined, ignore), () => fs.stat(null, ignore),
      () => fsp.writeFile('t/f', 5), () => fsp.mkdir(), () => fs.openSync('t/f', 'z'), () => fs.closeSync('1'), () => fs.fsyncSync(-1), () => fs.fsyncSync(),
      () => fs.readSync(fd, Buffer.alloc(1), 0, 2), () => fs.readSync(fd, 'text'), () => fs.writeSync(fd, Buffer.alloc(1), 2), () => fs.ftruncateSync(fd, '1'),
      () => fs.createReadStream(), () => fs.createReadStream('t/f', { start: -1 }), () => fs.utimesSync('t/f', 'x', 1),
      () => fsp.readFile('t/f', { signal: AbortSignal.abort() }), () => fsp.writeFile('t/f', 'a', { signal: AbortSignal.abort() }),
      () => promisify(fs.writeFile)('t/f', 'a', { signal: AbortSignal.abort() })])
      log(await codeOf(work));
    fs.closeSync(fd); log(tree());`,
  streams: `reset();
    const watch = (stream) => new Promise((resolve) => {
      for (const name of ['open', 'ready', 'data', 'end', 'finish', 'error', 'close'])
        stream.on(name, (value) => log(name, name === 'open' ? typeof value : value, stream.pending));
      stream.on('close', () => resolve(log(stream.path, stream.bytesRead, stream.bytesWritten, tree())));
    });
    for (const options of [undefined, 'hex', { start: 1, end: 3, highWaterMark: 2 }, { end: 0 }]) await watch(fs.createReadStream('t/f', options));
    await watch(fs.createReadStream('t/none')); await watch(fs.createReadStream('t/d')); await watch(fs.createWriteStream('t/d').end('a'));
    for (const options of [undefined, { flags: 'a', flush: true }, { flags: 'r+', start: 1 }, 'hex']) {
      const stream = fs.createWriteStream('t/f', options); stream.write('61'); stream.write(Buffer.from('b')); await watch(stream.end('63'));
    }
    const closed = fs.createWriteStream('t/c'); closed.write('c'); await new Promise((done) => closed.close(done)); log(tree());
    const file = await fsp.open('t/f'); await watch(file.createReadStream()); log(file.fd);
    const fd = fs.openSync('t/n', 'w'), kept = fs.createWriteStream(null, { fd, autoClose: false });
    await once(kept.end('kept'), 'finish'); fs.writeSync(fd, '!'); fs.closeSync(fd); log(tree(), kept instanceof fs.WriteStream);
    fs.writeFileSync('big', Buffer.alloc(200000, 'xyz')); await pipeline(fs.createReadStream('big'), fs.createWriteStream('copy'));
    log(text('copy') === text('big'));`,
  'files of the project': `log(text(__filename).length, fs.readdirSync(__dirname).filter((name) => name.endsWith('.js')));
    log(fs.statSync(require('url').pathToFileURL(__dirname + '/plugin.js')).size);`,
  'the dates of a status are getters': `fs.writeFileSync('f', ''), fs.utimesSync('f', 1, 2);
    const status = fs.statSync('f');
    return [{ ...status }.mtime, status.mtime, { ...status }.mtime, status.mtime === status.mtime];`,
  'rmdir is never recursive, and truncate takes no descriptor': `reset();
    const fd = fs.openSync('t/f', 'r+');
    for (const form of FORMS)
      for (const [name, ...args] of [['rmdir', 't/d', { recursive: true }], ['rmdir', 't/empty', { recursive: false }], ['truncate', fd]])
        try { await form(name)(...args); } catch (error) { log(error.code); }
    fs.closeSync(fd);
    return tree();`,
  'realpath needs each part of its path, and read a valid position': `reset();
    const fd = fs.openSync('t/f'), codeOf = (work) => { try { return work(); } catch (error) { return error.code; } };
    log(['t/no/../f', 't/f/../f', 't/d/../f'].map((path) => codeOf(() => fs.realpathSync(path).slice(-3))));
    log([-2, -1, 'a', 1.5, 1n].map((position) => codeOf(() => fs.readSync(fd, Buffer.alloc(1), 0, 1, position))));
    fs.closeSync(fd);
    return fs.statSync('t/f', { signal: AbortSignal.abort() }).size;`,
});
