import type { components as CrdComponents } from './generated/crds';
import type { components as ApiComponents } from './generated/onboarding';

type Crds = CrdComponents['schemas'];

/** The schemas of the onboarding API. */
export type Onboarding = ApiComponents['schemas'];

export type Kind = keyof Crds;
export type Spec<K extends Kind> = NonNullable<Crds[K]['spec']>;
export type Status<K extends Kind> = Crds[K] extends { status?: infer S } ? NonNullable<S> : never;
export type Item<List> = NonNullable<List> extends readonly (infer T)[] ? T : never;

export interface Condition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
}

/** A custom resource as the control plane observed it. */
export interface Fact<K extends Kind> {
  meta?: {
    uid?: string;
    generation?: number;
    createdAt?: string;
    deletedAt?: string;
    annotations?: Record<string, string>;
    cordoned?: string;
  };
  labels?: Record<string, string>;
  spec: Spec<K>;
  status?: Status<K>;
}

export interface Located<T> {
  cluster: string;
  kind: string;
  namespace: string;
  name: string;
  object: T;
}

export interface Manifest<K extends Kind = Kind> {
  apiVersion: string;
  kind: K;
  metadata: {
    name: string;
    namespace: string;
    annotations?: Record<string, string>;
    labels?: Record<string, string>;
    uid?: string;
    generation?: number;
  };
  spec: Spec<K>;
}

export interface Session {
  user: string;
  /** Whether the quorum cluster reported the user's name. */
  verified: boolean;
  deployments: string[];
  mayOnboard: boolean;
  version?: string;
  /** The server's time. */
  now?: number;
}

export type Permission =
  | 'order'
  | 'cancel'
  | 'test'
  | 'clear'
  | 'cordon'
  | 'change'
  | 'rotate'
  | 'replaceSite'
  | 'editGroups'
  | 'protect'
  | 'editPlans'
  | 'runPlans'
  | 'decide';

/** The OpenAPI document leaves the parts that come from the ProtectionZone open. */
export type Deployment = Omit<Onboarding['Deployment'], 'sites' | 'conditions' | 'clusters' | 'worstFinding'> & {
  worstFinding?: Item<Status<'ProtectionZone'>['findings']>;
  sites?: Status<'ProtectionZone'>['sites'];
  conditions?: Condition[];
  clusters?: Pick<Spec<'ProtectionZone'>, 'primary' | 'dr'>;
};
