import { ExpandableSection, Progress } from '@patternfly/react-core';
import { useDetails } from '../../api/queries';
import type { Located } from '../../api/types';
import { SimpleTable } from '../../components/SimpleTable';
import { Empty, Loaded } from '../../components/States';
import { Status } from '../../components/Status';
import { NONE, Secondary, Time } from '../../components/Text';
import { Panel } from '../../components/View';
import { useDeployment, useNow } from '../../feed/context';
import { byName, bytes, parseTime } from '../../lib/format';
import type { Group } from '../../model/group';
import { otherSite, siteNamed } from '../../model/site';
import { UNKNOWN, type Verdict } from '../../model/status';
import { type Agents, isReporting } from '../sites/agents';
import type { MemberStatus } from './details';

/** The fields of the event `RoutedDrbdState` that are shown. */
interface Replica {
  state: {
    role: string;
    volumes: { volume: number; disk: string; client?: boolean; sizeBytes?: number }[];
    peers: {
      name: string;
      connection: string;
      volumes: {
        volume: number;
        replication: string;
        donePercent?: number;
        outOfSyncBytes?: number;
        resyncBytesPerSecond?: number;
      }[];
    }[];
  };
}

const STANDBY: Record<string, Verdict> = {
  InSync: { tone: 'success', label: 'In sync' },
  Asynchronous: { tone: 'info', label: 'Replicating asynchronously' },
  Behind: { tone: 'warning', label: 'Behind' },
  Diverged: { tone: 'danger', label: 'Diverged' },
};

/** DRBD calls a replica UpToDate even if it is behind or has diverged, so that is never green. */
function diskVerdict({ disk, client }: Replica['state']['volumes'][number]): Verdict {
  if (disk === 'Diskless' && client) return { tone: 'neutral', label: 'Diskless' };
  return {
    tone: disk === 'UpToDate' ? 'neutral' : disk === 'Failed' || disk === 'Diskless' ? 'danger' : 'warning',
    label: disk,
  };
}

function Connections({ replica: { state }, volume }: { replica: Replica; volume: number }) {
  const broken = state.peers.filter((peer) => peer.connection !== 'Connected');
  const resync = state.peers
    .flatMap((peer) => peer.volumes)
    .find((one) => one.volume === volume && /^(Sync|PausedSync)T/.test(one.replication));
  return (
    <>
      {broken.map((peer) => (
        <div key={peer.name}>
          <Status tone="warning" label={`${peer.name}: ${peer.connection}`} />
        </div>
      ))}
      {!broken.length && !resync && (state.peers.length ? 'Connected' : 'No peers')}
      {resync && (
        <Progress
          size="sm"
          value={resync.donePercent ?? 0}
          title={[
            'Resyncing',
            resync.outOfSyncBytes && `${bytes(resync.outOfSyncBytes)} left`,
            resync.resyncBytesPerSecond && `${bytes(resync.resyncBytesPerSecond)}/s`,
          ]
            .filter(Boolean)
            .join(', ')}
        />
      )}
    </>
  );
}

export function Disks({ group, members }: { group: Group; members: MemberStatus[] }) {
  const { name, state } = useDeployment();
  const now = useNow(false);
  const query = useDetails<Replica | Agents>(name, ['groups', group.namespace, group.name, 'replicas']);
  const disks = members.flatMap((vm) => (vm.volumes ?? []).map((volume) => ({ vm: vm.name, ...volume })));
  if (!disks.length)
    return <Empty title="No disks reported">Disks appear here once the group has passed validation.</Empty>;
  return (
    <Loaded query={query} what="the replicas">
      {(items) => {
        const agents = items.filter((item): item is Located<Agents> => item.kind === 'Agents');
        const replicas = items
          .filter((item): item is Located<Replica> => item.kind === 'Replica')
          .sort((a, b) => byName(a.cluster + a.namespace, b.cluster + b.namespace));
        // The last report of a node that has gone silent says nothing about the present.
        const isCurrent = ({ cluster, namespace: node }: Located<Replica>) =>
          isReporting(agents, siteNamed(state.sites, cluster), node, now);
        return disks.map(({ vm, pvc, drbdResource, volume = 0, standby = '', lastInSync }) => {
          const own = ({ object }: Located<Replica>) => object.state.volumes.find((one) => one.volume === volume);
          const rows = replicas.filter((replica) => replica.name === drbdResource);
          const size = rows.map((row) => own(row)?.sizeBytes).find(Boolean);
          return (
            <Panel key={`${vm}/${pvc}`} title={<span className="sr-wrap">{pvc}</span>}>
              <Secondary>
                <span className="sr-wrap">{[`VM ${vm}`, size && bytes(size)].filter(Boolean).join(' · ')}</span>
              </Secondary>
              <div>
                Replica on {otherSite(state.sites, group.activeSite)?.name ?? 'the standby site'}:{' '}
                <Status {...((!state.isStale && STANDBY[standby]) || UNKNOWN)} />
                {lastInSync && (
                  <Secondary>
                    Last in sync at <Time at={parseTime(lastInSync)} />
                  </Secondary>
                )}
              </div>
              <ExpandableSection toggleText={`Technical details of ${pvc}`}>
                <Secondary>
                  <span className="sr-wrap">DRBD resource {drbdResource ?? 'unknown'}</span>
                </Secondary>
                {rows.length === 0 ? (
                  <Status tone="unknown" label="No node agent reports a replica" />
                ) : (
                  <SimpleTable
                    label={`Replicas of ${pvc}`}
                    rows={rows}
                    columns={[
                      { title: 'Site', width: 15, cell: (row) => row.cluster },
                      { title: 'Node', width: 20, cell: (row) => row.namespace },
                      { title: 'Role', width: 15, cell: (row) => (isCurrent(row) ? row.object.state.role : NONE) },
                      {
                        title: 'Disk',
                        width: 20,
                        cell: (row) => {
                          const disk = own(row);
                          return (
                            <Status
                              {...(isCurrent(row) && disk
                                ? diskVerdict(disk)
                                : { tone: 'unknown', label: 'Not reporting' })}
                            />
                          );
                        },
                      },
                      {
                        title: 'Replication',
                        cell: (row) => (isCurrent(row) ? <Connections replica={row.object} volume={volume} /> : NONE),
                      },
                    ]}
                  />
                )}
              </ExpandableSection>
            </Panel>
          );
        });
      }}
    </Loaded>
  );
}
