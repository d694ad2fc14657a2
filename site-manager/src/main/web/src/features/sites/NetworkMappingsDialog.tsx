import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { objects } from '../../api/client';
import type { Item, Spec } from '../../api/types';
import { ActionDialog } from '../../components/ActionDialog';
import { TextField } from '../../components/fields';
import { RowsEditor } from '../../components/RowsEditor';
import { useDeployment } from '../../feed/context';
import { command } from '../../lib/shell';

type Mapping = Item<Spec<'ProtectionZone'>['networkMappings']>;

const networkError = (network: string) =>
  /^[a-z0-9][-a-z0-9]*\/[a-z0-9][-a-z0-9.]*$/.test(network) ? undefined : 'Enter the network as namespace/name.';

const rangeError = (cidr?: string) =>
  !cidr || /^[0-9a-fA-F.:]+\/\d{1,3}$/.test(cidr) ? undefined : 'Enter a range such as 10.1.0.0/24.';

export function NetworkMappingsDialog() {
  const { name, state } = useDeployment();
  const zone = state.zoneName ?? name;
  const [rows, setRows] = useState(state.zone?.spec.networkMappings ?? []);
  const spec = { networkMappings: rows.length ? rows : null };
  return (
    <ActionDialog
      title="Network mappings"
      submitLabel="Save"
      isDisabled={rows
        .flatMap((row) => [row.primary, row.dr])
        .some(({ network, cidr }) => networkError(network) ?? rangeError(cidr))}
      command={command('kubectl patch protectionzone', [zone], {
        namespace: `dr-${name}`,
        type: 'merge',
        patch: JSON.stringify({ spec }),
      })}
      submit={() => objects.patch(name, 'ProtectionZone', zone, spec)}
    >
      <Content component="p">
        Add a mapping for each network that has another name or address range at the DR site.
      </Content>
      <RowsEditor<Mapping>
        noun="mapping"
        rows={rows}
        onChange={setRows}
        blank={{ primary: { network: '' }, dr: { network: '' } }}
        fields={(row, change) =>
          state.sites.map(({ name: site, role }) => (
            <div key={role} className="sr-stack">
              <TextField
                label={`Network on ${site}`}
                isRequired
                value={row[role].network}
                error={row[role].network ? networkError(row[role].network) : undefined}
                onChange={(network) => change({ [role]: { ...row[role], network } })}
              />
              <TextField
                label={`Address range on ${site}`}
                value={row[role].cidr ?? ''}
                error={rangeError(row[role].cidr)}
                onChange={(cidr) => change({ [role]: { ...row[role], cidr: cidr || undefined } })}
              />
            </div>
          ))
        }
      />
    </ActionDialog>
  );
}
