import {useState} from 'react'
import {Button, DescriptionList, DescriptionListDescription, DescriptionListGroup, DescriptionListTerm, Modal, ModalBody, ModalHeader} from '@patternfly/react-core'

const WORDS = {
  'Fail over, fail back': 'Moves a group of VMs to the other site. A dry run first shows whether the group is ready and how much data would be lost.',
  'Emergency failover': 'Fails over a group even if its active site is unreachable. Data that has not been replicated is lost.',
  'Test failover': 'Starts copies of the VMs at the other site while production keeps running.',
  'Data at risk': 'The data that would be lost if the active site failed now.',
  Cordon: 'Blocks new groups and planned failovers, for example during maintenance.'
}

/** What the words of the page mean, and what to do without the page. */
export function Help() {
  const [open, setOpen] = useState(false)
  return <>
    <Button variant="plain" aria-label="Help" onClick={() => setOpen(true)}>?</Button>
    <Modal isOpen={open} variant="small" onClose={() => setOpen(false)} aria-labelledby="help-title">
      <ModalHeader labelId="help-title" title="Help"/>
      <ModalBody>
        <DescriptionList isCompact>{Object.entries(WORDS).map(([word, meaning]) => <DescriptionListGroup key={word}>
          <DescriptionListTerm>{word}</DescriptionListTerm><DescriptionListDescription>{meaning}</DescriptionListDescription></DescriptionListGroup>)}</DescriptionList>
        <p className="options">You can also run failovers and tests with <code>pgctl</code>, which works without Site Manager: <code>pgctl status</code>, <code>pgctl failover GROUP</code>, <code>pgctl --help</code>.</p>
      </ModalBody>
    </Modal>
  </>
}
