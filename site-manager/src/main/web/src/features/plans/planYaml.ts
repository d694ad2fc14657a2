import { parse } from 'yaml';
import type { PlanSpec } from '../../model/plan';

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isListOf = (value: unknown, check: (item: Record<string, unknown>) => boolean = () => true) =>
  value === undefined || (Array.isArray(value) && value.every((item) => isObject(item) && check(item)));

const areSteps = (steps: unknown) =>
  isListOf(steps, ({ approval }) => approval === undefined || (isObject(approval) && Array.isArray(approval.users)));

const hasNamespaces = (value: unknown) => value === undefined || (isObject(value) && Array.isArray(value.namespaces));

/** Checks only the shape that the form relies on. The API server validates the rest. */
export function parseSpec(text: string): { spec?: PlanSpec; error?: string } {
  let spec: unknown;
  try {
    spec = parse(text, { version: '1.1' });
  } catch (error) {
    return { error: (error as Error).message.split('\n')[0].replace(/:$/, '') };
  }
  if (!isObject(spec) || !Array.isArray(spec.stages)) return { error: 'The spec must have a list of stages.' };
  const isValid =
    isListOf(
      spec.stages,
      (stage) =>
        isListOf(stage.groups) && hasNamespaces(stage.selector) && areSteps(stage.before) && areSteps(stage.after),
    ) &&
    [spec.beforeStop, spec.verify, spec.afterRollback].every(areSteps) &&
    hasNamespaces(spec.suspend);
  return isValid
    ? { spec: spec as PlanSpec }
    : { error: 'Stages, groups and steps must be lists of objects. Users and namespaces must be lists of names.' };
}
