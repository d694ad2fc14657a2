import {useState} from 'react'
import {Alert, Button, Checkbox, Modal, ModalBody, ModalFooter, ModalHeader} from '@patternfly/react-core'
import {test} from './api'
import {count} from './format'
import type {Group} from './model'

/** Orders a test of a group. `pauses`: whether writes in production wait while the disks are copied, as with LINSTOR. */
export function TestDialog({name, pauses, group, to, close}: {name: string, pauses: boolean, group: Group, to: string, close: () => void}) {
  const [keep, setKeep] = useState(false)
  const [fault, setFault] = useState<string>()
  const [busy, setBusy] = useState(false)
  const go = () => {
    setBusy(true)
    setFault(undefined)
    test(name, {group: group.name, namespace: group.namespace, keep}).then(() => { close(); location.hash = '#moving' }, (e: Error) => { setFault(e.message); setBusy(false) })
  }
  return <Modal isOpen variant="small" onClose={close} aria-labelledby="test-title">
    <ModalHeader labelId="test-title" title={`Test ${group.name} on ${to}`}/>
    <ModalBody>
      {fault && <Alert isInline isLiveRegion variant="danger" title={`Could not start the test: ${fault}`} component="h2"/>}
      <p>The test starts copies of {count(group.size, 'VM')} on <bdi>{to}</bdi> in an isolated network. Production keeps running{pauses && ', but its writes pause for about a second while the disks are copied'}.</p>
      <Checkbox className="options" id="keep" isChecked={keep} onChange={(_, value) => setKeep(value)} label="Keep the test VMs for one day for inspection"
        description="Otherwise, they are deleted as soon as they have been verified."/>
    </ModalBody>
    <ModalFooter>
      <Button isDisabled={busy} isLoading={busy} onClick={go}>Test {group.name}</Button>
      <Button variant="link" onClick={close}>Cancel</Button>
    </ModalFooter>
  </Modal>
}
