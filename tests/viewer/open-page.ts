import { pathToFileURL } from 'node:url';
import type { TempDirectory } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import type { Tab } from '../support/tab';

export const STALE = 'testcases/anomalies/S01-stale-read.fault.yaml';

/** Writes a page with `view`, and waits until the tab shows its run. Returns the page's URL. */
export async function openView(here: TempDirectory, tab: Tab, args: string[]): Promise<string> {
  const { code, stderr } = await runCli(here, 'view', ...args, '--out', 'page.html');
  const warnings = stderr.replace(/^The fault generator .*\n( .*\n)*/gm, '');
  expect({ code, warnings }).toEqual({ code: 0, warnings: '' });
  const url = pathToFileURL(here.at('page.html')).href;
  await tab.page.goto(url);
  await tab.page.locator('.shown').last().waitFor();
  return url;
}
