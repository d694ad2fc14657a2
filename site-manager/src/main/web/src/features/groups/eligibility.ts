import type { Located } from '../../api/types';
import type { Vm } from '../../model/vm';

/** The fields of VMs, PVCs and storage classes that the server passes on. */
export interface DiskFact {
  claims?: string[];
  storageClass?: string;
  provisioner?: string;
  parameters?: Record<string, string>;
}

const LINSTOR = 'linstor.csi.linbit.com';

/** Returns a function that says why a VM cannot join a group. This is advice: the control plane validates the group. */
export function obstacles(facts: Located<DiskFact>[], usesOperator: boolean) {
  const byKey = new Map(facts.map((fact) => [`${fact.cluster}/${fact.kind}/${fact.name}`, fact.object]));
  return (vm: Vm): string | undefined => {
    const find = (kind: string, name?: string) => byKey.get(`${vm.site}/${kind}/${name}`);
    if (vm.group) return `Already in group ${vm.group.name}`;
    if (vm.unprotectable.length) return `Cannot be replicated: ${vm.unprotectable.join(', ')}`;
    if (usesOperator)
      return vm.request?.done
        ? undefined
        : 'Its disks are not replicated yet. Select Protect under Virtual machines first';
    for (const claim of find('VirtualMachine', vm.name)?.claims ?? []) {
      const name = find('PersistentVolumeClaim', claim)?.storageClass;
      const storageClass = find('StorageClass', name);
      if (storageClass && storageClass.provisioner !== LINSTOR)
        return `PVC ${claim} uses storage class ${name}, which is not provisioned by LINSTOR`;
      if (Object.values(storageClass?.parameters ?? {}).includes('1'))
        return `PVC ${claim} uses storage class ${name}, which has only one replica`;
    }
    return undefined;
  };
}
