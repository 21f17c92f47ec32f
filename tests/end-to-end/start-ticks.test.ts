import { readConf } from '../../src/scenario/formats/conf/read';
import { startTick } from '../../src/scenario/model/scenario';

test('all nodes start by tick 40 at any size, four per tick if that is fast enough', () => {
  for (const nodes of [1, 10, 160, 161, 164, 165, 200, 500, 999, 1000]) {
    const text = `MAX_NNB: ${nodes}\nSINGLE_FAILURE: 1\n`;
    const { scenario } = readConf('x.conf', Buffer.from(text));
    const ticks = Array.from({ length: nodes }, (_, index) => startTick(scenario, index + 1));
    expect(Math.max(...ticks)).toBeLessThanOrEqual(40);
    if (nodes <= 164) expect(ticks).toEqual(ticks.map((_, index) => Math.floor(index / 4)));
  }
});
