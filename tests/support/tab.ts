/** Fixtures for browser tests. */

import type { Browser, Page } from 'playwright-core';
import { BROWSER, openPage, startBrowser } from './browser';

/** Like `describe`, but skips the suite if no browser is installed. */
export const describeInBrowser = BROWSER === undefined ? describe.skip : describe;

export interface Tab {
  readonly page: Page;
  /** The URLs that the page requested. */
  readonly requests: readonly string[];
}

const VIEWPORT = { width: 1280, height: 720 };

/** Gives each test of a suite a blank page. They share a tab, which is slow to open. */
export function tabPerTest(): Tab {
  let browser: Browser;
  let page: Page;
  let requests: string[] = [];
  beforeAll(async () => {
    browser = await startBrowser();
    page = await openPage(browser);
    page.on('request', (request) => requests.push(request.url()));
  });
  beforeEach(async () => {
    await page.goto('about:blank');
    await page.setViewportSize(VIEWPORT);
    await page.mouse.move(0, 0);
    requests = [];
  });
  afterAll(async () => {
    await browser.close();
  });
  return {
    get page() {
      return page;
    },
    get requests() {
      return requests;
    },
  };
}
