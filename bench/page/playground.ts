/**
 * `make bench-playground`: measures how long each lesson takes to open in a real browser, and how
 * long its actions take to show their effect. It asserts nothing.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { readBundledScenarios } from '../../src/inputs/bundled-scenarios';
import { renderPlaygroundHtml } from '../../src/outputs/viewer-html';
import { BROWSER, startBrowser } from '../../tests/support/browser';
import { formatNumber, median, printHeader, printRow } from '../report';

const WINDOW = { width: 1280, height: 800 };
const ACTIONS = ['Write', 'Read', 'Cut off', 'Crash', 'Add a node'];
/** The time that a user takes between two clicks. */
const REST_MS = 500;

/** Returns the time to open the lesson in a new tab, and then that of each action. */
async function measure(browser: Browser, url: string): Promise<number[]> {
  const page = await browser.newPage({ viewport: WINDOW });
  await page.goto(url, { waitUntil: 'domcontentloaded' });
  const times = [await page.evaluate(untilDrawn, undefined)];
  await page.locator('.node-choice').selectOption('n2');
  await page.getByLabel('Key to write or read').fill('mango');
  for (const action of ACTIONS) {
    await page.waitForTimeout(REST_MS);
    times.push(await page.evaluate(untilDrawn, action));
  }
  await page.close();
  return times;
}

/**
 * Runs inside the page. Returns the time until the frame that shows a new run has been painted,
 * from a click on an action or else from the start of the navigation.
 */
async function untilDrawn(action: string | undefined): Promise<number> {
  const bar = document.getElementById('action-bar')!;
  const before = bar.closest('.actions');
  const begun = action === undefined ? 0 : performance.now();
  [...bar.querySelectorAll('button')].find(({ textContent }) => textContent === action)?.click();
  const isOld = (actions: Element | null) =>
    actions === null || (action !== undefined && actions === before) || !actions.isConnected;
  while (isOld(bar.closest('.actions'))) await new Promise(requestAnimationFrame);
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now() - begun;
}

async function main(): Promise<void> {
  if (BROWSER === undefined) {
    console.log('Skipped: no Chromium or Chrome was found on PATH.');
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), 'ringsim-playground-'));
  const path = join(folder, 'playground.html');
  writeFileSync(path, renderPlaygroundHtml());
  const lessons = Object.keys(readBundledScenarios()).filter((file) => file.startsWith('lessons/'));
  const browser = await startBrowser();
  try {
    printHeader(['Lesson', 'Time to open', 'Median click', 'Slowest click']);
    for (const file of lessons) {
      const [opening, ...clicks] = await measure(
        browser,
        `${pathToFileURL(path).href}#file=${file}`,
      );
      printRow([
        `\`${file}\``,
        `${formatNumber(opening! / 1000, 2)} s`,
        `${formatNumber(median(clicks))} ms`,
        `${formatNumber(Math.max(...clicks))} ms`,
      ]);
    }
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}

void main();
