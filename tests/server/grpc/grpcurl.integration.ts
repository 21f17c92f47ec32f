/** The gRPC API of real nodes, as seen by an independent client. */

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { ActiveNode } from '../../../src/node/cluster/active-node';
import { PROTO_FILE } from '../../../src/inputs/bundled-proto';
import { defaultSettings, readSettings } from '../../../src/server/config/settings';
import { Lane } from '../../../src/node/cluster/client-service/admission-control';
import type { RunningNode, ServeOptions } from '../../../src/server/running-node';
import { CA, NODE_TLS } from '../../support/certificates';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { call, until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const SECRET = 'a secret of enough characters';
const bearer = (credential: string) => ['-H', `authorization: Bearer ${credential}`];
const TOKEN = bearer(createHash('sha256').update(`grpc:${SECRET}`).digest('hex'));
const BINARY = Buffer.from([0xff, 0, 0x80]).toString('base64');

const a = tempDirectoryPerTest();

/** Runs grpcurl, and returns its output or its error message. */
function grpcurl(args: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile('grpcurl', args, { maxBuffer: 1 << 24 }, (error, stdout, stderr) => {
      if (error?.code !== 'ENOENT') resolve(stdout + stderr);
      else reject(new Error('This test needs grpcurl on the PATH. conda-forge packages it.'));
    });
    // grpcurl may exit without reading its input.
    child.stdin!.on('error', () => undefined).end(input);
  });
}

class GrpcNode {
  constructor(
    readonly running: RunningNode,
    readonly address: string,
  ) {}

  static async start(nodes: RealNodes, number: number, options: Partial<ServeOptions> = {}) {
    const grpc = { port: await freePort(), protoFile: PROTO_FILE };
    return new GrpcNode(
      await nodes.start(number, { grpc, ...options }),
      `${LOOPBACK}:${grpc.port}`,
    );
  }

  /** Returns the response, or the status code and message of an error. */
  async call(method: string, request: object = {}, ...flags: string[]): Promise<unknown> {
    const transport = flags.includes('-cacert') ? [] : ['-plaintext'];
    const name = /^grpc|^\//.test(method) ? method.replace(/^\//, '') : `ringsim.${method}`;
    const args = [...transport, ...flags, '-d', '@', this.address, name];
    const output = await grpcurl(args, JSON.stringify(request));
    if (output.startsWith('{')) return JSON.parse(output);
    return output.replace(/^ERROR:\s+Code: (\w+)\s+Message:/, '$1:').trim();
  }
}

const nanoseconds = (offsetMs = 0) => `${Date.now() + offsetMs}000000`;

describe('a cluster of three', () => {
  const nodes = new RealNodes();
  let one: GrpcNode, two: GrpcNode, three: GrpcNode;

  beforeAll(async () => {
    const settings = readSettings('', Buffer.from('cluster: { replication: { timeout: 2s } }'));
    const start = (number: number) => GrpcNode.start(nodes, number, { secret: SECRET, settings });
    one = await start(1);
    two = await start(2);
    three = await start(3);
    const isSettled = ({ running }: GrpcNode) =>
      running.status().ring!.owners.length === 3 &&
      running.status().members.length === 3 &&
      running.healthProblem() === undefined;
    await until(() => [one, two, three].every(isSettled));
  });

  afterAll(() => nodes.end());

  test('reflection describes the services and their field numbers', async () => {
    const describe = (...args: string[]) => grpcurl(['-plaintext', one.address, ...args]);
    expect(await describe('list')).toBe(
      'grpc.health.v1.Health\nringsim.KVStore\nringsim.NodeInternal\n',
    );
    const messages = {
      GetRequest: 'string key = 1; uint64 client_id = 2; uint64 request_id = 3;',
      GetResponse: 'string value = 1; uint64 timestamp = 2; bool exists = 3;',
      PutRequest: 'string key = 1; string value = 2; uint64 client_id = 3; uint64 request_id = 4;',
      PutResponse: 'string old_value = 1; bool had_old_value = 2;',
      ReplicateRequest: 'string key = 1; string value = 2; uint64 timestamp = 3;',
      ReplicateResponse: 'bool success = 1; string error = 2;',
      SyncRequest: 'map<string, uint64> key_timestamps = 1; map<string, string> key_ranges = 2;',
      SyncResponse:
        'map<string, .ringsim.KeyValue> missing = 1; map<string, uint64> deletions = 2;',
      Ping: 'uint32 node_id = 1;',
      RingStateResponse: 'uint64 version = 1; map<string, bool> nodes = 2; int64 updated_at = 3;',
    };
    for (const [name, fields] of Object.entries(messages)) {
      const description = await describe('describe', `ringsim.${name}`);
      expect(description.replace(/\s+/g, ' ')).toContain(`message ${name} { ${fields}`);
    }
  });

  test('values are shared with Redis clients, and can be binary or expire', async () => {
    expect(await one.call('KVStore/Get', { key: 'é' })).toEqual({});
    expect(await one.call('KVStore/Put', { key: 'é', value: '😀\uFFFD' })).toEqual({});
    expect(await call(nodes.ports[1]!, 'GET', 'é')).toBe('😀\uFFFD');
    const binary = { key: 'é', value_bytes: BINARY, ttl_ms: 100_000 };
    expect(await two.call('KVStore/Put', binary)).toEqual({
      old_value: '😀\uFFFD',
      had_old_value: true,
    });
    expect(await call(nodes.ports[0]!, 'PTTL', 'é')).toBeGreaterThan(50_000);
    const found = (await three.call('KVStore/Get', { key: 'é' })) as Record<string, string>;
    expect(found).toMatchObject({ value_bytes: BINARY, exists: true });
    expect(Date.now() - Number(found['timestamp']) / 1e6).toBeLessThan(50_000);
    expect(Number(found['expires_at']) / 1e6 - Date.now()).toBeGreaterThan(50_000);
    expect(await one.call('KVStore/Put', { key: 'é' })).toEqual({
      old_value_bytes: BINARY,
      had_old_value: true,
    });
    expect(await one.call('KVStore/Delete', { key: 'é' })).toEqual({ existed: true });
    expect(await one.call('KVStore/Delete', { key: 'é' })).toEqual({});
    expect(await call(nodes.ports[0]!, 'INFO')).toMatch(/evicted_request_ids:0\r[^]*put_ok:2\r/);
  });

  test('retries through every node get one reply, and all 64 bits of the IDs count', async () => {
    await call(nodes.ports[0]!, 'SET', 'retried', 'old');
    const put = { key: 'retried', value: 'new', client_id: '18446744073709551615', request_id: 1 };
    const reply = { old_value: 'old', had_old_value: true };
    const replies = await Promise.all(
      [one, two, three].map((node) => node.call('KVStore/Put', put)),
    );
    expect(replies).toEqual([reply, reply, reply]);
    await call(nodes.ports[0]!, 'SET', 'retried', 'later');
    expect(await two.call('KVStore/Put', put)).toEqual(reply);
    const other = { ...put, client_id: '18446744073709551614' };
    expect(await two.call('KVStore/Put', other)).toMatchObject({ old_value: 'later' });
  });

  test('CompareAndSet and Increment are applied once, even if they are retried', async () => {
    const swap = (fields: object) => one.call('KVStore/CompareAndSet', { key: 'n', ...fields });
    expect(await swap({ value: 'a missing key is not empty' })).toEqual({});
    expect(await swap({ expect_absent: true, value_bytes: BINARY })).toEqual({ succeeded: true });
    expect(await swap({ expect_absent: true })).toEqual({});
    expect(await swap({ expect_absent: true, expected: '1' })).toMatch(/^InvalidArgument: set/);
    const add = { key: 'n', amount: '-9007199254740993', client_id: 7 };
    expect(await one.call('KVStore/Increment', add)).toMatch(/^FailedPrecondition: the key's/);
    const retried = { expected_bytes: BINARY, value: '0', ttl_ms: 100_000, client_id: 7 };
    for (let attempt = 0; attempt < 2; attempt++)
      expect(await swap(retried)).toEqual({ succeeded: true });
    for (const node of [one, two]) {
      const sum = await node.call('KVStore/Increment', { ...add, request_id: 1 });
      expect(sum).toEqual({ value: add.amount });
    }
    expect(await call(nodes.ports[0]!, 'PTTL', 'n')).toBeGreaterThan(50_000);
  });

  test('only the owner of a lock extends and releases it, and tokens increase', async () => {
    const ann = { key: 'lock', owner: 'ann', ttl_ms: 100_000, client_id: 8 };
    const bob = { key: 'lock', owner: 'bob', ttl_ms: 100_000 };
    const first = (await one.call('KVStore/Lock', ann)) as { token: string };
    expect(await two.call('KVStore/Lock', ann)).toEqual({ acquired: true, token: first.token });
    expect(await two.call('KVStore/Lock', bob)).toEqual({});
    expect(await two.call('KVStore/ExtendLock', bob)).toEqual({});
    expect(await two.call('KVStore/Unlock', { key: 'lock', owner: 'bob' })).toEqual({});
    const longer = { ...ann, ttl_ms: 900_000 };
    expect(await two.call('KVStore/ExtendLock', longer)).toEqual({ extended: true });
    expect(await call(nodes.ports[0]!, 'PTTL', 'lock')).toBeGreaterThan(100_000);
    const released = await three.call('KVStore/Unlock', { key: 'lock', owner: 'ann' });
    expect(released).toEqual({ released: true });
    const second = (await two.call('KVStore/Lock', bob)) as { token: string };
    expect(BigInt(second.token)).toBeGreaterThan(BigInt(first.token));
    expect(await one.call('KVStore/Lock', { ...bob, ttl_ms: 0 })).toMatch(/^InvalidArgument: ttl/);
    expect(await one.call('KVStore/Lock', { ...bob, owner: '' })).toMatch(/^InvalidArgument: own/);
  });

  test('values of 1 MiB are accepted, and invalid requests are explained', async () => {
    const value = 'x'.repeat(1 << 20);
    await one.call('KVStore/Put', { key: 'large', value, client_id: 1 });
    expect(await two.call('KVStore/Put', { key: 'large', client_id: 2 })).toMatchObject({
      old_value: value,
    });
    const errors = [
      [{ key: '' }, 'InvalidArgument: invalid key: must not be empty'],
      [{ key: '\0a' }, 'InvalidArgument: invalid key: must not start with a NUL byte'],
      [{ key: 'é'.repeat(513) }, 'InvalidArgument: invalid key: 1026 bytes exceeds'],
      [{ value: `${value}x` }, 'InvalidArgument: invalid value: 1048577 bytes exceeds'],
      [{ value: value + value }, 'ResourceExhausted'],
      [{ value: 'a', value_bytes: BINARY }, 'InvalidArgument: set either value or value_bytes'],
      [{ ttl_ms: '18446744073709551615' }, 'InvalidArgument: ttl_ms must be at most'],
    ] as const;
    for (const [fields, error] of errors)
      expect(await one.call('KVStore/Put', { key: 'invalid', ...fields })).toContain(error);
    expect(await one.call('KVStore/Get', { key: 'invalid' })).toEqual({});
  });

  test('a client generated without the package name is served and checked like any other', async () => {
    const proto = readFileSync(PROTO_FILE, 'utf8').replace('package ringsim;', '');
    a.here.write('bare.proto', proto.replace('string value = 2;', 'bytes value = 2;'));
    const flags = ['-import-path', a.here.path, '-proto', 'bare.proto'];
    expect(await one.call('/KVStore/Put', { key: 'bare', value: 'YQ==' }, ...flags)).toEqual({});
    expect(await one.call('/KVStore/Put', { key: 'bare', value: BINARY }, ...flags)).toMatch(
      /^InvalidArgument: strings must be valid UTF-8/,
    );
    expect(await one.call('/KVStore/Get', { key: 'bare' }, ...flags)).toMatchObject({ value: 'a' });
    expect(await one.call('/NodeInternal/SyncKeys', {}, ...flags)).toMatch(/^Unauthenticated/);
    await one.call('KVStore/Put', { key: 'bare', value_bytes: BINARY });
    expect(await one.call('/KVStore/Get', { key: 'bare' }, ...flags)).toMatch(/^OutOfRange/);
    const sync = await one.call('/NodeInternal/SyncKeys', {}, ...flags, ...TOKEN);
    expect(sync).toMatch(/^OutOfRange: the value of .*bare/);
    const put = await one.call('/KVStore/Put', { key: 'bare' }, ...flags);
    expect(put).toMatch(/^OutOfRange: the write took effect/);
  });

  test('Replicate needs the cluster token, and stores only newer records', async () => {
    const replicate = (fields: object, flags = TOKEN) =>
      one.call('NodeInternal/Replicate', { key: 'copy', ...fields }, ...flags);
    const record = { value: 'v', timestamp: `${Date.now() - 1000}000123` };
    expect(await replicate(record, bearer(SECRET))).toMatch(/^Unauthenticated: the cluster token/);
    expect(await replicate(record)).toEqual({ success: true });
    expect(await replicate({ timestamp: nanoseconds(-60_000) })).toEqual({ success: true });
    for (const [timestamp, error] of [
      ['18446744073709551615', 'ahead'],
      [`${Date.now()}`, 'nanoseconds'],
    ] as const)
      expect(await replicate({ timestamp })).toEqual({
        error: expect.stringContaining(error) as string,
      });
    expect(await two.call('KVStore/Get', { key: 'copy' })).toEqual({ ...record, exists: true });
    expect(await replicate({ deleted: true, timestamp: nanoseconds() })).toEqual({ success: true });
    expect(await two.call('KVStore/Get', { key: 'copy' })).toEqual({});
  });

  test('status codes tell a write that had no effect from one with an unknown outcome', async () => {
    expect(await one.call('NodeInternal/GetRingState')).toMatchObject({
      version: `${one.running.status().ring!.epoch}`,
      nodes: { node1: true, node2: true, node3: true },
    });
    // The replicas promise, but never receive the write.
    const { onMessage: receive } = ActiveNode.prototype as { onMessage: ActiveNode['onMessage'] };
    const spy = jest.spyOn(ActiveNode.prototype, 'onMessage');
    spy.mockImplementation(function (this: ActiveNode, from, message) {
      if (message.kind !== 'keyAccept') receive.call(this, from, message);
    });
    const put = { key: 'k', value: 'v' };
    expect(await one.call('KVStore/Put', put)).toMatch(/^Unknown: the write may or may not/);
    expect(await one.call('grpc.health.v1.Health/Check')).toEqual({ status: 'SERVING' });
    spy.mockRestore();
    await Promise.all([two.running.stop(), three.running.stop()]);
    const errors = await Promise.all([
      one.call('KVStore/Put', put),
      one.call('KVStore/Get', { key: 'k' }),
    ]);
    expect(errors).toEqual([
      'Aborted: the write failed and had no effect: no quorum',
      'Unavailable: the request failed: no quorum',
    ]);
  });
});

describe('a single node', () => {
  let nodes: RealNodes;
  beforeEach(() => (nodes = new RealNodes()));
  afterEach(() => nodes.end());

  test('SyncKeys returns newer values and deletions, in pages', async () => {
    const settings = { ...defaultSettings(), redis: { multiKeyTransactions: true } };
    const node = await GrpcNode.start(nodes, 1, { secret: SECRET, settings });
    const sync = (request: object) =>
      node.call('NodeInternal/SyncKeys', request, ...TOKEN) as Promise<Record<string, object>>;
    const keys = Array.from({ length: 1500 }, (_, i) => `key ${i}`).concat('__proto__');
    await call(nodes.ports[0]!, 'MSET', ...keys.flatMap((key) => [key, 'v']));
    const first = await sync({});
    const second = await sync({ key_ranges: first['remaining_ranges'] });
    expect(second).not.toHaveProperty('remaining_ranges');
    const all = [first, second].flatMap(
      (page) => Object.entries(page['missing']!) as [string, { timestamp: string }][],
    );
    expect(all.map(([key]) => key).sort()).toEqual(keys.sort());

    const [changed, deleted] = Object.keys(second['missing']!) as [string, string];
    await call(nodes.ports[0]!, 'SET', changed, 'changed');
    await call(nodes.ports[0]!, 'DEL', deleted);
    const known = Object.fromEntries(all.map(([key, { timestamp }]) => [key, timestamp]));
    expect(await sync({ key_timestamps: known, key_ranges: first['remaining_ranges'] })).toEqual({
      missing: { [changed]: { value: 'changed', timestamp: expect.any(String) as string } },
      deletions: { [deleted]: expect.any(String) as string },
    });
    // A caller that ignores `remaining_ranges` also gets past the first page.
    expect(await sync({ key_timestamps: known })).toHaveProperty(['missing', changed]);
    expect(await sync({ key_ranges: { a: 'z' } })).toMatch(/^InvalidArgument: each key_ranges/);
  });

  test('requires TLS and the password, except for health checks', async () => {
    const node = await GrpcNode.start(nodes, 1, { password: 'pass word', certificates: NODE_TLS });
    a.here.write('ca.pem', CA.toString());
    const tls = ['-cacert', a.here.at('ca.pem')];
    const proto = ['-import-path', '/', '-proto', PROTO_FILE.slice(1)];
    const right = [...tls, ...bearer('pass word')];
    expect(await node.call('NodeInternal/Heartbeat', {}, ...right)).toEqual({});
    const binary = `authorization-bin: ${Buffer.from('Bearer pass word').toString('base64')}`;
    expect(await node.call('KVStore/Put', { key: 'k' }, ...tls, '-H', binary)).toEqual({});
    expect(await node.call('KVStore/Get', { key: 'k' }, ...tls)).toContain('Unauthenticated');
    expect(
      await node.call('KVStore/Get', { key: 'k' }, ...tls, ...proto, ...bearer('wrong')),
    ).toMatch(/^Unauthenticated: the password is missing or wrong/);
    expect(await node.call('NodeInternal/SyncKeys', {}, ...right)).toMatch(/^PermissionDenied/);
    const reflectOnly = ['-reflect-header', 'authorization: Bearer pass word'];
    expect(
      await node.call('grpc.health.v1.Health/Check', {}, ...tls, ...reflectOnly),
    ).toHaveProperty('status');
    expect(await node.call('KVStore/Get', {}, '-connect-timeout', '1')).toContain('Failed to dial');
  });

  test('a write never starts if its deadline passes while it is queued', async () => {
    const node = await GrpcNode.start(nodes, 1);
    const submit = jest
      .spyOn(Lane.prototype, 'submit')
      .mockImplementationOnce((applicant, share) => {
        share.waiting.push(applicant);
      });
    const put = { key: 'k', value: 'v' };
    expect(await node.call('KVStore/Put', put, '-max-time', '2')).toContain('DeadlineExceeded');
    await node.call('NodeInternal/Heartbeat');
    expect(submit.mock.calls[0]![1].waiting).toHaveLength(0);
    submit.mockRestore();
    expect(await node.call('KVStore/Get', { key: 'k' })).toEqual({});
  });

  test('reports a gRPC port that is in use', async () => {
    await nodes.start(1);
    const grpc = { port: nodes.ports[0]!, protoFile: PROTO_FILE };
    await expect(nodes.start(2, { grpc })).rejects.toThrow('choose another --grpc-port');
  });
});

test('atomic methods explain which settings they need', async () => {
  const nodes = new RealNodes();
  try {
    const settings = readSettings('', Buffer.from('cluster: { replication: { r: 1, w: 3 } }'));
    const node = await GrpcNode.start(nodes, 1, { settings });
    expect(await node.call('KVStore/Increment', { key: 'n' })).toMatch(
      /^FailedPrecondition: the write failed and had no effect: not atomic .*r and w/,
    );
  } finally {
    await nodes.end();
  }
});
