import { useState } from 'react';
import { ActionDialog } from '../../components/ActionDialog';
import { SelectField } from '../../components/fields';
import { count } from '../../lib/format';
import type { Group } from '../../model/group';

/** Asks whether VMs join a group of their namespace, or a new one. The wizard does the rest. */
export function ChooseGroupDialog({
  vms,
  groups,
  onChoose,
}: {
  vms: number;
  groups: Group[];
  onChoose: (group?: string) => void;
}) {
  const [id, setId] = useState('');
  return (
    <ActionDialog
      title={`Protect ${count(vms, 'VM')}`}
      submitLabel="Continue"
      submit={() => Promise.resolve(onChoose(id || undefined))}
    >
      <SelectField
        label="Protection group"
        help="The VMs of a group fail over together."
        value={id}
        onChange={setId}
        choices={[
          { value: '', label: 'Create a new group' },
          ...groups.map((group) => ({ value: group.id, label: `Add to ${group.name}` })),
        ]}
      />
    </ActionDialog>
  );
}
