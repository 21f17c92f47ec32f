/** Builds SVG and HTML source. Plain strings are always escaped. */

export class Markup {
  constructor(readonly source: string) {}
}

export type Content = string | Markup | readonly Content[];

type Attributes = Readonly<Record<string, string | number>>;

/** Creates an element. Numeric attributes are pixel lengths and are rounded to one decimal. */
export function element(name: string, attributes: Attributes, ...content: Content[]): Markup {
  const given = Object.entries(attributes).map(([key, value]) => {
    const shown = typeof value === 'number' ? String(Math.round(value * 10) / 10) : value;
    return ` ${key}="${escapeXml(shown)}"`;
  });
  return new Markup(`<${name}${given.join('')}>${sourceOf(content)}</${name}>`);
}

function sourceOf(content: Content): string {
  if (typeof content === 'string') return escapeXml(content);
  return content instanceof Markup ? content.source : content.map(sourceOf).join('');
}

/** Characters that XML forbids even when escaped. */
const INVALID_XML = /[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;

const ESCAPES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
};

function escapeXml(text: string): string {
  return text.replace(INVALID_XML, '\ufffd').replace(/[&<>"]/g, (character) => ESCAPES[character]!);
}
