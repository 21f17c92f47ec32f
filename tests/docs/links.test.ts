import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { ROOT } from '../support/cli-program';
import { DOCUMENTS, readDocument } from '../support/documents';

function withoutCodeBlocks(document: string): string {
  return readDocument(document).replace(/^ *```.*?^ *```$/gms, '');
}

/** Returns the anchors that GitHub generates for a page's headings. */
function anchorsOf(document: string): string[] {
  const slugs = [...withoutCodeBlocks(document).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return slugs.map((slug, i) => {
    const repeats = slugs.slice(0, i).filter((earlier) => earlier === slug).length;
    return repeats === 0 ? slug : `${slug}-${repeats}`;
  });
}

function resolves(document: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? document : posix.join(posix.dirname(document), path);
  if (!existsSync(join(ROOT, target))) return false;
  return anchor === undefined || anchorsOf(target).includes(anchor);
}

test.each([...DOCUMENTS, 'CHANGELOG.md', 'CONTRIBUTING.md'])(
  'all relative links and anchors in %s resolve',
  (document) => {
    const links = [...withoutCodeBlocks(document).matchAll(/\]\((?!\w+:)([^)\s]+)\)/g)];
    const broken = links.map(([, link = '']) => link).filter((link) => !resolves(document, link));
    expect(broken).toEqual([]);
  },
);
