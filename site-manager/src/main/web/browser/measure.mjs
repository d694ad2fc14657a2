// Measures the console with 10,000 VMs in 1,000 groups, and the server with 200 viewers: bin/bench page
// SITE_MANAGER is bin/site-manager; CHROMIUM comes from the environment, too.
import { Agent, request } from 'node:http';
import { certificate, serve } from './server.mjs';
import { standIn } from './standin.mjs';
import { launch, logIn } from './support.mjs';

const { SITE_MANAGER } = process.env;
const GROUPS = 1_000;
const CHANGES = 100;
const VIEWERS = 200;
const VIEWERS_CHANGES = 10;
const SECONDS = 5;
const ROUNDS = 3;

const WINDOW = { width: 1440, height: 900 };

const quantile = (sorted, part) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * part))];
const middle = (values) =>
  Math.round(
    quantile(
      values.sort((one, other) => one - other),
      0.5,
    ),
  );
const wait = (seconds) => new Promise((done) => setTimeout(done, seconds * 1000));

/** Runs in the page. The time until a frame has been painted with the selector's element in it. */
function markWhenPainted([name, selector]) {
  const observer = new MutationObserver(() => {
    if (!document.querySelector(selector)) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => performance.mark(name)));
  });
  observer.observe(document, { subtree: true, childList: true });
}

/** Opens a view with an empty cache. CPU time is reported too, because it hardly depends on the machine's load. */
async function load(browser, storageState, url, selector) {
  const context = await browser.newContext({ viewport: WINDOW, storageState });
  const tab = await context.newPage();
  const tools = await context.newCDPSession(tab);
  await tools.send('Performance.enable', { timeDomain: 'threadTicks' });
  await tab.addInitScript(markWhenPainted, ['shell', 'nav a']);
  await tab.addInitScript(markWhenPainted, ['view', selector]);
  await tab.goto(url);
  await tab.waitForFunction(() => performance.getEntriesByName('view').length, undefined, { timeout: 60_000 });
  const cpu = await cpuMillis(tools);
  await tab.locator('.recharts-surface, tbody tr').first().waitFor();
  const times = await tab.evaluate(() => ({
    shell: performance.getEntriesByName('shell')[0].startTime,
    view: performance.getEntriesByName('view')[0].startTime,
    bytes: performance
      .getEntriesByType('resource')
      .filter((one) => /\.(js|css)$/.test(one.name))
      .reduce((sum, one) => sum + one.encodedBodySize, 0),
  }));
  await context.close();
  return { ...times, cpu };
}

const cpuMillis = async (tools) =>
  1000 * (await tools.send('Performance.getMetrics')).metrics.find((one) => one.name === 'TaskDuration').value;

async function page({ api, site }) {
  const browser = await launch();
  try {
    const context = await browser.newContext();
    const tab = await logIn(context, site.url, 'operator-1');
    await tab.goto('about:blank');
    const figures = {};
    for (const [name, path, selector] of [
      ['overview', '', '.sr-topology'],
      ['vmTable', '/vms', 'tbody tr'],
    ]) {
      const rounds = [];
      for (let round = 0; round < ROUNDS; round++)
        rounds.push(await load(browser, await context.storageState(), `${site.url}/deployments/prod${path}`, selector));
      const median = (key) => middle(rounds.map((one) => one[key]));
      Object.assign(figures, {
        [`${name}ShellMillis`]: median('shell'),
        [`${name}Millis`]: median('view'),
        [`${name}CpuMillis`]: median('cpu'),
        [`${name}Kilobytes`]: Math.round(median('bytes') / 1000),
      });
    }

    await tab.goto(`${site.url}/deployments/prod/vms`);
    await tab.locator('tbody tr').first().waitFor();
    const tools = await context.newCDPSession(tab);
    await tools.send('Performance.enable', { timeDomain: 'threadTicks' });
    const interact = async (name, act, firstRow) => {
      const [start, cpu] = [performance.now(), await cpuMillis(tools)];
      await act();
      await tab.waitForFunction((text) => document.querySelector('tbody tr')?.textContent.includes(text), firstRow);
      Object.assign(figures, {
        [`${name}Millis`]: Math.round(performance.now() - start),
        [`${name}CpuMillis`]: Math.round((await cpuMillis(tools)) - cpu),
      });
    };
    await interact('search', () => tab.locator('input[placeholder=Search]').fill('group-777-vm-7'), 'group-777-vm-7');
    await interact('clearSearch', () => tab.locator('input[placeholder=Search]').fill(''), 'forgotten');
    await tab.locator('th button').first().click();
    await interact('sort', () => tab.locator('th button').first().click(), 'web-shop-vm-10');

    api.change(CHANGES);
    await wait(2);
    const before = api.changes();
    const frames = await tab.evaluate(
      (seconds) =>
        new Promise((done) => {
          const times = [];
          const frame = (now) => {
            times.push(now);
            if (now - times[0] < seconds * 1000) requestAnimationFrame(frame);
            else done(times);
          };
          requestAnimationFrame(frame);
        }),
      SECONDS,
    );
    const changes = (api.changes() - before) / SECONDS;
    api.change(0);
    const gaps = frames
      .slice(1)
      .map((at, index) => at - frames[index])
      .sort((one, other) => one - other);
    return {
      ...figures,
      changesPerSecond: Math.round(changes),
      framesPerSecond: Math.round((gaps.length / (frames.at(-1) - frames[0])) * 1000),
      longestFrameMillis: Math.round(gaps.at(-1)),
    };
  } finally {
    await browser.close();
  }
}

async function viewers({ api, site }) {
  const agent = new Agent({ keepAlive: true, maxSockets: Infinity });
  const ask = (method, path, headers, body) =>
    new Promise((done, failed) => {
      const asked = request(site.url + path, { agent, method, headers: { Origin: site.url, ...headers } }, done).on(
        'error',
        failed,
      );
      asked.end(body);
    });
  const delays = [];
  const feeds = [];
  let listed = 0;
  let measuring = false;
  for (let viewer = 0; viewer < VIEWERS; viewer++) {
    const entered = await ask(
      'POST',
      '/api/session',
      { 'Content-Type': 'application/json' },
      JSON.stringify({ token: `viewer-${viewer}` }),
    );
    entered.resume();
    const cookie = entered.headers['set-cookie'][0].split(';')[0];
    const feed = await ask('GET', '/api/deployments/prod/feed', { Cookie: cookie });
    let rest = '';
    feed.setEncoding('utf8');
    feed.on('error', () => {});
    feed.on('data', (part) => {
      rest += part;
      const events = rest.split('\n\n');
      rest = events.pop();
      for (const event of events) {
        if (event.startsWith('event: state')) listed++;
        // A group's data at risk began when the stand-in sent it.
        const since =
          measuring &&
          event.startsWith('event: resource') &&
          /"dataAtRisk":\{"bytes":\d+,"since":"([^"]+)"/.exec(event);
        if (since) delays.push(Date.now() - Date.parse(since[1]));
      }
    });
    feeds.push(feed);
  }
  while (listed < VIEWERS) await wait(0.1);
  measuring = true;
  const before = site.usage();
  api.change(VIEWERS_CHANGES);
  await wait(SECONDS);
  api.change(0);
  await wait(1);
  const used = site.usage();
  feeds.forEach((feed) => feed.destroy());
  delays.sort((one, other) => one - other);
  return {
    viewers: VIEWERS,
    changesDelivered: delays.length,
    medianMillis: quantile(delays, 0.5),
    p99Millis: quantile(delays, 0.99),
    processorPercent: Math.round(((used.seconds - before.seconds) / (SECONDS + 1)) * 100),
    mebibytes: used.mebibytes,
  };
}

const tls = certificate();
const api = await standIn({ tls, groups: GROUPS, vmsPerGroup: 10 });
const site = await serve(SITE_MANAGER, api.url, tls);
try {
  const parts = { page, viewers };
  const figures = {};
  for (const part of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(parts))
    Object.assign(figures, await parts[part]({ api, site }));
  for (const [name, value] of Object.entries(figures)) console.log(`${name.padEnd(24)} ${value}`);
  console.log(JSON.stringify(figures));
} finally {
  await site.close();
  api.stop();
  tls.remove();
}
process.exit(0);
