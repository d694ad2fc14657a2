import { stringify } from 'yaml';
import { Code } from './Code';

/** kubectl reads YAML 1.1, in which a name such as `on` or `no` needs quotes. */
export const toYaml = (value: unknown) =>
  stringify(value, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 });

export const Yaml = ({ value }: { value: object }) => <Code label="YAML" text={toYaml(value)} />;
