// What all browser tests share. CHROMIUM and SHOTS (a folder for screenshots) come from the environment.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { chromium } from 'playwright-core';

const { CHROMIUM, SHOTS } = process.env;
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

const SCREENS = {
  desktop: { width: 1440, height: 900, dark: false },
  phone: { width: 390, height: 844, dark: true },
  dark: { width: 1440, height: 900, dark: true },
  tablet: { width: 820, height: 1100, dark: false },
  wall: { width: 2560, height: 1440, dark: true },
};
const MAX_HEIGHT = 2600;
const TIMEOUT_MS = 90_000;

/** Script errors, accessibility violations and layout faults. They fail the test at its end, so that one run finds all. */
const faults = [];

if (SHOTS) mkdirSync(SHOTS, { recursive: true });

export const launch = () =>
  chromium.launch({
    executablePath: CHROMIUM,
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-gpu'],
  });

export async function open(context, url) {
  const page = await context.newPage();
  page.setDefaultTimeout(TIMEOUT_MS);
  await page.setViewportSize(SCREENS.desktop);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  page.on('pageerror', (error) => faults.push(error.message));
  page.on('console', (message) => message.text().includes('Content Security Policy') && faults.push(message.text()));
  page.on('dialog', (dialog) => {
    faults.push(`a script ran: ${dialog.message()}`);
    void dialog.dismiss();
  });
  await page.goto(url);
  return page;
}

export const live = (page) => page.getByRole('status', { name: 'Connection' }).getByText('Live').waitFor();

export async function logIn(context, url, token) {
  const page = await open(context, url);
  await page.getByLabel('Token').fill(token);
  await click(page, 'Log in');
  await live(page);
  return page;
}

export const button = (scope, name) => scope.getByRole('button', { name, exact: true });

export const click = (scope, name) => button(scope, name).click();

export const heading = (page, name) => page.getByRole('heading', { name, level: 1 }).waitFor();

export const see = (scope, text) => scope.getByText(text).filter({ visible: true }).first().waitFor();

export const row = (scope, ...texts) =>
  texts.reduce((rows, hasText) => rows.filter({ hasText }), scope.getByRole('row')).first();

export async function visit(page, view) {
  await page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: view }).click();
  await heading(page, view);
}

export async function rowAction(page, text, name) {
  await row(page, text).getByRole('button', { name: 'Kebab toggle' }).click();
  await page.getByRole('menuitem', { name }).click();
}

/** Submits the open dialog, and waits until it has closed. */
export async function submit(page, name) {
  await click(page.getByRole('dialog'), name);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

export async function download(page, trigger) {
  const [file] = await Promise.all([page.waitForEvent('download'), trigger.click()]);
  return readFileSync(await file.path(), 'utf8');
}

/** Runs in the page. Waits until transitions have ended, because axe would measure half-faded colors. */
async function settled() {
  await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  document
    .getAnimations()
    .filter((one) => one.effect.getTiming().iterations !== Infinity)
    .forEach((one) => one.finish());
  await document.fonts.ready;
}

/** Runs in the page. How much the scrolling areas hide, downwards and sideways. */
function hidden() {
  const dialog = document.querySelector('.pf-v6-c-modal-box__body');
  const areas = dialog ? [dialog] : [...document.querySelectorAll('html, main, .pf-v6-c-wizard__main')];
  return {
    down: Math.max(...areas.map((one) => one.scrollHeight - one.clientHeight)),
    sideways: Math.max(...areas.map((one) => one.scrollWidth - one.clientWidth)),
  };
}

/** Checks the current view with axe, checks that it fits the screen, and takes a screenshot of all of it. */
export async function inspect(page, name, screens = ['desktop', 'phone']) {
  await page.locator('.sr-loading').first().waitFor({ state: 'detached' });
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(axe);
  const show = async ({ dark, ...size }) => {
    await page.setViewportSize(size);
    await page.evaluate((isDark) => document.documentElement.classList.toggle('pf-v6-theme-dark', isDark), dark);
    await page.evaluate(settled);
  };
  await page.mouse.move(0, 0);
  for (const screen of screens) {
    await show(SCREENS[screen]);
    const { down } = await page.evaluate(hidden);
    if (down > 0) await show({ ...SCREENS[screen], height: Math.min(MAX_HEIGHT, SCREENS[screen].height + down + 32) });
    if (SHOTS) await page.screenshot({ path: `${SHOTS}/${name}-${screen}.png` });
    const { sideways } = await page.evaluate(hidden);
    if (sideways > 1) faults.push(`${name} on ${screen} is ${sideways} pixels too wide`);
    const violations = await page.evaluate(async () =>
      (await globalThis.axe.run({ resultTypes: ['violations'] })).violations.map(
        ({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 200)} ${nodes[0].any[0]?.message ?? ''}`,
      ),
    );
    faults.push(...violations.map((violation) => `${name} on ${screen}: ${violation}`));
  }
  await show(SCREENS.desktop);
}

/** Runs the scenarios that the command line names, in its order, or else all. */
export async function run(scenarios, setUp) {
  const browser = await launch();
  try {
    const fixture = await setUp(browser);
    for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(scenarios)) {
      const start = performance.now();
      await scenarios[name](fixture);
      console.log(`${name}: ${Math.round((performance.now() - start) / 1000)} s`);
    }
  } catch (error) {
    console.log(faults.join('\n'));
    if (SHOTS)
      await browser
        .contexts()
        .flatMap((context) => context.pages())
        .at(-1)
        ?.screenshot({ path: `${SHOTS}/failure.png` });
    throw error;
  } finally {
    await browser.close();
  }
  assert.equal(faults.length, 0, faults.join('\n'));
}
