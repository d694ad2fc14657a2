import {
  Button,
  type ButtonProps,
  Dropdown,
  DropdownItem,
  DropdownList,
  MenuToggle,
  Tooltip,
} from '@patternfly/react-core';
import { useState } from 'react';

export interface Action {
  label: string;
  run: () => void;
  /** Why it is not possible now. The action stays visible, with this reason. */
  unavailable?: string;
  isDanger?: boolean;
}

export function ActionButton({
  action,
  variant = 'secondary',
  size,
  icon,
}: { action: Action } & Pick<ButtonProps, 'variant' | 'size' | 'icon'>) {
  const button = (
    <Button
      variant={variant}
      isInline={variant === 'link'}
      size={size}
      icon={icon}
      isAriaDisabled={!!action.unavailable}
      onClick={action.run}
    >
      {action.label}
    </Button>
  );
  return action.unavailable ? (
    <Tooltip content={action.unavailable} trigger="mouseenter focus click">
      {button}
    </Tooltip>
  ) : (
    button
  );
}

export function ActionsMenu({
  actions,
  label = 'Actions',
  isDisabled,
}: {
  actions: Action[];
  label?: string;
  isDisabled?: boolean;
}) {
  const [isOpen, setOpen] = useState(false);
  return (
    <Dropdown
      isOpen={isOpen}
      onOpenChange={setOpen}
      onSelect={() => setOpen(false)}
      shouldFocusToggleOnSelect
      popperProps={{ position: 'end', preventOverflow: true, maxWidth: '20rem' }}
      toggle={(ref) => (
        <MenuToggle ref={ref} isExpanded={isOpen} isDisabled={isDisabled} onClick={() => setOpen(!isOpen)}>
          {label}
        </MenuToggle>
      )}
    >
      <DropdownList>
        {actions.map((action) => (
          <DropdownItem
            key={action.label}
            isAriaDisabled={!!action.unavailable}
            description={action.unavailable}
            isDanger={action.isDanger && !action.unavailable}
            onClick={action.run}
          >
            {action.label}
          </DropdownItem>
        ))}
      </DropdownList>
    </Dropdown>
  );
}
