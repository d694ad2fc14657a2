import { expect, test } from 'vitest';
import { failover, group, read, zone } from './fixtures';
import { forecastOf, headline, missingVms, recoveriesOf, wouldStart } from './forecast';

const vm = (name: string, outcome: string, more: object = {}) => ({
  name,
  state: 'Stopped',
  forecast: { outcome, ...more },
});
const EMERGENCY = { failoverType: 'emergency' };

function forecast(status: object, spec: object = {}) {
  const { groups, dryRuns } = read(
    group('east', {}),
    failover('d', { state: 'Completed', dataLoss: { verdict: 'NoLoss' }, ...status }, { dryRun: true, ...spec }),
  );
  return forecastOf(groups[0], dryRuns[0]);
}

test('a dry run that passes leads with the VMs that cannot fail over', () => {
  expect(headline([forecast({ virtualMachines: [vm('a', 'Ready'), vm('b', 'Blocked')] }, EMERGENCY)])).toEqual({
    tone: 'warning',
    label: '1 of 2 VMs cannot fail over',
  });
});

test('a VM that needs a confirmation keeps its warning', () => {
  const warned = { ...vm('a', 'NeedsConfirmation', { warning: 'has disks from different times' }), reason: 'confirm' };
  expect(forecast({ virtualMachines: [warned] }, EMERGENCY).vms[0].note).toBe('has disks from different times');
});

test('a member that the dry run does not mention is not ready', () => {
  expect(headline([forecast({ virtualMachines: [vm('a', 'Ready')] })]).label).toBe('1 of 2 VMs cannot fail over');
});

test('only a complete forecast without a loss or a warning is green', () => {
  const tone = (status: object, more?: object) =>
    headline([forecast({ virtualMachines: [vm('a', 'Ready'), vm('b', 'Ready', more)], ...status })]).tone;
  expect([tone({}), tone({ dataLoss: { verdict: 'Unknown' } }), tone({}, { warning: 'was deleted' })]).toEqual([
    'success',
    'warning',
    'warning',
  ]);
});

test('a refusal blocks the whole group', () => {
  const refused = forecast({
    state: 'Failed',
    failure: 'b has no replica',
    virtualMachines: [vm('a', 'Ready'), vm('b', 'Blocked')],
  });
  expect([headline([refused]).tone, refused.refusal, wouldStart(refused, true)]).toEqual([
    'danger',
    'b has no replica',
    false,
  ]);
});

test('VMs that need confirmation start only with it', () => {
  const waiting = forecast(
    { state: 'Failed', conditions: [{ type: 'Succeeded', status: 'False', reason: 'ConfirmationNeeded' }] },
    EMERGENCY,
  );
  expect([wouldStart(waiting, false), wouldStart(waiting, true)]).toEqual([false, true]);
});

test('an estimate from a test is not presented as the whole downtime', () => {
  expect(forecast({ estimate: { p50Seconds: 180, basis: 'Failovers' } }).estimate).toBe('3 min');
  expect(forecast({ estimate: { p50Seconds: 7, basis: 'Test' } }).estimate).toBe('7 s, plus the shutdown');
});

test('VMs that a failover did not recover remain missing', () => {
  const missing = (...resources: Parameters<typeof read>) => {
    const { sites, groups, failovers } = read(zone('SiteDown'), ...resources);
    return missingVms(recoveriesOf(sites[0], 'west', groups, failovers));
  };
  const partial = failover(
    'f',
    {
      state: 'Completed',
      virtualMachines: [
        { name: 'a', state: 'Running' },
        { name: 'b', state: 'LeftBehind' },
      ],
    },
    EMERGENCY,
  );
  const moved = group('west', { activeCluster: 'west', notRecovered: ['b'] });
  expect(missing(group('west', {}))).toBe(2);
  expect(missing(group('west', {}), failover('f', { state: 'Failed' }, EMERGENCY))).toBe(2);
  expect(missing(group('west', {}), failover('old', { state: 'Completed' }, EMERGENCY, '2026-01-01T00:00:00Z'))).toBe(
    2,
  );
  expect(missing(moved, partial)).toBe(1);
  expect(missing(moved)).toBe(1);
  expect(missing(moved, partial, failover('retry', { state: 'Failed' }, EMERGENCY, '2026-12-21T12:05:00Z'))).toBe(1);
  expect(missing(group('west', { activeCluster: 'west' }))).toBe(0);
});
