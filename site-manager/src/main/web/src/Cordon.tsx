import {useState} from 'react'
import {Alert, Button, Form, FormGroup, TextInput} from '@patternfly/react-core'
import {cordon} from './api'

/** Refuses new groups and planned failovers, for instance while the storage is upgraded. */
export function Cordon({name, cordoned, may}: {name: string, cordoned?: string, may: boolean}) {
  const [asking, setAsking] = useState(false)
  const [reason, setReason] = useState('')
  const [fault, setFault] = useState<string>()
  const [busy, setBusy] = useState(false)
  const set = (why?: string) => {
    setBusy(true)
    setFault(undefined)
    cordon(name, why).then(() => { setAsking(false); setReason('') }, (e: Error) => setFault(e.message)).finally(() => setBusy(false))
  }
  return <>
    {cordoned !== undefined && <Alert isInline variant="warning" title="Cordoned: new groups and planned failovers are blocked" component="h2">Reason: <bdi>{cordoned}</bdi>. Emergency failovers are still allowed.</Alert>}
    {fault && <Alert isInline isLiveRegion variant="danger" title={`Could not update the cordon: ${fault}`} component="h2"/>}
    {may && (cordoned !== undefined
      ? <div className="deeds"><Button variant="secondary" isDisabled={busy} onClick={() => set()}>Uncordon</Button></div>
      : !asking ? <div className="deeds"><Button variant="secondary" onClick={() => setAsking(true)}>Cordon…</Button>
        <span className="muted">Blocks new groups and planned failovers, for example during maintenance</span></div>
        : <Form className="options" onSubmit={event => { event.preventDefault(); set(reason.trim()) }}>
          <FormGroup label="Reason for the cordon" fieldId="cordon-reason" isRequired>
            <TextInput id="cordon-reason" value={reason} maxLength={200} autoFocus onChange={(_, value) => setReason(value)}/></FormGroup>
          <div className="deeds"><Button type="submit" isDisabled={busy || !reason.trim()}>Cordon {name}</Button>
            <Button variant="link" onClick={() => setAsking(false)}>Cancel</Button></div>
        </Form>)}
  </>
}
