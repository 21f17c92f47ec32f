/** The headline of a membership failure gives the mechanism, and leaves out a decoy on the same nodes. */

import { sectionOf } from '../../../src/explain/model/types';
import { explainedCheck } from '../../support/explained-runs';
import { scenarioOf } from '../../support/yaml-files';

function headlineOf(protocol: string, check: string, options: string, faults: string): string {
  const scenario = scenarioOf(`duration: 60s
cluster: { nodes: 4, membership: ${protocol} }
faults: [${faults}]
expect: [{ ${check}: { ${options} } }]`);
  const [found] = explainedCheck(scenario, '1', check);
  expect(found!.cause!.notNeeded).toEqual(faults.includes('decoy') ? ['decoy'] : []);
  return sectionOf(found!.explanation, 'headline')!.text;
}

const DECOY = '{ id: decoy, at: 9s, link: { from: n4, latency: 30ms } }';
const MUTE = '{ id: real, at: 10s, link: { from: n4, cut: true } }';
const CRASH = '{ id: crash, at: 10s, crash: n4 }';
const BLOCKED = /from n4 to [n\d, and]+ were blocked \(link cut by step "real"\)/;

describe.each(['heartbeat', 'phi', 'swim', 'lifeguard'])('%s', (protocol) => {
  test.each([
    ['noFalseRemovals', '', MUTE, BLOCKED],
    ['noFalseRemovals', '', '{ id: real, at: 10s, pause: n4 }', /n4 was paused .*step "real"/],
    ['viewsAgree', 'within: 5s', MUTE, BLOCKED],
    [
      'detectionTime',
      'all: 32s',
      `${CRASH}, { id: real, at: 10s, pause: { nodes: n2, for: 35s } }`,
      /\(n2 was paused by step "real"\)\.$/,
    ],
    ['detectionTime', 'all: 2s', CRASH, /`remove`|`probeInterval`/],
  ])('%s (%s) after %s', (check, options, faults, expected) => {
    const text = headlineOf(protocol, check, options, `${DECOY}, ${faults}`);
    expect(text).toMatch(expected);
    expect(text).not.toContain('decoy');
  });
});

test.each([
  ['falseSuspicions', 'atMost: 3', '8s'],
  ['noFalseRemovals', 'atMost: 3', '21s'],
])('%s is not explained by an earlier alarm that an innocent step caused', (check, limit, time) => {
  const decoy = `{ id: decoy, at: 3s, link: { from: [n2, n3, n4], to: n1, cut: true, for: ${time} } }`;
  const real = '{ id: real, at: 32s, partition: { groups: [[n1, n2], [n3, n4]] } }';
  const text = headlineOf('heartbeat', check, limit, `${decoy}, ${real}`);
  expect(text).toContain('were blocked (link cut by step "real")');
});

test('a slow clock, which no message shows, is named once reruns have confirmed it', () => {
  const slow = '{ id: real, at: 10s, clock: { nodes: n4, drift: -900000ppm } }';
  expect(headlineOf('heartbeat', 'falseSuspicions', 'atMost: 0', `${DECOY}, ${slow}`)).toMatch(
    /Timers ran at the wrong speed: .*n4.* \(step "real"\)\. A member is suspected after/,
  );
});

test('a removal spreads late because the messages with it were delayed', () => {
  const late = '{ id: real, at: 10s, link: { to: n2, latency: 4s } }';
  expect(headlineOf('swim', 'disseminationTime', 'atMost: 2s', `${CRASH}, ${late}`)).toMatch(
    /News of the failure was held up: .* to n2 were late \(delayed by step "real"\)\./,
  );
});

test('messageLoad names the messages that the needed step adds, or else the setting', () => {
  const cut = '{ id: real, at: 5s, link: { from: n1, to: n2, cut: true } }';
  expect(headlineOf('swim', 'messageLoad', 'atMost: 2.3/s', `${DECOY}, ${cut}`)).toMatch(
    /They sent \d+ more \w+ messages than without step "real"\.$/,
  );
  expect(headlineOf('phi', 'messageLoad', 'atMost: 1/s', DECOY)).toMatch(/beat, .*`period`/);
});
