import { lazy, Suspense, useLayoutEffect, useState } from 'react';
import { Outlet } from 'react-router';
import { useLogin } from '../api/queries';
import { Loading } from '../components/States';
import { usePrinting } from '../lib/usePrinting';
import { preferredTheme, rememberTheme, ThemeContext } from './preferences';

const LoginPage = lazy(() => import('../features/login/LoginPage'));

/** Shows the views to a user who is logged in. The URL is kept during the login. */
export function App() {
  const { data, error } = useLogin();
  const [isDark, setDark] = useState(preferredTheme);
  const isPrinting = usePrinting();
  useLayoutEffect(() => {
    document.documentElement.classList.toggle('pf-v6-theme-dark', isDark && !isPrinting);
  }, [isDark, isPrinting]);

  if (!data && !error) return <Loading />;
  if (!data?.session) {
    return (
      <Suspense>
        <LoginPage notice={error ? `${error.message.replace(/\.$/, '')}. Retrying automatically.` : data?.notice} />
      </Suspense>
    );
  }
  const toggle = () => {
    rememberTheme(!isDark);
    setDark(!isDark);
  };
  return (
    <ThemeContext value={{ isDark, toggle }}>
      <Outlet />
    </ThemeContext>
  );
}
