import { expect, test } from 'vitest';
import { read, resource } from '../../model/fixtures';
import { bootStages, deadlocked, detailsOf, type StoredGroup } from './details';
import { obstacles } from './eligibility';

test('VMs start by boot group, and then by their dependencies', () => {
  const members = [
    { name: 'web', dependsOn: ['app'] },
    { name: 'app' },
    { name: 'cache' },
    { name: 'db', bootGroup: 1 },
  ];
  expect(bootStages(members).map((stage) => stage.map((member) => member.name))).toEqual([
    ['db'],
    ['app', 'cache'],
    ['web'],
  ]);
  expect(deadlocked(members)).toEqual([]);
  expect(deadlocked([{ name: 'a', dependsOn: ['b'] }, { name: 'b', dependsOn: ['a'] }, { name: 'c' }])).toEqual([
    'a',
    'b',
  ]);
  expect(deadlocked([{ name: 'a', bootGroup: 1, dependsOn: ['b'] }, { name: 'b' }])).toContain('a');
});

test('an edit goes to the quorum cluster, or else to the active site, and a deletion to the original', () => {
  const stored = (cluster: string, namespace: string, isCopy: boolean) =>
    resource(cluster, 'ProtectionGroup', `${cluster === 'quorum' ? 'dr-prod' : namespace}/web`, {
      meta: { annotations: isCopy ? { 'siterecovery.trilio.io/copy-of': 'uid' } : {} },
      spec: { virtualMachines: [{ name: 'a', namespace }] },
      status: { activeCluster: 'west' },
    }) as StoredGroup;
  const targets = (objects: StoredGroup[], ...unreachable: string[]) => {
    const details = detailsOf(objects, { namespace: 'shop' }, new Set(unreachable));
    return [details?.editable.cluster, details?.original?.cluster];
  };
  const atSites = [stored('east', 'shop', false), stored('west', 'shop', true)];
  expect(targets(atSites)).toEqual(['west', 'east']);
  expect(targets(atSites, 'west')).toEqual(['east', 'east']);
  expect(targets([...atSites, stored('quorum', 'other', false)])).toEqual(['west', 'east']);
  expect(targets([stored('west', 'shop', true), stored('quorum', 'shop', false)])).toEqual(['quorum', 'quorum']);
});

test('says why a VM cannot be protected', () => {
  const why = (storageClass: object, vm: object = {}, usesOperator = false) =>
    obstacles(
      [
        resource('east', 'VirtualMachine', 'shop/a', { claims: ['disk'] }),
        resource('east', 'PersistentVolumeClaim', 'shop/disk', { storageClass: 'fast' }),
        resource('east', 'StorageClass', '/fast', storageClass),
      ],
      usesOperator,
    )(read(resource('east', 'VirtualMachine', 'shop/a', vm)).vms[0]);
  const linstor = (placementCount: string) => ({
    provisioner: 'linstor.csi.linbit.com',
    parameters: { placementCount },
  });
  expect(why(linstor('2'))).toBeUndefined();
  expect(why(linstor('1'))).toContain('only one replica');
  expect(why({ provisioner: 'nfs' })).toContain('not provisioned by LINSTOR');
  expect(why(linstor('2'), { unprotectable: ['scratch (hostDisk)'] })).toContain('scratch (hostDisk)');
  expect(why({ provisioner: 'nfs' }, {}, true)).toContain('not replicated yet');
});
