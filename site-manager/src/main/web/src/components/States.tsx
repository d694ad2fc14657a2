import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
  Spinner,
} from '@patternfly/react-core';
import type { UseQueryResult } from '@tanstack/react-query';
import type { ComponentType, ReactNode } from 'react';
import { hasStatus } from '../api/client';
import { CubesIcon, LockIcon } from './icons';

interface EmptyProps {
  title: string;
  icon?: ComponentType;
  action?: ReactNode;
  children?: ReactNode;
  level?: 'h1' | 'h2' | 'h3';
  isSmall?: boolean;
  isError?: boolean;
}

export const Empty = ({ title, icon = CubesIcon, action, children, level = 'h2', isSmall, isError }: EmptyProps) => (
  <EmptyState
    titleText={title}
    headingLevel={level}
    variant={isSmall ? 'xs' : 'lg'}
    icon={isSmall || isError ? undefined : icon}
    status={isError ? 'danger' : undefined}
  >
    {children && <EmptyStateBody>{children}</EmptyStateBody>}
    {action && (
      <EmptyStateFooter>
        <EmptyStateActions>{action}</EmptyStateActions>
      </EmptyStateFooter>
    )}
  </EmptyState>
);

export const Loading = ({ label = 'Loading' }: { label?: string }) => (
  <div className="sr-loading">
    <Spinner size="lg" aria-label={label} />
    <span aria-hidden>{label}…</span>
  </div>
);

export const NoAccess = (props: Pick<EmptyProps, 'children' | 'level' | 'action'>) => (
  <Empty title="Restricted access" icon={LockIcon} {...props} />
);

/** Renders the data of a query. After an error, it shows the error instead of the last data. */
export function Loaded<T>({
  query,
  what,
  children,
}: {
  query: UseQueryResult<T>;
  what: string;
  children: (data: T) => ReactNode;
}) {
  if (hasStatus(query.error, 403)) return <NoAccess>{query.error?.message}</NoAccess>;
  if (query.error) {
    return (
      <Empty
        isError
        title={`Cannot load ${what}`}
        action={
          <Button variant="secondary" onClick={() => void query.refetch()}>
            Try again
          </Button>
        }
      >
        {query.error.message}
      </Empty>
    );
  }
  return query.data === undefined ? <Loading label={`Loading ${what}`} /> : children(query.data);
}
