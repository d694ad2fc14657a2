import type { Kind, Manifest, Session, Spec } from './types';

export const API_GROUP = 'siterecovery.trilio.io';

/** Leaves room for a suffix within the 253 characters of a name. */
const MAX_PREFIX = 200;

export const manifest = <K extends Kind>(kind: K, namespace: string, name: string, spec: Spec<K>): Manifest<K> => ({
  apiVersion: `${API_GROUP}/v1alpha1`,
  kind,
  metadata: { name, namespace },
  spec,
});

/** An object that starts an operation. It records the requester, whose name the API server verifies. */
export function requestManifest<K extends Kind>(
  kind: K,
  deployment: string,
  name: string,
  spec: Spec<K>,
  session: Session,
): Manifest<K> {
  const plain = manifest(kind, `dr-${deployment}`, name, spec);
  return session.verified
    ? { ...plain, metadata: { ...plain.metadata, annotations: { [`${API_GROUP}/ordered-by`]: session.user } } }
    : plain;
}

/** A suffix that makes a name unique and sortable, such as 261228-141136-x7k2. */
export function uniqueSuffix(now: number): string {
  const time = new Date(now).toISOString().slice(2, 19).replace(/[-:]/g, '').replace('T', '-');
  return `${time}-${Math.random().toString(36).slice(2, 6).padEnd(4, '0')}`;
}

export const requestName = (subject: string, suffix: string) =>
  `${subject.slice(0, MAX_PREFIX).replace(/[-.]+$/, '')}-${suffix}`;

/** What is wrong with a name that must be a DNS label. */
export function nameError(name: string, maxLength = 63): string | undefined {
  if (name.length > maxLength) return `Use at most ${maxLength} characters.`;
  return /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(name)
    ? undefined
    : 'Use lowercase letters, digits and hyphens, and begin and end with a letter or digit.';
}
