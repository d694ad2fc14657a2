import { Table, Tbody, Td, Th, Thead, type ThProps, Tr } from '@patternfly/react-table';
import type { ReactNode } from 'react';

export interface Column<T> {
  title: string;
  cell: (row: T) => ReactNode;
  width?: ThProps['width'];
  sort?: (row: T) => string | number;
}

/** A short table without a toolbar. On a phone, its rows are stacked. */
export function SimpleTable<T>({
  label,
  rows,
  columns,
  rowKey,
}: {
  label: string;
  rows: T[];
  columns: Column<T>[];
  rowKey?: (row: T) => string;
}) {
  return (
    <Table aria-label={label} variant="compact" className="sr-table">
      <Thead>
        <Tr>
          {columns.map(({ title, width }) => (
            <Th key={title} width={width} modifier="nowrap">
              {title}
            </Th>
          ))}
        </Tr>
      </Thead>
      <Tbody>
        {rows.map((row, index) => (
          <Tr key={rowKey?.(row) ?? index}>
            {columns.map(({ title, cell }) => (
              <Td key={title} dataLabel={title}>
                <div>{cell(row)}</div>
              </Td>
            ))}
          </Tr>
        ))}
      </Tbody>
    </Table>
  );
}
