import { createContext } from 'react';
import type { Session } from '../api/types';

export const ThemeContext = createContext({ isDark: false, toggle: () => {} });

export function preferredTheme(): boolean {
  const chosen = localStorage.getItem('theme');
  return chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
}

export const rememberTheme = (isDark: boolean) => localStorage.setItem('theme', isDark ? 'dark' : 'light');

/** The deployment that was viewed last, if this user can view it. */
export const preferredDeployment = ({ deployments }: Session): string | undefined =>
  deployments.find((name) => name === localStorage.getItem('deployment')) ?? deployments[0];

export const rememberDeployment = (name: string) => localStorage.setItem('deployment', name);
