import { EXITED, run } from './test-machine';

/** Resets the connection at the first INCR. */
function resetOnce() {
  let increments = 0;
  return ([name]: string[]) => {
    if (name === 'INCR') return ++increments === 1 ? 'RESET' : `:${increments}\r\n`;
    return name === 'HGETALL' ? '-WRONGTYPE not a hash\r\n' : undefined;
  };
}

describe.each(['ioredis', 'ioredis5'])('%s', (name) => {
  test('attributes queued, pipelined and resent commands to their lines', () => {
    const { calls, output, end } = run(
      `import Redis from '${name}';
      const redis = new Redis(process.env.REDIS_URL).on('error', (error) => console.log(error.code));
      const first = redis.set('a', 1);
      const second = redis.set('b', 2);
      await Promise.all([first, second]);
      console.log(await redis.incr('n'));
      await redis.pipeline()
        .get('a')
        .get('b')
        .exec();
      await redis.quit();
      redis.disconnect();`,
      resetOnce(),
    );
    expect(end).toEqual(EXITED);
    expect(output).toEqual(['ECONNRESET', '2']);
    expect(calls).toEqual([
      '3 SET a',
      '4 SET b',
      '6 INCR n',
      '6 INCR n',
      '8 GET a',
      '9 GET b',
      '11 QUIT',
    ]);
  });

  test('reports an error reply at the line of its command', () => {
    const { end } = run(
      `import Redis from '${name}';
      const redis = new Redis(process.env.REDIS_URL, { enableAutoPipelining: true });
      redis.hgetall('a');
      await redis.get('b');`,
      resetOnce(),
    );
    expect(end).toMatchObject({
      kind: 'uncaught',
      message: expect.stringMatching(
        /^ReplyError: WRONGTYPE not a hash\nthrown at .*redis.*:\d+$/,
      ) as string,
      site: { file: 'main.mjs', line: 3 },
    });
  });
});

test('an unknown host stops the run, although ioredis would reconnect', () => {
  const { end } = run(`import Redis from 'ioredis';\nnew Redis().on('error', () => {});`);
  expect(end).toMatchObject({
    kind: 'unsupported',
    message: expect.stringContaining('localhost:6379 is not an address') as unknown,
    site: { line: 2 },
  });
});

test('node-redis reconnects, and its commands have their lines', () => {
  const { calls, output, end } = run(
    `import { createClient } from 'redis';
    const redis = await createClient({ url: process.env.REDIS_URL }).on('error', () => {}).connect();
    await Promise.all([
      redis.set('a', '1'),
      redis.set('b', '2'),
    ]);
    await redis.incr('n').catch((error) => console.log(error.code));
    console.log(await redis.incr('n'));
    await redis.close();`,
    resetOnce(),
  );
  expect(end).toEqual(EXITED);
  expect(output).toEqual(['ECONNRESET', '2']);
  expect(calls).toEqual(['4 SET a', '5 SET b', '7 INCR n', '8 INCR n']);
});

test("the retries of a library have the line of the user's call", () => {
  let attempts = 0;
  const { calls, end } = run(
    `import Redis from 'ioredis';
    import Redlock from 'redlock';
    const redis = new Redis(process.env.REDIS_URL);
    const lock = await new Redlock([redis]).lock('job', 1000);
    await lock.unlock();
    redis.disconnect();`,
    () => (++attempts < 3 ? ':0\r\n' : ':1\r\n'),
  );
  expect(end).toEqual(EXITED);
  expect(calls.map((call) => call[0])).toEqual(['4', '4', '4', '5']);
});
