import { Button, Modal, ModalBody, ModalFooter, ModalHeader } from '@patternfly/react-core';
import { useEffect } from 'react';
import { NavigationType, useBlocker } from 'react-router';

/** Asks before the browser's Back button or a reload drops what was entered. */
export function UnsavedInput() {
  const blocker = useBlocker(
    ({ historyAction, currentLocation, nextLocation }) =>
      historyAction === NavigationType.Pop && currentLocation.pathname !== nextLocation.pathname,
  );
  useEffect(() => {
    const ask = (event: Event) => event.preventDefault();
    addEventListener('beforeunload', ask);
    return () => removeEventListener('beforeunload', ask);
  }, []);
  if (blocker.state !== 'blocked') return null;
  return (
    <Modal isOpen variant="small" onClose={() => blocker.reset()} aria-labelledby="unsaved-title">
      <ModalHeader labelId="unsaved-title" title="Leave this page?" titleIconVariant="warning" />
      <ModalBody>What you have entered is not saved.</ModalBody>
      <ModalFooter>
        <Button onClick={() => blocker.reset()}>Keep editing</Button>
        <Button variant="link" onClick={() => blocker.proceed()}>
          Discard and leave
        </Button>
      </ModalFooter>
    </Modal>
  );
}
