/** Operates the playground in a browser. */

import { pathToFileURL } from 'node:url';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { tabPerTest } from '../../support/tab';

export function playgroundPerTest() {
  const a = tempDirectoryPerTest();
  const tab = tabPerTest();
  const button = (name: string) => tab.page.getByRole('button', { name, exact: true });
  const action = (name: string) =>
    tab.page.locator('#action-bar').getByRole('button', { name, exact: true });
  const note = () => tab.page.locator('#action-note').textContent();
  const ready = () => tab.page.locator('#action-add[aria-disabled=false]').waitFor();

  async function open(file?: string, size = { width: 1280, height: 800 }): Promise<void> {
    await runCli(a.here, 'view', '--out', 'playground.html', '--no-open');
    await tab.page.setViewportSize(size);
    const { href } = pathToFileURL(a.here.at('playground.html'));
    await tab.page.goto(file === undefined ? href : `${href}#file=${file}`);
    await ready();
  }

  async function text(): Promise<string> {
    return (await tab.page.locator('.cm-line').allTextContents()).join('\n');
  }

  async function fingerprint(): Promise<string> {
    return /fingerprint (\w+)/.exec((await tab.page.locator('.facts').textContent())!)![1]!;
  }

  /** Does something that changes the scenario, and waits for the new run. */
  async function rerun(change: () => Promise<void>): Promise<void> {
    const before = await fingerprint();
    await change();
    await tab.page.locator('.facts', { hasText: before }).waitFor({ state: 'detached' });
    await ready();
  }

  /** Goes to just before a tick, at which the next action then happens. */
  async function goTo(tick: number): Promise<void> {
    await tab.page.getByLabel('Simulated time').fill(String(tick - 1));
  }

  async function select(node: string): Promise<void> {
    await tab.page.locator('.node-choice').selectOption(node);
    await tab.page.locator('#action-node', { hasText: node }).waitFor();
  }

  return { a, tab, button, action, note, ready, open, text, fingerprint, rerun, goTo, select };
}
