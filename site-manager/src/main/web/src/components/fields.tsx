import {
  Checkbox,
  FileUpload,
  FormGroup,
  FormHelperText,
  FormSelect,
  FormSelectOption,
  HelperText,
  HelperTextItem,
  Radio,
  TextInput,
} from '@patternfly/react-core';
import { type ReactNode, useId, useState } from 'react';

interface FieldProps<T> {
  label: string;
  value: T;
  onChange: (value: T) => void;
  help?: ReactNode;
  error?: string;
  isRequired?: boolean;
  isDisabled?: boolean;
}

export function Field({
  id,
  label,
  help,
  error,
  isRequired,
  children,
}: Pick<FieldProps<never>, 'label' | 'help' | 'error' | 'isRequired'> & { id: string; children: ReactNode }) {
  return (
    <FormGroup label={label} fieldId={id} isRequired={isRequired}>
      {children}
      {(error ?? help) && (
        <FormHelperText>
          <HelperText id={`${id}-help`}>
            <HelperTextItem variant={error ? 'error' : 'default'}>{error ?? help}</HelperTextItem>
          </HelperText>
        </FormHelperText>
      )}
    </FormGroup>
  );
}

export function TextField({
  value,
  onChange,
  isDisabled,
  maxLength,
  placeholder,
  type,
  ...field
}: FieldProps<string> & { maxLength?: number; placeholder?: string; type?: 'password' }) {
  const id = useId();
  return (
    <Field id={id} {...field}>
      <TextInput
        id={id}
        type={type}
        value={value}
        onChange={(_, text) => onChange(text)}
        isDisabled={isDisabled}
        isRequired={field.isRequired}
        maxLength={maxLength}
        placeholder={placeholder}
        validated={field.error ? 'error' : 'default'}
        aria-describedby={(field.error ?? field.help) ? `${id}-help` : undefined}
        autoComplete="off"
        autoCapitalize="off"
        spellCheck={false}
      />
    </Field>
  );
}

/** A whole number of at most ten digits. Empty means unset. */
export const NumberField = ({
  value,
  onChange,
  ...field
}: FieldProps<number | undefined> & { placeholder?: string }) => (
  <TextField
    {...field}
    value={String(value ?? '')}
    maxLength={10}
    onChange={(text) => /^\d*$/.test(text) && onChange(text ? Number(text) : undefined)}
  />
);

/** A comma-separated list. It keeps the text as entered, which may end with a comma. */
export function ListField({ value, onChange, ...field }: FieldProps<string[]> & { placeholder?: string }) {
  const [text, setText] = useState(value.join(', '));
  const split = (from: string) =>
    from
      .split(',')
      .map((item) => item.trim())
      .filter(Boolean);
  return (
    <TextField
      {...field}
      value={split(text).join() === value.join() ? text : value.join(', ')}
      onChange={(next) => {
        setText(next);
        onChange(split(next));
      }}
    />
  );
}

/** Labels as key=value. It keeps the items as entered, so that one can be typed before its equals sign. */
export function LabelsField({ value = {}, onChange, ...field }: FieldProps<Record<string, string> | undefined>) {
  const [items, setItems] = useState(Object.entries(value).map((label) => label.join('=')));
  const parsed = (item: string) => {
    const [key, ...rest] = item.split('=');
    return [key.trim(), rest.join('=').trim()];
  };
  return (
    <ListField
      {...field}
      placeholder="app=shop, tier=web"
      error={items.every((item) => /^[^=]+=[^=]*$/.test(item)) ? undefined : 'Write each label as key=value.'}
      value={items}
      onChange={(next) => {
        setItems(next);
        onChange(next.length ? Object.fromEntries(next.map(parsed)) : undefined);
      }}
    />
  );
}

export const ReasonField = (props: Pick<FieldProps<string>, 'value' | 'onChange' | 'isRequired'>) => (
  <TextField label="Reason" help="Recorded in the audit trail." maxLength={512} {...props} />
);

export interface Choice<T extends string> {
  value: T;
  label: string;
  description?: ReactNode;
  isDisabled?: boolean;
}

export function SelectField<T extends string>({
  value,
  onChange,
  choices,
  isDisabled,
  ...field
}: FieldProps<T> & { choices: Choice<T>[] }) {
  const id = useId();
  return (
    <Field id={id} {...field}>
      <FormSelect id={id} value={value} onChange={(_, next) => onChange(next as T)} isDisabled={isDisabled}>
        {choices.map((choice) => (
          <FormSelectOption
            key={choice.value}
            value={choice.value}
            label={choice.label}
            isDisabled={choice.isDisabled}
          />
        ))}
      </FormSelect>
    </Field>
  );
}

export function RadioField<T extends string>({
  label,
  value,
  onChange,
  choices,
}: FieldProps<T> & { choices: Choice<T>[] }) {
  const id = useId();
  return (
    <FormGroup role="radiogroup" label={label} fieldId={id} isStack>
      {choices.map((choice) => (
        <Radio
          key={choice.value}
          id={`${id}-${choice.value}`}
          name={id}
          label={choice.label}
          description={choice.description}
          isDisabled={choice.isDisabled}
          isChecked={value === choice.value}
          onChange={() => onChange(choice.value)}
        />
      ))}
    </FormGroup>
  );
}

export function CheckField({ label, value, onChange, help, isDisabled }: FieldProps<boolean>) {
  return (
    <Checkbox
      id={useId()}
      label={label}
      description={help}
      isChecked={value}
      isDisabled={isDisabled}
      onChange={(_, checked) => onChange(checked)}
    />
  );
}

/** The onboarding API's limit. */
const MAX_KUBECONFIG_BYTES = 256 * 1024;

/** An uploaded kubeconfig is not displayed, because it contains a credential. */
export function KubeconfigField({ value, onChange, site, ...field }: FieldProps<string> & { site: string }) {
  const id = useId();
  const [filename, setFilename] = useState(value ? 'kubeconfig' : '');
  const [error, setError] = useState<string>();
  const load = async (file: File) => {
    setFilename(file.name);
    const text = file.size > MAX_KUBECONFIG_BYTES ? '' : await file.text().catch(() => '');
    setError(text ? undefined : 'Select a readable kubeconfig file of at most 256 KiB.');
    onChange(text);
  };
  const help = (
    <>
      It must embed a token or client certificate. To create one with only the required permissions, run{' '}
      <code>pgctl kubeconfig {site || '<cluster>'}</code>.
    </>
  );
  return (
    <Field id={`${id}-filename`} isRequired help={help} error={error} {...field}>
      <FileUpload
        id={id}
        filename={filename}
        filenameAriaLabel={field.label}
        filenamePlaceholder="Drag a file here or upload one"
        browseButtonText="Upload"
        hideDefaultPreview
        onFileInputChange={(_, file) => void load(file)}
        onClearClick={() => {
          setFilename('');
          setError(undefined);
          onChange('');
        }}
      />
    </Field>
  );
}
