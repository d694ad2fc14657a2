import { Button, Form, Modal, ModalBody, ModalFooter, ModalHeader } from '@patternfly/react-core';
import { useMutation } from '@tanstack/react-query';
import { type ReactNode, useRef, useState } from 'react';
import { useDialog } from './dialogs';
import { Equivalent, type EquivalentProps } from './Equivalent';
import { TextField } from './fields';
import { ErrorNotice } from './Status';

interface Props<T> extends EquivalentProps {
  title: string;
  submitLabel: string;
  /** For a dialog whose action is itself a cancellation. */
  closeLabel?: string;
  submit: () => Promise<T>;
  /** Closes the dialog by default. */
  onSuccess?: (result: T) => void;
  /** Replaces the usual error message, if it returns something. */
  renderError?: (error: Error, retry: () => void) => ReactNode;
  isDanger?: boolean;
  isDisabled?: boolean;
  /** Text that the user must enter to confirm. */
  confirmWith?: string;
  /** What the user confirms with it. */
  confirms?: string;
  children: ReactNode;
}

/** Confirms one action, and shows how to do the same from a terminal. After an error, it keeps what was entered. */
export function ActionDialog<T>({
  title,
  submitLabel,
  closeLabel = 'Cancel',
  submit,
  onSuccess,
  renderError,
  isDanger,
  isDisabled,
  confirmWith,
  confirms,
  command,
  manifest,
  children,
}: Props<T>) {
  const { close } = useDialog();
  const [entered, setEntered] = useState('');
  const mutation = useMutation({ mutationFn: submit });
  const canSubmit = !isDisabled && !mutation.isPending && (!confirmWith || entered.trim() === confirmWith);
  // A second click can arrive before the button is rendered as disabled.
  const isSubmitted = useRef(false);
  const run = () => {
    if (!canSubmit || isSubmitted.current) return;
    isSubmitted.current = true;
    mutation.mutate(undefined, {
      onSuccess: onSuccess ?? close,
      onError: () => {
        isSubmitted.current = false;
      },
    });
  };
  return (
    <Modal isOpen variant="medium" position="top" onClose={close} aria-labelledby="dialog-title">
      <ModalHeader labelId="dialog-title" title={title} titleIconVariant={isDanger ? 'warning' : undefined} />
      <ModalBody tabIndex={0}>
        <Form onSubmit={(event) => event.preventDefault()}>
          {children}
          {confirmWith && (
            <TextField
              label={`Enter ${confirmWith} to confirm${confirms ? ` that ${confirms}` : ''}`}
              value={entered}
              onChange={setEntered}
              isRequired
            />
          )}
          <Equivalent command={command} manifest={manifest} />
        </Form>
      </ModalBody>
      {mutation.error && (
        <div className="sr-dialog-error">
          {renderError?.(mutation.error, run) || <ErrorNotice title="The request failed" error={mutation.error} />}
        </div>
      )}
      <ModalFooter>
        <Button
          variant={isDanger ? 'danger' : 'primary'}
          isDisabled={!canSubmit}
          isLoading={mutation.isPending || undefined}
          onClick={run}
        >
          {submitLabel}
        </Button>
        <Button variant="link" onClick={close}>
          {closeLabel}
        </Button>
      </ModalFooter>
    </Modal>
  );
}
