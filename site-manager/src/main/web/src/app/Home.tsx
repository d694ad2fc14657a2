import { useEffect, useState } from 'react';
import { Navigate } from 'react-router';
import { useSession } from '../api/queries';
import { RETURN_PATH } from '../features/login/returnPath';
import { pathsOf } from '../lib/paths';
import { preferredDeployment } from './preferences';

export function Home() {
  const deployment = preferredDeployment(useSession());
  const [returnPath] = useState(() => sessionStorage.getItem(RETURN_PATH));
  useEffect(() => sessionStorage.removeItem(RETURN_PATH), []);
  if (returnPath && returnPath !== '/') return <Navigate replace to={returnPath} />;
  return <Navigate replace to={deployment ? pathsOf(deployment).overview : '/deployments'} />;
}
