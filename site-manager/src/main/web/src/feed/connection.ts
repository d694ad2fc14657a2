import { loginNotice, pathOf } from '../api/client';
import { isSilent } from '../model/finding';
import { extended, type History } from '../model/history';
import { Resources } from '../model/resources';
import { type State, stateOf } from '../model/state';

/** `stale`: the server responds, but has no news of the deployment. `noControlPlane`: nothing updates the statuses. */
export type ConnectionStatus = 'connecting' | 'live' | 'stale' | 'disconnected' | 'noControlPlane';

export interface Snapshot {
  status: ConnectionStatus;
  /** When the data was last known to be current, unless the status is `live`. */
  updatedAt: number;
  /** Absent until the whole state has arrived. */
  state?: State;
  history: History;
  /** Why the server ended the feed. */
  ended?: { status: number; message: string };
}

const DISCONNECTED_AFTER_MS = 4_000;
const STALE_AFTER_MS = 5_000;
const CLOSE_HIDDEN_AFTER_MS = 10_000;
const RETRY_MS = 2_000;
const CHECK_MS = 500;

/** How long to wait for a new object to appear in the feed. */
const APPEAR_TIMEOUT_MS = 10_000;

/** A proxy that passes nothing on for this long buffers streams, so the console polls instead. */
const POLL_AFTER_MS = 5_000;

/** Changes are rendered in batches. A slow browser pauses longer between them, so that it stays responsive. */
const MIN_PAUSE_MS = 250;
const MAX_PAUSE_MS = 900;
const PAUSE_PER_RENDER_MS = 10;

/** Without HTTP/2, a browser has six connections for all its tabs, so hidden tabs must not keep one. */
const usesHttp2 = () =>
  (performance.getEntriesByType('navigation')[0] as PerformanceNavigationTiming | undefined)?.nextHopProtocol === 'h2';

/** Follows a deployment's feed while it has subscribers. It never reports old data as `live`. */
export class Connection {
  private resources = new Resources();
  private current: Snapshot = {
    status: 'connecting',
    updatedAt: Date.now(),
    history: { since: 0, gaps: [], groups: {} },
  };
  private readonly listeners = new Set<() => void>();
  private readonly waiters = new Set<() => void>();
  private readonly timers = { check: 0, retry: 0, hidden: 0, publish: 0 };
  private source?: EventSource;
  private clockOffset = Date.now() - performance.now();
  private heartbeatAt = performance.now();
  private openedAt = this.heartbeatAt;
  /** Since when a new state is awaited. What an earlier stream delivered may be old. */
  private awaitedSince?: number = this.heartbeatAt;
  private hasState = false;
  private hasHeartbeat = false;
  private hasControlPlane = true;
  private upstreamSilentMs = 0;
  private isIdle = true;

  private publishedAt = -Infinity;
  private pauseMs = MIN_PAUSE_MS;

  /** @param isPolling a page that follows several deployments cannot keep a connection for each */
  constructor(
    readonly deployment: string,
    private isPolling = false,
  ) {}

  readonly snapshot = () => this.current;

  /** The server's time, because the browser's clock may be wrong. */
  readonly now = () => this.clockOffset + performance.now();

  readonly subscribe = (listener: () => void) => {
    this.listeners.add(listener);
    this.start();
    return () => {
      this.listeners.delete(listener);
      if (!this.listeners.size) this.stop();
    };
  };

  /** Resolves with the first result of `find`, or with undefined after the timeout. */
  waitFor<T>(find: (state: State) => T | undefined, timeoutMs = APPEAR_TIMEOUT_MS): Promise<T | undefined> {
    return new Promise((resolve) => {
      const finish = (found?: T) => {
        clearTimeout(timer);
        this.waiters.delete(check);
        resolve(found);
      };
      const check = () => {
        const found = this.current.state && find(this.current.state);
        if (found) finish(found);
      };
      const timer = setTimeout(() => finish(), timeoutMs);
      this.waiters.add(check);
      check();
    });
  }

  private start() {
    if (this.timers.check || this.current.ended) return;
    this.timers.check = window.setInterval(() => {
      this.updateStatus();
      if (!this.hasHeartbeat && !this.isPolling && this.source && performance.now() - this.openedAt > POLL_AFTER_MS) {
        this.isPolling = true;
        this.close();
        this.open();
      }
    }, CHECK_MS);
    document.addEventListener('visibilitychange', this.openIfVisible);
    this.openIfVisible();
  }

  private stop() {
    Object.values(this.timers).forEach((timer) => clearTimeout(timer));
    this.timers.check = this.timers.publish = 0;
    this.isIdle = true;
    document.removeEventListener('visibilitychange', this.openIfVisible);
    this.close();
  }

  private readonly openIfVisible = () => {
    clearTimeout(this.timers.hidden);
    if (document.hidden && !usesHttp2()) {
      this.timers.hidden = window.setTimeout(() => {
        this.isIdle = true;
        this.close();
      }, CLOSE_HIDDEN_AFTER_MS);
      return;
    }
    if (this.isIdle) {
      this.isIdle = false;
      this.awaitedSince = this.heartbeatAt = performance.now();
      this.update({ status: 'connecting' });
    }
    this.open();
  };

  private open() {
    if (this.source || this.current.ended) return;
    this.openedAt = performance.now();
    const source = (this.source = new EventSource(
      `/api/${pathOf(this.deployment, 'feed')}${this.isPolling ? '?brief=true' : ''}`,
    ));
    const on = <T>(type: string, handle: (data: T) => void) =>
      source.addEventListener(type, (event) => handle(JSON.parse(event.data)));
    source.onopen = () => {
      this.hasState = false;
    };
    on('history', (history: History) => {
      this.current = { ...this.current, history };
      this.publish();
    });
    on('state', (scopes: [string, string, string, Record<string, object>][]) => {
      this.resources = new Resources();
      for (const [cluster, kind, namespace, objects] of scopes) {
        for (const name in objects) this.resources.put({ cluster, kind, namespace, name, object: objects[name] });
      }
      this.hasState = true;
      this.publish();
    });
    on('resource', (resource: Parameters<Resources['put']>[0]) => {
      this.resources.put(resource);
      this.publish();
    });
    on('beat', ({ at, silentMs, led }: { at: number; silentMs: number; led?: boolean }) => {
      this.hasHeartbeat = true;
      this.hasControlPlane = led !== false;
      this.heartbeatAt = performance.now();
      this.clockOffset = at - this.heartbeatAt;
      this.upstreamSilentMs = silentMs;
      this.updateStatus();
    });
    on('ended', (ended: Snapshot['ended']) => this.end(ended));
    source.onerror = () => {
      this.awaitedSince ??= performance.now();
      // A browser does not reconnect after a status other than 200, which a proxy returns while its server is down.
      if (source.readyState === EventSource.CLOSED) {
        this.close();
        void this.findCause();
      }
    };
  }

  private close() {
    this.source?.close();
    this.source = undefined;
  }

  /** An EventSource does not report why it was refused. */
  private async findCause() {
    this.timers.retry = window.setTimeout(this.openIfVisible, RETRY_MS);
    const response = await fetch(`/api/${pathOf(this.deployment)}`).catch(() => undefined);
    const body: { message?: string; reason?: string } | undefined = await response?.json().catch(() => undefined);
    if (!response || !body?.message) return;
    if ([400, 401, 403, 404].includes(response.status)) {
      this.end({
        status: response.status,
        message: response.status === 401 ? loginNotice(body.reason) : body.message,
      });
    } else {
      this.heartbeatAt = performance.now();
      this.updateStatus();
    }
  }

  private end(ended: Snapshot['ended']) {
    this.stop();
    this.update({ ended, status: 'disconnected', state: undefined });
  }

  private publish() {
    this.timers.publish ||= window.setTimeout(
      () => {
        this.timers.publish = 0;
        if (!this.hasState && !this.current.state) return;
        this.publishedAt = performance.now();
        const state = stateOf(this.resources);
        if (this.hasState) this.awaitedSince = undefined;
        this.update({
          state,
          history: extended(this.current.history, state.groups, this.now()),
          status: this.status(),
        });
        setTimeout(() => {
          this.pauseMs = Math.min(
            MAX_PAUSE_MS,
            Math.max(MIN_PAUSE_MS, PAUSE_PER_RENDER_MS * (performance.now() - this.publishedAt)),
          );
        });
      },
      Math.max(0, this.publishedAt + this.pauseMs - performance.now()),
    );
  }

  private status(): ConnectionStatus {
    const now = performance.now();
    const quietMs = now - this.heartbeatAt;
    const before = this.current.status;
    if (quietMs > DISCONNECTED_AFTER_MS)
      return before === 'connecting' && quietMs < 2 * DISCONNECTED_AFTER_MS ? 'connecting' : 'disconnected';
    if (Math.max(this.upstreamSilentMs, now - (this.awaitedSince ?? now)) > STALE_AFTER_MS) return 'stale';
    if (this.awaitedSince !== undefined && before !== 'live' && before !== 'noControlPlane') return 'connecting';
    return this.hasControlPlane && !isSilent(this.current.state?.zone?.status?.reportedAt, this.now())
      ? 'live'
      : 'noControlPlane';
  }

  private updateStatus() {
    const status = this.status();
    if (status === this.current.status) return;
    this.update({
      status,
      updatedAt: this.clockOffset + Math.min(this.heartbeatAt - this.upstreamSilentMs, this.awaitedSince ?? Infinity),
    });
  }

  private update(changes: Partial<Snapshot>) {
    this.current = { ...this.current, ...changes };
    [...this.listeners, ...this.waiters].forEach((listener) => listener());
  }
}
