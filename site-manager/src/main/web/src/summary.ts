import type {Hearing} from './connection'
import type {Deployment} from './model'

const MOST_ROWS = 10
const READY = {yes: 'ready', no: 'not ready', moving: 'failing over', starting: 'initializing'}

function element(name: string, ...content: (string | Node)[]) {
  const made = document.createElement(name)
  made.append(...content)
  made.style.padding = '.25rem 2rem .25rem 0'
  return made
}

/**
 * Shows sites and the most urgent groups until the page is drawn, which takes seconds on a busy machine. The page replaces the element
 * that this writes to.
 */
export function summarize({sites, groups}: Deployment, hearing: Hearing) {
  const rows = groups.slice(0, MOST_ROWS).map(group => element('tr', ...[group.id, READY[group.ready], group.on ?? 'no active site'].map(text => element('td', element('bdi', text)))))
  document.getElementById('ahead')?.replaceChildren(
    element('p', hearing === 'live' ? 'Site Manager' : 'Site Manager. This data may be out of date.'),
    element('p', sites.map(site => `${site.name}: ${site.verdict}`).join(', ')),
    element('p', `${groups.filter(group => group.ready === 'yes').length} of ${groups.length} groups ready for failover`),
    element('table', element('tbody', ...rows)))
}
