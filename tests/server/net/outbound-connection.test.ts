import type { Socket } from 'node:net';
import { Writable } from 'node:stream';
import { encodeFrame } from '../../../src/server/net/frames';
import { OutboundConnection } from '../../../src/server/net/outbound-connection';

const sender = { id: 'n1', host: 'localhost', port: 1, session: 1, storageId: 1, settings: {} };
const greetingAt = (sentAt: number) => ({ sender, sentAt, wantsPeers: false, isListed: false });

test('a connection is closed once a keep-alive has had no reply for 10 s', () => {
  const socket = Object.assign(new Writable({ write: jest.fn() }), { setTimeout: jest.fn() });
  const connection = new OutboundConnection(socket as unknown as Socket, greetingAt(0), undefined, {
    reply: jest.fn(),
    closed: jest.fn(),
  });
  const replyTo = (sentAt: number) => {
    const reply = JSON.stringify({ sender, sentAt, founders: [], peers: [] });
    socket.emit('data', encodeFrame(Buffer.from(reply)));
  };
  replyTo(0);
  connection.greet(greetingAt(1_000));
  replyTo(1_000);

  connection.greet(greetingAt(2_000));
  connection.greet(greetingAt(12_000));
  expect(socket.destroyed).toBe(false);
  connection.greet(greetingAt(12_001));
  expect(socket.destroyed).toBe(true);
});
