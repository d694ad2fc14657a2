import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { hasStatus, objects, pathOf, request } from '../../api/client';
import { requestManifest, requestName, uniqueSuffix } from '../../api/manifests';
import { useSession } from '../../api/queries';
import type { Connection } from '../../feed/connection';
import { useDeployment } from '../../feed/context';
import { command } from '../../lib/shell';
import { isOpen } from '../../model/failover';
import { blockedForecast, countOf, type Forecast, forecastOf, wouldStart } from '../../model/forecast';
import type { Group } from '../../model/group';
import { type FollowedPlan, forecastsOf } from '../../model/site-recovery';
import { createRun, splitIntoRuns } from '../../model/site-runs';

export interface FailoverOptions {
  target: string;
  emergency: boolean;
  partial?: boolean;
}

/** Without HTTP/2, a browser has six connections to a server, and the feed needs one. */
const MAX_REQUESTS = 4;
const DRY_RUN_TIMEOUT_MS = 45_000;

/** Runs tasks in the order of their submission, a few at a time. */
function throttle() {
  const lanes: Promise<unknown>[] = Array.from({ length: MAX_REQUESTS }, () => Promise.resolve());
  let next = 0;
  return <T>(task: () => Promise<T>): Promise<T> => {
    const lane = next++ % MAX_REQUESTS;
    const result = lanes[lane].then(task);
    lanes[lane] = result.catch(() => {});
    return result;
  };
}

const post = (deployment: string, group: Group, options: object) =>
  request<{ name: string }>('POST', pathOf(deployment, 'failovers'), {
    group: group.name,
    namespace: group.namespace,
    ...options,
  });

function dryRuns(
  connection: Connection,
  groups: Group[],
  options: FailoverOptions,
  signal: AbortSignal,
): Promise<Forecast[]> {
  const queue = throttle();
  return Promise.all(
    groups.map(async (group) => {
      try {
        const { name } = await queue(() => {
          signal.throwIfAborted();
          return post(connection.deployment, group, { ...options, dryRun: true });
        });
        const result = await connection.waitFor(
          (state) => state.dryRuns.find((one) => one.name === name && !isOpen(one)),
          DRY_RUN_TIMEOUT_MS,
        );
        // If this fails, the history limit removes the dry run later.
        void queue(() => request('DELETE', pathOf(connection.deployment, 'failovers', name))).catch(() => {});
        return result
          ? forecastOf(group, result)
          : blockedForecast(
              group,
              'The control plane did not respond to the dry run. Check that it is running, then check again.',
            );
      } catch (error) {
        return blockedForecast(group, (error as Error).message);
      }
    }),
  );
}

/** Dry-runs the groups, and again whenever the options, their readiness or the status of a site change. There is no result while it runs. */
export function useForecasts(groups: Group[], options: FailoverOptions) {
  const { name, connection, state } = useDeployment();
  const query = useQuery({
    queryKey: [
      'forecasts',
      name,
      groups.map((group) => [group.id, options.emergency || group.isReady]),
      options,
      state.sites.map((site) => site.status),
    ],
    queryFn: ({ signal }) => dryRuns(connection, groups, options, signal),
    staleTime: Infinity,
    gcTime: 0,
    structuralSharing: false,
  });
  const forecasts = query.isFetching ? undefined : query.data;
  // A confirmation applies only to the result that the user saw.
  const [confirmedFor, setConfirmedFor] = useState<Forecast[]>();
  return {
    forecasts,
    checkAgain: () => void query.refetch(),
    isConfirmed: !!forecasts && confirmedFor === forecasts,
    setConfirmed: (value: boolean) => setConfirmedFor(value ? forecasts : undefined),
  };
}

interface Order extends FailoverOptions {
  forecasts: Forecast[];
  isConfirmed: boolean;
  reason: string;
  /** The site whose recovery this is, if the groups are all that remain there. */
  allFrom?: string;
  /** The plans that such a recovery follows. */
  plans?: { followed: FollowedPlan[]; isIgnored: boolean };
}

/** The request that a preview leads to, with its equivalent command. Only groups that need it get `force`. */
export function useFailoverRequest({ forecasts, isConfirmed, target, emergency, partial, allFrom, ...order }: Order) {
  const { name: deployment, connection } = useDeployment();
  const session = useSession();
  const [suffix, setSuffix] = useState(() => uniqueSuffix(connection.now()));
  const reason = order.reason.trim() || undefined;
  const planOf = new Map(
    order.plans?.followed.flatMap((one) => forecastsOf(one).map(({ group }) => [group.id, one.plan.name] as const)),
  );
  const starting = forecasts
    .filter((one) => wouldStart(one, isConfirmed))
    .map((one) => ({
      group: one.group,
      force: isConfirmed && countOf([one], 'NeedsConfirmation') > 0,
      plan: planOf.get(one.group.id),
    }));
  const vms = countOf(forecasts, 'Ready') + (isConfirmed ? countOf(forecasts, 'NeedsConfirmation') : 0);
  const type = emergency ? 'emergency' : 'planned';
  const commands = allFrom
    ? command('pgctl failover', [], {
        all: true,
        from: allFrom,
        deployment,
        emergency,
        force: starting.some((one) => one.force),
        'ignore-plans': order.plans?.isIgnored,
        reason,
      })
    : starting
        .map(({ group, force }) =>
          command('pgctl failover', [group.id], { to: target, emergency, force, partial, reason }),
        )
        .join('\n');

  if (forecasts.length === 1 && !allFrom) {
    const { group } = forecasts[0];
    const manifest = requestManifest(
      'Failover',
      deployment,
      requestName(`${group.name}-failover`, suffix),
      {
        protectionGroup: group.name,
        protectionGroupNamespace: group.namespace,
        targetCluster: target,
        failoverType: type,
        force: starting[0]?.force || undefined,
        partial: partial ? 'Allow' : undefined,
        reason,
      },
      session,
    );
    return {
      vms,
      command: commands,
      manifest,
      start: () => objects.create(deployment, manifest).then((): string[] => []),
    };
  }

  const runs = splitIntoRuns([...starting].sort((a, b) => a.group.priority - b.group.priority)).map(
    (groups, index) => ({
      groups,
      hasPlans: groups.some((one) => one.plan),
      manifest: requestManifest(
        'RecoveryRun',
        deployment,
        requestName(`site-${type}`, index ? `${suffix}-${index + 1}` : suffix),
        {
          groups: groups.map(({ group, force, plan }) => ({
            namespace: group.namespace,
            name: group.name,
            force,
            plan,
          })),
          targetCluster: target,
          type,
          reason,
        },
        session,
      ),
    }),
  );
  const startSingly = async (groups: typeof starting) => {
    const queue = throttle();
    const errors = await Promise.all(
      groups.map(({ group, force }) =>
        queue(() => post(deployment, group, { target, emergency, force, reason })).then(
          () => [],
          (error: Error) => [`${group.id} was not started: ${error.message}`],
        ),
      ),
    );
    return errors.flat();
  };
  /** Returns what went wrong. */
  const start = async () => {
    const errors: string[] = [];
    const uncertain: string[] = [];
    for (const { groups, hasPlans, manifest } of runs) {
      const { name } = manifest.metadata;
      const creation = await createRun(
        () => objects.create(deployment, manifest),
        () => objects.read(deployment, 'RecoveryRun', name),
        hasPlans,
      );
      if (creation.outcome === 'Created') continue;
      if (creation.outcome === 'Uncertain') {
        uncertain.push(`Run ${name} may or may not have been created: ${creation.error.message}`);
      } else if (hasStatus(creation.error, 409)) {
        setSuffix(uniqueSuffix(connection.now()));
        throw new Error('Your earlier request has started. Check its progress under Operations.');
      } else {
        if (hasPlans) errors.push(`The groups were requested without their plans: ${creation.error.message}`);
        errors.push(...(await startSingly(groups)));
      }
    }
    // The next attempt keeps the names, so that it finds the runs that exist.
    if (uncertain.length)
      throw new Error([...uncertain, ...errors, 'Try again, or choose to ignore the plans.'].join('\n'));
    setSuffix(uniqueSuffix(connection.now()));
    return errors;
  };
  const manifests = runs.map((run) => run.manifest);
  const manifest = manifests.length > 1 ? { apiVersion: 'v1', kind: 'List', items: manifests } : manifests.at(0);
  return { vms, command: commands, manifest, start };
}

/** Fails unless everything started as the preview showed. */
export async function startAll(start: () => Promise<string[]>) {
  const errors = await start();
  if (errors.length) throw new Error(errors.join('\n'));
}
