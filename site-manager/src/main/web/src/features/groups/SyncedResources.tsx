import { useDetails } from '../../api/queries';
import { SimpleTable } from '../../components/SimpleTable';
import { Loaded } from '../../components/States';
import { Notice, Status } from '../../components/Status';
import { Message, Subtle } from '../../components/Text';
import { Panel } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { words } from '../../lib/format';
import type { Group } from '../../model/group';
import { conditionTone, findCondition, type Verdict } from '../../model/status';
import type { GroupDetails } from './details';
import type { DiskFact } from './eligibility';

const TITLES: Record<string, string> = {
  Copied: 'In sync',
  Copying: 'Syncing',
  Drifted: 'A copy differs from its source',
  NotCopied: 'A resource is missing or conflicts',
};

export function SyncedResources({ group, details: { current } }: { group: Group; details: GroupDetails }) {
  const { name, state } = useDeployment();
  const query = useDetails<DiskFact>(name, ['namespaces', group.namespace, 'disks']);
  const { spec, status } = current.object;
  const synced = findCondition(status?.conditions, 'Synced');
  const reason = synced?.reason ?? 'Unknown';
  return (
    <>
      <Notice tone={synced ? conditionTone(synced) : 'unknown'} title={TITLES[reason] ?? words(reason)}>
        {synced?.message && (
          <div>
            <Message text={synced.message} isExpanded />
          </div>
        )}
        {spec.paused
          ? 'Syncing is paused.'
          : `Changes at the standby site are ${spec.driftPolicy === 'Report' ? 'only reported' : 'reverted'}.`}
      </Notice>
      <Panel title="VMs and PVCs">
        <Loaded query={query} what="the resources">
          {(facts) => {
            const existing = new Set(facts.map((fact) => `${fact.cluster}/${fact.kind}/${fact.name}`));
            const claims = facts
              .filter((fact) => fact.kind === 'VirtualMachine' && group.vms.includes(fact.name))
              .flatMap((vm) => vm.object.claims ?? []);
            const rows = [
              ...group.vms.map((vm) => ['VirtualMachine', vm]),
              ...[...new Set(claims)].sort().map((claim) => ['PersistentVolumeClaim', claim]),
            ];
            const presence = (site: string, row: string[]): Verdict => {
              if (state.unreachable.has(site)) return { tone: 'unknown', label: 'Unknown' };
              return existing.has([site, ...row].join('/'))
                ? { tone: 'success', label: 'Present' }
                : { tone: 'warning', label: 'Missing' };
            };
            return (
              <SimpleTable
                label="VMs and PVCs"
                rows={rows}
                columns={[
                  { title: 'Name', cell: ([, resource]) => resource },
                  { title: 'Kind', cell: ([kind]) => kind },
                  ...state.sites.map((site) => ({
                    title: site.name,
                    cell: (row: string[]) => <Status {...presence(site.name, row)} />,
                  })),
                ]}
              />
            );
          }}
        </Loaded>
        <Subtle>
          Their volumes, Secrets, ConfigMaps, networks and instance types are synced too. Any that differ are named
          above.
        </Subtle>
      </Panel>
    </>
  );
}
