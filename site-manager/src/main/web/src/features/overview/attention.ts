import { conditionLabel } from '../../components/Conditions';
import { count, someOf, words } from '../../lib/format';
import type { Paths } from '../../lib/paths';
import { manualCommands } from '../../model/failover';
import { type Group, hasSplitBrain, isBusy, isRecoverable } from '../../model/group';
import { hasOutage, isDown, outageTitle, SITE_STATUS, siteNamed } from '../../model/site';
import type { State } from '../../model/state';
import { conditionTone, SEVERITY, type Tone } from '../../model/status';
import { isSiteRecovery } from '../../model/site-recovery';

export interface Finding {
  tone: Tone;
  title: string;
  detail?: string;
  link: string;
  to: string;
}

/** Conditions of a group that have a finding of their own, or that follow from one. */
const COVERED = new Set([
  'Fenced',
  'LeftBehind',
  'Owned',
  'ReadyForEmergency',
  'ReadyForFailover',
  'ReplicationHealthy',
  'Reprotecting',
  'Synced',
  'Tested',
  'ToleratesStandbyLoss',
  'ValidationFailed',
]);

function groupFindings({ groups, sites }: State, paths: Paths): Finding[] {
  const idle = groups.filter((group) => !isBusy(group));
  const about = (tone: Tone, title: string, link: string, matches: (group: Group) => unknown): Finding[] => {
    const ids = idle.filter(matches).map((group) => group.id);
    if (!ids.length) return [];
    return [
      {
        tone,
        title: `${title} (${count(ids.length, 'group')})`,
        detail: someOf(ids, 3),
        link,
        to: ids.length === 1 ? paths.group(ids[0]) : paths.groups,
      },
    ];
  };
  const urgent = [
    ...about('danger', 'VMs not recovered', 'Recover', (group) => group.notRecovered.length),
    ...about('danger', 'Split brain', 'Resolve', hasSplitBrain),
    ...about('danger', 'Validation failed', 'Review', (group) => group.conditions.ValidationFailed),
  ];
  // During an outage, all other findings are its symptoms.
  if (sites.some(hasOutage)) return urgent;
  const valid = (group: Group) => !group.conditions.ValidationFailed && !hasSplitBrain(group);
  const problems = (group: Group) =>
    Object.entries(group.conditions)
      .map(([type, one]) => ({ type, ...one }))
      .filter((one) => !COVERED.has(one.type) && conditionTone(one) === 'warning')
      .map(conditionLabel);
  const others = new Set(idle.flatMap(problems));
  return [
    ...urgent,
    ...about(
      'warning',
      'Not ready for a planned failover',
      'Review',
      (group) => valid(group) && group.readiness.tone === 'warning',
    ),
    ...about(
      'warning',
      'Not ready for a site loss',
      'Review',
      (group) => valid(group) && !isRecoverable(group.siteLoss),
    ),
    ...about(
      'warning',
      'Would freeze without the standby site',
      'Review',
      (group) => group.conditions.ToleratesStandbyLoss?.reason === 'ProductionFreezes',
    ),
    ...[...others].flatMap((problem) =>
      about('warning', problem, 'Review', (group) => valid(group) && problems(group).includes(problem)),
    ),
    ...about('warning', 'Last test failed or is overdue', 'Test', (group) =>
      group.testedAt ? group.conditions.Tested?.status === 'False' : group.lastTest?.result === 'Failed',
    ),
    ...about(
      'info',
      'Running at the DR site',
      'Fail back',
      (group) => siteNamed(sites, group.activeSite)?.role === 'dr',
    ),
    ...about('info', 'Never tested', 'Test', (group) => !group.testedAt && group.lastTest?.result !== 'Failed'),
  ];
}

/** What needs attention, the most urgent first. Each finding links to the view where it can be fixed. */
export function findingsOf(state: State, paths: Paths): Finding[] {
  const findings: Finding[] = [];
  const add = (tone: Tone, title: string, detail: string | undefined, link: string, to: string) =>
    findings.push({ tone, title, detail, link, to });
  for (const site of state.sites.filter((one) => one.status !== 'Healthy')) {
    const { tone, detail } = SITE_STATUS[site.status];
    add(
      tone,
      outageTitle(site),
      detail,
      isDown(site) ? 'Recover' : 'Diagnose',
      isDown(site) ? paths.recover(site.name) : paths.sites,
    );
  }
  if (manualCommands(state.failovers).length)
    add(
      'danger',
      'Manual action required',
      'A failover is waiting for DRBD commands.',
      'View commands',
      paths.operations,
    );
  for (const run of state.runs.filter(
    (one) => one.status.phase === 'Waiting' && (!isSiteRecovery(one) || one.status.needsConfirmation),
  ))
    add('warning', 'A run is waiting for a decision', run.name, 'Decide', paths.run(run.name));
  findings.push(...groupFindings(state, paths));
  for (const { name, readiness, forecast } of state.plans) {
    if (readiness.tone === 'warning')
      add('warning', `Plan ${name} is not ready`, readiness.detail, 'Review', paths.plan(name));
    else if (forecast.tone === 'warning')
      add('warning', `Plan ${name} would miss its RTO`, forecast.detail, 'Review', paths.plan(name));
  }
  for (const condition of state.zone?.status?.conditions ?? []) {
    if (condition.type !== 'SitesHealthy' && conditionTone(condition) === 'warning')
      add('warning', conditionLabel(condition), condition.message, 'Diagnose', paths.sites);
  }
  for (const { name, used, limit } of state.zone?.status?.limits ?? []) {
    if ((name === 'groups' || name === 'virtualMachines') && limit !== undefined && used >= limit)
      add(
        'warning',
        `Limit reached: ${words(name).toLowerCase()}`,
        'Additional ones are not protected.',
        'View limits',
        '/deployments',
      );
  }
  const cordoned = state.zone?.meta?.cordoned;
  if (cordoned !== undefined) add('warning', 'Maintenance mode is on', cordoned, 'Review', paths.sites);
  const unprotected = state.vms.filter((vm) => !vm.group).map((vm) => vm.id);
  if (unprotected.length)
    add(
      'warning',
      `Not protected (${count(unprotected.length, 'VM')})`,
      someOf(unprotected, 3),
      'Protect',
      `${paths.vms}?protection=Unprotected`,
    );
  return findings.sort((a, b) => SEVERITY[a.tone] - SEVERITY[b.tone]);
}
