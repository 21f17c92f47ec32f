/** Renders a report as one self-contained HTML file, with no scripts or network requests. */

import { escapeControlCharacters } from '../../common/input-error';
import { type Content, element, Markup } from '../../charts/markup';

export interface PageContent {
  readonly title: string;
  /** A one-line subtitle. */
  readonly facts: string;
  readonly body: Content;
  /** The base CSS plus the CSS of this report. */
  readonly style: string;
}

const HEAD = new Markup(`<meta charset="utf-8" />
<meta name="viewport" content="width=device-width, initial-scale=1" />
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'" />
`);

export function renderHtmlPage({ title, facts, body, style }: PageContent): string {
  const name = escapeControlCharacters(title);
  const head = element(
    'head',
    {},
    HEAD,
    element('title', {}, name),
    new Markup(`<style>${style}</style>`),
  );
  const header = element(
    'header',
    {},
    element('h1', {}, name),
    element('p', { class: 'facts' }, escapeControlCharacters(facts)),
  );
  const page = element('html', { lang: 'en' }, head, element('body', {}, header, body));
  return `<!doctype html>\n${page.source}\n`;
}
