/** The site: the documents as pages, and the playground. Whatever they link to is in its folder, too. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { Marked, type Token, type Tokens } from 'marked';
import { gfmHeadingId } from 'marked-gfm-heading-id';
import { renderPlaygroundHtml } from '../src/io/viewer-html.js';

const SITE = 'dist/site';
const PLAYGROUND = 'playground.html';
const STYLE = 'site.css';
const SCENARIO = /testcases\/([\w./-]+\.(?:yaml|conf))/g;

/** @param file a document from the top of the repository, whose text becomes a page */
function pageOf(file: string, text: string): string {
  const folder = posix.dirname(file);
  const top = folder === '.' ? '' : `${posix.relative(folder, '.')}/`;
  const walkTokens = (token: Token) => {
    if (token.type === 'link' || token.type === 'image') lead(token as Tokens.Link, folder);
  };
  const marked = new Marked(gfmHeadingId(), { walkTokens });
  const content = marked.parse(text, { async: false }).replace(SCENARIO, (file, name) => {
    // A shipped scenario is a click away from its run.
    return existsSync(file) ? `<a href="${top}${PLAYGROUND}#file=${name}">${file}</a>` : file;
  });
  const [, title = file] = /^# (.*)$/m.exec(text) ?? [];
  return `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <title>${title}</title>
    <link rel="stylesheet" href="${top}${STYLE}" />
  </head>
  <body>
    <nav>
      <a href="${top}index.html">ringsim</a>
      <a href="${top}index.html#documents">Documents</a>
      <a href="${top}${PLAYGROUND}">Playground</a>
    </nav>
    <main>
${content}
    </main>
  </body>
</html>
`;
}

/** Has a link to another document lead to its page, and takes other files that it leads to along. */
function lead(link: Tokens.Link, folder: string): void {
  if (/^(\w+:|#)/.test(link.href)) return;
  const [, path, anchor] = /^([^#]*)(.*)$/.exec(link.href)!;
  const file = posix.join(folder, path!);
  if (!file.endsWith('.md')) {
    cpSync(file, join(SITE, file), { recursive: true });
    return;
  }
  link.href = `${posix.relative(folder, nameOf(file))}${anchor}`;
  // Where it is called by its file it is called by its name.
  const text = posix.basename(file, '.md');
  if (link.text === path) link.tokens = [{ type: 'text', raw: text, text }];
}

function nameOf(file: string): string {
  return file === 'README.md' ? 'index.html' : file.replace(/\.md$/, '.html');
}

function write(name: string, text: string): void {
  mkdirSync(dirname(join(SITE, name)), { recursive: true });
  writeFileSync(join(SITE, name), text);
}

rmSync(SITE, { recursive: true, force: true });
const pages = ['docs', 'docs/operations'].flatMap((folder) =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name}`),
);
for (const file of ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', ...pages]) {
  write(nameOf(file), pageOf(file, readFileSync(file, 'utf8')));
}
const styles = [join('src', 'page', 'colours.css'), join('scripts', STYLE)];
write(STYLE, styles.map((file) => readFileSync(file, 'utf8')).join('\n'));
write(PLAYGROUND, renderPlaygroundHtml('index.html'));
