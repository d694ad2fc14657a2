import type { Item } from '../../api/types';
import { nameError } from '../../api/manifests';
import { ListField, NumberField, TextField } from '../../components/fields';
import { RowsEditor } from '../../components/RowsEditor';
import { useDeployment } from '../../feed/context';
import type { GroupSpec } from './details';

type DnsName = Item<GroupSpec['dns']>;

const nameProblem = (name: string) =>
  name.split('.').some((part) => nameError(part))
    ? 'Enter a full name in lowercase, such as shop.example.com.'
    : undefined;

export const isCompleteDnsName = ({ name, targets }: DnsName) =>
  !nameProblem(name) && targets.primary.length > 0 && targets.dr.length > 0;

export function DnsNames({ value = [], onChange }: { value?: DnsName[]; onChange: (names?: DnsName[]) => void }) {
  const { sites } = useDeployment().state;
  return (
    <RowsEditor<DnsName>
      noun="DNS name"
      rows={value}
      blank={{ name: '', targets: { primary: [], dr: [] } }}
      onChange={(rows) => onChange(rows.length ? rows : undefined)}
      fields={({ name, ttlSeconds, targets }, change) => (
        <>
          <TextField
            label="Name that follows the active site"
            isRequired
            value={name}
            error={name ? nameProblem(name) : undefined}
            onChange={(next) => change({ name: next })}
          />
          <NumberField
            label="TTL in seconds"
            placeholder="30"
            value={ttlSeconds}
            onChange={(next) => change({ ttlSeconds: next })}
          />
          {sites.map((site) => (
            <ListField
              key={site.role}
              label={`Targets on ${site.name}`}
              isRequired
              help="IP addresses, or one host name."
              value={targets[site.role]}
              onChange={(next) => change({ targets: { ...targets, [site.role]: next } })}
            />
          ))}
        </>
      )}
    />
  );
}
