import {
  Button,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
} from '@patternfly/react-core';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { useDeployment, useNow } from '../feed/context';
import { ago, duration, timestamp, withTimestamps } from '../lib/format';

/** A message of the control plane. Its first line says what happened; the next step and the evidence follow. */
export function Message({ text, isExpanded = false }: { text: string; isExpanded?: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const [first, ...rest] = withTimestamps(text).split('\n');
  return (
    <span className="sr-message">
      <bdi>{first}</bdi>{' '}
      {rest.length > 0 && !isExpanded && (
        <Button variant="link" isInline aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? 'Show less' : 'Show more'}
        </Button>
      )}
      {rest.length > 0 && (isOpen || isExpanded) && <bdi className="sr-lines">{rest.join('\n')}</bdi>}
    </span>
  );
}

export const Subtle = ({ children }: { children: ReactNode }) => <span className="sr-subtle">{children}</span>;

/** A second, smaller line in a table cell or list. */
export const Secondary = ({ children }: { children: ReactNode }) => (
  <div className="sr-subtle sr-small">{children}</div>
);

export const NONE = <Subtle>–</Subtle>;

export const Time = ({ at }: { at?: number }) =>
  at ? (
    <time className="sr-nowrap" dateTime={new Date(at).toISOString()}>
      {timestamp(at)}
    </time>
  ) : (
    NONE
  );

export function Ago({ at }: { at: number }) {
  const now = useNow(30_000);
  return (
    <time className="sr-nowrap" dateTime={new Date(at).toISOString()} title={timestamp(at)}>
      {ago(at, now)}
    </time>
  );
}

/** The duration of an operation, which advances until it has finished. */
export function Elapsed({ from, to }: { from?: number; to?: number }) {
  const now = useNow(!!from && !to && 1_000);
  if (!from) return NONE;
  const seconds = ((to ?? now) - from) / 1000;
  return (
    <span className="sr-nowrap" role={to ? undefined : 'timer'}>
      {duration(to ? seconds : Math.floor(seconds))}
    </span>
  );
}

/** The name is shown as Kubernetes has it, because plans and reports use that one. Only a name that an API server verified is passed in. */
export function User({ name }: { name?: string }) {
  if (!name) return <Subtle>Unknown</Subtle>;
  return <bdi className="sr-wrap">{name}</bdi>;
}

export function GroupLink({ id }: { id: string }) {
  const { paths } = useDeployment();
  return id.startsWith('?/') ? <bdi>{id.slice(2)}</bdi> : <Link to={paths.group(id)}>{id}</Link>;
}

/** Terms and their values. A term whose value is false or undefined is left out. */
export function Facts({
  items,
  columns,
  isHorizontal,
}: {
  items: Record<string, ReactNode>;
  columns?: boolean;
  isHorizontal?: boolean;
}) {
  return (
    <DescriptionList
      isCompact={isHorizontal}
      orientation={isHorizontal ? { sm: 'horizontal' } : undefined}
      horizontalTermWidthModifier={isHorizontal ? { default: '17ch' } : undefined}
      className={columns ? 'sr-facts' : undefined}
    >
      {Object.entries(items).map(
        ([term, value]) =>
          value !== undefined &&
          value !== false && (
            <DescriptionListGroup key={term}>
              <DescriptionListTerm>{term}</DescriptionListTerm>
              <DescriptionListDescription>{value}</DescriptionListDescription>
            </DescriptionListGroup>
          ),
      )}
    </DescriptionList>
  );
}
