import {
  Button,
  MenuToggle,
  Pagination,
  SearchInput,
  Select,
  SelectList,
  SelectOption,
  Toolbar,
  ToolbarContent,
  ToolbarItem,
} from '@patternfly/react-core';
import { ActionsColumn, Table, Tbody, Td, Th, Thead, Tr } from '@patternfly/react-table';
import { type ReactNode, useMemo, useState } from 'react';
import { useSearchParams } from 'react-router';
import { byName } from '../lib/format';
import { usePrinting } from '../lib/usePrinting';
import type { Action } from './Actions';
import { SearchIcon } from './icons';
import type { Column } from './SimpleTable';
import { Empty } from './States';

/** Its value is kept in the URL, under its lowercase name, so that other views can link to it. */
export interface Filter<T> {
  name: string;
  options: readonly string[];
  matches: (row: T, option: string) => boolean;
}

export const filterBy = <T,>(name: string, rows: T[], of: (row: T) => string | undefined): Filter<T> => ({
  name,
  options: [...new Set(rows.map(of))].filter((option) => option !== undefined).sort(byName),
  matches: (row, option) => of(row) === option,
});

interface Props<T> {
  label: string;
  rows: T[];
  columns: Column<T>[];
  rowKey: (row: T) => string;
  /** The text that the search looks in. Defaults to the key. */
  searchText?: (row: T) => string;
  filters?: Filter<T>[];
  rowActions?: (row: T) => Action[];
  selection?: { keys: Set<string>; onChange: (keys: Set<string>) => void; canSelect?: (row: T) => boolean };
  /** Receives the rows that match the filters. */
  toolbar?: (rows: T[]) => ReactNode;
  empty: ReactNode;
}

const DEFAULT_PAGE_SIZE = 20;

function FilterSelect({
  name,
  options,
  value,
  onChange,
}: {
  name: string;
  options: readonly string[];
  value: string | null;
  onChange: (value: string) => void;
}) {
  const [isOpen, setOpen] = useState(false);
  return (
    <Select
      isOpen={isOpen}
      onOpenChange={setOpen}
      selected={value ?? ''}
      isScrollable
      shouldFocusToggleOnSelect
      onSelect={(_, option) => {
        onChange(String(option));
        setOpen(false);
      }}
      toggle={(ref) => (
        <MenuToggle ref={ref} isExpanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {value ? `${name}: ${value}` : name}
        </MenuToggle>
      )}
    >
      <SelectList aria-label={name}>
        <SelectOption value="">All</SelectOption>
        {isOpen &&
          options.map((option) => (
            <SelectOption key={option} value={option}>
              {option}
            </SelectOption>
          ))}
      </SelectList>
    </Select>
  );
}

function sorted<T>(rows: T[], key: Column<T>['sort'], isDescending: boolean): T[] {
  if (!key) return rows;
  const sign = isDescending ? -1 : 1;
  return rows
    .map((row) => ({ row, key: key(row) }))
    .sort((a, b) => sign * (typeof a.key === 'number' ? a.key - Number(b.key) : byName(a.key, String(b.key))))
    .map(({ row }) => row);
}

/** A searchable, sortable table. It renders one page at a time, so its speed hardly depends on the number of rows. */
export function DataTable<T>({
  label,
  rows,
  columns,
  rowKey,
  searchText = rowKey,
  filters = [],
  rowActions,
  selection,
  toolbar,
  empty,
}: Props<T>) {
  const [params, setParams] = useSearchParams();
  const [search, setSearch] = useState('');
  const [sortBy, setSortBy] = useState<{ index?: number; direction?: 'asc' | 'desc' }>({});
  const [paging, setPaging] = useState({ page: 1, perPage: DEFAULT_PAGE_SIZE });
  const isPrinting = usePrinting();

  const sortKey = columns[sortBy.index ?? -1]?.sort;
  const ordered = useMemo(() => sorted(rows, sortKey, sortBy.direction === 'desc'), [rows, sortKey, sortBy.direction]);
  const chosen = filters.map((filter) => ({
    ...filter,
    param: filter.name.toLowerCase(),
    value: params.get(filter.name.toLowerCase()),
  }));
  const needle = search.trim().toLowerCase();
  const matching = ordered.filter(
    (row) =>
      (!needle || searchText(row).toLowerCase().includes(needle)) &&
      chosen.every(({ value, matches }) => !value || matches(row, value)),
  );
  const page = Math.min(paging.page, Math.max(1, Math.ceil(matching.length / paging.perPage)));
  const visible = isPrinting ? matching : matching.slice((page - 1) * paging.perPage, page * paging.perPage);

  const setFilters = (changes: [param: string, value: string][]) => {
    const next = new URLSearchParams(params);
    changes.forEach(([param, value]) => (value ? next.set(param, value) : next.delete(param)));
    setParams(next, { replace: true });
    setPaging({ ...paging, page: 1 });
  };
  const selectable = selection ? matching.filter(selection.canSelect ?? (() => true)).map(rowKey) : [];
  const select = (keys: string[], isSelected: boolean) => {
    const next = new Set(selection?.keys);
    keys.forEach((key) => (isSelected ? next.add(key) : next.delete(key)));
    selection?.onChange(next);
  };

  const pagination = (variant: 'top' | 'bottom') => (
    <Pagination
      variant={variant}
      isCompact={variant === 'top'}
      isStatic
      className="sr-no-print"
      itemCount={matching.length}
      page={page}
      perPage={paging.perPage}
      titles={{ paginationAriaLabel: `Pages of ${label}, ${variant}` }}
      onSetPage={(_, next) => setPaging({ ...paging, page: next })}
      onPerPageSelect={(_, perPage) => setPaging({ page: 1, perPage })}
    />
  );

  if (!rows.length) return empty;
  return (
    <div>
      <Toolbar className="sr-no-print">
        <ToolbarContent className="sr-toolbar">
          <ToolbarItem>
            <SearchInput
              aria-label={`Search ${label}`}
              placeholder="Search"
              value={search}
              onClear={() => setSearch('')}
              onChange={(_, text) => {
                setSearch(text);
                setPaging({ ...paging, page: 1 });
              }}
            />
          </ToolbarItem>
          {chosen.map(({ name, options, param, value }) => (
            <ToolbarItem key={name}>
              <FilterSelect
                name={name}
                options={options}
                value={value}
                onChange={(next) => setFilters([[param, next]])}
              />
            </ToolbarItem>
          ))}
          {toolbar && <ToolbarItem>{toolbar(matching)}</ToolbarItem>}
          <ToolbarItem variant="pagination" className="sr-wide-only" align={{ md: 'alignEnd' }}>
            {pagination('top')}
          </ToolbarItem>
        </ToolbarContent>
      </Toolbar>
      {matching.length === 0 ? (
        <Empty
          title="No results found"
          icon={SearchIcon}
          action={
            <Button
              variant="link"
              onClick={() => {
                setSearch('');
                setFilters(chosen.map(({ param }) => [param, '']));
              }}
            >
              Clear all filters
            </Button>
          }
        />
      ) : (
        <Table aria-label={label} variant="compact" className="sr-table" gridBreakPoint={isPrinting ? '' : 'grid-lg'}>
          <Thead>
            <Tr>
              {selection && (
                <Th
                  aria-label="Select all"
                  select={{
                    onSelect: (_, isSelected) => select(selectable, isSelected),
                    isSelected: selectable.length > 0 && selectable.every((key) => selection.keys.has(key)),
                  }}
                />
              )}
              {columns.map(({ title, width, sort }, columnIndex) => (
                <Th
                  key={title}
                  width={width}
                  modifier="nowrap"
                  sort={
                    sort && { columnIndex, sortBy, onSort: (_, index, direction) => setSortBy({ index, direction }) }
                  }
                >
                  {title}
                </Th>
              ))}
              {rowActions && <Th screenReaderText="Actions" />}
            </Tr>
          </Thead>
          <Tbody>
            {visible.map((row, rowIndex) => (
              <Tr key={rowKey(row)}>
                {selection && (
                  <Td
                    select={{
                      rowIndex,
                      isSelected: selection.keys.has(rowKey(row)),
                      isDisabled: selection.canSelect?.(row) === false,
                      onSelect: (_, isSelected) => select([rowKey(row)], isSelected),
                    }}
                  />
                )}
                {columns.map(({ title, cell }) => (
                  <Td key={title} dataLabel={title}>
                    <div>{cell(row)}</div>
                  </Td>
                ))}
                {rowActions && (
                  <Td isActionCell className="sr-no-print">
                    <ActionsColumn
                      popperProps={{
                        position: 'end',
                        preventOverflow: true,
                        maxWidth: '20rem',
                        appendTo: () => document.querySelector('main')!,
                      }}
                      items={rowActions(row).map((action) => ({
                        title: action.label,
                        onClick: action.run,
                        isAriaDisabled: !!action.unavailable,
                        description: action.unavailable,
                        isDanger: action.isDanger && !action.unavailable,
                      }))}
                    />
                  </Td>
                )}
              </Tr>
            ))}
          </Tbody>
        </Table>
      )}
      {matching.length > paging.perPage && pagination('bottom')}
    </div>
  );
}
