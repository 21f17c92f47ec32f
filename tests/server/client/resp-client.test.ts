import { RespClient } from '../../../src/server/client/resp-client';
import { freePort } from '../../support/free-port';
import { InMemoryStore } from '../../support/in-memory-store';
import { withStubServer, withServer } from '../../support/resp-servers';

const host = '127.0.0.1';

test('receives binary values, null replies and errors', async () => {
  await withServer(new InMemoryStore(), async (port) => {
    const client = await RespClient.connect({ host, port });
    expect(await client.send('SET', 'k', 'a\r\nb\xff')).toMatchObject({ isError: false });
    expect((await client.send('GET', 'k')).bytes?.toString('latin1')).toBe('a\r\nb\xff');
    expect(await client.send('GET', 'none')).toEqual({ isError: false, bytes: undefined });
    expect(await client.send('NONE')).toMatchObject({ isError: true });
    client.close();
    await expect(client.send('GET', 'k')).rejects.toThrow('connection closed');
  });
});

test('matches pipelined replies to their commands', async () => {
  await withServer(new InMemoryStore(), async (port) => {
    const client = await RespClient.connect({ host, port });
    const words = ['a', 'b', 'c'];
    const replies = await Promise.all(words.map((word) => client.send('ECHO', word)));
    expect(replies.map(({ bytes }) => String(bytes))).toEqual(words);
    client.close();
  });
});

test('suggests a wrong port if the server closes the connection before its first reply', async () => {
  await withStubServer([], async (port) => {
    await expect(RespClient.connect({ host, port })).rejects.toThrow(
      "connection lost; check that this is the node's Redis port",
    );
  });
});

test('requests fail once the connection is lost', async () => {
  await withStubServer(['+PONG\r\n'], async (port) => {
    const client = await RespClient.connect({ host, port });
    const lost = `${host}:${port}: connection lost`;
    await expect(client.send('GET', 'k')).rejects.toThrow(lost);
    expect(client.isConnected).toBe(false);
    await expect(client.send('GET', 'k')).rejects.toThrow(lost);
  });
});

test.each([
  ['-ERR max number of clients reached\r\n', 'ERR max number of clients reached'],
  ['HTTP/1.1 400 Bad Request\r\n\r\n', 'the server did not send a valid Redis reply'],
])('connect fails if the server replies %j', async (answer, problem) => {
  await withStubServer([answer], async (port) => {
    await expect(RespClient.connect({ host, port })).rejects.toThrow(problem);
  });
});

test('connect reports a refused connection', async () => {
  const port = await freePort();
  const refused = `localhost:${port}: connection refused`;
  await expect(RespClient.connect({ host: 'localhost', port })).rejects.toThrow(refused);
});
