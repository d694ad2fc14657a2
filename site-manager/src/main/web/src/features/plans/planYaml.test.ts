import { expect, test } from 'vitest';
import { parseSpec } from './planYaml';

test('keeps fields that the form does not know', () => {
  expect(parseSpec('stages: [{name: a, future: 1}]\nlater: true').spec).toEqual({
    stages: [{ name: 'a', future: 1 }],
    later: true,
  });
});

test.each([
  '',
  'stages: 1',
  'stages: [a]',
  'stages: [{groups: x}]',
  'stages: [{after: [{approval: {}}]}]',
  'stages: [',
  'stages: []\nsuspend: ci',
])('rejects %j with a message', (text) => {
  expect(parseSpec(text)).toEqual({ error: expect.any(String) });
});
