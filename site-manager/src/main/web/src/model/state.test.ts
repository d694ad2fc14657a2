import { expect, test } from 'vitest';
import { failoverVerdict, manualCommands, stepSeconds, stepsOf } from './failover';
import { failover, group, read, resource, unreachable, zone } from './fixtures';
import { type Curve, extended, joined, total } from './history';
import { groupsByStage } from './plan';
import { asStale } from './state';
import { conditionTone } from './status';

const vm = (cluster: string, name: string, printableStatus = 'Running') =>
  resource(cluster, 'VirtualMachine', `shop/${name}`, { printableStatus });
const emergency = (reason: string) => ({ conditions: { ReadyForEmergency: { status: 'True', reason } } });

test('a group is shown once, as its active site reports it', () => {
  const copies = [group('east', { activeCluster: 'west', ready: false }), group('west', { activeCluster: 'west' })];
  for (const order of [copies, copies.toReversed()])
    expect(read(...order).groups.map((one) => one.readiness.label)).toEqual(['Ready']);
});

test('the last status of an unreachable site is not shown as current', () => {
  const { groups, vms } = read(
    group('east', {}),
    group('west', { ready: false }),
    unreachable('east'),
    vm('east', 'a'),
  );
  expect([groups[0].readiness.label, groups[0].running, vms[0].power]).toEqual(['Not ready', undefined, undefined]);
});

test('a site that returns does not undo a failover', () => {
  expect(
    read(group('east', { ownershipEpoch: 1 }), group('west', { activeCluster: 'west', ownershipEpoch: 3 })).groups[0]
      .activeSite,
  ).toBe('west');
});

test('a group on the quorum cluster is the same as its copies, but not as a namesake in another namespace', () => {
  const central = group('quorum', { vms: ['shop/a'] }, 'dr-prod/web');
  expect(read(central, group('east', {}), group('east', {}, 'other/web')).groups.map((one) => one.id)).toEqual([
    'other/web',
    'shop/web',
  ]);
});

test('a VM counts as protected only if it is known to survive a site loss', () => {
  const protection = (summary: object, status = 'Healthy') =>
    read(zone(status), group('east', summary), vm('east', 'a'), vm('west', 'a', 'Stopped'), vm('east', 'c')).vms.map(
      (one) => one.protection,
    );
  expect(protection(emergency('Unattended'))).toEqual(['Protected', 'Unprotected']);
  expect(protection(emergency('ConfirmationNeeded'))[0]).toBe('Protected');
  expect(protection(emergency('DataAtRisk'))[0]).toBe('At risk');
  expect(protection(emergency('FromALaterRelease'))[0]).toBe('Unknown');
  expect(protection({})[0]).toBe('Unknown');
  expect(protection({ ...emergency('Unattended'), notRecovered: ['a'] })[0]).toBe('At risk');
  expect(protection(emergency('Unattended'), 'SiteDown')[0]).toBe('At risk');
});

test('dry runs and requests at a site are not listed as failovers', () => {
  const done = { state: 'Completed' };
  const { failovers, dryRuns } = read(
    failover('f', done),
    { ...failover('f', done), cluster: 'east' },
    failover('d', done, { dryRun: true }),
  );
  expect([failovers.length, dryRuns.length]).toEqual([1, 1]);
});

test('a request that was refused at once belongs to the group of that name', () => {
  expect(read(failover('f', { state: 'Failed', operation: undefined }), group('east', {})).failovers[0].group).toBe(
    'shop/web',
  );
});

test('a completed failover is green only with all VMs and all data', () => {
  const tone = (status: object) =>
    failoverVerdict(read(failover('f', { state: 'Completed', ...status })).failovers[0]).tone;
  const dataLoss = { verdict: 'NoLoss' };
  expect([
    tone({ dataLoss }),
    tone({}),
    tone({ dataLoss, virtualMachines: [{ name: 'a', state: 'LeftBehind' }] }),
  ]).toEqual(['success', 'warning', 'warning']);
});

test('the current step counts until now', () => {
  const {
    failovers: [running],
    groups,
  } = read(
    group('east', {}),
    failover('f', {
      status: 'InProgress',
      step: 'StoppingVMs',
      durations: { Closing: 0.5 },
      operation: { group: 'shop/web', stepSince: '2026-12-21T12:00:02Z' },
    }),
  );
  expect(stepsOf(running).map((step) => stepSeconds(running, step, Date.parse('2026-12-21T12:00:05Z')))).toEqual([
    0.5,
    3,
    undefined,
    undefined,
    undefined,
  ]);
  expect(groups[0].readiness.label).toBe('Failing over');
});

test('the commands of running failovers make one line for each node', () => {
  const waiting = (name: string, ...commands: string[][]) =>
    failover(name, { status: 'InProgress', manualCommands: commands.map(([node, command]) => ({ node, command })) });
  const { failovers } = read(
    waiting('b', ['n2', 'x && y']),
    waiting('a', ['n10', 'z'], ['n2', 'w']),
    failover('c', { state: 'Completed', manualCommands: [{ node: 'n2', command: 'old' }] }),
  );
  expect(manualCommands(failovers)).toEqual([
    ['n2', 'x && y; w'],
    ['n10', 'z'],
  ]);
});

test('a condition of an unknown type is a problem when it is false', () => {
  expect(['True', 'False', 'Unknown'].map((status) => conditionTone({ type: 'FromALaterRelease', status }))).toEqual([
    'success',
    'warning',
    'unknown',
  ]);
  expect(conditionTone({ type: 'Reprotecting', status: 'False', reason: 'StandAlone' })).toBe('warning');
  expect(conditionTone({ type: 'Reprotecting', status: 'False', reason: 'ReplicasDiffer' })).toBe('warning');
  expect(conditionTone({ type: 'SplitBrainSuspected', status: 'True' })).toBe('warning');
});

test('a group belongs to the first stage that names or selects it', () => {
  const { groups } = read(
    group('east', { labels: { tier: 'web' } }),
    group('east', { labels: { tier: 'web' } }, 'shop/api'),
    group('east', {}, 'shop/db'),
  );
  const stages = [
    { name: 'one', groups: [{ namespace: 'shop', name: 'api' }] },
    { name: 'two', selector: { namespaces: ['shop'], matchLabels: { tier: 'web' } } },
  ];
  expect(groupsByStage({ stages }, groups)).toEqual([['shop/api'], ['shop/web']]);
});

test('a group, its VMs and its plan are as good as its worst finding', () => {
  const findings = [{ severity: 'Critical', reason: 'CannotWrite', message: 'a cannot write', details: [] }];
  const plan = resource('quorum', 'RecoveryPlan', 'dr-prod/shop', {
    status: { groups: ['shop/web'], conditions: [{ type: 'Ready', status: 'True' }] },
  });
  const { groups, plans, vms } = read(
    group('east', { findings, running: 1, unavailable: { a: 'CannotWrite' } }),
    vm('east', 'a'),
    vm('east', 'b'),
    plan,
  );
  expect([groups[0].readiness.tone, plans[0].readiness.tone]).toEqual(['danger', 'danger']);
  expect(vms.map((one) => one.status.label)).toEqual(['Cannot write', 'Running']);
});

test('nothing stale is good', () => {
  const fresh = read(zone('Healthy'), group('east', emergency('Unattended')), vm('east', 'a'));
  const { sites, groups, vms } = asStale(fresh);
  expect(JSON.stringify(fresh.vms)).toContain('success');
  expect(JSON.stringify([sites, groups, vms])).not.toMatch(/success|Healthy|Running|"Protected"/);
});

test('data at risk is the sum of all groups, with gaps where it is unknown', () => {
  const groups: Record<string, Curve> = {
    a: [
      [0, 0],
      [50, 4],
    ],
    b: [
      [0, 2],
      [80, null],
    ],
  };
  expect(total({ since: 0, gaps: [[20, 30]], groups }, 100, 1000, 10)).toEqual([
    [0, 2],
    [20, null],
    [30, 2],
    [50, 6],
    [80, 4],
  ]);
  expect(
    total(
      {
        since: 0,
        gaps: [],
        groups: {
          a: [
            [0, 0],
            [50, null],
          ],
        },
      },
      100,
      1000,
      10,
    ),
  ).toEqual([
    [0, 0],
    [50, null],
  ]);
  expect(
    joined(
      [
        [1, 8],
        [5, 0],
      ],
      [[4, 6]],
    ),
  ).toEqual([
    [1, 8],
    [4, 6],
  ]);
});

test('a current value is added to the history once', () => {
  const groups = [{ id: 'a', dataAtRisk: { bytes: 8 } }];
  const first = extended({ since: 1, gaps: [], groups: {} }, groups, 5);
  expect(first.groups).toEqual({ a: [[5, 8]] });
  expect(extended(first, groups, 9)).toBe(first);
});
