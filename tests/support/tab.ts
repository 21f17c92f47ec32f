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

/** Opens a new page for each test of a suite, in one shared browser. */
export function tabPerTest(): Tab {
  let browser: Browser;
  let page: Page;
  let requests: string[];
  beforeAll(async () => {
    browser = await startBrowser();
  });
  beforeEach(async () => {
    page = await openPage(browser);
    requests = [];
    page.on('request', (request) => requests.push(request.url()));
  });
  afterEach(async () => {
    await page.close();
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
