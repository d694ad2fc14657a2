import { expect, test } from 'vitest';
import { csv } from './csv';
import { bytes, duration, withTimestamps, words } from './format';
import { command } from './shell';

test('formats bytes, durations and identifiers', () => {
  expect([0, 1023, 41943040, 1536].map(bytes)).toEqual(['0 B', '1023 B', '40 MiB', '1.5 KiB']);
  expect([3.44, 59.7, 125, 11_520, 432_000].map(duration)).toEqual([
    '3.4 s',
    '1 min',
    '2 min 5 s',
    '3 h 12 min',
    '5 d',
  ]);
  expect(['ReadyForFailover', 'CreatingVMs'].map(words)).toEqual(['Ready for failover', 'Creating VMs']);
});

test('a spreadsheet reads each cell as text', () => {
  expect(csv([['=1+1', ' @SUM(A1)', 'a "b", c', 'two\nlines', -1, 'عربي']])).toBe(
    '\'=1+1,\' @SUM(A1),"a ""b"", c","two\nlines",-1,عربي\r\n',
  );
});

test('a formula is found behind invisible characters, in wide letters and after a semicolon', () => {
  expect(csv([['\u202E=1', '＝1', 'a;=1', 'a; b']])).toBe('\'\u202E=1,\'＝1,"a;\'=1","a; b"\r\n');
});

test('reformats instants in a message, and keeps text that only looks like one', () => {
  expect(withTimestamps('down since 2026-12-21T12:00:00.5Z')).toBe('down since 2026-12-21 12:00:00 UTC');
  expect(withTimestamps('label 2026-13-45T99:00:00Z is not valid')).toBe('label 2026-13-45T99:00:00Z is not valid');
});

test('a shell reads each value as one word', () => {
  expect(
    command('pgctl failover', ['shop/web'], { emergency: true, force: false, reason: "it's $(down)", to: '' }),
  ).toBe("pgctl failover shop/web --emergency --reason='it'\\''s $(down)'");
});
