import {Alert, Button, Card, CardBody, ClipboardCopy, Content, Spinner} from '@patternfly/react-core'
import type {Finding, Preflight} from './api'
import {type Checked, finding} from './checks'
import {Cordon} from './Cordon'
import {ago, count, localTimes, moment} from './format'
import {Label} from './Label'
import {riskOfAll, riskText} from './loss'
import {colour, isIll, type Site} from './model'
import {leftOn} from './plan'
import type {Surroundings} from './Shell'

const MEANING: Record<string, string> = {
  Healthy: 'All health checks are passing.',
  SiteDown: 'The site is down: all health checks are failing. Wait for it to recover, or fail over its groups.',
  ApiOnlyDown: 'The API server is unreachable, but the VMs are still running, so an emergency failover would be rejected. Restore the API server.',
  LinkDown: 'Both sites are reachable, but the replication link is down. The VMs keep running. Restore the network between the sites.',
  AgentsDown: 'The node agents are not reporting, so a failover to this site cannot be verified as safe. Restore the node agents.',
  Unknown: 'There is not enough data to determine the site status. If both sites are unknown, check the network of the quorum cluster.'
}

/** Is a site lost, and what do I click or type? */
export function Sites(around: Surroundings) {
  const {name, deployment: {groups, sites, storage, cordoned, limits}, may, now, leaveSite, checks} = around
  const other = (site: Site) => sites.find(one => one !== site)!
  const of = (site: Site) => groups.filter(group => group.on === site.name)
  return <>
    <Content component="h1">Sites</Content>
    <div className="sites">{sites.map(site => {
      const here = of(site)
      const atRisk = riskOfAll(here.map(group => group.atRisk))
      const left = leftOn(site, groups)
      const lost = site.verdict === 'SiteDown'
      return <Card key={site.name}><CardBody>
        <div className="headline"><h2><bdi>{site.name}</bdi></h2><span className="muted">{site.role === 'primary' ? 'primary site' : 'DR site'}{detected(checks.found, site.name)}</span>
          <Label status={colour(site)}>{site.verdict}</Label></div>
        <p>{MEANING[site.verdict]} {site.since && <span className="muted">Since {moment(site.since)}, {ago(site.since, now())}.</span>}</p>
        <h3>Health checks</h3>
        <ul>{site.witnesses.map(witness => <li key={witness}><bdi>{localTimes(witness)}</bdi></li>)}</ul>
        <Credential finding={finding(checks.found, site.name, 'credential')}/>
        <h3>{count(here.length, 'active group')}</h3>
        {here.length > 0 && <p>Data loss {lost ? 'if they fail over now' : 'if the site failed now'}: {riskText(atRisk, now())}</p>}
        {left.length > 0 && may.order && other(site).verdict !== 'SiteDown' && <Button variant={lost ? 'danger' : 'secondary'} onClick={() => leaveSite({from: site, to: other(site), groups: left})}>Fail over {count(left.length, 'group')} to {other(site).name}…</Button>}
        {left.length > 0 && lost && <><p className="muted">Equivalent command:</p>
          <ClipboardCopy isReadOnly hoverTip="Copy" clickTip="Copied">{`pgctl failover --all --from ${site.name} --emergency --deployment ${name}`}</ClipboardCopy></>}
      </CardBody></Card>
    })}</div>
    <Card><CardBody>
      <h2>Deployment</h2>
      <p>Storage model: {MODELS[storage] ?? storage}</p>
      <ul>{limits.filter(limit => limit.name !== 'eventBytesPerSecond').map(limit => <li key={limit.name}>{LIMITS[limit.name] ?? limit.name}: {limit.used}{limit.limit !== undefined && ` of ${limit.limit}`}</li>)}</ul>
      <Checks {...checks} sites={sites} now={now}/>
      <Cordon name={name} cordoned={cordoned} may={may.cordon}/>
    </CardBody></Card>
  </>
}

const LIMITS: Record<string, string> = {groups: 'Groups', virtualMachines: 'Protected VMs', failoversAtOnce: 'Planned failovers in progress'}

const MODELS: Record<string, string> = {linstor: 'LINSTOR', 'drbd-operator': 'DRBD Operator'}

/** How old the credential is with which the control plane reaches the site, and when it ends. */
function Credential({finding}: {finding?: Finding}) {
  if (!finding) return null
  return <><h3>Credential</h3><p>{finding.outcome !== 'ok' && <><Label isCompact status="warning">rotation due</Label> </>}<bdi>{finding.message}</bdi></p></>
}

/** VM platform and storage as they were found at the site, not as they were declared. */
function detected(found: Preflight | undefined, site: string): string {
  const said = (check: string) => {
    const seen = finding(found, site, check)
    return seen?.outcome === 'ok' ? seen.message : undefined
  }
  return [said('virtualization'), MODELS[said('storage') ?? '']].filter(Boolean).map(one => `, ${one}`).join('')
}

/** Credentials are shown with their sites. */
function Checks({found, foundAt, fault, busy, check, sites, now}: Checked & {sites: Site[], now: () => number}) {
  const problems = found?.clusters.flatMap(cluster => cluster.findings.filter(one => one.outcome !== 'ok' && one.check !== 'credential').map(one => ({...one, cluster: cluster.name}))) ?? []
  const changed = sites.find(site => isIll(site) && (site.since ?? 0) > foundAt)
  return <>
    {fault && <Alert isInline isLiveRegion variant="danger" title={`Could not run the preflight checks: ${fault}`} component="h3"/>}
    {found && <Alert isInline isLiveRegion variant={changed ? 'info' : !found.passed ? 'danger' : problems.length ? 'warning' : 'success'} component="h3"
      title={`${found.passed ? 'Both clusters passed all checks' : 'Some checks failed'} ${changed ? `before the status of ${changed.name} changed to ${changed.verdict}` : ago(foundAt, now())}`}>
      {problems.length > 0 && <ul>{problems.map(one => <li key={one.cluster + one.check}><bdi>{one.cluster}</bdi>, {one.check}: {one.outcome}{one.message && <>: <bdi>{one.message}</bdi></>}</li>)}</ul>}
    </Alert>}
    <div className="deeds"><Button variant="secondary" isDisabled={busy} onClick={() => check(true)}>Rerun preflight checks</Button> {busy && <Spinner size="md" aria-label="Checking"/>}</div>
  </>
}
