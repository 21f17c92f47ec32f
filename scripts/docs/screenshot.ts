/**
 * `make screenshot`: retakes `docs/viewer.png`, which shows the failure of the first guide's election,
 * and `docs/ring.png`, which shows the lesson on stabilization.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startBrowser } from '../../tests/support/browser';

const CLI = resolve('dist/ringsim.js');
const LESSON = resolve('testcases/lessons/3-stabilization.yaml');
const SEARCH = 'search election.js --fail-fast --seeds 200 --jobs 1'.split(' ');

async function takeScreenshots(cwd: string): Promise<void> {
  const guide = readFileSync('docs/guides/write-a-protocol.md', 'utf8');
  for (const [text, name] of guide.matchAll(/^(?:\/\/|#) (election\.\w+)\n.*?(?=^```)/gms))
    writeFileSync(join(cwd, name!), text);
  spawnSync(process.execPath, [CLI, ...SEARCH], { cwd });
  const shrunk = join('shrunk', readdirSync(join(cwd, 'shrunk'))[0]!);
  execFileSync(process.execPath, [CLI, 'view', shrunk, '--no-open', '--out', 'page.html'], { cwd });
  execFileSync(process.execPath, [CLI, 'view', LESSON, '--no-open', '--out', 'ring.html'], { cwd });
  const browser = await startBrowser();
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 720 } });
    await page.goto(pathToFileURL(join(cwd, 'page.html')).href);
    await page.locator('.debugger').waitFor();
    await page.screenshot({ path: 'docs/viewer.png' });
    await page.setViewportSize({ width: 1000, height: 760 });
    await page.goto(pathToFileURL(join(cwd, 'ring.html')).href);
    await page.getByLabel('Next copy').click();
    await page.locator('.why', { hasText: 'the key moves' }).waitFor();
    await page.locator('.token-walk', { hasText: /tertiary"/ }).waitFor();
    await page.screenshot({ path: 'docs/ring.png' });
  } finally {
    await browser.close();
  }
}

const directory = mkdtempSync(join(tmpdir(), 'ringsim-'));
void takeScreenshots(directory).finally(() => {
  rmSync(directory, { recursive: true });
});
