import { expect, test } from 'vitest';
import { command } from '../lib/shell';
import { verdictOf } from './test-failover';

test('a test of an earlier time does not look like one of the current replicas', () => {
  const earlierData = 'snapshots of 2027-01-09T03:00Z';
  expect(verdictOf({ result: 'Succeeded' })).toEqual({ tone: 'success', label: 'Passed' });
  expect(verdictOf({ result: 'Succeeded', earlierData }).label).toBe('Passed (earlier snapshot)');
  expect(verdictOf({ result: 'Failed', earlierData }).label).toBe('Failed (earlier snapshot)');
});

test('the command of a test repeats the option for each address', () => {
  expect(command('pgctl plan test', ['shop'], { 'probe-address': ['10.1.0.250/24', 'fd00::9/64'] })).toBe(
    'pgctl plan test shop --probe-address=10.1.0.250/24 --probe-address=fd00::9/64',
  );
});
