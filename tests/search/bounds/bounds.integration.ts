import { readFileSync } from 'node:fs';
import { loadScenario, runScenario, searchScenario } from 'ringsim';
import { eventualTimesOf } from '../../../src/scenario/model/cluster-plugins';
import type { Bounds } from '../../../src/search/coverage/bounds';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import { scheduleSourceOf } from '../../../src/search/order/schedule-source';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { expireAfterFirstSeed } from '../../support/out-of-time';
import { runCli } from '../../support/run-cli';
import { scaledTrials } from '../../support/trials';

const a = tempDirectoryPerTest();
afterEach(() => jest.restoreAllMocks());

interface Report {
  readonly failures: readonly { readonly site: string }[];
  readonly bounds: Bounds;
  readonly seedsLeft: number;
}

/** Writes `x.yaml`, with a protocol of this directory whose definition gains or replaces `members`. */
function write(name: string, bug: string, members = ''): string {
  const source = readFileSync(`${__dirname}/${name}.js`, 'utf8');
  a.here.write('plugin.js', source.replace(/}\);\n$/, `${members}});`));
  const cluster = `{ nodes: 3, membership: { protocol: ${name}, bug: ${bug} } }`;
  a.here.write('x.yaml', `protocol: ./plugin.js\nduration: 20s\ncluster: ${cluster}`);
  return a.here.at('x.yaml');
}

const search = (...flags: string[]) => runCli(a.here, 'search', '--no-shrink', ...flags);
/** The first four seeds find each bug, and reach each bound. */
const COUNT = Math.max(4, scaledTrials(12));
const SEARCH = ['x.yaml', '--faults', '--seeds', String(COUNT)];
const SEEDS = Array.from({ length: 20 }, (_, i) => String(i + 1));
async function report(...flags: string[]): Promise<Report> {
  return JSON.parse((await search(...flags, '--json')).stdout) as Report;
}

test('a synchronous protocol passes without a bound, and the report shows how small the faults were', async () => {
  write('lease', 'wallClock');
  const { failures, bounds } = await report(...SEARCH);
  expect(failures).toEqual([]);
  expect(bounds.clockStepTicks).toBeGreaterThan(0);
  expect(bounds.clockStepTicks).toBeLessThanOrEqual(10);
});

test('an async protocol that owns its node needs no bound, whichever function defines it', async () => {
  write('ledger', 'lateDedupe');
  expect((await report(...SEARCH, '--fail-fast')).failures).toMatchObject([{ site: 'paidOnce' }]);
});

describe.each([
  ['lease', 'wallClock', 'oneHolder', 'maxClockStepTicks', 'clockStepTicks'],
  ['ledger', 'lateDedupe', 'paidOnce', 'maxDiskDelayTicks', 'diskDelayTicks'],
] as const)('%s with the bug %s', (name, bug, site, member, figure) => {
  test('fails with a large bound', async () => {
    write(name, bug, `${member}: 2000`);
    expect((await report(...SEARCH, '--fail-fast')).failures).toMatchObject([{ site }]);
  });

  test.each([
    ['once fixed', 'none', 2000],
    ['within its margin', bug, 150],
  ])('passes %s, with faults of exactly the bound', async (_, variant, ticks) => {
    write(name, variant, `${member}: ${ticks}`);
    expect(await report(...SEARCH)).toMatchObject({ failures: [], bounds: { [figure]: ticks } });
  });

  test('rejects a bound that is not a time', () => {
    expect(() => loadScenario(write(name, bug, `${member}: 'soon'`))).toThrow(
      new RegExp(`${member}: .*soon`),
    );
  });
});

describe('protocol() without stated bounds', () => {
  /** Like `write`, but the definition goes through `protocol`. */
  function writePlain(name: string, bug: string, edit = (source: string) => source): string {
    const file = write(name, bug);
    const source = readFileSync(a.here.at('plugin.js'), 'utf8')
      .replaceAll('membershipProtocol', 'protocol')
      .replace(/ *(async|ownsNode): true,\n/g, '')
      .replace(
        'module.exports = ({ fields: { counter } }) => (',
        "const { fields, protocol } = require('ringsim');\nconst { counter } = fields;\nmodule.exports = protocol(",
      );
    a.here.write('plugin.js', edit(source));
    return file;
  }
  const adding = (members: string) => (source: string) => source.replace(/}\);$/, `${members}});`);

  test.each([
    ['lease', 'wallClock', 'oneHolder'],
    ['ledger', 'lateDedupe', 'paidOnce'],
  ])('catches the bug of %s, and passes once it is fixed', async (name, bug, site) => {
    writePlain(name, bug);
    expect((await report(...SEARCH, '--fail-fast')).failures).toMatchObject([{ site }]);
    writePlain(name, 'none');
    expect((await report(...SEARCH)).failures).toEqual([]);
  });

  test('follows the longest timeout, whichever scenario was generated before', () => {
    const longestDelay = (timeout: string) => {
      const edit = (source: string) => source.replace('TICKS = 500', `TICKS = '${timeout}'`);
      const scenario = loadScenario(writePlain('ledger', 'none', edit));
      const steps = SEEDS.flatMap((seed) => generateScenario(scenario, seed).faults);
      return Math.max(...steps.map((step) => ('disk' in step ? (step.slowSyncTicks ?? 0) : 0)));
    };
    expect(['2s', '100ms', '1500ms'].map(longestDelay)).toEqual([4000, 1000, 3000]);
  });

  test('keeps its settle time, and the stalls of schedules', () => {
    const members = "settleTime: '100ms', tolerates: ['delay', 'partition', 'slow-disk']";
    const scenario = loadScenario(writePlain('ledger', 'none', adding(members)));
    expect(eventualTimesOf(scenario).settleTicks).toBe(100);
    expect(scheduleSourceOf({ scenario, seed: '1' }, 'survivable')!.limits.stalls).toBe(true);
  });

  test('does not blame an eventual property for a sync that outlasts its fault', async () => {
    const members = `settleTime: '100ms', tolerates: ['slow-disk'], invariants: {},
    eventually: { prompt: (nodes) => [...nodes.values()].every(({ waited }) => waited < 50) },
    create(host) {
      let since = 0;
      host.setTimer('1s', () => {});
      async function write() {
        await host.disk.sync();
        since = host.monotonicNow();
        host.setTimer(20, write);
      }
      write();
      return { onRequest: { pay() {} }, inspect: () => ({ waited: host.monotonicNow() - since }) };
    }`;
    writePlain('ledger', 'none', adding(members));
    const { code, stdout } = await search(...SEARCH, '--json');
    expect([code, (JSON.parse(stdout) as Report).bounds.diskDelayTicks]).toEqual([0, 2000]);

    // Shrinking can drop or move any step, so the wait must follow from the fault itself.
    const faults = `[{ at: 1s, disk: { nodes: n1, slowSync: 2s } },
      { at: 1100ms, disk: { nodes: n1, slowSync: 0s } }]`;
    a.here.write('x.yaml', `${readFileSync(a.here.at('x.yaml'), 'utf8')}\nfaults: ${faults}`);
    expect((await runCli(a.here, 'run', 'x.yaml')).code).toBe(0);
  });

  test('prints nothing while it looks for the longest timeout', () => {
    const create = "create() { console.log('booted'); return { onRequest: { pay() {} } }; }";
    const members = `tolerates: ['clock'], invariants: undefined, sometimes: undefined, ${create}`;
    const scenario = loadScenario(writePlain('ledger', 'none', adding(members)));
    const log = jest.spyOn(console, 'log').mockImplementation();
    const steps = SEEDS.flatMap((seed) => generateScenario(scenario, seed).faults);
    expect(steps.some((step) => 'stepTicks' in step)).toBe(true);
    expect(log).not.toHaveBeenCalled();
  });
});

test('no combination of generated faults exceeds small bounds', () => {
  const members = 'tolerates: undefined, maxClockStepTicks: 3, maxDiskDelayTicks: 2';
  const scenario = loadScenario(write('ledger', 'none', members));
  const skews = new Set<number>();
  const delays = new Set<number>();
  for (let seed = 1; seed <= 100; seed++) {
    const { faults } = generateScenario(scenario, String(seed));
    const steps = faults.flatMap((step) =>
      'clock' in step && 'at' in step ? { at: step.at, ticks: step.stepTicks ?? 0 } : [],
    );
    let offset = 0;
    for (const { ticks } of steps.sort((x, y) => x.at - y.at))
      skews.add(Math.abs((offset += ticks)));
    for (const step of faults)
      if ('disk' in step) delays.add(step.slowTicks ? Infinity : (step.slowSyncTicks ?? 0));
  }
  expect([Math.max(...skews), Math.max(...delays)]).toEqual([3, 2]);
});

test.each([
  ['', '', true],
  ['maxDiskDelayTicks: 50', '', false],
  ['maxDiskDelayTicks: 50', "'pause'", true],
])('with `%s` and [%s], schedules stall syncs: %s', (bound, more, stalls) => {
  const members = `tolerates: ['delay', 'partition', 'slow-disk', ${more}], ${bound}`;
  const scenario = loadScenario(write('ledger', 'none', members));
  expect(scheduleSourceOf({ scenario, seed: '1' }, 'survivable')!.limits.stalls).toBe(stalls);
});

test('an eventual property may wait for a sync that outlasts its fault', () => {
  const members = 'settleTicks: () => 100, maxDiskDelayTicks: 2000';
  const scenario = loadScenario(write('ledger', 'none', members));
  expect(eventualTimesOf(scenario).settleTicks).toBe(2100);
});

describe('the report', () => {
  test('names the protocol and the bounds', async () => {
    write('lease', 'none', 'maxClockStepTicks: 2000');
    const { lines } = await search(...SEARCH);
    expect(lines[0]).toBe(`x: ${COUNT} seeds, 1 to ${COUNT}; protocol lease, no store, 3 nodes`);
    expect(lines.at(-3)).toBe('Tested with: clock steps of up to 2 s');
  });

  test('has the same bounds after a resume and a merge', async () => {
    write('lease', 'none');
    const whole = await report(...SEARCH);
    // No seed has a disk delay, so this one can only come from the file.
    const bounds = { ...whole.bounds, diskDelayTicks: 77 };
    const mark = (file: string) => {
      const text = readFileSync(a.here.at(file), 'utf8');
      a.here.write(
        file,
        text.replace(/("diskDelayTicks": ?)0/, (_, key: string) => `${key}77`),
      );
    };
    expireAfterFirstSeed();
    const stopped = await report(...SEARCH, '--max-time', '1s', '--out', 'all.json');
    expect(stopped.seedsLeft).toBe(COUNT - 1);
    mark('all.json');
    expect(await report('--resume', 'all.json')).toMatchObject({ bounds, seedsLeft: 0 });
    for (const k of [1, 2]) await search(...SEARCH, '--shard', `${k}/2`, '--out', `${k}.json`);
    mark('1.json');
    expect(await report('--merge', '2.json', '1.json')).toMatchObject({ bounds, seedsLeft: 0 });
    expect((await report('--merge', '2.json')).seedsLeft).toBe(COUNT / 2);
  });

  test('says which seeds of a resumed search of format version 5 it omits', async () => {
    write('lease', 'none');
    expireAfterFirstSeed();
    await search(...SEARCH, '--max-time', '1s', '--out', 'old.json');
    const saved = JSON.parse(readFileSync(a.here.at('old.json'), 'utf8')) as { found: object };
    const found = { ...saved.found, bounds: undefined };
    a.here.write('old.json', JSON.stringify({ ...saved, version: 5, found }));
    const { code, stdout } = await search('--resume', 'old.json');
    expect([code, stdout]).toEqual([0, expect.stringMatching(/not counting 1 seed of an older/)]);
  });

  test('of a test has the bounds, and the seeds that maxTime left', () => {
    const info = jest.spyOn(console, 'info').mockImplementation();
    const scenario = loadScenario(write('lease', 'none', 'maxClockStepTicks: 2000'));
    searchScenario(scenario, { seeds: 5, faults: ['clock'], maxTime: '1us' });
    expect(info.mock.calls.join()).toMatch(
      /^x: protocol lease, no store, 3 nodes\n[^]*clock steps of up to .*\n.* only 1 of 5 seeds ran/,
    );
  });
});

describe('a large message', () => {
  const SOURCE = `const { fields, membershipProtocol } = require('ringsim');
const dgram = require('node:dgram');
module.exports = membershipProtocol({
  name: 'large', async: true, ownsNode: true,
  requests: { echo: {} }, messages: { plain: { fields: { text: fields.json() } } },
  create(host) {
    const text = 'x'.repeat(50000);
    const socket = dgram.createSocket('udp4').bind(9);
    host.call(1, { kind: 'echo', text }).catch(() => {});
    socket.send(text, 9, 'n1');
    host.send(1, { kind: 'plain', text });
    return { onRequest: { echo: (_, request) => request.text }, onMessage() {} };
  },
});`;
  function writeLarge(network: string): string {
    a.here.write('large.js', SOURCE);
    const yaml = `protocol: ./large.js\nduration: 2s\ncluster: { nodes: 2 }\nnetwork: { ${network} }`;
    a.here.write('x.yaml', yaml);
    return a.here.at('x.yaml');
  }

  test.each([
    ['', []],
    ['maxMessageSize: 3983B', ['datagram', 'echo', 'plain']],
    ['maxMessageSize: 1kB, limitRequests: false', ['plain']],
    ['maxMessageSize: 1MB', []],
  ])('with network: { %s }, a search reports the loss of %j', async (network, kinds) => {
    writeLarge(network);
    const { bounds } = await report('x.yaml', '--seeds', '2');
    expect(bounds.oversized.map(({ kind }) => kind).sort()).toEqual(kinds);
  });

  test('arrives by default, also under generated faults', async () => {
    const { counts } = runScenario(loadScenario(writeLarge('')));
    expect(counts.network).toMatchObject({ sent: 8, delivered: 8 });
    const { bounds } = await report('x.yaml', '--faults', '--seeds', '2');
    expect(bounds.oversized).toEqual([]);
  });

  test('is named with its size', async () => {
    const limit = 'maxMessageSize: 3983B, limitRequests: false';
    const { counts } = runScenario(loadScenario(writeLarge(limit)));
    expect(counts.network).toMatchObject({ sent: 8, delivered: 7 });
    const { stdout } = await search('x.yaml', '--faults', '--seeds', '2');
    expect(stdout).toMatch(/exceeding network.maxMessageSize: plain \(up to 50007\sbytes\)\n/);
  });
});
