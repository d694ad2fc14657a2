import { Alert, type AlertProps, Button, Icon, Popover } from '@patternfly/react-core';
import type { Tone, Verdict } from '../model/status';
import {
  CheckCircleIcon,
  ExclamationCircleIcon,
  ExclamationTriangleIcon,
  InfoCircleIcon,
  InProgressIcon,
  MinusCircleIcon,
  QuestionCircleIcon,
} from './icons';
import { Message } from './Text';

const ICONS = {
  success: CheckCircleIcon,
  info: InfoCircleIcon,
  warning: ExclamationTriangleIcon,
  danger: ExclamationCircleIcon,
  progress: InProgressIcon,
  unknown: QuestionCircleIcon,
  neutral: MinusCircleIcon,
};

const statusOf = (tone: Tone) => (tone === 'progress' || tone === 'unknown' || tone === 'neutral' ? undefined : tone);

export function StatusIcon({ tone }: { tone: Tone }) {
  const Glyph = ICONS[tone];
  return (
    <Icon isInline status={statusOf(tone)} className={`sr-icon sr-${tone}`}>
      <Glyph />
    </Icon>
  );
}

/** An icon and a label. The detail opens on a click. */
export function Status({ tone, label, detail }: Verdict) {
  return (
    <span className="sr-status">
      <StatusIcon tone={tone} />
      {detail ? (
        <Popover aria-label={label} maxWidth="min(32rem, 90vw)" bodyContent={<Message text={detail} isExpanded />}>
          <Button variant="link" isInline className="sr-status-link">
            {label}
          </Button>
        </Popover>
      ) : (
        <span>{label}</span>
      )}
    </span>
  );
}

/** An inline alert. Its title is no heading, because it appears at any level of a page. */
export function Notice({ tone, ...props }: { tone: Tone } & Omit<AlertProps, 'variant' | 'ref'>) {
  const status = statusOf(tone);
  return (
    <Alert
      isInline
      component="p"
      variant={status ?? 'info'}
      customIcon={status ? undefined : <StatusIcon tone={tone} />}
      className={status ? undefined : `sr-notice-${tone}`}
      {...props}
    />
  );
}

export const ErrorNotice = ({ title, error }: { title: string; error: Error | null }) =>
  error && (
    <Notice tone="danger" title={title} isLiveRegion>
      <Message text={error.message} isExpanded />
    </Notice>
  );
