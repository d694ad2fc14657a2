import { expect, test } from 'vitest';
import { type Loss, lossText, plotted, riskOfAll, riskText } from './loss';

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
