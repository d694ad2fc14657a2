// Tests the console against a stand-in, which can cause rare states: node browser/alone.mjs SCENARIO…
// SITE_MANAGER (bin/site-manager) comes from the environment.
import assert from 'node:assert/strict';
import { createServer, request } from 'node:http';
import { certificate, serve } from './server.mjs';
import { standIn } from './standin.mjs';
import {
  button,
  click,
  download,
  heading,
  inspect,
  live,
  logIn,
  open,
  row,
  rowAction,
  run,
  see,
  submit,
  visit,
} from './support.mjs';

const { SITE_MANAGER, SHOTS } = process.env;
const HOSTILE = '=HYPERLINK("http://elsewhere.example","x") <img src=x onerror=alert(1)> \u202Efdp.exe';

const isGray = (page) =>
  page
    .locator('.sr-view')
    .first()
    .evaluate((view) => getComputedStyle(view).filter.includes('grayscale'));

const scenarios = {
  async urls({ site, enter }) {
    const page = await enter();
    await page.goto(`${site.url}/deployments/prod/groups/production/absent`);
    await see(page, 'Not found');
    await page.goto(`${site.url}/deployments/other`);
    await see(page, 'Restricted access');
    await inspect(page, 'no-access', ['desktop']);
    await page.goto(`${site.url}/deployments/prod/vms?protection=Unprotected`);
    await row(page, 'forgotten').waitFor();
    assert.equal(await page.locator('tbody tr').count(), 1);
    await page.setViewportSize({ width: 390, height: 844 });
    await click(page, 'Navigation');
    await visit(page, 'Overview');
    await page.getByRole('navigation', { name: 'Main' }).waitFor({ state: 'detached' });
  },

  async viewer({ enter }) {
    const page = await enter('viewer-1');
    await visit(page, 'Protection groups');
    await row(page, 'web-shop').getByRole('button', { name: 'Kebab toggle' }).click();
    await see(page, 'You do not have permission to start failovers.');
    for (const name of ['Fail over', 'Test failover', 'Edit', 'Delete'])
      assert.ok(await page.getByRole('menuitem', { name: new RegExp(`^${name}`) }).isDisabled(), name);
    await inspect(page, 'viewer-menu', ['desktop']);
  },

  async cancel({ api, enter }) {
    const page = await enter();
    api.hold(true);
    await visit(page, 'Protection groups');
    await rowAction(page, 'web-shop', 'Fail over to dublin');
    await submit(page, 'Fail over 3 VMs');
    await see(page, 'Stopping on frankfurt');
    await inspect(page, 'operations-held');
    await click(page, 'Cancel failover');
    await inspect(page, 'cancel-dialog', ['desktop']);
    await submit(page, 'Cancel and roll back');
    await row(page, 'web-shop', 'Cancelled').waitFor();
    api.hold(false);
  },

  /** The stand-in has no RecoveryRuns, so each group gets its own Failover. */
  async partial({ api, enter }) {
    const page = await enter();
    api.block('web-shop-vm-1');
    api.lose('frankfurt');
    await click(page, 'Recover VMs');
    await see(page, '1 of 36 VMs cannot fail over');
    assert.equal(await page.locator('.pf-v6-c-alert.pf-m-success').count(), 0);
    assert.ok(await button(page, 'Recover 35 VMs on dublin').isDisabled());
    assert.equal(await page.getByLabel(/^Enter frankfurt/).count(), 0, 'nobody vouches for anything here');
    await page.getByLabel('Reason').fill('fire');
    await click(page, 'Recover 35 VMs on dublin');
    await see(page, '35 of 36 protected VMs recovered on dublin.');
    await page.reload();
    await page.locator('.pf-v6-c-alert.pf-m-warning', { hasText: '1 VM not recovered' }).waitFor();
    await see(page, 'dublin has no complete replica');
    assert.equal(await page.locator('.pf-v6-c-alert.pf-m-success').count(), 0);
    await inspect(page, 'recovery-partial');
    api.block();
    api.lose();
  },

  async silence({ api, site, enter }) {
    const page = await enter();
    await heading(page, 'Overview');
    assert.ok(!(await isGray(page)));
    api.silence(true);
    await see(page, 'No updates for');
    assert.ok(await isGray(page));
    await inspect(page, 'stale', ['desktop']);
    api.silence(false);
    await live(page);

    api.lead(false);
    await see(page, 'No control plane is running this deployment');
    api.lead(true);
    await live(page);

    await site.stop();
    await see(page, 'No connection to Site Manager');
    assert.ok(await isGray(page));
    await site.start();
    // Sessions do not survive a restart.
    await see(page, 'Your session has ended');
    await inspect(page, 'login');
  },

  async expiry({ api, enter }) {
    const page = await enter('operator-expires');
    await enter('operator-stays');
    api.expire('operator-expires');
    await see(page, 'Your token has expired');
    assert.equal(await page.getByText('frankfurt').count(), 0);
  },

  async clock({ browser, site }) {
    const context = await browser.newContext();
    await context.addInitScript(() => {
      const now = Date.now;
      Date.now = () => now() + 5 * 3_600_000;
    });
    const page = await logIn(context, site.url, 'operator-1');
    await visit(page, 'Protection groups');
    await rowAction(page, 'group-2', 'Fail over to dublin');
    await click(page, 'Fail over 3 VMs');
    assert.match(await page.getByRole('timer').first().innerText(), /^\d+ s$/);
    // The next scenario must not see the history change.
    await row(page, 'group-2', 'Completed').waitFor();
  },

  async tabs({ api, site, browser }) {
    // With HTTP/2, no tab has to give up its stream.
    const secure = await serve(SITE_MANAGER, api.url, tls, true);
    const page = await logIn(await browser.newContext({ ignoreHTTPSErrors: true }), secure.url, 'operator-1');
    await page.evaluate(() =>
      Promise.all(
        Array.from(
          { length: 6 },
          () => new Promise((done) => new EventSource('/api/deployments/prod/feed').addEventListener('beat', done)),
        ),
      ),
    );
    await visit(page, 'Sites');
    await secure.close();

    const context = await browser.newContext();
    const setHidden = (tab, value) =>
      tab.evaluate((isHidden) => {
        Object.defineProperty(document, 'hidden', { configurable: true, get: () => isHidden });
        document.dispatchEvent(new Event('visibilitychange'));
      }, value);
    const tabs = [await logIn(context, site.url, 'operator-1')];
    while (tabs.length < 7) {
      await setHidden(tabs.at(-1), true);
      tabs.push(await open(context, site.url));
    }
    await live(tabs.at(-1));
    await setHidden(tabs[0], false);
    await live(tabs[0]);
    await context.close();
  },

  async proxy({ api, site, browser }) {
    // Passes a response on only when it has ended, or has 64 KiB.
    const proxy = createServer((incoming, response) => {
      const upstream = request(
        site.url + incoming.url,
        { method: incoming.method, headers: incoming.headers },
        (answer) => {
          let held = Buffer.alloc(0);
          const flush = () => {
            if (!response.headersSent) response.writeHead(answer.statusCode, answer.headers);
            response.write(held);
            held = Buffer.alloc(0);
          };
          answer.on('data', (part) => {
            held = Buffer.concat([held, part]);
            if (held.length > 65_536) flush();
          });
          answer.on('end', () => {
            flush();
            response.end();
          });
        },
      );
      upstream.on('error', () => response.destroy());
      response.on('close', () => upstream.destroy());
      incoming.pipe(upstream);
    });
    await new Promise((done) => proxy.listen(0, '127.0.0.1', done));
    const page = await logIn(await browser.newContext(), `http://127.0.0.1:${proxy.address().port}`, 'operator-1');
    api.lose('frankfurt');
    await see(page, 'frankfurt is down');
    await live(page);
    api.lose();
    await page.close();
    proxy.closeAllConnections();
    proxy.close();
  },

  async text({ api, enter }) {
    api.name(HOSTILE);
    const page = await enter();
    await visit(page, 'Operations');
    await see(page, HOSTILE);
    const rows = (await download(page, button(page, 'Export CSV'))).split('\r\n');
    assert.ok(
      rows.some((line) => line.split(`"'${HOSTILE.replaceAll('"', '""')}"`).length === 4),
      'requester, reason and message are text',
    );
    assert.ok(!/(^|,)"?[=+@]/m.test(rows.join('\n')));
    assert.equal(await page.locator('main img').count(), 0);

    await click(page, 'Use the dark theme');
    await page.emulateMedia({ media: 'print' });
    await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
    const printed = await page.evaluate(() => ({
      isComplete:
        document.documentElement.scrollHeight > document.querySelector('table').getBoundingClientRect().height,
      isDark: document.documentElement.className.includes('dark'),
      rows: document.querySelectorAll('tbody tr').length,
    }));
    assert.deepEqual(printed, { isComplete: true, isDark: false, rows: rows.length - 2 });
    if (SHOTS) await page.screenshot({ path: `${SHOTS}/print.png`, fullPage: true });
  },
};

const tls = certificate();
const api = await standIn({ tls });
const site = await serve(SITE_MANAGER, api.url, tls);
try {
  await run(scenarios, (browser) => ({
    api,
    site,
    browser,
    enter: async (token = 'operator-1') => logIn(await browser.newContext(), site.url, token),
  }));
} finally {
  await site.close();
  api.stop();
  tls.remove();
}
