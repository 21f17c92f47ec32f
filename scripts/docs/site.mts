/** Builds a self-contained static site with the documentation and the playground. */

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
import { renderPlaygroundHtml } from '../../src/outputs/viewer-html.js';

const SITE = 'dist/site';
const PLAYGROUND = 'playground.html';
const STYLE = 'site.css';
const MERMAID = 'node_modules/@mermaid-js/tiny';
const SCENARIO = /testcases\/([\w./-]+\.(?:yaml|conf))/g;

/** Renders a Markdown document as an HTML page. `file` is relative to the repository root. */
function pageOf(file: string, text: string): string {
  const folder = posix.dirname(file);
  const top = folder === '.' ? '' : `${posix.relative(folder, '.')}/`;
  const walkTokens = (token: Token) => {
    if (token.type === 'link' || token.type === 'image') rewriteLink(token as Tokens.Link, folder);
  };
  const marked = new Marked(gfmHeadingId(), { walkTokens });
  const content = marked.parse(text, { async: false }).replace(SCENARIO, (file, name) => {
    // Link each shipped scenario to its run in the playground.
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
      <a href="${top}docs/README.html">Documentation</a>
      <a href="${top}${PLAYGROUND}">Playground</a>
    </nav>
    <main>
${content}
    </main>
${text.includes('```mermaid') ? diagramScripts(top) : ''}
  </body>
</html>
`;
}

/** The scripts that replace the page's Mermaid blocks with diagrams. */
function diagramScripts(top: string): string {
  return `    <script src="${top}mermaid/dist/mermaid.tiny.js"></script>
    <script>
      const theme = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'neutral';
      mermaid.initialize({ theme, startOnLoad: false, sequence: { mirrorActors: false } });
      mermaid.run({ querySelector: '.language-mermaid' });
    </script>`;
}

/**
 * Points a link to a Markdown document at its HTML page, and copies any other linked file into the
 * site.
 */
function rewriteLink(link: Tokens.Link, folder: string): void {
  if (/^(\w+:|#)/.test(link.href)) return;
  const [, path, anchor] = /^([^#]*)(.*)$/.exec(link.href)!;
  const file = posix.join(folder, path!);
  if (!file.endsWith('.md')) {
    cpSync(file, join(SITE, file), { recursive: true });
    return;
  }
  link.href = `${posix.relative(folder, nameOf(file))}${anchor}`;
  // If the link text is the file path, show only the page name.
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
const pages = [
  'docs',
  'docs/guides',
  'docs/operations',
  'docs/reference',
  'docs/internals',
].flatMap((folder) =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name}`),
);
for (const file of ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', ...pages]) {
  write(nameOf(file), pageOf(file, readFileSync(file, 'utf8')));
}
const styles = [join('src', 'viewer', 'colours.css'), join('scripts', 'docs', STYLE)];
write(STYLE, styles.map((file) => readFileSync(file, 'utf8')).join('\n'));
cpSync(MERMAID, join(SITE, 'mermaid'), { recursive: true });
write(PLAYGROUND, renderPlaygroundHtml('index.html'));
