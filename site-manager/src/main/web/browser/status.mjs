// Reports what the overview shows, as one line of JSON for each line of input. A line with a name first inspects every page.
// SITE_MANAGER_URL, TOKEN and GROUP (namespace/name of a group and of its VM) come from the environment.
import { createInterface } from 'node:readline';
import { inspect, logIn, open, run } from './support.mjs';

const { SITE_MANAGER_URL: url, TOKEN, GROUP } = process.env;
const PAGES = {
  overview: 'prod',
  groups: 'prod/groups',
  group: `prod/groups/${GROUP}`,
  vms: 'prod/vms',
  vm: `prod/vms/${GROUP}`,
  plans: 'prod/plans',
  operations: 'prod/operations',
  sites: 'prod/sites',
  deployments: '',
};

/** Runs in the page. */
function shown() {
  const all = (selector) => [...document.querySelectorAll(selector)];
  return {
    critical: all('[data-severity=Critical]').map((one) => one.dataset.reason),
    first: all('[data-severity]')[0]?.dataset.reason,
    banner: all('.sr-banner')
      .map((one) => one.innerText)
      .join(' '),
    green: all('main .sr-icon.sr-success').length,
    running: all('.sr-site').reduce((sum, site) => sum + Number(/(\d+) running/.exec(site.innerText)?.[1] ?? 0), 0),
  };
}

async function inspectPages(context, situation) {
  const page = await open(context, 'about:blank');
  for (const [name, path] of Object.entries(PAGES)) {
    await page.goto(`${url}/deployments/${path}`);
    await page.getByRole('heading', { level: 1 }).waitFor();
    await inspect(page, `status-${situation}-${name}`, ['desktop']);
  }
  await page.close();
}

await run(
  {
    async answer(page) {
      for await (const situation of createInterface({ input: process.stdin })) {
        if (situation) await inspectPages(page.context(), situation);
        console.log(JSON.stringify(await page.evaluate(shown)));
      }
    },
  },
  async (browser) => logIn(await browser.newContext(), url, TOKEN),
);
