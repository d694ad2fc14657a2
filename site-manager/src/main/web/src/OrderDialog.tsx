import {useEffect, useRef, useState} from 'react'
import {
  Alert, Button, Checkbox, Form, FormGroup, Modal, ModalBody, ModalFooter, ModalHeader, Spinner, TextInput
} from '@patternfly/react-core'
import {forget, order, type Order} from './api'
import {useClock} from './feed'
import {duration} from './format'
import {Label} from './Label'
import {Message} from './Message'
import {lossText} from './loss'
import {isOpen} from './model'
import {described, planOf, refusal, variantOf} from './plan'
import type {Surroundings} from './Shell'

const TIMEOUT_MS = 15_000

/**
 * Asks the control plane what the order would do, and orders it only after that answer. A planned move without loss needs one click;
 * anything that may lose data needs the group's name and a reason.
 */
export function OrderDialog({name, deployment, now, wish, dryRunOnly, close}: Surroundings & {wish: Order, dryRunOnly: boolean, close: () => void}) {
  const id = `${wish.namespace}/${wish.group}`
  const source = deployment.sites.find(site => site.name !== wish.target)
  const [emergency, setEmergency] = useState(wish.emergency ?? source?.verdict === 'SiteDown')
  const [force, setForce] = useState(false)
  const [partial, setPartial] = useState(false)
  const [question, setQuestion] = useState<{name: string, at: number}>()
  const [fault, setFault] = useState<string>()
  const [busy, setBusy] = useState(false)
  const [typed, setTyped] = useState('')
  const [reason, setReason] = useState(wish.reason ?? '')
  const [tries, setTries] = useState(0)
  const asked = useRef<string[]>([])
  const at = useClock(now, 1_000)
  const full = {...wish, emergency, force: emergency && force, partial: !emergency && partial}

  useEffect(() => {
    let current = true
    setQuestion(undefined)
    setFault(undefined)
    order(name, {...full, dryRun: true}).then(made => {
      asked.current.push(made.name)
      if (current) setQuestion({name: made.name, at: now()})
    }, (e: Error) => { if (current) setFault(e.message) })
    return () => { current = false }
    // The answer holds for these options only.
  }, [emergency, force, partial, tries])

  const answer = question && deployment.dryRuns.find(run => run.name === question.name && !isOpen(run))
  const plan = answer && planOf(answer, deployment.groups.find(group => group.id === id)?.size ?? answer.vms.length)
  const lossless = answer?.loss?.verdict === 'NoLoss'
  const needsWord = emergency || !lossless
  const confirmed = !needsWord || (typed === wish.group && reason.trim() !== '')
  const late = question && !answer && at - question.at > TIMEOUT_MS

  const leave = () => {
    if (!dryRunOnly) for (const one of asked.current) void forget(name, one).catch(() => {})
    close()
  }
  const go = () => {
    setBusy(true)
    setFault(undefined)
    order(name, {...full, reason: reason.trim() || undefined}).then(() => { leave(); location.hash = '#moving' }, (e: Error) => { setFault(e.message); setBusy(false) })
  }

  return <Modal isOpen variant="medium" onClose={leave} aria-labelledby="order-title">
    <ModalHeader labelId="order-title" title={dryRunOnly ? `Dry run: ${wish.group} to ${wish.target}` : `Fail over ${wish.group} to ${wish.target}`}/>
    <ModalBody>
      <p className="muted">Group <bdi>{id}</bdi>, from <bdi>{source?.name}</bdi>{source && source.verdict !== 'Healthy' && <> <Label isCompact status="danger">{source.verdict}</Label></>}</p>
      {fault && <Alert isInline isLiveRegion variant="danger" title={`The request failed: ${fault}`} component="h2"/>}
      {!answer && !fault && <p className="checking"><Spinner size="md" aria-label="Checking"/> {late
        ? `No response from the control plane for ${duration((at - question.at) / 1000)}. No changes were made.` : 'Running a dry run. This makes no changes.'}</p>}
      {answer && plan && <Alert isInline isLiveRegion component="h2" variant={answer.state === 'completed' ? variantOf(plan, lossless) : 'danger'}
        title={answer.state === 'completed' ? `${described(plan)}. Data loss: ${lossText(answer)}` : 'The dry run failed'}>
        <Message text={refusal(answer)}/>
        {answer.state === 'completed' && plan.notes.length > 0 && <ul>{plan.notes.map(note => <li key={note}><Message text={note}/></li>)}</ul>}
      </Alert>}
      <Form className="options" onSubmit={event => event.preventDefault()}>
        {(answer?.state === 'failed' || emergency || partial) && <div>
          <Checkbox id="emergency" isChecked={emergency} onChange={(_, value) => { setEmergency(value); setForce(false) }}
            label={`Emergency failover: ${source?.name} may be down`} description="Fails over even if the active site is unreachable. Data that has not been replicated is lost."/>
          {emergency && <Checkbox id="force" isChecked={force} onChange={(_, value) => setForce(value)} label={`I confirm that ${source?.name} is powered off`}
            description="Required when DRBD cannot verify that the source has stopped writing. If it is still running, data will be destroyed. Power it off first."/>}
          {!emergency && <Checkbox id="partial" isChecked={partial} onChange={(_, value) => setPartial(value)} label="Skip VMs that cannot fail over"
            description="They stay stopped at both sites until another failover recovers them."/>}
        </div>}
        {answer?.state === 'completed' && !dryRunOnly && needsWord && <>
          <FormGroup label={`Type ${wish.group} to confirm`} fieldId="confirm" isRequired>
            <TextInput id="confirm" value={typed} autoComplete="off" onChange={(_, value) => setTyped(value)}/></FormGroup>
          <FormGroup label="Reason" fieldId="reason" isRequired>
            <TextInput id="reason" value={reason} maxLength={1024} onChange={(_, value) => setReason(value)}/></FormGroup>
        </>}
      </Form>
    </ModalBody>
    <ModalFooter>
      {answer?.state === 'completed' && !dryRunOnly &&
        <Button variant={needsWord ? 'danger' : 'primary'} isDisabled={!confirmed || busy} isLoading={busy} onClick={go}>Fail over {wish.group} to {wish.target}</Button>}
      {(answer?.state === 'failed' || fault) && <Button variant="secondary" onClick={() => setTries(tries + 1)}>Check again</Button>}
      <Button variant="link" onClick={leave}>{dryRunOnly ? 'Close' : 'Cancel'}</Button>
    </ModalFooter>
  </Modal>
}
