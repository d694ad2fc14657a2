// The tests of pgctl read the same files.
import { expect, test } from 'vitest';
import losses from '../../cases/data-loss.json';
import results from '../../cases/failover-results.json';
import runs from '../../cases/site-runs.json';
import { ApiError } from '../api/client';
import { hasSucceeded } from './failover';
import { failover, read } from './fixtures';
import { briefLossText, briefRiskText, lossText, riskOfAll } from './loss';
import { createRun, splitIntoRuns } from './site-runs';

const respond = (status: number) =>
  status === 200 || status === 201 ? Promise.resolve() : Promise.reject(new ApiError(status, 'failed'));

test.each(runs.creation)('creating a run: $name', async ({ creates, read, hasPlans, outcome }) => {
  let attempts = 0;
  const creation = await createRun(
    () => respond(creates[attempts++]),
    () => respond(read),
    hasPlans,
  );
  expect([creation.outcome, attempts]).toEqual([outcome, creates.length]);
});

test.each(runs.splitting)('splitting: $name', (one) => {
  const groups = one.groups.flatMap(({ count, plans }: { count: number; plans?: number }) =>
    Array.from({ length: count }, (_, index) => ({ plan: plans ? `plan-${index % plans}` : undefined })),
  );
  expect(splitIntoRuns(groups).map((run) => run.length)).toEqual(one.runs);
});

test.each(results)('a failover: $name', ({ status, succeeded }) => {
  expect(read(failover('one', status)).failovers.map(hasSucceeded)).toEqual([succeeded]);
});

const today = Date.parse(losses.today);

test.each(losses.wording)('a data loss: $text', ({ loss, partial, text, brief }) => {
  const vms = [{ state: partial ? 'LeftBehind' : 'Running' }];
  expect([lossText({ loss, requestedAt: today, vms }), briefLossText(loss)]).toEqual([text, brief]);
});

test.each(losses.totals)('a total: $name', ({ risks, brief }) => {
  expect(briefRiskText(riskOfAll(risks), today).replace(/ \(last in sync.*/, '')).toBe(brief);
});
