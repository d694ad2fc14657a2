import {memo, useMemo, useState} from 'react'
import {Alert, Button, Card, CardBody, CardTitle, Content, ExpandableSection, TextInput} from '@patternfly/react-core'
import {Table, Tbody, Th, Thead, Tr} from '@patternfly/react-table'
import {Cell, ROW} from './Cell'
import {finding} from './checks'
import {ago, count, duration} from './format'
import {Label} from './Label'
import {riskOfAll, riskText} from './loss'
import {Message} from './Message'
import {type Curve, type Group, isIll, isOpen, outage, target, together, total} from './model'
import {useNear, usePrinting} from './near'
import {Pages} from './Pages'
import {RiskPlot, Spark} from './Plot'
import type {Surroundings} from './Shell'

const PER_PAGE = 50
const HOUR = 3_600_000
const DAY = 24 * HOUR

/** After so long without a test or a move nobody knows whether the VMs would start at the other site. */
const OLD_PROOF = 35 * 24 * HOUR
const NO_CURVE: Curve = []
const READY = {
  yes: <Label isCompact status="success">ready</Label>, no: <Label isCompact status="danger">not ready</Label>,
  moving: <Label isCompact status="info">failing over</Label>, starting: <Label isCompact status="info">initializing</Label>
}

/** Would a failover go today? */
export function Protected({deployment, history, may, checks, ask, tryOut, now}: Surroundings) {
  const {groups, sites, unprotected, storage, requests, cordoned, past} = deployment
  const lost = sites.filter(isIll)
  const ending = sites.flatMap(site => { const found = finding(checks.found, site.name, 'credential'); return found && found.outcome !== 'ok' ? [{site, message: found.message}] : [] })
  const [wanted, setWanted] = useState('')
  const [page, setPage] = useState(1)
  const printing = usePrinting()
  const found = useMemo(() => groups.filter(group => group.id.includes(wanted.trim())), [groups, wanted])
  const last = Math.max(1, Math.ceil(found.length / PER_PAGE))
  const shown = Math.min(page, last)
  const ready = groups.filter(group => group.ready === 'yes').length
  const atRisk = riskOfAll(groups.map(group => group.atRisk))
  const minute = Math.floor(now() / 60_000) * 60_000
  const tenSeconds = Math.floor(now() / 10_000) * 10_000
  const sum = useMemo(() => total(history, now(), HOUR), [tenSeconds, history.since])
  return <>
    <Content component="h1">Protection</Content>
    <div className="totals">
      <Total figure={`${ready} of ${groups.length}`} text="groups ready for failover" bad={groups.some(group => group.ready === 'no')}/>
      <Total figure={String(unprotected.length)} text={`unprotected VM${unprotected.length === 1 ? '' : 's'}`} bad={unprotected.length > 0}/>
      <Total figure={atRisk.unknown ? 'unknown' : riskText({bytes: atRisk.bytes}, minute)} text="data loss if the active site failed now" bad={!!atRisk.unknown || atRisk.bytes > 0}/>
    </div>
    {lost.map(site => <Alert key={site.name} isInline variant="danger" component="h2" title={outage(site)}>
      It is the active site of {count(groups.filter(group => group.on === site.name).length, 'group')}. See the <a href="#sites">Sites</a> page for next steps.</Alert>)}
    {ending.map(({site, message}) => <Alert key={site.name} isInline variant="warning" component="h2" title={`Rotate the credential for ${site.name}`}><bdi>{message}</bdi></Alert>)}
    {cordoned !== undefined && <Alert isInline variant="warning" title="Cordoned: new groups and planned failovers are blocked" component="h2">Reason: <bdi>{cordoned}</bdi>. See <a href="#sites">Sites</a>.</Alert>}
    {history.since > 0 && <RiskPlot curve={together(past, sum)} now={now()} span={DAY}/>}
    {groups.length === 0 ? <Alert isInline variant="info" title="No protection groups yet" component="h2">
      Protect VMs with <code>pgctl create protectiongroup NAME --vm VM -n NAMESPACE</code>.
    </Alert> : <Card><CardBody>
      <div className="tools">
        <TextInput type="search" aria-label="Find a group" placeholder="Find a group" value={wanted} onChange={(_, value) => { setWanted(value); setPage(1) }}/>
        <Pages count={found.length} perPage={PER_PAGE} page={shown} turn={setPage}/>
      </div>
      <Table aria-label="Protection groups" variant="compact" gridBreakPoint={printing ? '' : 'grid-xl'}>
        <Thead><Tr><Th modifier="nowrap">Group</Th><Th modifier="nowrap">Failover readiness</Th><Th modifier="nowrap">Active site</Th><Th modifier="nowrap">Data at risk</Th><Th modifier="nowrap">Last tested</Th><Th screenReaderText="Actions"/></Tr></Thead>
        <Tbody>{found.slice((shown - 1) * PER_PAGE, shown * PER_PAGE).map((group, index) =>
          <Row key={group.id} index={index} printing={printing} group={group} to={target(group, sites)?.name} back={target(group, sites)?.role === 'primary'} may={may.order}
            test={may.test} curve={history.groups[group.id]} ask={ask} tryOut={tryOut} now={minute}/>)}</Tbody>
      </Table>
      {found.length === 0 && <Content component="p" className="muted">No groups match the search.</Content>}
    </CardBody></Card>}
    {requests.length > 0 && <Card><CardTitle component="h2">VMs migrating to replicated storage</CardTitle><CardBody>
      <ul className="vms">{requests.map(request => <li key={request.vm}><bdi>{request.vm}</bdi> <Label isCompact status={request.phase === 'Failed' ? 'danger' : 'info'}>{request.phase}</Label>
        <span className="reason"><Message text={request.message}/></span></li>)}</ul></CardBody></Card>}
    {unprotected.length > 0 && <Card><CardTitle component="h2">Unprotected VMs</CardTitle><CardBody>
      <Content component="p">{unprotected.length === 1 ? 'This VM is' : 'These VMs are'} not in a group and will not be recovered by a failover. {storage === 'linstor'
        ? <>Protect {unprotected.length === 1 ? 'it' : 'them'} with <code>pgctl create protectiongroup</code>.</> : <>To protect a VM, replicate its disks with a ProtectionRequest, then add it to a group.</>}</Content>
      <ExpandableSection toggleText={`Show ${count(unprotected.length, 'VM')}`}>
        <ul className="names">{unprotected.slice(0, 500).map(vm => <li key={vm}><bdi>{vm}</bdi></li>)}</ul>
        {unprotected.length > 500 && <p>… and {unprotected.length - 500} more</p>}
      </ExpandableSection>
    </CardBody></Card>}
  </>
}

const Total = ({figure, text, bad}: {figure: string, text: string, bad: boolean}) =>
  <div className={bad ? 'total bad' : 'total'}><strong>{figure}</strong> <span>{text}</span></div>

interface RowProps {
  index: number, printing: boolean, group: Group, to?: string, back: boolean, may: boolean, test: boolean, curve?: Curve, ask: Surroundings['ask'], tryOut: Surroundings['tryOut'], now: number
}

const same = (one: RowProps, other: RowProps) =>
  one.printing === other.printing && one.to === other.to && one.may === other.may && one.test === other.test && one.curve === other.curve && one.now === other.now && JSON.stringify(one.group) === JSON.stringify(other.group)

/** A real move proves as much as a test. */
function Proof({group, now}: {group: Group, now: number}) {
  const move = group.lastMove
  if (move && isOpen(move)) return 'in progress'
  const moved = move?.state === 'completed' && !move.leftBehind && move.startedAt ? move.finishedAt : undefined
  const tested = group.testedAt
  const at = Math.max(moved ?? 0, tested ?? 0)
  if (!at) return <Label isCompact status="warning">never</Label>
  const age = now - at > OLD_PROOF ? <Label isCompact status="warning">{ago(at, now)}</Label> : ago(at, now)
  return <>{age}<br/><span className="muted unbroken">{at === moved ? `failed over in ${duration((moved - move!.startedAt!) / 1000)}` : 'test failover'}</span></>
}

/** Drawn again only when its group has changed: there may be 1,000. */
const Row = memo(function Row({index, printing, group, to, back, may, test, curve = NO_CURVE, ask, tryOut, now}: RowProps) {
  const {row, drawn, style} = useNear(index, printing)
  const wish = {group: group.name, namespace: group.namespace, target: to ?? ''}
  if (!drawn) return <tr className={ROW} ref={row} style={style}><Cell label="Group"><bdi>{group.name}</bdi></Cell></tr>
  return <tr className={ROW} ref={row}>
    <Cell label="Group"><strong><bdi>{group.name}</bdi></strong><br/><bdi className="muted">{group.namespace}</bdi></Cell>
    <Cell label="Failover readiness" className="why">{READY[group.ready]} <Message text={group.why}/></Cell>
    <Cell label="Active site"><bdi>{group.on ?? 'none'}</bdi><br/><span className="muted">{group.running === undefined ? 'unreachable' : `${group.running} of ${count(group.size, 'VM')} running`}</span>
      {group.leftBehind > 0 && <><br/><Label isCompact status="warning">{group.leftBehind} not recovered</Label></>}</Cell>
    <Cell label="Data at risk">{riskText(group.atRisk, now)}<br/><span className="muted">{group.replication}</span><Spark curve={together(group.pastRisk, curve)} since={now - DAY} now={now + 60_000}/></Cell>
    <Cell label="Last tested"><Proof group={group} now={now}/></Cell>
    <Cell label="Actions" className="actions">{to && group.ready !== 'moving' && <div className="buttons">
      {may && <Button size="sm" variant="link" aria-label={`Dry run of ${group.id}`} onClick={() => ask(wish, true)}>Dry run</Button>}
      {test && <Button size="sm" variant="link" aria-label={`Test ${group.id}`} onClick={() => tryOut(group, to)}>Test…</Button>}
      {may && group.leftBehind > 0 && <Button size="sm" variant="secondary" aria-label={`Recover VMs of ${group.id}`} onClick={() => ask({...wish, target: group.on!})}>Recover VMs…</Button>}
      {may && <Button size="sm" variant="secondary" aria-label={`${back ? 'Fail back' : 'Fail over'} ${group.id}`} onClick={() => ask(wish)}>{back ? 'Fail back…' : 'Fail over…'}</Button>}
    </div>}</Cell>
  </tr>
}, same)
