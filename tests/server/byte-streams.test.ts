/** Every socket reader gets the same messages however TCP splits and joins their bytes. */

import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { type NodeInput, NodeRequests } from '../../src/node/cluster/boundary';
import { peerMessages } from '../../src/node/cluster/catalogs';
import type { Greeting, Profile } from '../../src/node/cluster/greeting';
import { NO_VERSION } from '../../src/hash-table/data/record';
import { nodeReplyMessages } from '../../src/hash-table/messages/client-messages';
import { bulk } from '../../src/node/redis/protocol/reply';
import * as clientSocket from '../../src/server/client/client-socket';
import { NodeConnection } from '../../src/server/client/node-connection';
import { RespClient } from '../../src/server/client/resp-client';
import { ClusterSecret } from '../../src/server/net/cluster-secret';
import type { Dialer } from '../../src/server/net/dialer';
import { MAGIC_BYTES } from '../../src/server/net/handshake';
import { PeerTransport } from '../../src/server/net/peer-transport';
import { RespServer } from '../../src/server/resp/resp-server';
import { SocketStream } from '../../src/server/resp/socket-stream';
import { InMemoryStore } from '../support/in-memory-store';
import { anyText, storeMessage } from '../support/protocol-arbitraries';
import { request } from '../support/resp-servers';
import { chunkSizes, inChunks } from '../support/split-bytes';
import { scaledTrials } from '../support/trials';

const CONTACT = { host: 'node.test', port: 1 };
const RUNS = { numRuns: scaledTrials(320) };
const values = fc.array(
  fc.uint8Array({ maxLength: 300, size: 'max' }).map((bytes) => Buffer.from(bytes)),
);
const bulks = (all: readonly Uint8Array[]) =>
  Buffer.from(all.map((bytes) => bulk(Buffer.from(bytes).toString('latin1'))).join(''), 'latin1');

/** An in-memory socket. `take` joins what was written to it, and `feed` splits what it receives. */
function fakeSocket(sizes: readonly number[]) {
  const written: Buffer[] = [];
  const stream = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _, done) => {
      written.push(chunk);
      done();
    },
  });
  const socket = Object.assign(stream, {
    setTimeout: () => stream,
    setKeepAlive: () => stream,
  }) as unknown as Socket;
  const feed = async (bytes: Buffer) => {
    for (const chunk of inChunks(bytes, sizes)) {
      stream.push(chunk);
      await nextTurn();
    }
  };
  const take = async () => {
    await nextTurn();
    return Buffer.concat(written.splice(0));
  };
  jest.spyOn(clientSocket, 'openSocket').mockReturnValue(socket);
  return { socket, feed, take };
}

const sender: Profile = {
  ...CONTACT,
  id: 'né1',
  session: 7,
  storageId: 1,
  settings: {},
  member: {
    cluster: 'c',
    number: 1,
    state: 'active',
    boot: 1,
    history: [],
    restores: 0,
    isRebuilding: false,
  },
};
const greetingAt = (sentAt: number): Greeting => ({
  sender,
  sentAt,
  wantsPeers: false,
  isListed: false,
});

function peerOn(socket: Socket, hasSecret: boolean) {
  const inputs: NodeInput[] = [];
  const requests = new NodeRequests(() => undefined);
  requests.greet = ({ sentAt }, done) => {
    done({ sender, sentAt, founders: [], peers: [] });
  };
  const peers = new PeerTransport(
    { authentication: hasSecret ? new ClusterSecret('the secret of this test') : undefined },
    { connect: () => socket } as unknown as Dialer,
    { requests, deliver: (input) => inputs.push(input) },
  );
  return { peers, inputs };
}

test('peers exchange a handshake, keep-alives and messages', () =>
  fc.assert(
    fc.property(
      fc.array(storeMessage.operation, { maxLength: 4 }),
      fc.boolean(),
      chunkSizes,
      async (messages, hasSecret, sizes) => {
        const near = fakeSocket(sizes);
        const far = fakeSocket(sizes);
        const from = peerOn(near.socket, hasSecret);
        const to = peerOn(far.socket, hasSecret);
        to.peers.accept(far.socket, () => undefined);
        from.peers.greet(CONTACT, greetingAt(0));
        for (const [i, message] of messages.entries()) {
          from.peers.send(sender, message);
          from.peers.greet(CONTACT, greetingAt(i + 1));
        }
        let bytes = (await near.take()).subarray(MAGIC_BYTES.length);
        for (; bytes.length > 0; bytes = await near.take()) {
          await far.feed(bytes);
          await near.feed(await far.take());
        }
        from.peers.close();
        to.peers.close();
        expect(to.inputs).toEqual(
          messages.map((each) => ({
            kind: 'message',
            from: 1,
            session: 7,
            message: peerMessages.decode(peerMessages.encode(each)),
          })),
        );
        expect(from.inputs).toMatchObject(
          [0, ...messages].map((_, sentAt) => ({ reply: { sender, sentAt } })),
        );
      },
    ),
    RUNS,
  ));

test("the client library reads a node's replies", () =>
  fc.assert(
    fc.property(fc.array(anyText), fc.boolean(), chunkSizes, async (texts, hasPassword, sizes) => {
      const { feed } = fakeSocket(sizes);
      const seen: unknown[] = [];
      const add = (each: unknown) => seen.push(each);
      new NodeConnection(CONTACT, hasPassword ? { password: 'p' } : {}, {
        message: add,
        failed: add,
      });
      const replies = texts
        .map((value, i) => ({
          kind: 'clientReply',
          request: i,
          step: 'clientRead',
          epoch: 1,
          outcome: 'ok',
          reason: '',
          value,
          version: NO_VERSION,
          expiresAt: 0,
          keys: [],
          number: 0,
        }))
        .map((reply) => nodeReplyMessages.encode(reply));
      await feed(
        Buffer.concat([
          Buffer.from(hasPassword ? '+OK\r\n' : ''),
          bulks(replies),
          Buffer.from('-ERR last\r\n'),
          bulks(replies),
        ]),
      );
      expect(seen).toMatchObject([...texts.map((value, i) => ({ request: i, value })), 'ERR last']);
    }),
    RUNS,
  ));

test("the CLI's client matches pipelined replies with their commands", () =>
  fc.assert(
    fc.property(values, chunkSizes, async (all, sizes) => {
      const { feed } = fakeSocket(sizes);
      const [client] = await Promise.all([
        RespClient.connect(CONTACT),
        feed(Buffer.from('+OK\r\n')),
      ]);
      const replies = Promise.all(all.map(() => client.send('GET', 'k')));
      await feed(bulks(all));
      client.close();
      expect((await replies).map(({ bytes }) => bytes)).toEqual(all);
    }),
    RUNS,
  ));

test('the Redis server answers a pipeline, part of which arrived before it took the socket', () =>
  fc.assert(
    fc.property(values, fc.nat(50), chunkSizes, async (all, early, sizes) => {
      const { socket, feed, take } = fakeSocket(sizes);
      const bytes = Buffer.concat(all.map((value) => request('ECHO', value)));
      await feed(bytes.subarray(0, early));
      new RespServer(new InMemoryStore()).accept(socket);
      await feed(bytes.subarray(early));
      await new Promise((resolve) => socket.on('close', resolve).push(null));
      expect(await take()).toEqual(bulks(all));
    }),
    RUNS,
  ));

test('a stream that is paused after every chunk loses no bytes before its end', () =>
  fc.assert(
    fc.property(values, chunkSizes, async (all, sizes) => {
      const { socket, feed, take } = fakeSocket(sizes);
      const stream = new SocketStream(socket);
      const closed = new Promise<void>((onClose) => {
        const onData = (chunk: Uint8Array) => {
          stream.write(Buffer.from(chunk).toString('latin1'));
          stream.pause();
          void nextTurn().then(nextTurn).then(stream.resume.bind(stream));
        };
        stream.attach({ onData, onClose, onEnd: stream.end.bind(stream), onDrain: jest.fn() });
      });
      await feed(Buffer.concat(all));
      socket.push(null);
      await closed;
      expect(await take()).toEqual(Buffer.concat(all));
    }),
    RUNS,
  ));
