/** Assembles a self-contained HTML file from the built viewer, a scenario and a seed. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { ViewerRun } from '../viewer/worker/protocol';
import { InputError, InputErrors } from '../common/input-error';
import { readBundledScenarios } from '../inputs/bundled-scenarios';
import { PACKAGE_ROOT } from '../common/bundle';
import { hasClient } from '../scenario/model/under-test';
import { workloadClientsOf } from '../scenario/model/machines';
import type { HistoryWindow } from '../run/history-window';
import { readLuaBinary } from '../lua/binary';
import { embedRun } from './embedded-run';
import { describeSecrets } from './secrets/run-secrets';

export { findViewerLimit as whyNotShown } from '../viewer/viewer-limits';

/**
 * Reads a file that `make` built from `src/viewer`.
 * @throws InputError if the viewer has not been built
 */
export function readViewerAsset(name: string): string {
  const directory = join(PACKAGE_ROOT, 'dist', 'page');
  if (!existsSync(directory))
    throw new InputError(directory, 'the viewer has not been built; run make');
  return readFileSync(join(directory, name), 'utf8');
}

/**
 * Returns the viewer's HTML for one run, or for two runs side by side, and its data files.
 * @param permission what the user can add to set `includesSecrets`
 * @throws InputErrors if the page would hold secrets that it may not include
 * @throws InputError if the viewer has not been built, or a plug-in cannot be compiled for it
 */
export function renderViewer(
  runs: readonly ViewerRun[],
  includesSecrets = false,
  permission?: string,
): { readonly html: string; readonly dataFiles: readonly string[] } {
  const embedded = runs.map(embedRun);
  const secrets = [...new Set(embedded.flatMap((each) => each.secrets))];
  if (secrets.length > 0 && !includesSecrets)
    throw new InputErrors(describeSecrets('The page was not written', secrets, permission));
  const data = embedText('run', scriptSafeJson(embedded.map(({ run }) => run)));
  const worker = runs.some(({ scenario }) => hasClient(scenario))
    ? 'client-simulator'
    : 'simulator';
  const html = renderPage('page', data, '', runs.some(mayRunScripts), worker);
  return { html, dataFiles: [...new Set(embedded.flatMap((each) => each.dataFiles))].sort() };
}

/** Makes the page warn if its run has another fingerprint than the run in Node.js. */
export function expecting(run: ViewerRun, { fingerprint }: { fingerprint: string }): ViewerRun {
  const ifOther =
    'This run differs from the run in Node.js. Either the simulated code depends on the JavaScript engine, or this is a bug in ringsim.';
  return { ...run, before: { fingerprint, ifOther } };
}

/**
 * Returns the viewer's input for a time window of a real cluster.
 * @param notes sentences to show above the run
 */
export function recordedViewerRun(window: HistoryWindow, notes: readonly string[]): ViewerRun {
  const events = Buffer.from(window.events).toString('base64');
  return { scenario: window.scenario, seed: '', recorded: { events, notes } };
}

function mayRunScripts({ scenario }: ViewerRun): boolean {
  const { script = 0, transaction = 0 } = workloadClientsOf(scenario)?.mix ?? {};
  return script + transaction > 0 || scenario.apps !== undefined;
}

/**
 * Returns the HTML of the playground, a scenario editor next to the viewer.
 * @param home URL of the "About ringsim" link, for a playground that is part of a website
 * @throws InputError if the viewer has not been built
 */
export function renderPlaygroundHtml(home?: string): string {
  const homeLink = home === undefined ? '' : `<a class="home" href="${home}">About ringsim</a>`;
  const reader = embedWorker('reader');
  const editor = [homeLink, readViewerAsset('playground.html'), reader].join('\n');
  const data = embedCompressed('scenarios', JSON.stringify(readBundledScenarios()));
  return renderPage('playground', data, editor, true);
}

/**
 * Assembles an HTML page with its styles, scripts and data inlined.
 * @param data the element from which the script reads its input
 * @param hasLua whether to embed the Lua engine, which adds 130 KB
 * @param worker the bundle that runs the scenario
 */
function renderPage(
  name: string,
  data: string,
  editor: string,
  hasLua: boolean,
  worker = 'simulator',
): string {
  const style = readViewerAsset(`${name}.css`);
  const script = readViewerAsset(`${name}.js`);
  const parts: Readonly<Record<string, string>> = {
    policy: `<meta http-equiv="Content-Security-Policy" content="${contentSecurityPolicy(style, script)}" />`,
    style: `<style>${style}</style>`,
    editor,
    simulator: embedWorker('simulator', hasLua ? luaDefinition() : '', worker),
    data,
    page: `<script>${script}</script>`,
    licences: embedText(
      'licences',
      readFileSync(join(PACKAGE_ROOT, 'dist', 'licences.txt'), 'utf8'),
    ),
  };
  return readViewerAsset('page.html').replace(/<!-- (\w+) -->/g, (_, part: string) => parts[part]!);
}

/** Embeds text in an inert script element, for the page's script to read. */
function embedText(id: string, text: string): string {
  return `<script id="${id}" type="text/plain">${text}</script>`;
}

/** Embeds the script of a web worker. The workers are most of the page, so they are compressed. */
function embedWorker(name: string, prefix = '', bundle = name): string {
  return embedCompressed(name, prefix + readViewerAsset(`${bundle}.js`));
}

function embedCompressed(id: string, text: string): string {
  return embedText(id, gzipSync(text).toString('base64'));
}

/**
 * The statement that gives the simulator's worker the Lua engine. Hexadecimal compresses better than
 * Base64, because it always encodes the same bytes as the same text.
 */
function luaDefinition(): string {
  return `"use strict";const RINGSIM_LUA="${Buffer.from(readLuaBinary()).toString('hex')}";`;
}

/** A Content Security Policy that blocks injected scripts and all network requests. */
function contentSecurityPolicy(style: string, page: string): string {
  const hashOf = (text: string) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
  return [
    `default-src 'none'`,
    // The playground's editor injects style elements with this nonce.
    `style-src ${hashOf(style)} 'nonce-editor'`,
    // The simulator generates code for message fields at run time, which needs 'unsafe-eval'.
    // That also allows the Lua engine's WebAssembly.
    `script-src ${hashOf(page)} blob: 'unsafe-eval'`,
    `worker-src blob:`,
  ].join('; ');
}

/** Escapes `<` so that the JSON cannot close its script element or open an HTML comment. */
function scriptSafeJson(value: unknown): string {
  return JSON.stringify(value).replaceAll('<', '\\u003c');
}
