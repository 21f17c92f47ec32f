/** `make screenshot`: retakes `docs/viewer.png`, which shows the failure of the first guide's election. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startBrowser } from '../../tests/support/browser';

const CLI = resolve('dist/ringsim.js');
const SEARCH = 'search election.yaml --faults --fail-fast --seeds 20 --jobs 1'.split(' ');

async function takeScreenshot(cwd: string): Promise<void> {
  const guide = readFileSync('docs/guides/write-a-protocol.md', 'utf8');
  for (const [text, name] of guide.matchAll(/^(?:\/\/|#) (election\.\w+)\n.*?(?=^```)/gms))
    writeFileSync(join(cwd, name!), text);
  spawnSync(process.execPath, [CLI, ...SEARCH], { cwd });
  const shrunk = join('shrunk', readdirSync(join(cwd, 'shrunk'))[0]!);
  execFileSync(process.execPath, [CLI, 'view', shrunk, '--no-open', '--out', 'page.html'], { cwd });
  const browser = await startBrowser();
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 720 } });
    await page.goto(pathToFileURL(join(cwd, 'page.html')).href);
    await page.locator('.debugger').waitFor();
    await page.screenshot({ path: 'docs/viewer.png' });
  } finally {
    await browser.close();
  }
}

const directory = mkdtempSync(join(tmpdir(), 'ringsim-'));
void takeScreenshot(directory).finally(() => {
  rmSync(directory, { recursive: true });
});
