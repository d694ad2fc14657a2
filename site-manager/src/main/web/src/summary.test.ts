import {afterEach, expect, test, vi} from 'vitest'
import {read} from './model'
import {summarize} from './summary'

/** Stands in for an element of the page: only its text matters. */
class Element {
  text = ''
  readonly style = {}
  append(...parts: (string | Element)[]) { this.text += parts.map(part => typeof part === 'string' ? part : part.text).join(' ') }
  replaceChildren(...parts: Element[]) { this.text = ''; this.append(...parts) }
}

afterEach(() => vi.unstubAllGlobals())

test('what is shown until the page is drawn is marked as soon as it may be old', () => {
  const place = new Element()
  vi.stubGlobal('document', {createElement: () => new Element(), getElementById: () => place})
  const state = read([{cluster: 'cluster1', kind: 'ProtectionGroup', namespace: 'shop', name: 'web', object: {vms: [], running: 0, activeCluster: 'cluster1', ready: true}}])
  summarize(state, 'live')
  expect(place.text).toContain('shop/web ready cluster1')
  expect(place.text).not.toContain('may be out of date')
  for (const hearing of ['late', 'silent', 'unled'] as const) {
    summarize(state, hearing)
    expect(place.text, hearing).toContain('may be out of date')
  }
})
