import {memo, type ReactNode, useEffect, useState} from 'react'
import {
  Alert, Badge, Button, Content, FormSelect, FormSelectOption, Masthead, MastheadBrand, MastheadContent, MastheadMain, Nav, NavItem, NavList,
  Page, PageSection, Switch
} from '@patternfly/react-core'
import {lastDeployment} from './ahead'
import type {Order, Person, Rights} from './api'
import {type Checked, useChecks} from './checks'
import {type Feed, useClock, useFeed} from './feed'
import {duration} from './format'
import {type Departure, Evacuation} from './Evacuation'
import {Help} from './Help'
import {Label} from './Label'
import {type Deployment, type Group, type History, isIll, isOpen} from './model'
import {Moving} from './Moving'
import {OrderDialog} from './OrderDialog'
import {Protected} from './Protected'
import {RecordPage} from './RecordPage'
import {Sites} from './Sites'
import {TestDialog} from './TestDialog'

const PAGES = {protected: 'Protection', moving: 'Operations', record: 'History', sites: 'Sites'}
type PageName = keyof typeof PAGES

/** What all pages need. */
export interface Surroundings {
  name: string
  deployment: Deployment
  history: History
  may: Rights
  now: () => number
  /** What was found out about the clusters and their credentials. */
  checks: Checked
  /** Opens the dialog that leads to an order. */
  ask: (wish: Order, dryRunOnly?: boolean) => void
  /** Opens the dialog that orders a test of the group at the other site. */
  tryOut: (group: Group, to: string) => void
  /** Opens the dialog that orders the move of many groups. */
  leaveSite: (departure: Departure) => void
}

const chosenPage = () => Object.keys(PAGES).find(name => location.hash === `#${name}`) as PageName | undefined

/** The page that answers the most urgent question. */
function mostUrgent({sites, moves}: Deployment): PageName {
  if (moves.some(isOpen)) return 'moving'
  return sites.some(isIll) ? 'sites' : 'protected'
}

function Hearing({feed}: {feed: Feed}) {
  return {
    connecting: <Label status="info">connecting</Label>,
    live: <Label status="success">live</Label>,
    late: <Label status="warning">delayed</Label>,
    silent: <Label status="danger">offline</Label>,
    unled: <Label status="danger">no control plane</Label>
  }[feed.hearing]
}

interface ShellProps {person: Person, dark: boolean, darken: (dark: boolean) => void, leave: (why?: string) => void}

export function Shell({person, dark, darken, leave}: ShellProps) {
  const [name, setName] = useState(() => {
    const last = lastDeployment()
    return person.deployments.includes(last) ? last : person.deployments[0] ?? ''
  })
  const bar = (hearing?: ReactNode) => <Masthead>
    <MastheadMain><MastheadBrand><strong className="brand">Site Manager</strong></MastheadBrand></MastheadMain>
    <MastheadContent><div className="bar">
      {name && <div className="deployment"><FormSelect aria-label="Deployment" value={name}
        onChange={(_, value) => setName(value)}>
        {person.deployments.map(one => <FormSelectOption key={one} value={one} label={one}/>)}
      </FormSelect></div>}
      {hearing}
      <span className="space"/>
      <Switch id="dark" label="Dark" isChecked={dark} onChange={(_, value) => darken(value)}/>
      <bdi className="muted user" title={person.user}>{person.user.split(':').at(-1)}</bdi>
      <Help/>
      <Button variant="link" isInline onClick={() => leave()}>Log out</Button>
    </div></MastheadContent>
  </Masthead>
  if (!name) return <Page masthead={bar()}><PageSection>
    <Alert isInline variant="info" title="You do not have access to any deployments" component="h1">Ask an administrator to grant you a Site Recovery role.</Alert>
  </PageSection></Page>
  return <Watched key={name} name={name} bar={bar} leave={leave}/>
}

function Watched({name, bar, leave}: {name: string, bar: (hearing: ReactNode) => ReactNode, leave: (why?: string) => void}) {
  const feed = useFeed(name)
  const [chosen, setChosen] = useState(chosenPage)
  const [asked, setAsked] = useState<{wish: Order, dryRunOnly: boolean}>()
  const [tried, setTried] = useState<{group: Group, to: string}>()
  const [departure, setDeparture] = useState<Departure>()
  const checks = useChecks(name, feed.now)
  const {deployment, history, ended, may} = feed
  useEffect(() => {
    const follow = () => setChosen(chosenPage())
    addEventListener('hashchange', follow)
    return () => removeEventListener('hashchange', follow)
  }, [])
  useEffect(() => { if (ended?.status === 401) leave(ended.message) }, [ended, leave])

  // Decided once: a page must not change under the hands of the person who uses it.
  const [first, setFirst] = useState<PageName>()
  if (deployment && !first) setFirst(mostUrgent(deployment))
  const page = chosen ?? first ?? 'protected'
  const open = deployment?.moves.filter(isOpen).length ?? 0
  useEffect(() => { document.title = `${open ? `(${open}) ` : ''}${PAGES[page]} · ${name} · Site Manager` }, [open, page, name])
  const ill = deployment?.sites.some(isIll) ?? false
  const around = deployment && {name, deployment, history, may, checks, now: feed.now, tryOut: (group: Group, to: string) => setTried({group, to}), ask: (wish: Order, dryRunOnly = false) => setAsked({wish, dryRunOnly}), leaveSite: setDeparture}
  return <Page masthead={bar(<Hearing feed={feed}/>)} isContentFilled>
    <PageSection className="tabs" hasBodyWrapper={false}><Tabs page={page} open={open} ill={ill}/></PageSection>
    <PageSection isFilled>
      {!ended && <Staleness feed={feed}/>}
      <div className={ended || feed.hearing === 'live' ? '' : 'stale'}>{ended ? <Alert isInline variant="warning" title={ended.message} component="h1"/>
        : !around ? <p role="status">Loading {name}…</p>
        : page === 'protected' ? <Protected {...around}/>
          : page === 'moving' ? <Moving {...around}/>
            : page === 'record' ? <RecordPage {...around}/> : <Sites {...around}/>}</div>
      {around && !ended && asked && <OrderDialog key={`${asked.wish.namespace}/${asked.wish.group}`} {...around} {...asked} close={() => setAsked(undefined)}/>}
      {around && !ended && departure && <Evacuation {...around} {...departure} close={() => setDeparture(undefined)}/>}
      {around && !ended && tried && <TestDialog name={name} pauses={around.deployment.storage === 'linstor'} {...tried} close={() => setTried(undefined)}/>}
    </PageSection>
  </Page>
}

/** Drawn again only when something in it has changed: its list measures itself each time, for which the browser has to lay out the page. */
const Tabs = memo(function Tabs({page, open, ill}: {page: PageName, open: number, ill: boolean}) {
  return <Nav variant="horizontal-subnav" aria-label="Pages"><NavList>
    {(Object.keys(PAGES) as PageName[]).map(one => <NavItem key={one} itemId={one} isActive={one === page} to={`#${one}`}>
      {PAGES[one]}
      {one === 'moving' && open > 0 && <> <Badge screenReaderText="in progress">{open}</Badge></>}
      {one === 'sites' && ill && <> <Label isCompact status="danger">alert</Label></>}
    </NavItem>)}
  </NavList></Nav>
})

/** Says so when the page may show an old state. */
function Staleness({feed}: {feed: Feed}) {
  const now = useClock(feed.now, 1_000)
  if (feed.hearing === 'live' || feed.hearing === 'connecting') return null
  const age = duration(Math.round((now - feed.lastNews) / 1000)).replace('.0 s', ' s')
  const title = (why: string) => feed.deployment ? `${why}. This data may be out of date.` : why
  if (feed.hearing === 'unled') return <Alert isInline isLiveRegion variant="danger" title="No control plane is running this deployment. Showing the last known state." component="h2">
    <Content component="p">Requests stay pending until a control plane is available. Running VMs are not affected.</Content></Alert>
  return feed.hearing === 'silent'
    ? <Alert isInline isLiveRegion variant="danger" title={title(`No connection to Site Manager for ${age}`)} component="h2">
      <Content component="p">Reconnecting automatically. Failovers do not depend on Site Manager; follow them with <code>pgctl status</code>.</Content></Alert>
    : <Alert isInline isLiveRegion variant="warning" title={title(`No updates for ${age}`)} component="h2">
      <Content component="p">Site Manager is reachable, but the onboarding API or Kafka is not responding. Check the current state with <code>pgctl status</code>.</Content></Alert>
}
