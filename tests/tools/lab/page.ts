/** Opens the page of the lab from the disk in a real browser. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { hasBrowser, openBrowser } from '../../helpers/browser.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';

const PAGE = new URL('../../../dist/page/lab.html', import.meta.url);

export const hasLabBrowser = (): boolean => hasBrowser();

export class LabBrowser {
  /** Unwanted messages and requests of the page. */
  readonly noises: string[] = [];
  readonly #browser: Browser;

  constructor(browser: Browser) {
    this.#browser = browser;
  }

  static async open(): Promise<LabBrowser> {
    return new LabBrowser(await openBrowser());
  }

  close(): Promise<void> {
    return this.#browser.close();
  }

  async page(address = '', width = 1_280, colorScheme: 'light' | 'dark' = 'light'): Promise<Page> {
    return this.#load(
      await this.#browser.newPage({ viewport: { width, height: 860 }, colorScheme }),
      address,
    );
  }

  /** Opens two tabs that share the storage of the browser. */
  async twoTabs(address: string): Promise<readonly [Page, Page]> {
    const context = await this.#browser.newContext();
    return [
      await this.#load(await context.newPage(), address),
      await this.#load(await context.newPage(), address),
    ];
  }

  async #load(page: Page, address: string): Promise<Page> {
    page.setDefaultTimeout(HANG_MS);
    page.on('request', request => {
      const { protocol } = new URL(request.url());
      if (!['file:', 'data:', 'blob:'].includes(protocol)) this.noises.push(request.url());
    });
    page.on('console', message => this.noises.push(message.text()));
    page.on('pageerror', error => this.noises.push(error.message));
    page.on('dialog', dialog => {
      this.noises.push(dialog.message());
      void dialog.dismiss();
    });
    await page.goto(`${PAGE.href}${address}`);
    return page;
  }
}

/** Returns the time from the opening of the page until the cluster was visible. */
export async function firstPictureMs(page: Page): Promise<number> {
  const entry = `performance.getEntriesByName('first-picture')[0]`;
  await until(page, entry);
  return page.evaluate<number>(`${entry}.startTime`);
}

/**
 * Waits for a condition in the page. The test evaluates the condition repeatedly, because the security policy of the page does not allow it
 * to evaluate text.
 */
export async function until(page: Page, condition: string): Promise<void> {
  const endMs = performance.now() + HANG_MS;
  while (!(await page.evaluate<boolean>(`Boolean(${condition})`))) {
    if (performance.now() > endMs) throw new Error(`waited ${HANG_MS} ms for ${condition}`);
    await delay(50);
  }
}

/** Waits until time is paused and the page has drawn the result of all requests. Nothing changes after that. */
export const atRest = (page: Page): Promise<void> => until(page, 'globalThis.lab?.isAtRest()');

export const textOf = (page: Page, id: string): Promise<string> =>
  page.evaluate<string>(`document.getElementById(${JSON.stringify(id)}).textContent`);

/** Returns the virtual time that the page shows, in seconds. */
export const secondsOf = async (page: Page): Promise<number> =>
  Number.parseFloat(await textOf(page, 'clock'));
