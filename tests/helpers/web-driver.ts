/**
 * Controls Firefox and WebKit with the W3C WebDriver protocol. Playwright needs its own builds of these browsers, and Debian has none.
 *
 * @module
 */
import { Child } from '../../src/base/system/child.ts';
import { freePorts } from './free-ports.ts';
import { eventually } from './serve.ts';

export const ENGINES = {
  Firefox: {
    programs: ['geckodriver', 'firefox-esr'],
    driver: (port: number) => ['geckodriver', '--port', String(port), '--websocket-port', String(port + 1)],
    capabilities: { 'moz:firefoxOptions': { args: ['-headless'] } },
  },
  WebKit: {
    programs: ['WebKitWebDriver', 'xvfb-run'],
    driver: (port: number) => ['xvfb-run', '--auto-servernum', 'WebKitWebDriver', `--port=${port}`],
    capabilities: {},
  },
};

/** The protocol's name for the id of an element. */
const ELEMENT = 'element-6066-11e4-a52e-4f735466cecf';

async function call(method: string, url: string, body?: object) {
  const response = await fetch(url, {
    method,
    headers: { 'content-type': 'application/json' },
    ...(body && { body: JSON.stringify(body) }),
  });
  const { value } = (await response.json()) as { value: ReturnType<typeof JSON.parse> };
  if (!response.ok) throw new Error(`${value.error}: ${value.message}`);
  return value;
}

export async function openWebDriver(engine: (typeof ENGINES)[keyof typeof ENGINES]) {
  const port = await freePorts(2);
  const [file = '', ...args] = engine.driver(port);
  const driver = new Child(file, args, { hasInput: false, followsDaemons: true });
  for (const output of [driver.stdout, driver.stderr]) output.resume();
  await using stack = new AsyncDisposableStack();
  stack.defer(() => driver.end('SIGTERM', 5_000));
  const root = `http://127.0.0.1:${port}`;
  await eventually('the driver', () => call('GET', `${root}/status`).catch(() => undefined));
  const { sessionId } = await call('POST', `${root}/session`, {
    capabilities: { alwaysMatch: engine.capabilities },
  });
  const session = `${root}/session/${sessionId}`;
  stack.defer(async () => void (await call('DELETE', session)));
  const post = (path: string, body = {}) => call('POST', `${session}/${path}`, body);
  await post('window/rect', { width: 1_280, height: 900 });
  const evaluate = (expression: string): Promise<unknown> =>
    post('execute/sync', { script: `return ${expression}`, args: [] });
  const opened = stack.move();
  return {
    open: (url: string) => post('url', { url }),
    evaluate,
    /** Returns the first truthy value of the expression. */
    until: (expression: string) =>
      eventually(expression, async () => (await evaluate(expression)) || undefined),
    /** @param place which of the matching elements, counted from the end if negative */
    async click(selector: string, place = 0) {
      const elements = await post('elements', { using: 'css selector', value: selector });
      // WebKit does not wait for a page that scrolls smoothly.
      const script = "arguments[0].scrollIntoView({ behavior: 'instant', block: 'center' })";
      await post('execute/sync', { script, args: [elements.at(place)] });
      await post(`element/${elements.at(place)?.[ELEMENT]}/click`);
    },
    press(value: string) {
      const actions = ['keyDown', 'keyUp'].map(type => ({ type, value }));
      return post('actions', { actions: [{ type: 'key', id: 'keyboard', actions }] });
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
