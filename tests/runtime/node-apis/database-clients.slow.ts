/** Unmodified database clients, against servers that speak just enough of each wire protocol. */

import { symlinkSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { writeFiles } from '../process/test-machine';
import { comparePackages } from './compare-packages';

// Sequelize needs its driver to be imported by name. The programs of one suite share this link.
beforeAll(() => {
  const link = join(writeFiles({}), '../node_modules');
  unlinkSync(link);
  symlinkSync(join(__dirname, '../packages/node_modules'), link);
});

/** `answer` receives each message, of which `sizeOf` reads the length from the first five bytes. */
const SERVER = `const { once } = require('node:events'), net = require('node:net'), host = '127.0.0.1';
  async function serve(sizeOf, answer) {
    const server = net.createServer({ noDelay: true }, (socket) => {
      let rest = Buffer.alloc(0);
      socket.on('error', () => {}).on('data', (data) => {
        for (rest = Buffer.concat([rest, data]); rest.length > 4 && rest.length >= sizeOf(rest); rest = rest.subarray(sizeOf(rest)))
          answer(rest.subarray(0, sizeOf(rest)), socket);
      });
    });
    await once(server.listen(0, host).unref(), 'listening');
    return server.address().port;
  }`;

/** `rowOf` returns the only row of a statement's result, if any. The table `absent` is an error. */
const POSTGRES = `${SERVER}
  const int = (value, size) => { const bytes = Buffer.alloc(size); bytes.writeIntBE(value, 0, size); return bytes; };
  const postgres = (rowOf) => serve((bytes) => bytes[0] ? 1 + bytes.readInt32BE(1) : bytes.readInt32BE(0), (message, socket) => {
    const send = (type, ...parts) => {
      const body = Buffer.concat(parts.flat(2).map((part) => Buffer.from(part)));
      socket.write(Buffer.concat([Buffer.from(type), int(body.length + 4, 4), body]));
    };
    const type = message.toString('latin1', 0, 1), strings = message.toString('utf8', 5).split('\\0');
    if (type === '\\0') send('R', int(0, 4)), send('S', 'server_version\\0', '16.1.0\\0'), send('Z', 'I');
    if (type === 'Q' || type === 'P') socket.sql = strings[Number(type === 'P')];
    if (type !== 'Q' && type !== 'S') return;
    const row = Object.entries(rowOf(socket.sql) ?? {}), count = int(row.length, 2);
    if (socket.sql.includes('absent')) return send('E', 'C42P01\\0Mno such table\\0\\0'), send('Z', 'I');
    send('T', count, row.map(([name, value]) => [name, Buffer.alloc(7), int(typeof value === 'number' ? 23 : 25, 4), Buffer.alloc(8)]));
    if (row.length > 0) send('D', count, row.map(([, value]) => [int(String(value).length, 4), String(value)]));
    send('C', 'SELECT 1\\0'), send('Z', 'I');
  }).then((port) => 'postgres://user:secret@' + host + ':' + port + '/test');`;

comparePackages(SERVER, {
  mongodb: `
    const { BSON, MongoClient } = require('mongodb'), stored = [];
    const port = await serve((bytes) => bytes.readInt32LE(0), (message, socket) => {
      const isHandshake = message.readInt32LE(12) === 2004, command = isHandshake ? {} : BSON.deserialize(message.subarray(21));
      if (command.delete) return socket.end();
      stored.push(...(command.documents ?? []));
      const cursor = { id: BSON.Long.ZERO, ns: 'test.users', firstBatch: stored }, head = Buffer.alloc(21);
      const body = BSON.serialize({ ok: 1, n: 1, ismaster: true, minWireVersion: 0, maxWireVersion: 21, cursor });
      [head.length + body.length, 0, message.readInt32LE(4), 2013].forEach((field, i) => head.writeInt32LE(field, 4 * i));
      socket.write(Buffer.concat([head, body]));
    });
    const client = await MongoClient.connect('mongodb://' + host + ':' + port), users = client.db().collection('users');
    const { insertedId } = await users.insertOne({ name: 'é', born: new Date(5), photo: Buffer.from([1]) });
    for await (const { _id, ...user } of users.find()) log(_id.equals(insertedId), user);
    await users.deleteMany().catch(({ name }) => log(name));
    await client.close();`,
});

comparePackages(POSTGRES, {
  TypeORM: `
    const { DataSource, EntitySchema } = require('typeorm');
    const url = await postgres((sql) => (log(sql), { version: 'PostgreSQL 16.1', id: 1, user_id: 1, user_name: 'a' }));
    const User = new EntitySchema({ name: 'user', columns: { id: { type: Number, primary: true, generated: true }, name: { type: String } } });
    const source = await new DataSource({ type: 'postgres', url, entities: [User] }).initialize();
    log(await source.manager.save(User, { name: 'a' }), await source.manager.findBy(User, { name: 'a' }));
    await source.transaction((manager) => manager.query('select * from absent')).catch(({ name, code }) => log(name, code));
    await source.destroy();`,
  'graphile-worker': `
    const { Logger, runOnce } = require('graphile-worker'), jobs = [1, 2];
    const connectionString = await postgres((sql) => {
      if (sql.includes('server_version_num')) return { server_version_num: '160001' };
      if (sql.startsWith('select id, identifier')) return { id: 1, identifier: 'greet' };
      if (/^with j as[^]*skip locked/.test(sql) && jobs.length > 0) return { id: jobs.shift(), task_id: 1, payload: 'a', attempts: 1, max_attempts: 2 };
    });
    const outcomes = [], greet = async (payload, { job }) => { outcomes.push([job.id, payload]); if (job.id === 2) throw new Error('failed'); };
    await runOnce({ connectionString, maxPoolSize: 1, noPreparedStatements: true, logger: new Logger(() => () => {}), taskList: { greet } });
    require('node:assert').equal(outcomes.length, 2);
    return outcomes;`,
  Sequelize: `
    require('pg');
    const { DataTypes, Sequelize } = require('sequelize');
    const sequelize = new Sequelize(await postgres((sql) => (log(sql), /users/.test(sql) ? { id: 1, name: 'a' } : undefined)), { logging: false, databaseVersion: '16.1.0' });
    const User = sequelize.define('user', { name: DataTypes.STRING }, { timestamps: false });
    log(await User.create({ name: 'a' }), await User.findAll({ where: { name: 'a' } }));
    await sequelize.transaction((transaction) => sequelize.query('select * from absent', { transaction })).catch(({ name }) => log(name));
    await sequelize.close();`,
});
