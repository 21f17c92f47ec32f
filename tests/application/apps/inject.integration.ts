/** The faults that a client chooses with `inject`, and the `upgrade` step. */

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type AppSpec, cluster } from '../../../src';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { inject } from '../../../src/api/check';
import { replayScenario } from '../../../src/history/replay-scenario';
import { ResultAccumulator } from '../../../src/search/results/results';
import { runSeedSync } from '../../support/run-seed';
import { type SearchSummary, summarizeSearch } from '../../../src/search/report/summary';
import { outputOf, verdictOf } from '../../support/app-runs';
import { client, runPrograms, server, STORE } from '../../support/programs';

const injecting = (source: string) =>
  client(`import { inject } from 'ringsim/check';
const show = async () => console.log(await call('store').catch(() => 'down'));
assert.equal(await call('store', 'a'), 'a');
${source}`);

test('a client crashes, starts, pauses, partitions and heals, and a replay does so once', () => {
  const run = runPrograms([
    server(),
    injecting(`for (const step of [
  { crash: 'store' }, { start: 'store' }, { pause: 'store' }, { resume: 'store' },
  { id: 'cut', partition: { groups: ['client', 'store'] } }, { heal: 'cut' },
  { id: 'cut', link: { to: 'store', cut: true } }, { heal: 'cut' },
  { crash: { nodes: 'store', wipe: true, restartAfter: '1ms..2ms' } },
]) { await inject(step); await sleep(10); await show(); }`),
  ]);
  expect(outputOf(run).join()).toBe('down,a,down,a,down,a,down,a,');
  expect(runAsWritten(replayScenario(run)).fingerprint).toBe(run.fingerprint);
});

test.each([
  [`{ crash: 'stor' }`, /app.mjs:8: inject: crash: .*did you mean store/],
  [`{ at: '1s', crash: 'store' }`, /at: does not apply/],
  [`{ crash: { nodes: 'store', for: '1s' } }`, /did you mean restartAfter/],
  [`{ heal: 'cut' }`, /no partition or link has the id "cut"/],
  [`{ interrupt: { with: 'crash', call: 'any', nodes: ['store'] } }`, /write `apps` instead/],
  [`{ interrupt: { with: 'pause', call: 'any' } }`, /needs `for`/],
  [`{ upgrade: 'store' }`, /has an `upgrade` file/],
  ['', /must be an object/],
])('inject(%s) stops the run, even if the client catches errors', (step, message) => {
  const apps = [server(), injecting(`try { await inject(${step}); } catch {}`)];
  expect(() => runPrograms(apps)).toThrow(message);
});

test('an injected step whose line never fires leaves the run undecided', () => {
  const step = `{ interrupt: { with: 'crash', call: 'any', line: 'app.mjs:99' } }`;
  const twice = `await inject(${step}); await inject(${step}); await show();`;
  const verdict = verdictOf(runPrograms([server(), injecting(twice)]));
  expect(verdict).toMatch(/^unknown.*app.mjs:99 never fired/);
  expect(verdict.match(/never fired/g)).toHaveLength(1);
});

test('inject stands in for withFaults, unless the search names kinds of fault', () => {
  const scenario = cluster({ apps: [server(), injecting(`await inject({ crash: 'store' });`)] });
  const caveatsIn = (mode: Parameters<typeof runSeedSync>[1]) =>
    runSeedSync({ scenario, seed: '1' }, mode).result.caveats!.map(({ kind }) => kind);
  expect(caveatsIn('survivable')).not.toContain('noWithFaults');
  expect(caveatsIn(['restart'])).toContain('noWithFaults');
});

function search(apps: AppSpec[]): SearchSummary {
  const results = new ResultAccumulator();
  results.add(1, runSeedSync({ scenario: cluster({ apps }), seed: '1' }, 'survivable').result);
  return summarizeSearch(results.results(), 'all');
}

test('a search is undecided if no injected step of a kind had an effect', () => {
  const idle = `await inject({ interrupt: { with: 'disk-error', call: 'rename' } });`;
  expect(search([server(), injecting(idle)]).problems).toEqual([
    expect.stringContaining('the step "inject interrupt" had no effect'),
  ]);
  const effective = `await inject({ crash: 'store' }); await inject({ crash: 'store' });`;
  expect(search([server(), injecting(effective)]).result).toBe('pass');
});

test('inject throws under plain Node.js', () => {
  expect(() => inject({ crash: 'db-1' })).toThrow(/only in a simulation/);
});

test('a rolling restart stops a server once the one before it listens again', () => {
  const run = runPrograms([
    server(),
    server(`import http from 'node:http'; setTimeout(() => http.createServer().listen(80), 300);`, {
      name: 'slow',
    }),
    injecting(`await inject({ rollingRestart: { nodes: ['slow', 'store'], downFor: '100ms', gap: '0s' } });
for (const ms of [350, 100, 500]) { await sleep(ms); await show(); }`),
  ]);
  expect(outputOf(run)).toEqual(['a', 'down', 'a']);
  expect(run.idleSteps).toEqual([]);
  expect(runAsWritten(replayScenario(run)).fingerprint).toBe(run.fingerprint);
});

test('a rolling restart with `during: faults` takes no turn after `withFaults`', () => {
  const apps = [
    server(),
    server(STORE, { name: 'other' }),
    client(`await withFaults(() => sleep(100)); await sleep(5000);`),
  ];
  const step = { id: 'roll', during: 'faults', at: '10ms', rollingRestart: 'all' } as const;
  const run = runAsWritten(cluster({ apps, faults: [step] }));
  expect(run.idleSteps).toEqual([
    { id: 'roll', why: '1 of 2 restarted; `withFaults` had returned', isUnfinished: true },
  ]);
});

describe('upgrade', () => {
  const next = server(`import fs from 'node:fs'; import http from 'node:http';
const read = (file) => fs.readFileSync(file, 'utf8');
http.createServer((_, response) => response.end(read(import.meta.dirname + '/version') + read('value'))).listen(80);`);
  writeFileSync(join(dirname(next.run), 'version'), 'v2 ');
  const SHOW = `console.log(await eventually(() => call('store')));`;

  test.each([
    ['exits at once', '', 100],
    ['ignores SIGTERM', `process.on('SIGTERM', () => {});`, 10_100],
  ])('a server that %s keeps its disk, and stays upgraded', (_, handler, ticksMax) => {
    const run = runPrograms([
      server(STORE + handler, { upgrade: next.run }),
      injecting(`await inject({ upgrade: 'store' }); ${SHOW}
await inject({ crash: { nodes: 'store', restartAfter: '1ms' } }); ${SHOW}`),
    ]);
    expect(outputOf(run)).toEqual(['v2 a', 'v2 a']);
    expect(run.record().counts.ticks).toBeLessThan(ticksMax);
    const [app] = run.scenario.apps!;
    const boots = run.events.where({ kind: 'appStarted', node: 'c1' });
    expect(boots.map((boot) => boot.run)).toEqual([app!.run, app!.upgrade, app!.upgrade]);
  });

  test('withFaults returns only once the new version listens', () => {
    const faults = [{ at: '0s', during: 'faults', upgrade: { random: 1, restartAfter: '1min' } }];
    const apps = [
      server(STORE, { upgrade: next.run }),
      injecting('await withFaults(() => {}); await show();'),
    ];
    expect(outputOf(runPrograms(apps, { faults }))).toEqual(['v2 a']);
  });

  test('a search accepts an injected upgrade, and names a server that stayed old', () => {
    const [upgraded, crashed] = ['upgrade', 'crash'].map((kind) =>
      search([
        server(STORE, { upgrade: next.run }),
        injecting(`await inject({ ${kind}: 'store' });`),
      ]),
    );
    const note = 'Servers that no run upgraded: store';
    expect([upgraded!.result, crashed!.result]).toEqual(['pass', 'pass']);
    expect(upgraded!.notes).not.toContain(note);
    expect(crashed!.notes).toContain(note);
  });

  test('a mistake is reported at the key', () => {
    expect(() => runPrograms([server(STORE, { upgrade: 'none.js' }), client('')])).toThrow(
      /apps\[0\].upgrade: .*none.js/,
    );
    expect(() => runPrograms([server(), client('', { upgrade: next.run })])).toThrow(
      /only to a server/,
    );
  });
});

test('inject can name a zone', () => {
  const apps = [
    client(`import { inject } from 'ringsim/check';
await inject({ crash: { zone: 'b' } });`),
  ];
  const { plan } = runAsWritten(
    cluster({ nodes: 4, preset: 'production', zones: 2, apps, duration: '5s' }),
  );
  expect(plan.faults).toMatchObject([{ crash: { nodes: [3, 4] } }]);
});
