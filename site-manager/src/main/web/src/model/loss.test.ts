import { expect, test } from 'vitest';
import { briefLossText, type Loss, lossText, plotted, riskOfAll, riskText } from './loss';

const since = '2026-12-26T21:39:46Z';
const today = Date.parse(since);
const text = (loss: Loss | undefined, requestedAt: number, state = 'Running') =>
  lossText({ loss, requestedAt, vms: [{ state }] });

test('a loss has the wording of statuses and pgctl', () => {
  expect(text({ verdict: 'NoLoss', bytes: 0, since }, today)).toBe('none');
  expect(text({ verdict: 'Lossy', bytes: 4097 }, today)).toBe('at most 5 KiB');
  expect(text({ verdict: 'Unknown', bytes: 0, since }, today)).toBe('unknown (last in sync at 21:39:46 UTC)');
  expect(text({ verdict: 'Unknown', since }, today + 86_400_000)).toBe(
    'unknown (last in sync at 2026-12-26 21:39:46 UTC)',
  );
  expect(text({ verdict: 'NoLoss' }, today, 'LeftBehind')).toBe('none for the VMs that fail over');
  expect(text(undefined, today)).toBe('unknown');
});

test('a lost site has the statements of DataLossText', () => {
  const lastContact = { cluster: 'cluster1', time: '2026-12-26T21:40:16Z', inSync: true };
  const inSync = { verdict: 'Unknown', since, lastContact };
  const behind = { ...inSync, lastContact: { ...lastContact, time: '2026-12-26T21:42:16Z', inSync: false } };
  const writes = 'the writes since 21:39:46 UTC, 3 min before cluster1 became unreachable';
  expect(text(inSync, today)).toBe(
    'none if cluster1 lost power at 21:40:16 UTC; if it kept running, its writes since 21:39:46 UTC',
  );
  expect(text(behind, today)).toBe(`at most ${writes}`);
  expect(text({ ...behind, countedBytes: 8 << 20 }, today)).toBe(`at least 8 MiB: ${writes}`);
  expect(text({ ...behind, verdict: 'Lossy', bytes: 9 << 20, measuredAt: since }, today)).toBe(
    `at most 9 MiB: ${writes} (measured after the site returned)`,
  );
  expect([inSync, behind].map(briefLossText)).toEqual([
    'none if cluster1 lost power',
    '3 min of writes, more if cluster1 kept running',
  ]);
  const risk = { bytes: 0, since, unknown: true, lastContact };
  expect(riskText(riskOfAll([risk, { bytes: 0 }]), today)).toBe(text(inSync, today));
  expect(riskOfAll([risk, { bytes: 0, unknown: true }]).lastContact).toBeUndefined();
});

test('one group with an unknown risk makes the sum unknown', () => {
  const all = (...risks: Parameters<typeof riskOfAll>[0]) => riskText(riskOfAll(risks), today);
  expect(all({ bytes: 0 }, { bytes: 0 })).toBe('none');
  expect(all({ bytes: 0 }, { bytes: 0, unknown: true })).toBe('unknown');
  expect(all({ bytes: 0 }, undefined)).toBe('unknown');
  expect(all({ bytes: 0 }, { bytes: 8192, since, unknown: true })).toBe(
    'unknown (about 8 KiB so far, last in sync at 21:39:46 UTC)',
  );
});

test('an unknown risk is not plotted as zero', () => {
  expect([{ bytes: 0 }, { bytes: 0, unknown: true }, { bytes: 8, unknown: true }, undefined].map(plotted)).toEqual([
    0,
    null,
    8,
    null,
  ]);
});
