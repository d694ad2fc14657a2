import {useEffect, useRef, useState} from 'react'
import {Alert, Button, Checkbox, Form, FormGroup, Modal, ModalBody, ModalFooter, ModalHeader, TextInput} from '@patternfly/react-core'
import {forget, order, run} from './api'
import {count} from './format'
import {Label} from './Label'
import {Message} from './Message'
import {lossText} from './loss'
import {type Group, isOpen, type Move, type Site} from './model'
import {arrived, described, type Plan, planOf, sum, variantOf} from './plan'
import type {Surroundings} from './Shell'
import {State} from './Timeline'

/** A browser has six connections to a server without HTTP/2, and the feed needs one. */
const AT_ONCE = 5

/** The name of a group's failover, or why there is none. */
interface Outcome {failover?: string, fault?: string, running?: boolean}

export interface Departure {from: Site, to: Site, groups: Group[], reason?: string}

const inOrder = (one: Group, other: Group) => one.priority - other.priority || one.id.localeCompare(other.id, undefined, {numeric: true})

/** Groups of one priority are ordered together, and the next ones only after them. */
function waves(groups: Group[]): Group[][] {
  const all: Group[][] = []
  for (const group of groups) {
    const last = all.at(-1)
    if (last && last.length < AT_ONCE && last[0].priority === group.priority) last.push(group)
    else all.push([group])
  }
  return all
}

/** Shows in VMs what a failover of many groups would do, asks once, and requests it, the most important groups first. */
export function Evacuation({name, deployment: {moves, dryRuns}, from, to, groups: found, reason: known = '', close}: Surroundings & Departure & {close: () => void}) {
  // Those of the moment when it was opened: groups leave the site while they are ordered.
  const [groups, setGroups] = useState(() => [...found].sort(inOrder))
  const [emergency, setEmergency] = useState(from.verdict === 'SiteDown')
  const [confirmed, setConfirmed] = useState(false)
  const [left, setLeft] = useState<Set<string>>(new Set())
  const [typed, setTyped] = useState('')
  const [reason, setReason] = useState(known)
  const [checks, setChecks] = useState<Record<string, Outcome>>({})
  const [outcomes, setOutcomes] = useState<Record<string, Outcome>>()
  const [busy, setBusy] = useState(false)
  const open = useRef(moves)
  open.current = moves
  const request = (group: Group, more: object): Promise<Outcome> =>
    order(name, {group: group.name, namespace: group.namespace, target: to.name, emergency, ...more}).then(made => ({failover: made.name}), (e: Error) => ({fault: e.message}))

  useEffect(() => {
    let current = true
    const made: Outcome[] = []
    setChecks({})
    const checking = (async () => {
      for (const wave of waves(groups)) if (current) await Promise.all(wave.map(async group => {
        // A failover that is in progress is followed, not requested again.
        const running = open.current.find(move => move.group === group.id && isOpen(move) && move.to === to.name && (move.emergency || !emergency))
        const check = running ? {failover: running.name, running: true} : await request(group, {dryRun: true})
        if (!running) made.push(check)
        if (current) setChecks(all => ({...all, [group.id]: check}))
      }))
    })()
    return () => {
      current = false
      void checking.then(async () => { for (const {failover} of made) if (failover) await forget(name, failover).catch(() => {}) })
    }
  }, [groups, emergency])

  const answerOf = (group: Group) => dryRuns.find(check => check.name === checks[group.id]?.failover && !isOpen(check))
  const planFor = (group: Group): Plan | undefined => {
    const check = checks[group.id]
    if (check?.running) return {...sum([]), ready: group.size}
    if (check?.fault) return {...sum([]), blocked: group.size, notes: [check.fault]}
    const answer = answerOf(group)
    return answer && planOf(answer, group.size)
  }
  const wanted = groups.filter(group => !left.has(group.id))
  const checked = wanted.every(planFor)
  const plan = sum(wanted.flatMap(group => planFor(group) ?? []))
  const going = plan.ready + (confirmed ? plan.confirm : 0)
  const toggle = (id: string) => setLeft(known => { const next = new Set(known); if (!next.delete(id)) next.add(id); return next })
  const go = async () => {
    setBusy(true)
    setOutcomes({})
    const forced = (group: Group) => confirmed && planFor(group)!.confirm > 0
    const starting = wanted.filter(group => !checks[group.id].running && (planFor(group)!.ready > 0 || forced(group)))
    const listed = starting.map(group => ({group: group.name, namespace: group.namespace, force: forced(group)}))
    const taken = await run(name, {groups: listed, target: to.name, emergency, reason: reason.trim()}).catch((): Record<string, string> => ({}))
    for (const wave of waves(wanted)) {
      await Promise.all(wave.map(async group => {
        const outcome = checks[group.id].running ? checks[group.id] : !starting.includes(group) ? {}
          : taken[group.id] ? {failover: taken[group.id]} : await request(group, {force: forced(group), reason: reason.trim()})
        setOutcomes(known => ({...known, [group.id]: outcome}))
      }))
    }
    setBusy(false)
  }
  const moveOf = (group: Group) => moves.find(move => move.name === outcomes?.[group.id]?.failover)
  const there = (group: Group) => arrived(planFor(group) ?? sum([]), group.size, moveOf(group))
  const ended = outcomes && !busy && wanted.every(group => { const move = moveOf(group); return move ? !isOpen(move) : !outcomes[group.id]?.failover })
  const rest = wanted.filter(group => there(group) < group.size)
  const total = (of: (group: Group) => number) => wanted.reduce((all, group) => all + of(group), 0)
  const lossless = wanted.every(group => answerOf(group)?.loss?.verdict === 'NoLoss')
  const off = from.verdict === 'SiteDown' ? `${from.name} is powered off` : 'the unreachable nodes are powered off'
  return <Modal isOpen variant="medium" onClose={close} aria-labelledby="evacuation-title">
    <ModalHeader labelId="evacuation-title" title={`Fail over from ${from.name} to ${to.name}`}/>
    <ModalBody>
      {!outcomes && wanted.length > 0 && <Alert isInline isLiveRegion component="h2" variant={checked ? variantOf(plan, lossless) : 'info'}
        title={checked ? described(plan) : 'Running a dry run for each group. No changes have been made.'}/>}
      {outcomes && <Alert isInline isLiveRegion component="h2" variant={!ended ? 'info' : rest.length ? 'danger' : 'success'}
        title={`${total(there)} of ${count(total(group => group.size), 'VM')} on ${to.name}${ended ? '' : ' so far'}`}/>}
      {!outcomes && groups.length > 1 && <Checkbox id="take-all" className="all" isChecked={left.size === 0 ? true : wanted.length ? null : false} label={`All ${groups.length} groups`}
        onChange={() => setLeft(new Set(left.size ? [] : groups.map(group => group.id)))}/>}
      <ul className="vms">{(outcomes ? wanted : groups).map(group => <li key={group.id}>
        {outcomes ? <bdi>{group.id}</bdi> : <Checkbox id={`take-${group.id}`} isChecked={!left.has(group.id)} onChange={() => toggle(group.id)} label={group.id}/>}
        <Planned group={group} plan={planFor(group)} answer={answerOf(group)}/>
        {outcomes && <Fate outcome={outcomes[group.id]} move={moveOf(group)}/>}
        {planFor(group)?.notes.map(note => <span key={note} className="reason"><Message text={note}/></span>)}
      </li>)}</ul>
      {!outcomes && <Form onSubmit={event => event.preventDefault()}>
        <Checkbox id="all-emergency" isChecked={emergency} onChange={(_, value) => { setEmergency(value); setConfirmed(false) }} label={`Emergency failover: ${from.name} may be down`}
          description="Fails over even if the active site is unreachable. Data that has not been replicated is lost. Otherwise, a group fails over only if no data would be lost."/>
        {plan.confirm > 0 && <Checkbox id="all-force" isChecked={confirmed} onChange={(_, value) => setConfirmed(value)} label={`I confirm that ${off}`}
          description={`Required for ${count(plan.confirm, 'VM')}. If any is still running on ${from.name}, both sites will write to its disks and the data will diverge.`}/>}
        <FormGroup label={`Type ${from.name} to confirm`} fieldId="confirm-site" isRequired>
          <TextInput id="confirm-site" value={typed} autoComplete="off" onChange={(_, value) => setTyped(value)}/></FormGroup>
        <FormGroup label="Reason" fieldId="all-reason" isRequired>
          <TextInput id="all-reason" value={reason} maxLength={512} onChange={(_, value) => setReason(value)}/></FormGroup>
      </Form>}
    </ModalBody>
    <ModalFooter>
      {!outcomes && <Button variant={emergency ? 'danger' : 'primary'} onClick={() => void go()}
        isDisabled={!checked || going === 0 || typed !== from.name || !reason.trim()}>Fail over {count(going, 'VM')} to {to.name}</Button>}
      {ended && rest.length > 0 && <Button variant="secondary" onClick={() => { setGroups(rest); setChecks({}); setOutcomes(undefined) }}>Retry the remaining groups</Button>}
      <Button variant="link" onClick={() => { close(); if (outcomes) location.hash = '#moving' }}>{outcomes ? 'Close' : 'Cancel'}</Button>
    </ModalFooter>
  </Modal>
}

function Planned({group, plan, answer}: {group: Group, plan?: Plan, answer?: Move}) {
  return <span className="muted">priority {group.priority}; {plan ? described(plan) : 'checking'}{answer?.loss && `; Data loss: ${lossText(answer)}`}</span>
}

function Fate({outcome, move}: {outcome?: Outcome, move?: Move}) {
  if (outcome?.fault) return <><Label isCompact status="danger">not started</Label><span className="reason">{outcome.fault}</span></>
  if (move) return <State move={move}/>
  return <Label isCompact>{!outcome ? 'queued' : outcome.failover ? 'requested' : 'skipped'}</Label>
}
