import { useEffect, useState } from 'react';
import { Navigate, useLocation } from 'react-router';
import { useSession } from '../api/queries';
import { RETURN_PATH } from '../features/login/returnPath';
import { pathsOf } from '../lib/paths';
import { preferredDeployment } from './preferences';

/** The pages of earlier releases were fragments of this URL. */
const EARLIER_PAGES: Record<string, string> = {
  '#protected': '/groups',
  '#moving': '/operations',
  '#record': '/operations',
  '#sites': '/sites',
};

export function Home() {
  const { hash } = useLocation();
  const deployment = preferredDeployment(useSession());
  const [returnPath] = useState(() => sessionStorage.getItem(RETURN_PATH));
  useEffect(() => sessionStorage.removeItem(RETURN_PATH), []);
  if (returnPath && returnPath !== '/') return <Navigate replace to={returnPath} />;
  return (
    <Navigate replace to={deployment ? pathsOf(deployment).overview + (EARLIER_PAGES[hash] ?? '') : '/deployments'} />
  );
}
