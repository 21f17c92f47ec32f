import type { CpuModel } from '../../src/simulation/cpu';
import { PING, type Script, scripted, simulation, type ToyMessage } from '../support/toy-protocol';

const ping = (number: number): ToyMessage => ({ kind: 'ping', number });
const pings = (count: number) => Array.from({ length: count }, (_, i) => ping(i));

/** Starts n1, to which `send` passes messages that arrive one tick later. */
function server(cpu: Partial<CpuModel>, script: Script = {}) {
  const kernel = simulation(scripted(script), {
    cpu: { perMessageTicks: 10, urgentKinds: undefined, ...cpu },
  });
  const handled: { time: number; waitTicks: number; serviceTicks: number; queued: number }[] = [];
  kernel.subscribe({
    kinds: ['delivered'],
    on: ({ time, data }) => handled.push({ time, ...data! }),
  });
  kernel.start(1);
  const send = (tick: number, messages: ToyMessage[]) => {
    kernel.advance(tick);
    for (const message of messages) kernel.send(2, 1, message);
  };
  const times = () => {
    kernel.advance(100_000);
    return handled.map(({ time }) => time);
  };
  return { kernel, handled, send, times, dropped: kernel.net.counts.dropped };
}

test('a message waits for the earlier ones, and an idle node saves no time', () => {
  const { send, times, handled } = server({});
  send(0, pings(2));
  send(4, pings(1));
  send(99, pings(1));
  expect(times()).toEqual([11, 21, 31, 110]);
  expect(handled.map(({ waitTicks }) => waitTicks)).toEqual([0, 10, 16, 0]);
  expect(handled.map(({ queued }) => queued)).toEqual([2, 1, 0, 0]);
});

test('times below a tick add up exactly', () => {
  const { send, times } = server({ perMessageTicks: 0.1 });
  send(0, pings(1000));
  expect(times()).toEqual(pings(1000).map((_, i) => 1 + Math.floor((i + 1) / 10)));
});

test('a larger message takes longer', () => {
  const { kernel, send, times } = server({ perKilobyteTicks: 2000 });
  send(0, [{ kind: 'baton', laps: 0, padding: 'x'.repeat(100) }]);
  expect(times()).toEqual([11 + 2 * kernel.net.counts.bytes]);
});

test('a full queue drops and counts messages, and takes no room in the network', () => {
  const { send, times, dropped } = server({ queue: 1500 });
  send(0, pings(1000));
  send(1, pings(1000));
  expect(times()).toHaveLength(1501);
  expect(dropped).toMatchObject({ 'queue full': 499, 'network full': 0 });
});

test('urgent messages pass a full queue, and their own is bounded too', () => {
  const kinds: string[] = [];
  const { send, times, dropped } = server(
    { queue: 1, urgentKinds: new Set(['begin']) },
    { message: (_host, _from, { kind }) => kinds.push(kind) > 0 },
  );
  send(0, [...pings(2), { kind: 'begin' }, { kind: 'begin' }]);
  expect(times()).toEqual([11, 21, 31]);
  expect(kinds).toEqual(['ping', 'begin', 'ping']);
  expect(dropped['queue full']).toBe(1);
});

test('the timers of a busy node fire on time', () => {
  const fired: number[] = [];
  const { send, times } = server(
    {},
    { start: (host) => host.setTimer(15, PING), timer: (host) => fired.push(host.monotonicNow()) },
  );
  send(0, pings(3));
  expect([times(), fired]).toEqual([[11, 21, 31], [15]]);
});

test.each([
  ['busy', 1, [111, 121, 131]],
  ['idle', 0, [115, 125]],
])('a pause stops a CPU that is %s, and its queue keeps its limit', (_, earlier, expected) => {
  const { kernel, send, times, dropped } = server({ queue: 2 });
  send(0, pings(earlier));
  kernel.advance(5);
  kernel.pause(1);
  send(50, pings(3));
  kernel.advance(105);
  expect(kernel.hasDeferredEvents(1)).toBe(true);
  kernel.resume(1);
  expect(times()).toEqual(expected);
  expect(dropped['queue full']).toBe(1);
});

test.each([false, true])('a crash loses the queue, but not a slowdown (paused: %s)', (isPaused) => {
  const { kernel, send, times, dropped } = server({});
  kernel.cpuOf(1)!.scale(3);
  send(0, pings(3));
  send(5, pings(1));
  if (isPaused) kernel.pause(1);
  kernel.crash(1);
  kernel.start(1);
  send(9, pings(1));
  expect(times()).toEqual([40]);
  expect(dropped['nobody there']).toBe(4);
});

test('a handler that ends its process loses the queue', () => {
  const { send, times, dropped } = server({}, { message: (host) => host.abort() });
  send(0, pings(3));
  expect(times()).toEqual([11]);
  expect(dropped['nobody there']).toBe(2);
});
