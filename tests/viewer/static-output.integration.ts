import { pathToFileURL } from 'node:url';
import { runCli } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { describeInBrowser, tabPerTest } from '../support/tab';

const a = tempDirectoryPerTest();
/** Closes the enclosing element unless escaped, and has characters that XML forbids. */
const HOSTILE = `]]></text></svg><script>document.title=1</script>&amp;"'\u0001\uffff${'漢字'.repeat(40)}`;

describeInBrowser('in a browser', () => {
  const tab = tabPerTest();

  async function open(file: string, ...args: string[]): Promise<void> {
    const { code, stderr } = await runCli(a.here, ...args, file);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const url = pathToFileURL(a.here.at(file)).href;
    await tab.page.goto(url);
    expect(tab.requests).toEqual([url]);
  }

  test('explain --svg escapes special characters and keeps all text inside the image', async () => {
    const { here } = a;
    const name = JSON.stringify(HOSTILE);
    const create = `{ at: 2s, operation: create, key: ${name}, value: ${name}, coordinator: n1 }`;
    here.write(
      'x.yaml',
      `name: ${name}\nduration: 3s\ncluster: { nodes: 3, replication: {} }\nworkload:\n  operations: [${create}]\n`,
    );
    await runCli(here, 'run', 'x.yaml', '--save', 'kept');
    const ended = here
      .read('kept/events.ndjson')
      .split('\n')
      .find((line) => line.includes('"completed"'))!;
    const { id } = JSON.parse(ended) as { id: number };
    await open('why.svg', 'explain', 'kept', '--event', String(id), '--svg');
    const texts = tab.page.locator('text');
    expect((await texts.allTextContents()).join('')).toContain('</svg><script>document.title=1');
    expect(await tab.page.locator('script, parsererror').count()).toBe(0);
    const boxes = await Promise.all((await texts.all()).map((text) => text.boundingBox()));
    const widest = Math.max(...boxes.map((box) => box!.x + box!.width));
    expect(widest).toBeGreaterThan(400);
    expect(widest).toBeLessThan(800);
  });

  test('explain --svg shows the times of a YAML scenario in seconds', async () => {
    const scenario = 'testcases/anomalies/S01-stale-read.fault.yaml';
    await open('why.svg', 'explain', scenario, '--check', 'acknowledgedWritesSurvive', '--svg');
    const texts = await tab.page.locator('text').allTextContents();
    expect(texts).toEqual(expect.arrayContaining(['10 s', '10.065 s, event 230']));
    expect(texts.join()).not.toContain('tick');
  });

  test.each([
    ['compare', ['--vary', 'duration=3s,4s', '--seeds', '6']],
    ['ring', ['--leave', 'n2']],
  ])(
    '%s --page makes no requests, escapes names and fits a phone screen',
    async (command, flags) => {
      const cluster = 'cluster: { nodes: 4, replication: {} }';
      a.here.write('x.yaml', `name: ${JSON.stringify(HOSTILE)}\nduration: 3s\n${cluster}\n`);
      await tab.page.setViewportSize({ width: 390, height: 800 });
      await open('x.html', command, 'x.yaml', ...flags, '--page');
      expect(await tab.page.locator('h1').textContent()).toContain(
        '</svg><script>document.title=1',
      );
      expect(await tab.page.locator('script').count()).toBe(0);
      const charts = await tab.page.locator('tr, section').getByRole('img').all();
      expect(charts.length).toBeGreaterThan(4);
      for (const part of [...charts, tab.page.locator('h1')]) {
        const { x, width } = (await part.boundingBox())!;
        expect(width).toBeGreaterThan(300);
        expect(x + width).toBeLessThanOrEqual(390);
      }
      expect(await tab.page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    },
  );
});
