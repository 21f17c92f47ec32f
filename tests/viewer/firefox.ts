/**
 * Drives an installed Firefox with WebDriver BiDi. Playwright cannot, because it needs a command
 * that Firefox ESR lacks.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { findOnPath } from '../support/browser';

export const FIREFOX = findOnPath(['firefox-esr', 'firefox']);

interface Reply {
  readonly id: number;
  readonly message?: string;
  readonly result?: { context: string; result?: { value: string }; exceptionDetails?: object };
}

export async function startFirefox() {
  const profile = mkdtempSync(join(tmpdir(), 'ringsim-firefox-'));
  const flags = ['--headless', '--no-remote', '--profile', profile, '--remote-debugging-port=0'];
  const browser = spawn(FIREFOX!, flags, { stdio: ['ignore', 'ignore', 'pipe'] });
  const url = await new Promise<string>((resolve, reject) => {
    browser.once('exit', () => {
      reject(new Error('Firefox exited before it listened'));
    });
    createInterface(browser.stderr).on('line', (line) => {
      const [found] = /(?<=listening on )ws:\S+/.exec(line) ?? [];
      if (found !== undefined) resolve(found);
    });
  });
  const socket = new WebSocket(`${url}/session`);
  await once(socket, 'open');
  const waiting: ((reply: Reply) => void)[] = [];
  socket.addEventListener('message', ({ data }) => {
    const reply = JSON.parse(data as string) as Reply;
    waiting[reply.id]?.(reply);
  });
  const send = async (method: string, params: object) => {
    const { message, result } = await new Promise<Reply>((resolve) => {
      socket.send(JSON.stringify({ id: waiting.push(resolve) - 1, method, params }));
    });
    if (result === undefined || result.exceptionDetails !== undefined)
      throw new Error(`${method}: ${message ?? JSON.stringify(result)}`);
    return result;
  };
  await send('session.new', { capabilities: {} });
  const { context } = await send('browsingContext.create', { type: 'tab' });
  const evaluate = async (expression: string) => {
    const params = { expression, target: { context }, awaitPromise: true };
    return (await send('script.evaluate', params)).result!.value;
  };
  return {
    evaluate,
    goTo: (address: string) =>
      send('browsingContext.navigate', { context, url: address, wait: 'complete' }),
    /** Waits for an element whose text matches, and returns that text. */
    textOf: (selector: string, pattern = /^/) =>
      evaluate(`new Promise(function look(resolve) {
        const texts = Array.from(document.querySelectorAll(${JSON.stringify(selector)}), (each) => each.textContent);
        const found = texts.find((text) => ${String(pattern)}.test(text));
        if (found === undefined) setTimeout(look, 50, resolve);
        else resolve(found);
      })`),
    close: async () => {
      socket.close();
      browser.kill();
      await once(browser, 'close');
      rmSync(profile, { recursive: true, force: true });
    },
  };
}
