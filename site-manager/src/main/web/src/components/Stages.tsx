import { Card, CardBody, CardTitle } from '@patternfly/react-core';
import type { ReactNode } from 'react';
import { ArrowRightIcon } from './icons';

/** Boxes that run one after the other. */
export const Stages = ({ label, stages }: { label: string; stages: { title: string; items: ReactNode[] }[] }) => (
  <ol className="sr-stages" aria-label={label}>
    {stages.map(({ title, items }, index) => (
      <li key={index}>
        {index > 0 && <ArrowRightIcon className="sr-subtle" />}
        <Card isCompact variant="secondary">
          <CardTitle>{title}</CardTitle>
          <CardBody>
            <ul className="sr-list sr-wrap">
              {items.map((item, position) => (
                <li key={position}>{item}</li>
              ))}
            </ul>
          </CardBody>
        </Card>
      </li>
    ))}
  </ol>
);
