// Uses the page as people do, in the system's Chromium: node browser/run.mjs SCENARIO…
// SITE_MANAGER_URL, OPERATOR_TOKEN, VIEWER_TOKEN, GROUP (namespace/name), CHROMIUM, SERVER_PID and SHOTS come from the environment,
// for `recover` also LOSE (a command that switches cluster1 off), RECOVERED (how many of its groups are moved)
// and NODES (a folder with the commands of each node).
import assert from 'node:assert/strict'
import {execFile} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {promisify} from 'node:util'
import {enter, launch, look, operation, visit, visitAll} from './person.mjs'

const {SITE_MANAGER_URL: url, OPERATOR_TOKEN, VIEWER_TOKEN, GROUP, SERVER_PID, SHOTS, LOSE, RECOVERED, NODES} = process.env
const name = GROUP.split('/')[1]
const HOSTILE = '<img src=x onerror=alert(1)> "quoted" =1+1 \u202Efdp.exe'

/** Orders a move by the dialog, and returns when it was ordered. */
async function move(page) {
  await visit(page, 'Protection')
  await page.getByRole('button', {name: new RegExp(`Fail (over|back) ${GROUP}$`)}).click()
  const go = page.getByRole('button', {name: new RegExp(`^Fail over ${name} to`)})
  await go.waitFor()
  const faults = await look(page, 'dialog')
  await go.click()
  await page.getByRole('heading', {name: 'Operations', level: 1}).waitFor()
  return faults
}

const scenarios = {
  // The other windows are tried before the stand-in.
  pages: browser => visitAll(browser, url, OPERATOR_TOKEN, [['dark', 1280], ['light', 360]]),

  async login(browser) {
    const page = await (await browser.newContext()).newPage()
    await page.goto(url)
    await page.getByLabel('Token').fill('wrong')
    await page.getByRole('button', {name: 'Log in'}).click()
    await page.getByText('rejected this token').waitFor()
    assert.deepEqual(await look(page, 'login'), [])
    const cookies = await page.context().cookies()
    assert.deepEqual(cookies, [])
    const entered = await enter(page.context(), url, OPERATOR_TOKEN)
    const [cookie] = await page.context().cookies()
    assert.deepEqual([cookie.httpOnly, cookie.sameSite], [true, 'Lax'])
    await entered.getByRole('button', {name: 'Log out'}).click()
    await entered.getByLabel('Token').waitFor()
    assert.equal(await entered.evaluate(() => fetch('api/session').then(answer => answer.status)), 401)
  },

  async move(browser) {
    const page = await enter(await browser.newContext(), url, OPERATOR_TOKEN)
    // The time from the record of each step until this browser has it.
    await page.evaluate(() => {
      globalThis.delays = {}
      new EventSource('api/deployments/prod/feed').addEventListener('resource', event => {
        const {kind, cluster, object} = JSON.parse(event.data)
        const step = kind === 'Failover' && cluster === 'quorum' && !object?.spec.dryRun && object?.status?.step
        if (step) globalThis.delays[step] ??= Date.now() - Date.parse(object.status.operation.stepSince)
      })
    })
    const faults = await move(page)
    // The VMs may start in less time than the page waits between two drawings.
    const starting = page.locator('.pf-m-current').getByText('Start VMs')
    await starting.or(operation(page, GROUP).getByText('completed', {exact: true})).first().waitFor()
    if (SHOTS && await starting.isVisible()) await page.screenshot({path: `${SHOTS}/moving.png`})
    await operation(page, GROUP).getByText('completed', {exact: true}).waitFor()
    await operation(page, GROUP).getByText('Requested by: system:serviceaccount:default:prod-operator').waitFor()
    const delays = await page.evaluate(() => globalThis.delays)
    assert.ok('StoppingVMs' in delays && 'StartingVMs' in delays, JSON.stringify(delays))
    console.log(`milliseconds from the record of a step to the browser: ${JSON.stringify(delays)}`)
    faults.push(...await look(page, 'moved'))
    assert.deepEqual([...faults, ...page.faults], [])
  },

  async cancel(browser) {
    const page = await enter(await browser.newContext(), url, OPERATOR_TOKEN)
    await move(page)
    await page.getByRole('button', {name: new RegExp(`^Cancel and roll back .*, ${GROUP}$`)}).click()
    await operation(page, GROUP).getByText(/^(cancelling|Roll back|cancelled)$/).first().waitFor()
  },

  /** A site is lost while somebody looks, who then moves the most important of its groups. */
  async recover(browser) {
    const page = await enter(await browser.newContext({colorScheme: 'dark'}), url, OPERATOR_TOKEN)
    const ordered = []
    page.on('request', request => { if (request.method() === 'POST' && request.url().endsWith('/failovers') && !request.postDataJSON().dryRun) ordered.push(request.postDataJSON().group) })
    // A group that the run leaves out is requested again, and would be listed twice.
    page.on('request', request => { if (request.url().endsWith('/runs')) ordered.push(...request.postDataJSON().groups.map(one => one.group)) })
    const lost = Date.now()
    await promisify(execFile)(LOSE.split(' ')[0], LOSE.split(' ').slice(1))
    await page.getByText('alert', {exact: true}).waitFor()
    console.log(`the page showed the loss ${Date.now() - lost} ms after the order to switch the site off`)
    // The page that answers the most urgent question is the first one.
    await page.reload()
    await page.getByRole('heading', {name: 'Sites', level: 1}).waitFor()
    const faults = await look(page, 'lost')
    await page.getByRole('button', {name: /^Fail over \d+ groups to cluster2…/}).click()
    const dialog = page.getByRole('dialog')
    const rows = dialog.getByRole('listitem')
    const listed = await rows.allInnerTexts()
    const priorities = listed.map(row => Number(/priority (\d)/.exec(row)[1]))
    assert.deepEqual(priorities, [...priorities].sort())
    const chosen = listed.slice(0, Number(RECOVERED)).map(row => row.split(/\s/)[0])
    for (const row of (await rows.all()).slice(chosen.length)) await row.getByRole('checkbox').uncheck()
    await dialog.getByLabel('Type cluster1 to confirm').fill('cluster1')
    await dialog.getByLabel('Reason').fill('power cut')
    await dialog.getByRole('heading', {name: /VMs: /}).waitFor()
    // DRBD proves for some groups that the lost site has stopped them; the others need the confirmation.
    const confirmation = dialog.getByLabel('I confirm that cluster1 is powered off')
    if (await confirmation.isVisible()) await confirmation.check()
    faults.push(...await look(page, 'planned'))
    const begun = Date.now()
    await dialog.getByRole('button', {name: /^Fail over \d+ VMs? to cluster2/}).click()
    // Where node agents do not run DRBD's commands, the page shows them.
    await page.waitForFunction(() => [...document.querySelectorAll('[role=dialog] li')].every(row => /completed|Manual action required/.test(row.innerText)))
    const rank = new Map(listed.map((row, index) => [row.split(/\s/)[0].split('/')[1], priorities[index]]))
    assert.deepEqual(ordered.map(group => rank.get(group)), priorities.slice(0, chosen.length))
    faults.push(...await look(page, 'ordered'))
    await dialog.getByRole('button', {name: 'Close', exact: true}).last().click()
    const commands = page.getByLabel(/^Command for/)
    if (await commands.count()) faults.push(...await look(page, 'commands'))
    // Read before the first is typed: each one leaves the page when it has worked.
    const lines = await commands.evaluateAll(all => all.map(one => [one.getAttribute('aria-label').split(' ').at(-1), one.value]))
    for (const [node, line] of lines) await promisify(execFile)('bash', ['-c', line], {env: {...process.env, PATH: `${NODES}/${node}:${process.env.PATH}`}})
    await page.waitForFunction(number => [...document.querySelectorAll('.operation')].filter(one => one.querySelector('.headline').innerText.includes('completed')).length >= number, chosen.length)
    console.log(`${chosen.length} groups were recovered ${Date.now() - begun} ms after the order`)
    for (const group of chosen) {
      const moved = operation(page, group)
      const unfold = moved.getByRole('button', {name: 'Show steps'})
      if (await unfold.isVisible()) await unfold.click()
      for (const step of ['Fence the source', 'Verify replication', 'Transfer ownership', 'Start VMs']) assert.match(await moved.locator('.step', {hasText: step}).innerText(), /\d s$/, `${group}: ${step}`)
    }
    faults.push(...await look(page, 'recovered'))
    assert.deepEqual([...faults, ...page.faults], [])
  },

  async text(browser) {
    const page = await enter(await browser.newContext(), url, OPERATOR_TOKEN)
    const answer = await page.evaluate(([group, reason]) => fetch('api/deployments/prod/failovers', {
      method: 'POST', headers: {'Content-Type': 'application/json'},
      body: JSON.stringify({group, target: 'no-such-cluster', reason})
    }).then(answer => answer.status), [name, HOSTILE])
    assert.equal(answer, 201)
    await visit(page, 'History')
    await page.getByText(HOSTILE).first().waitFor()
    assert.equal(await page.locator('main img').count(), 0)
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', {name: 'Export CSV'}).click()])
    assert.ok(readFileSync(await download.path(), 'utf8').includes('"<img src=x onerror=alert(1)> ""quoted"" =1+1'))
    assert.deepEqual(page.faults, [])
  },

  async viewer(browser) {
    const page = await enter(await browser.newContext(), url, VIEWER_TOKEN)
    await visit(page, 'Protection')
    await page.getByText(name, {exact: true}).waitFor()
    assert.equal(await page.getByRole('button', {name: /Fail (over|back)|Dry run/}).count(), 0)
    await visit(page, 'Sites')
    assert.equal(await page.getByRole('button', {name: /^Fail over/}).count(), 0)
  },

  async silence(browser) {
    const page = await enter(await browser.newContext(), url, OPERATOR_TOKEN)
    process.kill(Number(SERVER_PID), 'SIGSTOP')
    try {
      const begun = Date.now()
      await page.getByText('This data may be out of date').waitFor()
      console.log(`a silent server was noticed after ${Date.now() - begun} ms`)
    } finally {
      process.kill(Number(SERVER_PID), 'SIGCONT')
    }
    await page.getByText('live', {exact: true}).waitFor()
  }
}

const browser = await launch()
try {
  for (const scenario of process.argv.slice(2)) {
    console.log(scenario)
    await scenarios[scenario](browser)
  }
} finally {
  await browser.close()
}
