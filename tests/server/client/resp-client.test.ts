import { RespClient } from '../../../src/server/client/resp-client';
import { freePort } from '../../support/free-port';
import { MapKeyValues } from '../../support/map-key-values';
import { withAnswers, withServer } from '../../support/resp-servers';

const host = '127.0.0.1';

test('it asks, and reads what there is, and what there is not', async () => {
  await withServer(new MapKeyValues(), async (port) => {
    const client = await RespClient.connect({ host, port });
    expect(await client.send('SET', 'k', 'a\r\nb\xff')).toMatchObject({ isError: false });
    expect((await client.send('GET', 'k')).bytes?.toString('latin1')).toBe('a\r\nb\xff');
    expect(await client.send('GET', 'none')).toEqual({ isError: false, bytes: undefined });
    expect(await client.send('NONE')).toMatchObject({ isError: true });
    client.close();
    await expect(client.send('GET', 'k')).rejects.toThrow('the connection was closed');
  });
});

test('a request whose connection is lost is told so', async () => {
  await withAnswers(['+PONG\r\n'], async (port) => {
    const client = await RespClient.connect({ host, port });
    const lost = `${host}:${port}: the connection was lost`;
    await expect(client.send('GET', 'k')).rejects.toThrow(lost);
    expect(client.isConnected).toBe(false);
    await expect(client.send('GET', 'k')).rejects.toThrow(lost);
  });
});

test.each([
  ['-ERR max number of clients reached\r\n', 'ERR max number of clients reached'],
  ['HTTP/1.1 400 Bad Request\r\n\r\n', 'what answers there is no reply to a client of Redis'],
])('whoever answers %j is no server for it', async (answer, problem) => {
  await withAnswers([answer], async (port) => {
    await expect(RespClient.connect({ host, port })).rejects.toThrow(problem);
  });
});

test('where nobody listens it says so', async () => {
  const port = await freePort();
  const refused = `localhost:${port}: nobody listens there`;
  await expect(RespClient.connect({ host: 'localhost', port })).rejects.toThrow(refused);
});
