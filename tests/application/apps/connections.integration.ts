import { type ActionSpec, runScenario, type Run, type StepSpec } from '../../../src';
import { FrameReader, formatReply } from '../../../src/application/simulated-server/resp-frames';
import { replayScenario } from '../../../src/history/replay-scenario';
import { app, IOREDIS, outputOf, runApps, verdictOf } from '../../support/app-runs';
import { client, runPrograms, server } from '../../support/programs';

const INCREMENT = app(`${IOREDIS}console.log(await redis.incr('n'));`);
const READ = app(`${IOREDIS}console.log('n is', await redis.get('n'));`, { at: '4s' });

function interrupted(interrupt: ActionSpec['interrupt'], apps = [INCREMENT, READ]): Run {
  const run = runApps(apps, { faults: [{ at: '0s', interrupt }] });
  const replayed = runScenario(replayScenario(run.record()), { seed: run.seed });
  expect(replayed.fingerprint).toBe(run.fingerprint);
  return run;
}

test('a call is recorded with its source line, its node and its reply', () => {
  const { events } = runApps([INCREMENT]);
  const call = { node: 'c1', call: 1, command: 'INCR', key: 'n' };
  const [connected] = events.where({ kind: 'appConnected' });
  expect(events.where({ kind: ['appCalled', 'appServed', 'appReplied'] })).toMatchObject([
    { ...call, args: ['n'], source: expect.stringMatching(/app\.mjs:5$/) as string },
    { ...call, from: connected!.to, reply: '1' },
    { ...call, reply: '1', isError: false },
  ]);
});

test.each([
  ['crash', 'send', ['n is null']],
  ['crash', 'reply', ['n is 1']],
  ['reset', 'send', ['1', 'n is 1']],
  ['reset', 'reply', ['2', 'n is 2']],
] as const)('%s before the %s', (fault, before, output) => {
  const run = interrupted({ with: fault, before });
  expect([outputOf(run), run.idleSteps]).toEqual([output, []]);
  expect(run.calls[0]).toMatchObject({ command: 'INCR', replied: undefined });
  const resent = run.calls.filter(({ resends, replied }) => resends === 1 && replied);
  expect(resent).toHaveLength(fault === 'reset' ? 1 : 0);
});

test.each([
  ['send', ['n is null', '1']],
  ['reply', ['n is 1', '1']],
] as const)('a pause before the %s holds it until the process resumes', (before, output) => {
  expect(outputOf(interrupted({ with: 'pause', before, for: '3.5s' }))).toEqual(output);
});

test('a clock step falls between a call and its reply', () => {
  const source = `${IOREDIS}const t = Date.now(); await redis.get('k'); console.log(Date.now() < t);`;
  const run = interrupted({ with: 'clock', before: 'reply', step: '-1s' }, [app(source)]);
  expect(outputOf(run)).toEqual(['true']);
});

test('a crash can split a pipeline', () => {
  const pipeline = app(`${IOREDIS}await redis.pipeline().incr('n').incr('n').incr('n').exec();`);
  const run = interrupted({ with: 'crash', command: 'incr', key: 'n', skip: 1 }, [pipeline, READ]);
  expect(outputOf(run)).toEqual(['n is 1']);
});

test('a distinct step counts each source line once, however often it is called', () => {
  const poller = app(`${IOREDIS}for (let i = 0; i < 5; i++) await redis.get('poll');
    await redis.get('rare');`);
  const { events } = interrupted({ with: 'crash', skip: 1, distinct: true }, [poller]);
  expect(events.where({ kind: 'appInterrupted' })).toMatchObject([{ call: 6, key: 'rare' }]);
});

test.each([{ key: 'other' }, { command: 'SET' }, { within: '500ms' }, { skip: 2 }] as const)(
  'a step with %j matches no call, and is reported',
  (filter) => {
    const { idleSteps } = interrupted({ with: 'crash', ...filter });
    expect(idleSteps).toEqual([{ id: 'interrupt at 0s', why: 'no such call' }]);
  },
);

test('ringsim/client applies an increment once when its reply is lost', () => {
  const source = `import { connect } from 'ringsim/client';
    const client = await connect(process.env.ADDRESSES);
    console.log(await client.increment('n'));`;
  const run = interrupted({ with: 'reset', before: 'reply' }, [app(source), READ]);
  expect([outputOf(run), run.idleSteps]).toEqual([['1n', 'n is 1'], []]);
  expect(run.events.where({ kind: 'appCalled', node: 'c1' })).toMatchObject([
    { command: 'increment', key: 'n', source: expect.stringMatching(/app\.mjs:3$/) as string },
  ]);
});

test('loss, duplication and reordering appear only as delay', () => {
  const source = `${IOREDIS}const big = 'é'.repeat(50_000);
    const replies = await Promise.all([1, 2, 3].flatMap((i) => [redis.incr('n'), redis.echo(big + i)]));
    always(replies.join() === [1, 2, 3].flatMap((i) => [i, big + i]).join(), 'in order');
    redis.disconnect();`;
  const link = { loss: '40%', duplicate: '30%', reorder: '50%' } as const;
  const faults: StepSpec[] = [
    { at: '0s', link: { from: 'c1', ...link } },
    { at: '0s', link: { to: 'c1', ...link } },
  ];
  const program = app(source, { mustFinish: true });
  for (const seed of ['1', '2', '3']) {
    const run = runApps([program], { faults, duration: '20s' }, seed);
    expect(verdictOf(run)).toBe('pass: app.mjs (c1): 6 calls, 1 assertion');
    expect(run.counts.network.lost).toBeGreaterThan(0);
  }
});

test.each(['crash', 'stop'] as const)('$REDIS_URL leads to another node after a %s', (fault) => {
  const apps = [app(`${IOREDIS}await sleep(2000); console.log(await redis.set('k', 1));`)];
  const first = runApps(apps).events.where({ kind: 'appConnected' })[0]!.to as `n${number}`;
  const run = runApps(apps, {
    faults: [{ at: '2s', ...(fault === 'crash' ? { crash: first } : { stop: first }) }],
  });
  expect(run.events.where({ kind: 'appDisconnected' })).toMatchObject([
    // After a crash, the seed decides whether the stream ends or is reset.
    { reason: fault === 'crash' ? (expect.stringMatching(/reset|closed/) as string) : 'closed' },
  ]);
  expect(run.events.where({ kind: ['crashed', 'stopped'] })).toHaveLength(1);
  expect(outputOf(run)).toEqual(['OK']);
});

test('a node that is down refuses connections', () => {
  const source = `import { connect } from 'node:net';
    connect(7000, 'n2').on('error', ({ code }) => console.log(code));`;
  const run = runApps([app(source)], { faults: [{ at: '900ms', crash: 'n2' }] });
  expect(outputOf(run)).toEqual(['ECONNREFUSED']);
});

test('a connection to the store honors localPort and lookup', () => {
  const source = `import { connect } from 'node:net';
    import dns from 'node:dns';
    import { once } from 'node:events';
    const lookup = (name, options, done) => dns.lookup(name.replace('.example', ''), options, done);
    for (const [host, port, localPort] of [['n2.example', 7000, 9000], ['cluster.example', 6379, 9001]]) {
      const socket = connect({ host, port, localPort, lookup }).end('CLIENT INFO\\r\\n');
      await once(socket, 'connect');
      console.log(socket.remoteAddress, / addr=(\\S+)/.exec(await once(socket, 'data'))[1]);
    }`;
  expect(outputOf(runApps([app(source)]))).toEqual([
    '10.0.0.2 10.128.0.1:9000',
    '10.255.0.1 10.128.0.1:9001',
  ]);
});

test('a node that loses power leaves its connections half open until it restarts', () => {
  const source = `import { connect } from 'node:net';
    const socket = connect(7000, 'n2').on('error', ({ code }) => console.log(code));
    setTimeout(() => socket.write('PING\\r\\n'), 1500);`;
  const faults: StepSpec[] = [
    { at: '2s', crash: { nodes: ['n2'], unsynced: 'lost', restartAfter: '2s' } },
  ];
  const { events } = runApps([app(source)], { faults });
  const [logged] = events.where({ kind: 'appLogged' });
  expect([logged!.text, logged!.time > 4000]).toEqual(['ECONNRESET', true]);
});

test('a node holds back its replies to a client that does not read, and loses none', () => {
  const source = `import { connect } from 'node:net';
    const socket = connect(7000, 'n1').end(('ECHO ' + 'x'.repeat(50_000) + '\\r\\n').repeat(30));
    setTimeout(() => socket.on('end', () => console.log(socket.bytesRead)).resume(), 2000);`;
  const run = runApps([app(source)]);
  expect(outputOf(run)).toEqual([String(30 * `$50000\r\n${'x'.repeat(50_000)}\r\n`.length)]);
  expect(run.events.where({ kind: 'appServed' }).at(-1)!.time).toBeGreaterThan(3000);
});

test('replies are framed the same way wherever the input is split', () => {
  const input = '+OK\r\n$-1\r\n*2\r\n$4\r\na\r\nb\r\n%1\r\n+k\r\n_\r\n-ERR no\r\n';
  for (let at = 0; at <= input.length; at++) {
    const reader = new FrameReader();
    const frames = [...reader.read(input.slice(0, at)), ...reader.read(input.slice(at))];
    expect(frames.map(formatReply)).toEqual(['OK', '(nil)', '["a\\r\\nb", [k, (nil)]]', 'ERR no']);
  }
});

test('a reset reaches the client although the server crashes in the same turn', () => {
  const at = (before: 'call' | 'return') => ({ before, apps: ['c1'], call: 'send' }) as const;
  const faults: StepSpec[] = [
    { at: '0s', interrupt: { with: 'reset', ...at('call') } },
    { at: '0s', interrupt: { with: 'crash', ...at('return') } },
  ];
  const source = "await call('store').catch((error) => console.log(error.cause?.code));";
  const run = runPrograms([server(), client(source)], { faults });
  expect([outputOf(run), run.idleSteps]).toEqual([['ECONNRESET'], []]);
});
