// What a person does on the page, for all scenarios.
import {mkdirSync, readFileSync} from 'node:fs'
import {createRequire} from 'node:module'
import assert from 'node:assert/strict'
import {chromium} from 'playwright-core'

const {CHROMIUM, SHOTS} = process.env
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

if (SHOTS) mkdirSync(SHOTS, {recursive: true})

export const launch = () => chromium.launch({executablePath: CHROMIUM, args: ['--disable-background-networking', '--disable-component-update', '--disable-sync']})

/** Logs in. `page.faults` has what went wrong in the page since then. */
export async function enter(context, url, token) {
  const page = await context.newPage()
  page.setDefaultTimeout(60_000)
  page.faults = []
  page.on('pageerror', fault => page.faults.push(fault.message))
  page.on('dialog', dialog => { page.faults.push(`a script ran: ${dialog.message()}`); void dialog.dismiss() })
  await page.goto(url)
  await page.getByLabel('Token').fill(token)
  await page.getByRole('button', {name: 'Log in'}).click()
  await page.getByText('live', {exact: true}).waitFor()
  return page
}

/** Faults that axe finds, and a picture for people to look at. */
export async function look(page, as) {
  await page.waitForTimeout(300) // Transitions end: axe would measure half faded colours.
  if (SHOTS) await page.screenshot({path: `${SHOTS}/${as}.png`})
  await page.evaluate(axe)
  const {violations} = await page.evaluate(() => globalThis.axe.run())
  return violations.map(one => `${as}: ${one.id}: ${one.nodes.map(node => node.html).join(' ').slice(0, 400)}`)
}

export async function visit(page, label) {
  await page.getByRole('link', {name: label}).first().click()
  await page.getByRole('heading', {name: label, level: 1}).waitFor()
}

/** What the Operations page shows for a group's latest failover. */
export const operation = (page, group) => page.locator('.operation', {has: page.getByRole('heading', {name: group, exact: true})}).first()

/** What is cut off or lies over something else. Runs in the page. */
function cutOff() {
  const named = one => `${one.tagName} ${one.textContent.trim().slice(0, 40)}`
  const seen = [...document.querySelectorAll('.pf-v6-c-card')].flatMap(card => {
    const edge = Math.min(innerWidth, card.getBoundingClientRect().right) + 1
    return [...card.querySelectorAll('td > div, button, p, li, label, input')].filter(one => one.getBoundingClientRect().right > edge)
  })
  seen.push(...[...document.querySelectorAll('.bar .pf-v6-c-label__text, .bar button')].filter(one => one.scrollWidth > one.clientWidth + 1 || one.getBoundingClientRect().right > innerWidth))
  const [brand, choice] = ['.brand', '.deployment'].map(one => document.querySelector(one).getBoundingClientRect())
  return [...seen.map(named), ...brand.right > choice.left && brand.bottom > choice.top ? ['the name of the page'] : []]
}

const WINDOWS = [['light', 1280], ['dark', 1400], ['dark', 768], ['light', 360]]

/** All pages, light and dark, from a wall to a phone: accessible, and not wider than the window. */
export async function visitAll(browser, url, token, windows = WINDOWS) {
  const faults = []
  for (const [colorScheme, width] of windows) {
    const context = await browser.newContext({colorScheme, viewport: {width, height: 900}})
    const page = await enter(context, url, token)
    for (const label of ['Protection', 'Operations', 'History', 'Sites']) {
      await visit(page, label)
      faults.push(...await look(page, `${label.replace(/\W/g, '').toLowerCase()}-${colorScheme}-${width}`))
      const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)
      const squeezed = await page.evaluate(() => [...document.querySelectorAll('td > div')].filter(one => one.innerText.length > 3 && one.clientWidth < 24).length)
      if (squeezed) faults.push(`${label} has ${squeezed} cells too narrow to read in a window of ${width}`)
      const cut = await page.evaluate(cutOff)
      if (cut.length) faults.push(`${label} cuts off in a window of ${width}: ${cut.slice(0, 5).join('; ')}`)
      if (wide > 0) faults.push(`${label} is ${wide} pixels wider than a window of ${width}`)
    }
    faults.push(...page.faults)
    await context.close()
  }
  assert.deepEqual(faults, [])
}
