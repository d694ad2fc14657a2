import { Content } from '@patternfly/react-core';
import { useState } from 'react';
import { objects } from '../../api/client';
import { manifest } from '../../api/manifests';
import { useDetails } from '../../api/queries';
import { ActionDialog } from '../../components/ActionDialog';
import { SelectField } from '../../components/fields';
import { ErrorNotice, Notice } from '../../components/Status';
import { useDeployment } from '../../feed/context';
import { count, someOf } from '../../lib/format';
import { command } from '../../lib/shell';
import type { Vm } from '../../model/vm';
import type { DiskFact } from '../groups/eligibility';

/** Without a DRBDReplicationPolicy no request can start, so the dialog offers to create the first one. */
function useFirstPolicy(vms: Vm[]) {
  const { name, state } = useDeployment();
  const [primary, dr] = state.sites;
  const [isNeeded] = useState(state.policies.length === 0);
  const [chosen, setChosen] = useState<Record<string, string>>({});
  const { data: facts = [], error } = useDetails<DiskFact>(name, ['namespaces', vms[0].namespace, 'disks'], isNeeded);
  const at = (cluster: string, kind: string) => facts.filter((fact) => fact.cluster === cluster && fact.kind === kind);
  const targets = at(dr.name, 'StorageClass')
    .map((one) => one.name)
    .sort();
  const sources = [
    ...new Set(at(primary.name, 'PersistentVolumeClaim').flatMap((pvc) => pvc.object.storageClass || [])),
  ].sort();
  const storageClassMappings = sources.map((source) => ({
    primaryStorageClass: source,
    drStorageClass: chosen[source] ?? (targets.includes(source) ? source : ''),
  }));
  if (!isNeeded) return { isComplete: true };
  return {
    isComplete: storageClassMappings.some((one) => one.drStorageClass),
    policy: manifest('DRBDReplicationPolicy', `dr-${name}`, name, {
      primaryCluster: { name: primary.name },
      drCluster: { name: dr.name },
      storageClassMappings: storageClassMappings.filter((one) => one.drStorageClass),
    }),
    fields: (
      <>
        <Notice tone="info" title="This also creates the deployment's replication policy">
          Choose where the replicas are stored on {dr.name}.
        </Notice>
        <ErrorNotice title="Cannot load the storage classes" error={error} />
        {storageClassMappings.map(({ primaryStorageClass: source, drStorageClass }) => (
          <SelectField
            key={source}
            label={`Storage class for ${source}`}
            value={drStorageClass}
            onChange={(target) => setChosen({ ...chosen, [source]: target })}
            choices={[{ value: '', label: 'Do not replicate' }, ...targets.map((value) => ({ value, label: value }))]}
          />
        ))}
      </>
    ),
  };
}

export function ReplicateDialog({ vms }: { vms: Vm[] }) {
  const { name } = useDeployment();
  const { policy, fields, isComplete } = useFirstPolicy(vms);
  // A namespace has no dots, so no two VMs get the same name.
  const requestName = (vm: Vm) => `protect-${vm.namespace}.${vm.name}`;
  const items = [
    ...(policy ? [policy] : []),
    ...vms.map((vm) =>
      manifest('ProtectionRequest', `dr-${name}`, requestName(vm), {
        vmName: vm.name,
        vmNamespace: vm.namespace,
        sourceCluster: vm.site ?? '',
      }),
    ),
  ];
  const submit = async () => {
    for (const item of items) await objects.create(name, item);
  };
  return (
    <ActionDialog
      title={`Protect ${vms.length === 1 ? vms[0].name : count(vms.length, 'VM')}`}
      submitLabel="Restart and replicate"
      isDisabled={!isComplete}
      submit={submit}
      manifest={items.length === 1 ? items[0] : { apiVersion: 'v1', kind: 'List', items }}
      command={
        policy
          ? undefined
          : vms
              .map((vm) => command('pgctl protect', [vm.name], { namespace: vm.namespace, deployment: name }))
              .join('\n')
      }
    >
      <Notice tone="warning" title={`${someOf(vms.map((vm) => vm.name))} will restart once`}>
        The downtime is one shutdown and one boot. A stopped VM stays stopped.
      </Notice>
      <Content component="p">
        The DRBD Operator then copies the disks to the other site while the VM runs. When that has finished, add the VM
        to a protection group.
      </Content>
      {fields}
    </ActionDialog>
  );
}

export function StopReplicatingDialog({ vm }: { vm: Vm }) {
  const { name } = useDeployment();
  const request = vm.request!;
  return (
    <ActionDialog
      title={`Stop replicating ${vm.name}?`}
      submitLabel="Restart and stop replicating"
      isDanger
      confirmWith={vm.name}
      command={command('kubectl delete protectionrequest', [request.name], { namespace: `dr-${name}` })}
      submit={() => objects.delete(name, 'ProtectionRequest', request.name, request.uid)}
    >
      <Content component="p">
        The VM restarts on ordinary disks, with all its data, on {vm.site}. The PVCs at the other site are not deleted.
      </Content>
    </ActionDialog>
  );
}
