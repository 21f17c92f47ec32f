import { History } from '../../src/history/history';
import type { EventView } from '../../src/host/base/events';
import { drive } from '../../src/run/drive';
import { simulated } from '../../src/run/sources/simulated';
import { wholeRun } from '../../src/run/sources/source';
import { stored } from '../../src/run/sources/stored';
import { runWith } from '../support/random-plans';
import { scenarioOf } from '../support/yaml-files';

test.each([true, false])(
  'a pass that needs transits sees the stored events; live: %s',
  (isLive) => {
    const scenarioFor = (duration: string) =>
      scenarioOf(`duration: ${duration}\ncluster: { nodes: 3 }`);
    const history = new History('messages');
    const run = runWith(scenarioFor('2s'), '1', [history]);
    const live = isLive ? simulated({ scenario: scenarioFor('4s'), seed: '1' }) : undefined;
    const seen: [number, boolean][] = [];
    const on = ({ id, transit }: EventView<'sent'>) => void seen.push([id, transit !== undefined]);
    drive(stored(history, run, live)(wholeRun([{ kinds: ['sent'], needsTransits: true, on }])));
    expect(seen.length).toBeGreaterThan(0);
    expect(seen).toEqual(history.where({ kind: 'sent' }).map(({ id }) => [id, isLive]));
  },
);
