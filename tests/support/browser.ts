/** Launches an installed browser for the viewer tests. Never downloads one. */

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';

/** The headless shell comes first, because a full browser spends CPU time on its own windows. */
const NAMES = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];
const FOLDERS = (process.env['PATH'] ?? '').split(delimiter);
/** Flags that disable the browser's background network traffic. */
const QUIET = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
  '--disable-quic',
];

/** The browser's path, from `RINGSIM_BROWSER` or `PATH`. Undefined if none is installed. */
export const BROWSER = process.env['RINGSIM_BROWSER'] ?? findOnPath(NAMES);

export function findOnPath(names: readonly string[]): string | undefined {
  const paths = names.flatMap((name) => FOLDERS.map((folder) => join(folder, name)));
  return paths.find((path) => existsSync(path));
}

/** Launches the browser with a temporary profile. */
export function startBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: BROWSER!, args: QUIET });
}

/** Playwright's own timeout of 30 s is too short for a simulation on a busy machine. */
export async function openPage(browser: Browser, options?: BrowserContextOptions): Promise<Page> {
  const page = await browser.newPage(options);
  page.setDefaultTimeout(240_000);
  return page;
}
