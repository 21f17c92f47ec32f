/** Entry point of the playground: a scenario editor next to a viewer that reruns on every edit. */

import { byId } from '../ui/dom';
import { callParser } from './parser-client';
import { Editor } from './editor';
import { LatestRun } from './latest-run';
import { decodeLink, encodeLink } from './share-link';
import { type Draft, isConfFile } from './draft';
import { embeddedText } from '../worker/embedded-script';
import { ExampleMenu, type ExampleTexts } from './example-menu';

/** Debounce delay between the last edit and parsing. */
const DEBOUNCE_MS = 300;
const HINT = 'Edit the scenario to rerun it.';

const seed = byId('seed') as HTMLInputElement;
const examples = embeddedText('scenarios').then(
  (json) =>
    new ExampleMenu(
      JSON.parse(json) as ExampleTexts,
      byId('shipped') as HTMLSelectElement,
      openExample,
    ),
);
const latestRun = new LatestRun(byId('runs'));
const editor = new Editor(byId('text'), readSoon);
let file = '';
let pause: ReturnType<typeof setTimeout> | undefined;

function draft(): Draft {
  return { file, text: editor.text, seed: seed.value === '' ? '1' : seed.value };
}

function showStatus(line: string, isProblem = false): void {
  byId('state').textContent = line;
  byId('state').classList.toggle('fail', isProblem);
}

function open(opened: Draft): void {
  showStatus(HINT);
  file = opened.file;
  seed.value = opened.seed;
  editor.open(opened.text, !isConfFile(file));
  readNow();
}

function openExample(chosen: string): void {
  // Navigate by URL, so that the browser's Back button restores the previous text.
  const link = `#${String(new URLSearchParams({ file: chosen, seed: draft().seed }))}`;
  // Assigning the same URL fragment fires no event, so open the example directly. This happens when
  // the user's edits were too long to be stored in the fragment.
  if (location.hash === link) void openLink();
  else location.hash = link;
}

async function openLink(): Promise<void> {
  const { hash } = location;
  try {
    const opened = await decodeLink(hash.slice(1), await examples);
    // Ignore the result if the user has navigated to another link in the meantime.
    if (location.hash === hash) open(opened);
  } catch (error) {
    if (file === '') open((await examples).first);
    showStatus(`Cannot open this link: ${(error as Error).message}.`, true);
  }
}

function readSoon(): void {
  clearTimeout(pause);
  pause = setTimeout(() => {
    showStatus(HINT);
    readNow();
  }, DEBOUNCE_MS);
}

function readNow(): void {
  read().catch((error: unknown) => {
    showStatus(`Internal error: ${(error as Error).message}`, true);
  });
}

async function read(): Promise<void> {
  const written = draft();
  const isLatest = () => JSON.stringify(written) === JSON.stringify(draft());
  (await examples).choose(written);
  const { scenario, seed: named, remarks } = await callParser('readDraft', written);
  const link = await encodeLink(written, await examples);
  // Discard the result if the user has edited the text in the meantime.
  if (!isLatest()) return;
  editor.show(remarks);
  if (link !== undefined) history.replaceState(undefined, '', `#${link}`);
  if (scenario === undefined) {
    showStatus(`Fix the error on line ${remarks[0]!.line} to run the scenario.`, true);
    return;
  }
  seed.disabled = named !== undefined;
  if (named !== undefined) seed.value = named;
  document.title = `${scenario.name}, seed ${draft().seed}`;
  latestRun.show({ scenario, seed: draft().seed });
}

async function copyLink(): Promise<void> {
  const link = await encodeLink(draft(), await examples);
  if (link === undefined) {
    showStatus('The scenario is too long for a link. Share it as a file instead.');
    return;
  }
  history.replaceState(undefined, '', `#${link}`);
  try {
    await navigator.clipboard.writeText(location.href);
    showStatus('Link copied.');
  } catch {
    // Clipboard access requires a secure origin and the user's permission.
    showStatus('Cannot access the clipboard. Copy the link from the address bar.');
  }
}

seed.addEventListener('input', readSoon);
byId('copy').addEventListener('click', () => void copyLink());
addEventListener('hashchange', () => void openLink());
// Keep keys pressed in the editor pane from triggering the player's shortcuts.
byId('writing').addEventListener('keydown', (event) => {
  event.stopPropagation();
});
void openLink();

// Without an export, esbuild treats this entry point as CommonJS and wraps every module it imports.
export {};
