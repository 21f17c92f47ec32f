import { pathToFileURL } from 'node:url';
import { IOREDIS, linkPackages } from '../../support/app-runs';
import { openPage, startBrowser } from '../../support/browser';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { describeInBrowser } from '../../support/tab';

const temp = tempDirectoryPerTest();

/** Stores everything that could depend on the machine, so that it enters the fingerprint. */
const PROGRAM = `${IOREDIS}import assert from 'node:assert';
  import { createHash } from 'node:crypto';
  import { hostname } from 'node:os';
  import { format } from 'node:util';
  import { AsyncLocalStorage } from 'node:async_hooks';
  import { text as textOf } from 'node:stream/consumers';
  const wasm = await WebAssembly.instantiate(Buffer.from('0061736d010000000105016000017f03020100070501016600000a0601040041070b', 'hex'));
  const storage = new AsyncLocalStorage();
  const streamed = await storage.run('store', () => textOf(new ReadableStream({ type: 'bytes', pull(controller) {
    controller.enqueue(new TextEncoder().encode(storage.getStore()));
    controller.close();
  } }).pipeThrough(new TextDecoderStream())));
  const coin = () => Math.random() - 0.5;
  for (let round = 0; ; round++) {
    const date = structuredClone(new Date());
    assert.deepStrictEqual({ date }, { date: new Date() });
    const text = format(
      String(date), date.toLocaleString(), date.getHours(), +new Date(2024, 5), Date.parse('2024-06-01 12:00'),
      [4, 6, 9, 100].flatMap((n) => [Array, Uint8Array].map((type) => type.from(Array(n).keys()))).map((items) =>
        [items.toSorted(coin), items.sort(coin)].join()).join(),
      Array.from({ length: 20 }, Math.random).flatMap((x) => [Math.log(x), Math.log2(x), Math.log10(x), Math.exp(x), 3 ** x]).join(),
      String(coin), 1.1 ** round, Math.random(), crypto.randomUUID(), performance.now(), process.hrtime(),
      new Error('message').stack, new URL(process.env.REDIS_URL).port, import.meta.url,
      wasm.instance.exports.f(), streamed, Buffer.of(0xe2, 0x82, 0x41).toString(), process.memoryUsage(),
      process.version, hostname(), typeof self, typeof window, Object.keys(globalThis),
    );
    await redis.set(createHash('sha1').update(text).digest('hex'), text);
    await sleep(300);
  }`;

describeInBrowser('an application', () => {
  test('has one fingerprint in any time zone and locale, and in the viewer', async () => {
    const { here } = temp;
    linkPackages(here.path);
    here.write('app.mjs', PROGRAM);
    here.write(
      's.yaml',
      `duration: 3s
cluster: { nodes: 3, preset: production }
apps: [{ run: app.mjs, env: { REDIS_URL: $REDIS_URL } }]`,
    );
    const args = ['s.yaml', '--seed', '1'];
    const run = (env: Record<string, string>) => here.runWith(env, 'run', ...args, '--no-logs');
    const { code, fingerprint } = run({ TZ: 'UTC' });
    expect(code).toBe(0);
    expect(run({ TZ: 'Asia/Kolkata', LC_ALL: 'de_DE.UTF-8' }).fingerprint).toBe(fingerprint);

    expect(here.run('view', ...args, '--out', 'page.html').code).toBe(0);
    const browser = await startBrowser();
    try {
      const page = await openPage(browser, { timezoneId: 'America/St_Johns', locale: 'tr-TR' });
      await page.goto(pathToFileURL(here.at('page.html')).href);
      await page.locator('.shown').last().waitFor();
      expect(await page.locator('.facts').textContent()).toContain(`fingerprint ${fingerprint}`);
    } finally {
      await browser.close();
    }
  });
});
