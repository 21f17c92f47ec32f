import dns from 'node:dns';
import { once } from 'node:events';
import { openSocket } from '../../../src/server/client/client-socket';
import { Dialer } from '../../../src/server/net/dialer';

const dialer = new Dialer(undefined);

afterEach(() => jest.restoreAllMocks());

test.each([
  ['a node', (host: string) => dialer.connect({ host, port: 1 })],
  ['a client', (host: string) => openSocket({ host, port: 1 }, undefined)],
  ['a TLS client', (host: string) => openSocket({ host, port: 1 }, {})],
])('%s that keeps redialing a slow name looks it up once at a time', async (_, dial) => {
  const pending: ((error: Error) => void)[] = [];
  const lookup = (_name: string, _options: unknown, done: (error: Error) => void) =>
    pending.push(done);
  jest.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  for (let round = 0; round < 2; round++) {
    for (let i = 0; i < 5; i++) dial('slow.test').destroy();
    const errors = ['slow.test', 'other.test'].map((name) => once(dial(name), 'error'));
    expect(pending).toHaveLength(2);
    for (const [i, done] of pending.splice(0).entries()) done(new Error(`answer ${i}`));
    expect((await Promise.all(errors)).join()).toBe('Error: answer 0,Error: answer 1');
  }
});
