/** Opens a file in the user's default browser. */

import { spawn } from 'node:child_process';
import { resolve } from 'node:path';

const OPENERS: Readonly<Partial<Record<NodeJS.Platform, string>>> = {
  darwin: 'open',
  win32: 'explorer.exe',
  linux: 'xdg-open',
};

/**
 * Opens a file in the browser. Returns false if there is no terminal, no display, or no program to
 * open it with.
 */
export function openInBrowser(path: string): boolean {
  const { DISPLAY, WAYLAND_DISPLAY } = process.env;
  const opener = OPENERS[process.platform];
  const hasScreen = process.platform !== 'linux' || Boolean(DISPLAY ?? WAYLAND_DISPLAY);
  if (!process.stdout.isTTY || !hasScreen || opener === undefined) return false;
  const browser = spawn(opener, [resolve(path)], { detached: true, stdio: 'ignore' });
  // Ignore a failure to launch the browser, because the user can still open the file manually.
  browser.on('error', () => undefined);
  browser.unref();
  return browser.pid !== undefined;
}
