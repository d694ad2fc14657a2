import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Connection } from './connection';

/** Stands in for the browser's, which a test cannot make late. */
class Stream {
  static opened: Stream[] = [];
  static CLOSED = 2;
  readyState = 1;
  onopen = () => {};
  onerror = () => {};
  readonly listeners: Record<string, (event: { data: string }) => void> = {};
  constructor(readonly url: string) {
    Stream.opened.push(this);
  }
  addEventListener(type: string, listener: (event: { data: string }) => void) {
    this.listeners[type] = listener;
  }
  /** As a browser does it by itself. */
  openAgain() {
    this.onerror();
    this.onopen();
  }
  close() {
    this.readyState = Stream.CLOSED;
  }
  emit(type: string, data: unknown) {
    this.listeners[type]({ data: JSON.stringify(data) });
  }
  beat(silentMs = 0) {
    this.emit('beat', { at: Date.now(), silentMs, led: true });
  }
  state(bytes: number) {
    this.emit('state', [
      [
        'cluster1',
        'ProtectionGroup',
        'shop',
        { web: { vms: [], running: 0, activeCluster: 'cluster1', ready: true, dataAtRisk: { bytes } } },
      ],
    ]);
  }
}

const page = {
  hidden: false,
  see: () => {},
  addEventListener: (_: string, see: () => void) => {
    page.see = see;
  },
  removeEventListener: () => {},
};
let answer = { status: 502, message: 'the API does not answer' };
let connection: Connection;
let stop: () => void;

const last = () => Stream.opened.at(-1)!;
const status = () => connection.snapshot().status;
const wait = (seconds: number, each = () => {}) => {
  for (let second = 0; second < seconds; second++) {
    each();
    vi.advanceTimersByTime(1_000);
  }
};

beforeEach(() => {
  vi.useFakeTimers();
  Stream.opened = [];
  page.hidden = false;
  vi.stubGlobal('window', globalThis);
  vi.stubGlobal('document', page);
  vi.stubGlobal('EventSource', Stream);
  vi.stubGlobal('fetch', async () => ({ status: answer.status, json: async () => answer }));
  connection = new Connection('prod');
  stop = connection.subscribe(() => {});
  last().beat();
  last().state(0);
  wait(1);
});
afterEach(() => {
  stop();
  vi.useRealTimers();
});

test('the first state is shown at once, although the history arrived just before it', () => {
  stop();
  connection = new Connection('prod');
  stop = connection.subscribe(() => {});
  last().emit('history', { since: 0, gaps: [], groups: {} });
  vi.advanceTimersByTime(10);
  last().state(0);
  vi.advanceTimersByTime(10);
  expect(connection.snapshot().state?.groups).toHaveLength(1);
});

test('a page is live once it has the state, and says so if the server falls silent', () => {
  expect(status()).toBe('live');
  const from = connection.now();
  wait(5);
  expect([status(), connection.snapshot().updatedAt]).toEqual(['disconnected', from - 1_000]);
});

test('after an interruption the old state is not live until the new one has come', () => {
  last().openAgain();
  wait(7, () => last().beat());
  expect(status()).toBe('stale');
  last().state(4);
  const shown = () => [status(), connection.snapshot().state!.groups[0].dataAtRisk!.bytes];
  expect(shown()).toEqual(['stale', 0]);
  wait(1);
  expect(shown()).toEqual(['live', 4]);
});

test('a state that a proxy has let through at the end of its stream is the present one', () => {
  wait(7);
  last().beat();
  last().state(4);
  last().onerror();
  wait(1);
  expect(status()).toBe('live');
});

test('a short interruption changes nothing', () => {
  last().openAgain();
  wait(2, () => last().beat());
  expect(status()).toBe('live');
});

test('a hidden tab leaves its connection to others, and is not live before it has the state again', () => {
  page.hidden = true;
  page.see();
  wait(11);
  expect(last().readyState).toBe(Stream.CLOSED);
  page.hidden = false;
  page.see();
  last().beat();
  expect([Stream.opened.length, status()]).toEqual([2, 'connecting']);
  last().state(0);
  wait(1);
  expect(status()).toBe('live');
});

test('a tab that begins hidden opens no connection', () => {
  page.hidden = true;
  const opened = Stream.opened.length;
  new Connection('prod').subscribe(() => {})();
  expect(Stream.opened.length).toBe(opened);
});

test('what a page may not see any more ends with the reason; an API that does not answer does not end it', async () => {
  const refuse = async () => {
    last().close();
    last().onerror();
    await vi.advanceTimersByTimeAsync(2_100);
  };
  await refuse();
  await refuse();
  await refuse();
  expect([status(), connection.snapshot().ended]).toEqual(['stale', undefined]);
  answer = { status: 404, message: 'there is no such deployment' };
  await refuse();
  expect(connection.snapshot().ended).toEqual(answer);
});
