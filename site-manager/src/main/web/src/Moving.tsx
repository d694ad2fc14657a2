import {useState} from 'react'
import {Alert, Button, Card, CardBody, ClipboardCopy, Content} from '@patternfly/react-core'
import {cancel, clear} from './api'
import {count} from './format'
import {Label} from './Label'
import {Message, UserName} from './Message'
import {lossText} from './loss'
import {colour, isOpen, type Move, needsWord, orderer, type Site, type Test, typed} from './model'
import type {Surroundings} from './Shell'
import {Headline, Timeline} from './Timeline'

const RECENT = 15 * 60_000

/** More operations than this are shown with one line each. */
const MOST_OPEN = 3

/** Operations that wait for a person come first, finished ones last. */
const urgency = (move: Move) => move.step === 'AwaitingOperator' ? 0 : move.state === 'failed' ? 1 : isOpen(move) ? 2 : 3

/** Where is it, how long yet, can I go back? */
export function Moving(around: Surroundings) {
  const {name, deployment: {moves, tests, sites}, may, now} = around
  const latest = new Map<string, Move>()
  for (const move of moves) if (!latest.has(move.group)) latest.set(move.group, move)
  const shown = moves
    .filter(move => isOpen(move) || latest.get(move.group) === move && now() - (move.finishedAt ?? move.orderedAt) < RECENT)
    .sort((one, other) => urgency(one) - urgency(other) || (isOpen(one) ? one.orderedAt - other.orderedAt : other.orderedAt - one.orderedAt))
  const open = shown.filter(isOpen).length
  const failed = shown.filter(move => move.state === 'failed').length
  return <>
    <Content component="h1">Operations</Content>
    <div className="strip">{sites.map(site => <span key={site.name}>
      <Label isCompact status={colour(site)}>{site.verdict}</Label> <bdi>{site.name}</bdi></span>)}
      {shown.length > MOST_OPEN && <strong>{count(open, 'group')} in progress, {failed} failed, {shown.filter(move => move.state === 'completed').length} completed</strong>}</div>
    {may.order && sites.map(site => <Doubts key={site.name} {...around} from={site} moves={shown.filter(move => needsWord(move, sites) && move.to !== site.name)}/>)}
    {shown.length > MOST_OPEN && <Commands moves={shown}/>}
    {open === 0 && !(may.order && shown.some(move => needsWord(move, sites))) && <Alert isInline variant={failed ? 'warning' : 'info'} title={failed ? `No failovers in progress; ${failed} failed recently` : 'No failovers in progress'} component="h2">
      Fail over a group from the <a href="#protected">Protection</a> page, or a whole site from the <a href="#sites">Sites</a> page.
      {shown.length > 0 && ' Recent failovers are listed below.'}</Alert>}
    {shown.map(move => <Operation key={move.uid} {...around} move={move} brief={shown.length > MOST_OPEN}/>)}
    {tests.filter(test => test.state === 'running' || test.copies || now() - (test.finishedAt ?? 0) < RECENT).map(test => <TestCard key={test.name} name={name} test={test} may={may.clear}/>)}
  </>
}

/** What only a person may type. */
function Commands({moves}: {moves: Move[]}) {
  const waiting = moves.filter(move => isOpen(move) && move.commands.length > 0)
  if (waiting.length === 0) return null
  return <Alert isInline variant="warning" title={`Manual action required: run these commands on the nodes listed (${count(waiting.length, 'failover')} waiting)`} component="h2">
    {typed(waiting).map(([node, line]) => <div key={node} className="typed"><bdi>{node}</bdi> <ClipboardCopy isReadOnly hoverTip="Copy" clickTip="Copied" textAriaLabel={`Command for ${node}`}>{line}</ClipboardCopy></div>)}
    If drbdadm is not installed on a node, see <code>pgctl explain drbdadm</code>.</Alert>
}

/** Groups that the control plane does not start on its own, because it cannot tell whether the lost site still runs them. */
function Doubts({deployment: {groups, sites}, leaveSite, from, moves}: Surroundings & {from: Site, moves: Move[]}) {
  const to = sites.find(site => site !== from)
  const waiting = groups.filter(group => moves.some(move => move.group === group.id))
  if (!to || waiting.length === 0) return null
  return <Alert isInline variant="danger" component="h2" title={`Confirm that ${from.name} is powered off to recover ${count(waiting.length, 'group')}`}>
    <p>DRBD cannot verify that all VMs have stopped there. Make sure that <bdi>{from.name}</bdi> is powered off, then retry the failover.</p>
    <Button className="options" variant="danger" onClick={() => leaveSite({from, to, groups: waiting, reason: moves[0].reason})}>Retry {count(waiting.length, 'group')}…</Button>
  </Alert>
}

/** A test: copies of a group at the other site. */
function TestCard({name, test, may}: {name: string, test: Test, may: boolean}) {
  const [fault, setFault] = useState<string>()
  const [busy, setBusy] = useState(false)
  const remove = () => {
    setBusy(true)
    setFault(undefined)
    clear(name, test.name).catch((e: Error) => { setFault(e.message); setBusy(false) })
  }
  return <Card className="operation"><CardBody>
    <div className="headline"><h2>Test failover of <bdi>{test.group}</bdi></h2>{test.cluster && <span>on <bdi>{test.cluster}</bdi></span>}
      <Label isCompact status={test.state === 'running' ? 'info' : test.state === 'succeeded' ? 'success' : 'danger'}>{test.state === 'running' ? test.phase : test.state}</Label></div>
    <div className="said" aria-live="polite"><Message text={test.message || 'Waiting for the control plane to start the test.'}/></div>
    <p>Requested by: <UserName name={orderer(test)}/></p>
    {fault && <Alert isInline isLiveRegion variant="danger" title={`Could not clean up the test: ${fault}`} component="h3"/>}
    {may && test.central && test.copies && <div className="deeds"><Button variant="secondary" isDisabled={busy} isLoading={busy} onClick={remove}
      aria-label={`${test.state === 'running' ? 'Stop the test' : 'Clean up the test'} of ${test.group}`}>{test.state === 'running' ? 'Stop the test' : 'Clean up the test'}</Button></div>}
  </CardBody></Card>
}

function Operation({name, deployment: {moves, groups}, may, now, ask, move, brief}: Surroundings & {move: Move, brief: boolean}) {
  const [fault, setFault] = useState<string>()
  const [busy, setBusy] = useState(false)
  const [unfolded, setUnfolded] = useState<boolean>()
  const open = isOpen(move)
  const details = unfolded ?? !brief
  const group = groups.find(one => one.id === move.group)
  const stop = () => {
    setBusy(true)
    setFault(undefined)
    cancel(name, move.name).catch((e: Error) => setFault(e.message)).finally(() => setBusy(false))
  }
  return <Card className={brief ? 'operation brief' : 'operation'}><CardBody>
    <Headline move={move} moves={moves} now={now} everyMs={brief ? 1_000 : 100}/>
    <div className="said" aria-live="polite"><Message text={move.message || 'Waiting for the control plane to start the failover.'}/></div>
    {!brief && <Commands moves={[move]}/>}
    {details && <div className="columns">
      {open || move.startedAt ? <Timeline move={move} now={now}/> : <p className="muted">The request was rejected. No changes were made.</p>}
      <div>
        <h3>VMs</h3>
        <ul className="vms">{move.vms.map(vm => <li key={vm.name}>
          <bdi>{vm.name}</bdi> <span className="muted"><bdi>{vm.cluster}</bdi></span>
          <Label isCompact variant="outline" status={vm.state === 'Running' ? 'success' : vm.reason ? 'warning' : undefined}>{vm.state}</Label>
          {vm.reason && <span className="reason"><Message text={vm.reason}/></span>}
        </li>)}</ul>
        {move.vms.length === 0 && <p className="muted">Unknown</p>}
        {move.checks.length > 0 && <><h3>Safety checks</h3><ul className="vms">{move.checks.map(check => <li key={check.what}>
          <Label isCompact status={check.outcome === 'good' ? 'success' : check.outcome === 'passed over' ? 'warning' : 'info'}>{check.what}</Label> <bdi>{check.message}</bdi></li>)}</ul></>}
        {move.loss && <p>Data loss: {lossText(move)}</p>}
        <p>Requested by: <UserName name={orderer(move)}/></p>
        {move.reason && <p>Reason: <bdi>{move.reason}</bdi></p>}
      </div>
    </div>}
    {fault && <Alert isInline isLiveRegion variant="danger" title={`Could not cancel the failover: ${fault}`} component="h3"/>}
    <div className="deeds">
      {open && may.cancel && !move.granted && !move.cancelled &&
        <Button variant="secondary" isDanger isDisabled={busy} onClick={stop} aria-label={`Cancel and roll back to ${move.from || 'the source'}, ${move.group}`}>Cancel and roll back to {move.from || 'the source'}</Button>}
      {move.state === 'failed' && may.order && group && group.on !== move.to && group.ready !== 'moving' &&
        <Button variant="secondary" aria-label={`Retry ${move.group}`}
          onClick={() => ask({group: group.name, namespace: group.namespace, target: move.to, emergency: move.emergency, reason: move.reason})}>Retry…</Button>}
      {brief && <Button variant="link" aria-expanded={details} onClick={() => setUnfolded(!details)}>{details ? 'Hide steps' : 'Show steps'}</Button>}
      {open && move.granted && <span className="muted">Ownership has been transferred to <bdi>{move.to}</bdi>. To go back, start another failover after this one finishes.</span>}
    </div>
  </CardBody></Card>
}
