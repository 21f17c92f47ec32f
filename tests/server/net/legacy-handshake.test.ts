/** The JSON in these tests has the form that version 0.2 sends and expects. */

import type { GreetingReply } from '../../../src/node/cluster/greeting';
import {
  fromLegacyHello,
  fromLegacyWelcome,
  toLegacyHello,
  toLegacyWelcome,
} from '../../../src/server/net/legacy-handshake';

const ONE = { number: 1, id: 'node1', host: 'a', port: 7001, boot: 4 };
const TWO = { number: 2, id: 'node2', host: 'b', port: 7002, boot: 2 };
const HELLO = { ...TWO, cluster: 'c', settings: { 'replication.n': '3' } };
const WELCOME = { cluster: 'c', founder: 1, peers: [ONE, TWO] };
const { sender } = fromLegacyHello(HELLO);
const reply = fromLegacyWelcome(WELCOME, 0);

test('hello and welcome survive a round trip', () => {
  expect(toLegacyHello(sender)).toEqual(HELLO);
  expect(toLegacyWelcome(sender, reply, true)).toEqual(WELCOME);
});

test('a node that is not active yet does not name its cluster', () => {
  const starting = { ...sender, member: { ...sender.member!, state: 'starting' as const } };
  expect(toLegacyHello(starting)).toEqual({ ...HELLO, cluster: undefined });
});

test.each<[string, Partial<GreetingReply>, boolean]>([
  ['upgrade node2', { founders: [1, 3] }, true],
  ['upgrade node2', { peers: [{ ...ONE, id: 'alpha' }] }, true],
  ['another node with the ID node2 is running', { duplicate: ONE }, false],
  ['is a stale copy or backup', {}, false],
])('rejects an old node with "%s"', (reason, change, isAdmitted) => {
  expect(() => toLegacyWelcome(sender, { ...reply, ...change }, isAdmitted)).toThrow(reason);
});
