import type { Kind, Manifest } from './types';

export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly reason?: string,
  ) {
    super(message);
  }
}

export const hasStatus = (error: unknown, ...statuses: number[]) =>
  error instanceof ApiError && statuses.includes(error.status);

/** Explains HTTP 401 to a user who was logged in. Either Site Manager has no session, or the cluster rejects its token. */
export const loginNotice = (reason?: string) =>
  reason === 'NoSession' ? 'Your session has ended. Log in again.' : 'Your token has expired. Log in again.';

/** The user has to log in to a workload cluster first. */
export const SITE_LOGIN_REQUIRED = 428;

export async function request<T>(method: string, path: string, body?: object): Promise<T> {
  let response: Response;
  try {
    response = await fetch(`/api/${path}`, {
      method,
      headers: body ? { 'Content-Type': 'application/json' } : {},
      body: body && JSON.stringify(body),
    });
  } catch {
    throw new ApiError(0, 'Site Manager is unreachable. Check your connection, or use pgctl instead.');
  }
  const value = await response.json().catch(() => ({}));
  if (!response.ok)
    throw new ApiError(response.status, value.message ?? `The server returned HTTP ${response.status}.`, value.reason);
  return value as T;
}

/** A path of the API below a deployment. Names may come from the address bar, so they are escaped. */
export const pathOf = (deployment: string, ...segments: string[]) =>
  ['deployments', deployment, ...segments].map(encodeURIComponent).join('/');

/** Where an object is stored, if not in the deployment's namespace on the quorum cluster. */
export interface AtSite {
  site: string;
  namespace: string;
}

function objectPath(deployment: string, kind: Kind, name?: string, query: object = {}) {
  const plural = kind.toLowerCase().replace(/y$/, 'ie') + 's';
  return `${pathOf(deployment, 'objects', plural, ...(name ? [name] : []))}?${new URLSearchParams({ ...query })}`;
}

/** The API server adds defaults to what was sent. */
function includes(stored: unknown, sent: unknown): boolean {
  if (!sent || typeof sent !== 'object') return sent === undefined || stored === sent;
  if (Array.isArray(sent) && (!Array.isArray(stored) || stored.length !== sent.length)) return false;
  return Object.entries(sent).every(([key, value]) =>
    includes((stored as Record<string, unknown> | undefined)?.[key], value),
  );
}

export const objects = {
  read: <K extends Kind>(deployment: string, kind: K, name: string) =>
    request<Manifest<K>>('GET', objectPath(deployment, kind, name)),
  create: (deployment: string, manifest: Manifest, at?: AtSite) =>
    request<Manifest>('POST', objectPath(deployment, manifest.kind, undefined, at), manifest).catch(
      async (error: unknown) => {
        // The response to an earlier attempt may have been lost. Then the same object exists already.
        const stored =
          hasStatus(error, 409) &&
          (await request<Manifest>('GET', objectPath(deployment, manifest.kind, manifest.metadata.name, at)).catch(
            () => undefined,
          ));
        if (stored && includes(stored.spec, manifest.spec)) return stored;
        throw error;
      },
    ),
  /** Replaces the spec, unless the object has changed since `base`. */
  edit: (deployment: string, manifest: Manifest, base: { uid?: string; generation?: number }, at?: AtSite) =>
    request<Manifest>('PUT', objectPath(deployment, manifest.kind, manifest.metadata.name, at), {
      metadata: { uid: base.uid, generation: base.generation },
      spec: manifest.spec,
    }),
  patch: (deployment: string, kind: Kind, name: string, spec: object) =>
    request('PATCH', objectPath(deployment, kind, name), { spec }),
  delete: (deployment: string, kind: Kind, name: string, uid: string, at?: AtSite) =>
    request('DELETE', objectPath(deployment, kind, name, { uid, ...at })),
};
