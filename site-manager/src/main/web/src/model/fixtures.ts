// Builds feed resources for unit tests.
import type { Located } from '../api/types';
import { Resources } from './resources';
import { stateOf } from './state';

export function resource(cluster: string, kind: string, path: string, object: object): Located<object> {
  const [namespace, name] = path.split('/');
  return { cluster, kind, namespace, name, object };
}

export const group = (cluster: string, summary: object, id = 'shop/web') =>
  resource(cluster, 'ProtectionGroup', id, {
    vms: ['a', 'b'],
    running: 2,
    activeCluster: 'east',
    ready: true,
    ...summary,
  });

export const failover = (name: string, status: object, spec: object = {}, createdAt = '2026-12-21T12:00:00Z') =>
  resource('quorum', 'Failover', `dr-prod/${name}`, {
    meta: { createdAt },
    spec: { protectionGroup: 'web', targetCluster: 'west', ...spec },
    status: { operation: { group: 'shop/web' }, ...status },
  });

export const zone = (east: string) =>
  resource('quorum', 'ProtectionZone', 'dr-prod/prod', {
    spec: { primary: { name: 'east' }, dr: { name: 'west' } },
    status: {
      sites: [
        { name: 'east', verdict: east, since: '2026-12-21T11:59:00Z' },
        { name: 'west', verdict: 'Healthy' },
      ],
    },
  });

export const unreachable = (cluster: string) => resource(cluster, 'Cluster', `/${cluster}`, { reachable: false });

export function read(...all: Located<object>[]) {
  const resources = new Resources();
  all.forEach((one) => resources.put(one));
  return stateOf(resources);
}
