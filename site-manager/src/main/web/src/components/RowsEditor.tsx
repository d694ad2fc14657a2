import { Button, Card, CardBody } from '@patternfly/react-core';
import type { ReactNode } from 'react';
import { PlusCircleIcon, TrashIcon } from './icons';

/** Edits a list whose items each have a few fields. */
export function RowsEditor<T>({
  noun,
  rows,
  blank,
  onChange,
  fields,
}: {
  noun: string;
  rows: T[];
  blank: T;
  onChange: (rows: T[]) => void;
  fields: (row: T, change: (changes: Partial<T>) => void) => ReactNode;
}) {
  return (
    <>
      {rows.map((row, index) => (
        <Card key={index} isCompact variant="secondary" role="group" aria-label={`${noun} ${index + 1}`}>
          <CardBody className="sr-stack">
            <div className="sr-columns sr-narrow">
              {fields(row, (changes) => onChange(rows.with(index, { ...row, ...changes })))}
            </div>
            <div>
              <Button variant="link" isInline icon={<TrashIcon />} onClick={() => onChange(rows.toSpliced(index, 1))}>
                Remove this {noun}
              </Button>
            </div>
          </CardBody>
        </Card>
      ))}
      <div>
        <Button variant="link" isInline icon={<PlusCircleIcon />} onClick={() => onChange([...rows, blank])}>
          Add a {noun}
        </Button>
      </div>
    </>
  );
}
