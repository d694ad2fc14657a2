import { MutationCache, QueryCache, QueryClient, useQuery } from '@tanstack/react-query';
import { ApiError, hasStatus, loginNotice, pathOf, request } from './client';
import type { Deployment, Located, Onboarding, Permission, Session } from './types';

/** How often a view repeats a request for data that the feed does not carry. */
export const REFRESH_MS = 3_000;

export interface Login {
  session?: Session;
  notice?: string;
  /** How far the browser's clock is behind the server's. */
  clockOffset?: number;
}

const SESSION = ['session'];

export const queryClient = new QueryClient({
  queryCache: new QueryCache({ onError: endSessionIfRejected }),
  mutationCache: new MutationCache({ onError: endSessionIfRejected }),
  defaultOptions: {
    // A browser may report that it is offline although the management network works.
    queries: {
      networkMode: 'always',
      retry: (failures, error) => hasStatus(error, 0, 503) && failures < 2,
      refetchOnWindowFocus: false,
    },
    mutations: { networkMode: 'always', gcTime: 0 },
  },
});

function endSessionIfRejected(error: unknown) {
  if (error instanceof ApiError && error.status === 401 && queryClient.getQueryData<Login>(SESSION)?.session) {
    endSession(loginNotice(error.reason));
  }
}

/** Shows the login page, and drops everything that the user has loaded. */
export function endSession(notice?: string) {
  queryClient.setQueryData<Login>(SESSION, { notice });
  queryClient.removeQueries({ predicate: (query) => query.queryKey[0] !== SESSION[0] });
}

export const reloadSession = () => queryClient.invalidateQueries({ queryKey: SESSION });

export const useLogin = () =>
  useQuery({
    queryKey: SESSION,
    queryFn: () =>
      request<Session>('GET', 'session').then(
        (session): Login => ({ session, clockOffset: session.now && session.now - Date.now() }),
        (error: unknown): Login => {
          if (hasStatus(error, 401)) return {};
          throw error;
        },
      ),
    staleTime: Infinity,
    retry: false,
    refetchInterval: (query) => (query.state.error ? REFRESH_MS : false),
  });

const NOBODY: Session = { user: '', verified: false, deployments: [], mayOnboard: false };

export const useSession = () => useLogin().data?.session ?? NOBODY;

export const useDeploymentSettings = (name: string) =>
  useQuery({
    queryKey: ['deployment', name],
    queryFn: () => request<Deployment & { may: Partial<Record<Permission, boolean>> }>('GET', pathOf(name)),
    staleTime: 60_000,
    refetchInterval: (query) => (query.state.error ? REFRESH_MS : false),
  });

export const useDeployments = (refetchInterval = REFRESH_MS) =>
  useQuery({
    queryKey: ['deployments'],
    queryFn: () => request<{ items: Deployment[]; continue?: string }>('GET', 'onboarding/deployments'),
    refetchInterval,
    gcTime: 0,
  });

export type Preflight = Onboarding['Preflight'] & { ageMs: number };

/** Objects that only one view needs. They are dropped with the view, so that it never opens with old ones. */
export const detailsQuery = <T>(deployment: string, segments: string[]) => ({
  queryKey: ['details', deployment, ...segments],
  queryFn: async () => (await request<{ items: Located<T>[] }>('GET', pathOf(deployment, ...segments))).items,
  refetchInterval: REFRESH_MS,
  gcTime: 0,
});

export const useDetails = <T>(deployment: string, segments: string[], enabled = true) =>
  useQuery({ ...detailsQuery<T>(deployment, segments), enabled });

export const serverNow = () => Date.now() + (queryClient.getQueryData<Login>(SESSION)?.clockOffset ?? 0);
