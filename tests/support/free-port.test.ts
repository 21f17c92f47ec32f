import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import * as ports from './free-port';

let otherSuite: typeof ports;
jest.isolateModules(() => {
  otherSuite = jest.requireActual('./free-port');
});

const take = (suite: typeof ports) => Promise.all(Array.from({ length: 100 }, suite.freePort));

test('neither another suite nor the kernel gives out a port that a suite has taken', async () => {
  const taken = new Set([...(await take(ports)), ...(await take(otherSuite))]);
  const assigned: number[] = [];
  for (let i = 0; i < 500; i++) {
    const server = createServer();
    await once(server.listen(0, 'localhost'), 'listening');
    assigned.push((server.address() as AddressInfo).port);
    await once(server.close(), 'close');
  }
  expect(assigned.filter((port) => taken.has(port))).toEqual([]);
  expect(taken.size).toBe(200);
});
