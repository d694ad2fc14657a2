import { expect, test } from 'vitest';
import { group, read, resource } from './fixtures';
import type { Forecast, Outcome } from './forecast';
import { followedPlans, queuedGroups, recoveringRuns, stageGap } from './site-recovery';

const { plans } = read(
  resource('quorum', 'RecoveryPlan', 'dr-prod/shop', {
    spec: { stages: [] },
    status: {
      siteRecovery: {
        stages: [
          { name: 'data', groups: ['shop/db'] },
          { name: 'web', groups: ['shop/web'] },
        ],
        approvals: [
          { step: 'dba', type: 'emergency', targetCluster: 'west', users: ['ann'] },
          { step: 'cto', type: 'planned', targetCluster: 'west', users: ['bo'] },
        ],
      },
    },
  }),
);

const forecast = (id: string, outcome: Outcome): Forecast => ({
  group: read(group('east', {}, id)).groups[0],
  vms: [{ name: 'a', outcome }],
  lossless: true,
  briefLoss: 'none',
  loss: 'none',
});

test('a plan is followed with its previewed groups and the approvals of this recovery', () => {
  const [shop] = followedPlans(plans, [forecast('shop/web', 'Ready')], 'emergency', 'west');
  expect(shop.stages.map((stage) => stage.name)).toEqual(['web']);
  expect(shop.approvals.map((one) => one.step)).toEqual(['dba']);
  expect(followedPlans(plans, [forecast('shop/web', 'Blocked')], 'emergency', 'west')).toEqual([]);
});

test('without the confirmation, the web servers would start without their database', () => {
  const forecasts = [forecast('shop/web', 'Ready'), forecast('shop/db', 'NeedsConfirmation')];
  const [shop] = followedPlans(plans, forecasts, 'emergency', 'west');
  expect(stageGap(shop, false)).toEqual({ early: ['shop/web'], missing: ['shop/db'] });
  expect(stageGap(shop, true)).toBeUndefined();
});

test('a group that waits for its stage is not offered again, unless its run needs the lost site', () => {
  const queued = (type: string) => {
    const steps = [
      { name: 'shop/db', state: 'Failed' },
      { name: 'shop/web', state: 'Pending' },
    ];
    const run = { spec: { plan: 'shop', type }, status: { targetCluster: 'west', steps } };
    return [...queuedGroups(recoveringRuns(read(resource('quorum', 'RecoveryRun', 'dr-prod/r', run)).runs, 'west'))];
  };
  expect(queued('emergency')).toEqual(['shop/web']);
  expect(queued('planned')).toEqual([]);
});
