/** Assembles a self-contained HTML file from the built viewer, a scenario and a seed. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ShownRun } from '../page/shown-run';
import { InputError } from '../scenario/input-error';
import { PACKAGE, shippedScenarios } from './shipped';

export { whyNotShown } from '../page/why-not-shown';

/**
 * Reads a file that `make` built from `src/page`.
 * @throws InputError if the viewer has not been built
 */
export function builtPart(name: string): string {
  const folder = join(PACKAGE, 'dist', 'page');
  if (!existsSync(folder)) throw new InputError(folder, 'not built yet: run make');
  return readFileSync(join(folder, name), 'utf8');
}

/**
 * Returns the viewer's HTML for one run, or for two runs side by side.
 * @throws InputError if the viewer has not been built
 */
export function pageText(...runs: readonly ShownRun[]): string {
  return pageWith('page', { run: runs }, '');
}

/**
 * Returns the HTML of the playground, a scenario editor next to the viewer.
 * @param home URL of the "About ringsim" link, for a playground that is part of a website
 * @throws InputError if the viewer has not been built
 */
export function playgroundText(home?: string): string {
  const way = home === undefined ? '' : `<a class="home" href="${home}">About ringsim</a>`;
  const reader = scriptFor('reader', builtPart('reader.js'));
  const editor = [way, builtPart('playground.html'), reader].join('\n');
  return pageWith('playground', { scenarios: shippedScenarios() }, editor);
}

/** @param data values to embed as JSON, keyed by element ID */
function pageWith(name: string, data: Readonly<Record<string, unknown>>, editor: string): string {
  const [style, script] = [builtPart(`${name}.css`), builtPart(`${name}.js`)];
  const parts: Readonly<Record<string, string>> = {
    policy: `<meta http-equiv="Content-Security-Policy" content="${policyFor(style, script)}" />`,
    style: `<style>${style}</style>`,
    editor,
    simulator: scriptFor('simulator', builtPart('simulator.js')),
    data: Object.entries(data)
      .map(([id, value]) => scriptFor(id, harmlessJson(value)))
      .join('\n'),
    page: `<script>${script}</script>`,
    licences: scriptFor('licences', readFileSync(join(PACKAGE, 'dist', 'licences.txt'), 'utf8')),
  };
  return builtPart('page.html').replace(/<!-- (\w+) -->/g, (_, part: string) => parts[part]!);
}

/** Embeds text in an inert script element, for the page's script to read. */
function scriptFor(id: string, text: string): string {
  return `<script id="${id}" type="text/plain">${text}</script>`;
}

/** A Content Security Policy that blocks injected scripts and all network requests. */
function policyFor(style: string, page: string): string {
  const hashOf = (text: string) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
  return [
    `default-src 'none'`,
    // The playground's editor injects style elements with this nonce.
    `style-src ${hashOf(style)} 'nonce-editor'`,
    // The simulator generates code for message fields at run time, which needs 'unsafe-eval'.
    `script-src ${hashOf(page)} blob: 'unsafe-eval'`,
    `worker-src blob:`,
  ].join('; ');
}

/** Escapes `<` so that the JSON cannot close its script element or open an HTML comment. */
function harmlessJson(value: unknown): string {
  return JSON.stringify(value).replaceAll('<', '\\u003c');
}
