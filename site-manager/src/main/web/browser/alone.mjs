// Tries the page against a stand-in for everything behind it: node browser/alone.mjs SCENARIO…
// SITE_MANAGER is bin/site-manager; CHROMIUM and SHOTS come from the environment, too.
import assert from 'node:assert/strict'
import {readFileSync} from 'node:fs'
import {createServer, request} from 'node:http'
import {enter, launch, operation, visit, visitAll} from './person.mjs'
import {certificate, serve} from './server.mjs'
import {standIn} from './standin.mjs'

const {SITE_MANAGER, SHOTS} = process.env
const HOSTILE = '=HYPERLINK("http://elsewhere.example","x") <img src=x onerror=alert(1)> \u202Efdp.exe'

const picture = async (page, name) => { if (SHOTS) await page.screenshot({path: `${SHOTS}/${name}.png`}) }
const after = begun => `${((performance.now() - begun) / 1000).toFixed(1)} s`

const scenarios = {
  pages: ({site, browser}) => visitAll(browser, site.url, 'operator-1'),

  async deeds({api, site, browser}) {
    const page = await enter(await browser.newContext(), site.url, 'operator-1')
    await page.getByRole('button', {name: 'Test production/web-shop'}).click()
    await picture(page, 'test-dialog')
    await page.getByLabel('Keep the test VMs').check()
    await page.getByRole('button', {name: 'Test web-shop', exact: true}).click()
    await page.getByText('3 of 3 VMs work').waitFor()
    await picture(page, 'tested')
    await page.getByRole('button', {name: 'Clean up the test of production/web-shop'}).click()
    await page.getByText('3 of 3 VMs work').waitFor({state: 'detached'})
    await visit(page, 'Sites')
    await page.getByRole('button', {name: 'Cordon…'}).click()
    await page.getByLabel('Reason for the cordon').fill(HOSTILE)
    await page.getByRole('button', {name: 'Cordon prod'}).click()
    await page.getByText(HOSTILE).waitFor()
    await picture(page, 'cordoned')
    await page.getByRole('button', {name: 'Uncordon'}).click()
    await page.getByRole('button', {name: 'Cordon…'}).waitFor()
    const viewer = await enter(await browser.newContext(), site.url, 'viewer-1')
    for (const label of ['Protection', 'Sites', 'Operations']) {
      await visit(viewer, label)
      assert.equal(await viewer.getByRole('button', {name: /Test|Dry run|Fail|Cordon|Uncordon|Retry|Recover|Clean up/}).count(), 0, label)
    }
    assert.deepEqual([...page.faults, ...viewer.faults], [])
    void api
  },

  async loss({api, site, browser}) {
    api.lose('frankfurt')
    const page = await enter(await browser.newContext(), site.url, 'operator-1')
    // The page that answers the most urgent question is the first one.
    await page.getByRole('heading', {name: 'Sites', level: 1}).waitFor()
    await picture(page, 'lost')
    await page.getByRole('button', {name: /^Fail over \d+ groups to dublin…/}).click()
    await page.getByLabel('Type frankfurt to confirm').fill('frankfurt')
    await page.getByRole('dialog').getByLabel('Reason').fill('fire')
    await page.getByRole('button', {name: /^Fail over \d+ VMs to dublin$/}).click()
    await page.getByText(/^(\d+) of \1 VMs on dublin$/).waitFor()
    await page.getByRole('button', {name: 'Close', exact: true}).last().click()
    await page.getByText(/0 failed, \d+ completed/).waitFor()
    await picture(page, 'recovered')
    await visit(page, 'Sites')
    await page.getByText('0 active groups').waitFor()
    assert.deepEqual(page.faults, [])
    api.lose()
  },

  async silence({api, site, browser}) {
    const page = await enter(await browser.newContext(), site.url, 'operator-1')
    let begun = performance.now()
    api.silence(true)
    await page.getByText('No updates for').waitFor()
    console.log(`a silent onboarding API was noticed after ${after(begun)}`)
    api.silence(false)
    await page.getByText('live', {exact: true}).waitFor()

    api.lead(false)
    await page.getByText('No control plane is running this deployment').waitFor()
    await picture(page, 'unled')
    api.lead(true)
    await page.getByText('live', {exact: true}).waitFor()

    begun = performance.now()
    await site.stop()
    await page.getByText('No connection to Site Manager').waitFor()
    console.log(`a server that ended was noticed after ${after(begun)}`)
    await picture(page, 'silent')
    await site.start()
    // The sessions went with the server.
    await page.getByLabel('Token').waitFor()
    assert.ok(await page.getByText('Your session has ended').isVisible())
    assert.deepEqual(page.faults, [])
  },

  async expiry({api, site, browser}) {
    const page = await enter(await browser.newContext(), site.url, 'operator-expires')
    await enter(await browser.newContext(), site.url, 'operator-stays')
    api.expire('operator-expires')
    await page.getByText('your token has expired').waitFor({timeout: 45_000})
    await picture(page, 'expired')
  },

  async clock({site, browser}) {
    const context = await browser.newContext()
    // Five hours ahead.
    await context.addInitScript(() => {
      const Right = Date
      const ahead = 5 * 3_600_000
      globalThis.Date = class extends Right { constructor(...given) { if (given.length) super(...given); else super(Right.now() + ahead) } static now() { return Right.now() + ahead } }
    })
    const page = await enter(context, site.url, 'operator-1')
    await page.getByRole('button', {name: 'Fail over production/group-1', exact: true}).click()
    await page.getByRole('button', {name: 'Fail over group-1 to dublin'}).click()
    const seconds = await operation(page, 'production/group-1').getByRole('timer').innerText()
    assert.match(seconds, /^\d\.\d s$/)
    await operation(page, 'production/group-1').getByText('completed', {exact: true}).waitFor()
    await visit(page, 'Protection')
    await page.getByRole('row', {name: /group-1 /}).getByText('just now').waitFor()
  },

  async tabs({api, site, browser}) {
    // With HTTP/2 no tab has to give way to another one: as many streams as seven tabs have.
    const secure = await serve(SITE_MANAGER, api.url, tls, true)
    const page = await enter(await browser.newContext({ignoreHTTPSErrors: true}), secure.url, 'operator-1')
    await page.evaluate(() => Promise.all(Array.from({length: 6}, () => new Promise(heard => new EventSource('api/deployments/prod/feed').addEventListener('beat', heard)))))
    await visit(page, 'Sites')
    await secure.close()

    const context = await browser.newContext()
    const hide = page => page.evaluate(() => {
      Object.defineProperty(document, 'hidden', {configurable: true, get: () => true})
      document.dispatchEvent(new Event('visibilitychange'))
    })
    const first = await enter(context, site.url, 'operator-1')
    const tabs = [first]
    for (let tab = 2; tab <= 7; tab++) {
      await hide(tabs.at(-1))
      const page = await context.newPage()
      tabs.push(page)
      await page.goto(site.url, {timeout: 30_000})
    }
    await tabs.at(-1).getByText('live', {exact: true}).waitFor({timeout: 30_000})
    await first.evaluate(() => { delete document.hidden; document.dispatchEvent(new Event('visibilitychange')) })
    await first.getByText('live', {exact: true}).waitFor({timeout: 30_000})
  },

  async proxy({api, site, browser}) {
    // Gives an answer to the browser when it has ended, or when it has 64 KiB of it.
    const proxy = createServer((asked, response) => {
      const there = request(site.url + asked.url, {method: asked.method, headers: asked.headers}, answer => {
        let held = []
        let size = 0
        const pass = () => { if (!response.headersSent) response.writeHead(answer.statusCode, answer.headers); for (const part of held) response.write(part); held = []; size = 0 }
        answer.on('data', part => { held.push(part); size += part.length; if (size > 65_536) pass() })
        answer.on('end', () => { pass(); response.end() })
      })
      there.on('error', () => response.destroy())
      response.on('close', () => there.destroy())
      asked.pipe(there)
    })
    await new Promise(done => proxy.listen(0, '127.0.0.1', done))
    const begun = performance.now()
    const page = await enter(await browser.newContext(), `http://127.0.0.1:${proxy.address().port}`, 'operator-1')
    console.log(`behind a proxy that holds streams back, the page was live after ${after(begun)}`)
    api.change(1)
    await page.getByText(/data loss if the active site/).waitFor()
    api.change(0)
    await page.waitForTimeout(6_000)
    assert.ok(await page.getByText('live', {exact: true}).isVisible())
    assert.deepEqual(page.faults, [])
    proxy.closeAllConnections()
    proxy.close()
  },

  async text({api, site, browser}) {
    api.name(HOSTILE)
    const page = await enter(await browser.newContext(), site.url, 'operator-1')
    await visit(page, 'History')
    await page.getByText(HOSTILE).first().waitFor()
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', {name: 'Export CSV'}).click()])
    const rows = readFileSync(await download.path(), 'utf8').split('\r\n')
    assert.ok(rows.some(row => row.split(`"'${HOSTILE.replaceAll('"', '""')}"`).length === 4), 'person, reason and message are text')
    assert.ok(!/(^|,)"?[=+@]/m.test(rows.join('\n')))
    await page.getByLabel('Dark').check({force: true})
    await page.emulateMedia({media: 'print'})
    await page.evaluate(() => dispatchEvent(new Event('beforeprint')))
    const [sheet, table, paper] = await page.evaluate(() => [document.documentElement.scrollHeight, document.querySelector('table').getBoundingClientRect().height, document.documentElement.className])
    assert.ok(sheet > table, `a report of ${table} pixels is cut off after ${sheet}`)
    assert.ok(!paper.includes('dark'))
    if (SHOTS) await page.pdf({path: `${SHOTS}/record.pdf`})
    assert.equal(await page.locator('main img').count(), 0)
    assert.deepEqual(page.faults, [])
  }
}

const tls = certificate()
const api = await standIn({tls})
const site = await serve(SITE_MANAGER, api.url, tls)
const browser = await launch()
try {
  for (const scenario of process.argv.slice(2)) {
    console.log(scenario)
    await scenarios[scenario]({api, site, browser})
  }
} finally {
  await browser.close()
  await site.close()
  api.stop()
  tls.remove()
}
