/** Entry point of the playground: a scenario editor next to a viewer that reruns on every edit. */

import '../require-browser';
import { formatDurationLiteral } from '../../common/quantities';
import { formatTime } from '../../common/time-format';
import { END_OF_TICK } from '../player';
import { byId } from '../ui/dom';
import type { TimedAction } from './action';
import { ActionBar } from './action-bar';
import { LessonPanel, openLesson } from './lesson';
import { callParser } from './parser-client';
import { Editor } from './editor';
import { LatestRun, type Opening } from './latest-run';
import { decodeLink, encodeLink, timeIn, withTime } from './share-link';
import { type Draft, isConfFile } from './draft';
import { embeddedText } from '../worker/embedded-script';
import { ExampleMenu, type ExampleTexts } from './example-menu';

/** Debounce delay between the last edit and parsing, and before the address follows the time. */
const DEBOUNCE_MS = 300;
const HINT = 'Edit this scenario, and it runs again.';
const CONF_HINT = 'A .conf file has no steps. To act on this run, convert it to YAML.';

const seed = byId('seed') as HTMLInputElement;
const undo = byId('undo');
const examples = embeddedText('scenarios').then(
  (json) =>
    new ExampleMenu(
      JSON.parse(json) as ExampleTexts,
      byId('shipped') as HTMLSelectElement,
      openExample,
    ),
);
const actionBar = new ActionBar((action) => {
  report(act(action));
});
const latestRun = new LatestRun(byId('runs'), showControls);
const editor = new Editor(byId('text'), readSoon);
const lessonPanel = new LessonPanel(byId('lesson'), {
  goTo: (time) => {
    latestRun.finished!.goToTime(time);
  },
  edit: (text) => {
    editor.replace(text);
    readNow(asBefore);
  },
});
let file = '';
/** The fragment that was last written to the address bar, and its part that names the scenario. */
let address = { hash: '', link: '' };
let addressPause: ReturnType<typeof setTimeout> | undefined;
let pause: ReturnType<typeof setTimeout> | undefined;
/** Whether the latest run is that of the text as it is now. Only then can the user act on it. */
let isCurrent = false;

/** After an edit, the time and the selection are kept, so that the user sees its effect. */
const asBefore: Opening = (previous) => previous;

function draft(): Draft {
  return { file, text: editor.text, seed: seed.value === '' ? '1' : seed.value };
}

function showStatus(line: string, isProblem = false): void {
  byId('state').textContent = line;
  byId('state').classList.toggle('fail', isProblem);
}

function showControls(): void {
  actionBar.show(isCurrent ? latestRun.finished : undefined);
  undo.ariaDisabled = String(!editor.canUndo);
  lessonPanel.enable(isCurrent && latestRun.finished !== undefined ? editor.text : undefined);
  // Browsers limit how often a page may change its address.
  clearTimeout(addressPause);
  addressPause = setTimeout(() => {
    if (location.hash === address.hash) showAddress(address.link);
  }, DEBOUNCE_MS);
}

/** Writes a link to the address bar, with the current time once the run has finished. */
function showAddress(link: string): void {
  const run = isCurrent ? latestRun.finished : undefined;
  const time =
    run && formatDurationLiteral(Math.floor(run.state()!.moment), run.scenario.tickMicros);
  history.replaceState(undefined, '', `#${time === undefined ? link : withTime(link, time)}`);
  address = { hash: location.hash, link };
}

function open(opened: Draft, menu: ExampleMenu, time?: string): void {
  actionBar.rememberFocus();
  latestRun.retire();
  file = opened.file;
  const lesson = menu.lessonOf(file);
  lessonPanel.show(lesson);
  byId('convert').hidden = !isConfFile(file);
  seed.value = opened.seed;
  editor.open(opened.text, !isConfFile(file));
  readNow((_, outcome) => ({
    ...(lesson && openLesson(outcome)),
    ...(time !== undefined && { time }),
  }));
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
  const menu = await examples;
  try {
    const opened = await decodeLink(hash.slice(1), menu);
    // Ignore the result if the user has navigated to another link in the meantime.
    if (location.hash === hash) open(opened, menu, timeIn(hash.slice(1)));
  } catch (error) {
    if (file === '') open(menu.first, menu);
    showStatus(`Cannot open this link: ${(error as Error).message}.`, true);
  }
}

function readSoon(): void {
  isCurrent = false;
  showControls();
  clearTimeout(pause);
  pause = setTimeout(() => {
    readNow(asBefore);
  }, DEBOUNCE_MS);
}

function readNow(opening: Opening): void {
  isCurrent = false;
  showControls();
  clearTimeout(pause);
  showStatus(isConfFile(file) ? CONF_HINT : HINT);
  actionBar.say('');
  report(read(opening));
}

function report(work: Promise<void>): void {
  work.catch((error: unknown) => {
    showStatus(`Internal error: ${(error as Error).message}`, true);
  });
}

function isLatest(written: Draft): boolean {
  return JSON.stringify(written) === JSON.stringify(draft());
}

async function read(opening: Opening): Promise<void> {
  const written = draft();
  const menu = await examples;
  menu.choose(written);
  const [{ scenario, seed: named, remarks }, link] = await Promise.all([
    callParser('readDraft', written),
    encodeLink(written, menu),
  ]);
  // Discard the result if the user has edited the text in the meantime.
  if (!isLatest(written)) return;
  editor.show(remarks);
  if (link !== undefined) showAddress(link);
  if (scenario === undefined) {
    showStatus(`Fix the error on line ${remarks[0]!.line} to run the scenario.`, true);
    return;
  }
  seed.disabled = named !== undefined;
  if (named !== undefined) seed.value = named;
  document.title = `${scenario.name}, seed ${draft().seed}`;
  actionBar.rememberFocus();
  latestRun.show({ scenario, seed: draft().seed }, opening);
  isCurrent = true;
  showControls();
}

/** Adds an action to the text, and shows the new run at the moment when it has had its effect. */
async function act(action: TimedAction): Promise<void> {
  if (isConfFile(file)) {
    actionBar.say(CONF_HINT, true);
    return;
  }
  const before = draft();
  const { scenario, outcome: earlier, state } = latestRun.finished!;
  const clickedAt = state()!.moment;
  const written = await callParser('writeAction', before, action);
  if (!isLatest(before)) return;
  if ('problem' in written) {
    actionBar.say(written.problem, true);
    return;
  }
  editor.addSteps(written.text, written.steps);
  const known = new Set(earlier.scripted!.map(({ id }) => id));
  readNow((previous, { scripted }) => {
    const result = scripted!.find(({ id }) => 'key' in action && !known.has(id));
    const time = formatTime(action.at, scenario.tickMicros);
    // The note stays while the time moves, so it must be true at any time.
    actionBar.say(result ? `Sent at ${time}. ${result.text}` : `Done at ${time}.`);
    // The user may have chosen another time before the old run stopped taking input.
    const hasMoved = !previous!.isPlaying && previous!.moment !== clickedAt;
    const moment = hasMoved ? previous!.moment : (result?.at ?? action.at) + END_OF_TICK;
    const node = action.kind === 'add' ? scenario.cluster.nodes + 1 : previous!.node;
    return {
      ...previous,
      skipsFailure: true,
      moment,
      node,
      ...('key' in action && { key: action.key }),
    };
  });
}

async function convert(): Promise<void> {
  const converted = await callParser('convertToYaml', draft());
  // Navigate by URL, so that the browser's Back button restores the .conf file.
  if (converted !== undefined) location.hash = (await encodeLink(converted, await examples))!;
}

async function copyLink(): Promise<void> {
  const link = await encodeLink(draft(), await examples);
  if (link === undefined) {
    showStatus('The scenario is too long for a link. Share it as a file instead.');
    return;
  }
  showAddress(link);
  try {
    await navigator.clipboard.writeText(location.href);
    showStatus('Link copied.');
  } catch {
    // Clipboard access requires a secure origin and the user's permission.
    showStatus('Cannot access the clipboard. Copy the link from the address bar.');
  }
}

seed.addEventListener('input', readSoon);
undo.addEventListener('click', () => {
  if (editor.undo()) readNow((previous) => previous && { ...previous, skipsFailure: true });
});
byId('convert').addEventListener('click', () => {
  report(convert());
});
byId('copy').addEventListener('click', () => void copyLink());
addEventListener('hashchange', () => void openLink());
// Keep keys pressed in the editor from triggering the player's shortcuts.
byId('text').addEventListener('keydown', (event) => {
  event.stopPropagation();
});
void openLink();

// Without an export, esbuild treats this entry point as CommonJS and wraps every module it imports.
export {};
