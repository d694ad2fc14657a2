// Tests the console with the accounts of an onboarded test world: node browser/run.mjs SCENARIO…
// SITE_MANAGER_URL, OPERATOR_TOKEN, VIEWER_TOKEN, GROUP (namespace/name) and SERVER_PID come from the environment.
// `recover` also needs LOSE (a command that powers cluster1 off) and NODES (a folder with the commands of each node).
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import {
  button,
  click,
  download,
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

const { SITE_MANAGER_URL: url, OPERATOR_TOKEN, VIEWER_TOKEN, GROUP, SERVER_PID, LOSE, NODES } = process.env;
const name = GROUP.split('/')[1];
const HOSTILE = '<img src=x onerror=alert(1)> "quoted" =1+1 \u202Efdp.exe';

async function failOver(page, reason) {
  await visit(page, 'Protection groups');
  await rowAction(page, name, /^Fail (over|back) to/);
  await page.getByLabel('Reason').fill(reason);
  await page.getByRole('button', { name: /^Fail (over|back) 1 VM$/ }).click();
}

const scenarios = {
  async login({ browser }) {
    const context = await browser.newContext();
    const page = await open(context, url);
    await page.getByLabel('Token').fill('wrong');
    await click(page, 'Log in');
    await see(page, 'rejected this token');
    assert.deepEqual(await context.cookies(), []);
    const entered = await logIn(context, url, OPERATOR_TOKEN);
    const [cookie] = await context.cookies();
    assert.deepEqual([cookie.httpOnly, cookie.sameSite], [true, 'Lax']);
    await entered.getByRole('button', { name: /^User / }).click();
    await entered.getByRole('menuitem', { name: 'Log out' }).click();
    await entered.getByLabel('Token').waitFor();
    assert.equal(await entered.evaluate(() => fetch('/api/session').then((response) => response.status)), 401);
  },

  async move({ enter }) {
    const page = await enter(OPERATOR_TOKEN);
    await failOver(page, HOSTILE);
    await row(page, GROUP, 'Completed', 'default:prod-operator', HOSTILE).waitFor();
    assert.equal(await page.locator('main img').count(), 0);
    assert.ok(
      (await download(page, button(page, 'Export CSV'))).includes('"<img src=x onerror=alert(1)> ""quoted"" =1+1'),
    );
  },

  async cancel({ enter }) {
    const page = await enter(OPERATOR_TOKEN);
    await failOver(page, 'to be cancelled');
    await click(page, 'Cancel failover');
    await submit(page, 'Cancel and roll back');
    await see(page, /^(Roll back|Cancelled)$/);
  },

  async viewer({ enter }) {
    const page = await enter(VIEWER_TOKEN);
    await visit(page, 'Protection groups');
    await row(page, name).getByRole('button', { name: 'Kebab toggle' }).click();
    await see(page, 'You do not have permission to start failovers.');
    await page.goto(`${url}/deployments/staging/groups`);
    await see(page, 'Restricted access');
  },

  async silence({ enter }) {
    const page = await enter(OPERATOR_TOKEN);
    process.kill(Number(SERVER_PID), 'SIGSTOP');
    try {
      await see(page, 'This data may be out of date');
    } finally {
      process.kill(Number(SERVER_PID), 'SIGCONT');
    }
    await live(page);
  },

  /** Recovers a lost site whose node agents do not run DRBD commands. */
  async recover({ enter }) {
    const page = await enter(OPERATOR_TOKEN);
    await promisify(execFile)(LOSE.split(' ')[0], LOSE.split(' ').slice(1));
    await click(page, 'Recover VMs');
    await page.getByLabel('Reason').fill('power failure');
    await page.getByLabel('Enter cluster1 to confirm that it is powered off').fill('cluster1');
    await page.getByRole('button', { name: /^Recover \d+ VMs on cluster2$/ }).click();
    await page.waitForFunction(() => {
      const rows = [...document.querySelectorAll('table[aria-label=Groups] tbody tr')];
      return rows.length && rows.every((one) => /Completed|Manual action required/.test(one.innerText));
    });
    await inspect(page, 'recovery-commands');
    // Each command disappears once it has worked, so all are read first.
    const commands = await page
      .locator('[data-code^="command for"]')
      .evaluateAll((all) =>
        all.map((one) => [one.dataset.code.split(' ').at(-1), one.querySelector('code').innerText]),
      );
    assert.ok(commands.length > 0);
    for (const [node, line] of commands)
      await promisify(execFile)('bash', ['-c', line], {
        env: { ...process.env, PATH: `${NODES}/${node}:${process.env.PATH}` },
      });
    await see(page, /(\d+) of \1 protected VMs recovered on cluster2(?! so far)/);
  },
};

await run(scenarios, (browser) => ({ browser, enter: async (token) => logIn(await browser.newContext(), url, token) }));
