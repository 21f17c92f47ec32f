import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { codeBlocksOf, DOCUMENTS } from '../support/documents';
import { ROOT } from '../support/cli-program';

const SITE = join(ROOT, 'dist', 'site');

beforeAll(() => {
  // Skip the build, because other suites are using the bundles.
  execFileSync('make', ['-o', 'bundles', 'site'], { cwd: ROOT });
});

test('the site contains every page, and all of its links resolve', () => {
  const pages = readdirSync(SITE, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.html') && name !== 'playground.html',
  );
  expect(pages.length).toBeGreaterThan(DOCUMENTS.length);
  const read = (name: string) => readFileSync(join(SITE, name), 'utf8');
  const links = pages.flatMap((page) => {
    return [...read(page).matchAll(/ (?:href|src)="(?!https:)([^"#]*)(?:#([^"]*))?"/g)].map(
      ([, path, anchor]) => ({ file: path === '' ? page : join(dirname(page), path!), anchor }),
    );
  });
  const broken = links.filter(({ file, anchor }) => {
    if (!existsSync(join(SITE, file))) return true;
    const [, scenario] = /^file=(.*)$/.exec(anchor ?? '') ?? [];
    if (scenario !== undefined) return !existsSync(join(ROOT, 'testcases', scenario));
    return anchor !== undefined && !read(file).includes(` id="${anchor}"`);
  });
  expect(links.length).toBeGreaterThan(100);
  expect(broken).toEqual([]);
});

describeInBrowser('in a browser', () => {
  const tab = tabPerTest();
  const diagramsIn = (page: string) => codeBlocksOf(page).filter(({ info }) => info === 'mermaid');

  test.each(DOCUMENTS.filter((page) => diagramsIn(page).length > 0))(
    'the diagrams of %s are drawn',
    async (page) => {
      await tab.page.goto(pathToFileURL(join(SITE, page.replace(/md$/, 'html'))).href);
      const drawn = tab.page.locator('.language-mermaid svg[aria-roledescription]');
      await drawn.nth(diagramsIn(page).length - 1).waitFor();
      expect(await tab.page.locator('svg[aria-roledescription=error]').count()).toBe(0);
    },
  );
});
