/**
 * `make bench-page`: measures the viewer's load time and responsiveness in a real browser. It
 * asserts nothing.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { loadScenario } from '../../src/inputs/load-scenario';
import { renderViewer } from '../../src/outputs/viewer-html';
import { BROWSER, startBrowser } from '../../tests/support/browser';
import { formatNumber, printHeader, printRow, ROUNDS, withRanges } from '../report';

const FILES = process.env['SCENARIO']?.split(' ') ?? [
  'bench/page/thirty-nodes.yaml',
  'testcases/minority.yaml',
  'bench/page/thousand-nodes.yaml',
];
const SEED = '1';
const WINDOW = { width: 1280, height: 900 };
/** How long to wait after loading, so that the page's background work finishes. */
const REST_MS = 1500;
const FRAMES = 300;

interface Measured {
  readonly opening: number;
  readonly moment: number;
  readonly standstill: number;
  readonly pictures: number;
  /** CPU time of the page's main thread in milliseconds, which other processes do not inflate. */
  readonly frameCost: number;
}

async function measure(browser: Browser, path: string): Promise<Measured> {
  const page = await browser.newPage({ viewport: WINDOW });
  const begun = performance.now();
  await page.goto(pathToFileURL(path).href);
  const tasks = page.evaluate(longTasks);
  await page.locator('.shown:not([hidden])').waitFor();
  const opening = performance.now() - begun;
  await page.waitForTimeout(REST_MS);
  const moment = await page.evaluate(slowestSeek);
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const cpuSeconds = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return metrics.find(({ name }) => name === 'ThreadTime')!.value;
  };
  const before = await cpuSeconds();
  const pictures = await page.evaluate(framesPerSecond, FRAMES);
  const frameCost = (1000 * ((await cpuSeconds()) - before)) / FRAMES;
  await page.evaluate(() => {
    dispatchEvent(new Event('measured'));
  });
  const standstill = await tasks;
  await page.close();
  return { opening, moment, standstill, pictures, frameCost };
}

// The next three functions run inside the page.

/** Returns the longest main-thread task before the `measured` event, or 0 if none reached 50 ms. */
function longTasks(): Promise<number> {
  return new Promise((resolve) => {
    let longest = 0;
    const observer = new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) longest = Math.max(longest, duration);
    });
    observer.observe({ entryTypes: ['longtask'] });
    addEventListener('measured', () => {
      resolve(longest);
    });
  });
}

/** Seeks back and forth with the slider and returns the longest time to the next frame. */
async function slowestSeek(): Promise<number> {
  const slider = document.querySelector<HTMLInputElement>('input[type=range]')!;
  let slowest = 0;
  for (const share of [0.1, 0.9, 0.3, 0.7, 0.5, 0.2]) {
    const begun = performance.now();
    slider.value = String(share * Number(slider.max));
    slider.dispatchEvent(new Event('input'));
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    slowest = Math.max(slowest, performance.now() - begun);
  }
  return slowest;
}

/** Each frame plays a sixtieth of a second, so that it does the same work however busy the machine is. */
async function framesPerSecond(frames: number): Promise<number> {
  const begun = Date.now();
  let frame = 0;
  performance.now = () => (1000 * frame) / 60;
  document.querySelector<HTMLElement>('.play')!.click();
  for (; frame < frames; frame++) await new Promise(requestAnimationFrame);
  return (1000 * frames) / (Date.now() - begun);
}

async function main(): Promise<void> {
  if (BROWSER === undefined) {
    console.log('Skipped: no Chromium or Chrome was found on PATH.');
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), 'ringsim-page-'));
  const browser = await startBrowser();
  try {
    printHeader([
      'Scenario',
      'Load time',
      'Slowest seek',
      'Longest stall',
      'Frames/s',
      'CPU/frame',
    ]);
    for (const file of FILES) {
      const path = join(folder, 'page.html');
      writeFileSync(
        path,
        renderViewer([{ scenario: loadScenario(file, { seed: SEED }), seed: SEED }]).html,
      );
      const measured: Measured[] = [];
      for (let round = 0; round < ROUNDS; round++) measured.push(await measure(browser, path));
      const of = (figure: (one: Measured) => number, digits = 0) =>
        withRanges(measured.map((one) => formatNumber(figure(one), digits)));
      printRow([
        `\`${file}\``,
        `${of(({ opening }) => opening / 1000, 1)} s`,
        `${of(({ moment }) => moment)} ms`,
        `${of(({ standstill }) => standstill)} ms`,
        of(({ pictures }) => pictures),
        `${of(({ frameCost }) => frameCost, 1)} ms`,
      ]);
    }
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}

void main();
