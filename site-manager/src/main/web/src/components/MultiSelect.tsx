import {
  Divider,
  MenuSearch,
  MenuSearchInput,
  MenuToggle,
  SearchInput,
  Select,
  SelectList,
  SelectOption,
} from '@patternfly/react-core';
import { useState } from 'react';
import { number, someOf } from '../lib/format';

const MAX_OPTIONS = 100;
const SEARCH_FROM = 10;

interface Props {
  id?: string;
  label: string;
  placeholder: string;
  options: string[];
  value: string[];
  onChange: (value: string[]) => void;
}

export function MultiSelect({ id, label, placeholder, options, value, onChange }: Props) {
  const [isOpen, setOpen] = useState(false);
  const [search, setSearch] = useState('');
  const text = someOf(value, 3) || placeholder;
  const matches = isOpen ? [...new Set([...options, ...value])].filter((option) => option.includes(search)) : [];
  return (
    <Select
      role="menu"
      isOpen={isOpen}
      onOpenChange={setOpen}
      isScrollable
      onSelect={(_, option) =>
        onChange(value.includes(String(option)) ? value.filter((one) => one !== option) : [...value, String(option)])
      }
      toggle={(ref) => (
        <MenuToggle
          ref={ref}
          id={id}
          aria-label={`${label}: ${text}`}
          isFullWidth
          isExpanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          {text}
        </MenuToggle>
      )}
    >
      {options.length > SEARCH_FROM && (
        <>
          <MenuSearch>
            <MenuSearchInput>
              <SearchInput aria-label="Filter by name" value={search} onChange={(_, text) => setSearch(text)} />
            </MenuSearchInput>
          </MenuSearch>
          <Divider />
        </>
      )}
      <SelectList aria-label={label}>
        {matches.slice(0, MAX_OPTIONS).map((option) => (
          <SelectOption key={option} value={option} hasCheckbox isSelected={value.includes(option)}>
            {option}
          </SelectOption>
        ))}
        {matches.length > MAX_OPTIONS && (
          <SelectOption isDisabled>Filter to see {number(matches.length - MAX_OPTIONS)} more</SelectOption>
        )}
        {matches.length === 0 && <SelectOption isDisabled>Nothing to select</SelectOption>}
      </SelectList>
    </Select>
  );
}
