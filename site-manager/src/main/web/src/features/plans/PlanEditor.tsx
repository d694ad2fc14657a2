import { Button, Form, TextArea, ToggleGroup, ToggleGroupItem } from '@patternfly/react-core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useNavigate, useParams } from 'react-router';
import { objects } from '../../api/client';
import { manifest, nameError } from '../../api/manifests';
import type { Manifest } from '../../api/types';
import { ActionButton } from '../../components/Actions';
import { Equivalent } from '../../components/Equivalent';
import { Field, TextField } from '../../components/fields';
import { Loaded } from '../../components/States';
import { ErrorNotice, Notice } from '../../components/Status';
import { UnsavedInput } from '../../components/UnsavedInput';
import { View } from '../../components/View';
import { toYaml } from '../../components/Yaml';
import { useDenial, useDeployment } from '../../feed/context';
import { allSteps, type PlanSpec } from '../../model/plan';
import { PlanForm } from './PlanForm';
import { parseSpec } from './planYaml';

function incomplete(spec: PlanSpec): string | undefined {
  if (spec.stages.some((stage) => !stage.name)) return 'Give every stage a name.';
  if (allSteps(spec).some((step) => !step.name)) return 'Give every step a name.';
  const invalid = [...spec.stages, ...allSteps(spec)].find(({ name }) => nameError(name));
  if (invalid) return `${invalid.name} is not a valid name. ${nameError(invalid.name)}`;
  return spec.stages.some((stage) => stage.groups?.length || stage.selector)
    ? undefined
    : 'Select at least one protection group.';
}

function PlanEditor({ stored }: { stored?: Manifest<'RecoveryPlan'> }) {
  const { name: deployment, paths, connection } = useDeployment();
  const navigate = useNavigate();
  const denial = useDenial()('editPlans');
  const [name, setName] = useState(stored?.metadata.name ?? '');
  const [spec, setSpec] = useState<PlanSpec>(stored?.spec ?? { stages: [{ name: 'stage-1' }] });
  const [yaml, setYaml] = useState<{ text: string; error?: string }>();
  const object = manifest('RecoveryPlan', `dr-${deployment}`, name, spec);
  const invalidName = stored ? undefined : nameError(name);
  const save = useMutation({
    mutationFn: async () => {
      await (stored ? objects.edit(deployment, object, stored.metadata) : objects.create(deployment, object));
      await connection.waitFor(({ plans }) => plans.find((plan) => plan.name === name));
    },
  });
  const editYaml = (text: string) => {
    const parsed = parseSpec(text);
    setYaml({ text, error: parsed.error });
    if (parsed.spec) setSpec(parsed.spec);
  };
  const unavailable =
    denial ?? (save.isPending ? 'Saving…' : invalidName ? 'Enter a valid name.' : (yaml?.error ?? incomplete(spec)));
  return (
    <Form className="sr-readable" onSubmit={(event) => event.preventDefault()}>
      {(stored ? spec !== stored.spec : !!name) && <UnsavedInput />}
      {denial && (
        <Notice tone="info" title={denial}>
          You can still write the plan here, and copy its YAML.
        </Notice>
      )}
      <ToggleGroup aria-label="Editor">
        <ToggleGroupItem
          text="Form"
          isSelected={!yaml}
          isDisabled={!!yaml?.error}
          onChange={() => setYaml(undefined)}
        />
        <ToggleGroupItem text="YAML" isSelected={!!yaml} onChange={() => setYaml(yaml ?? { text: toYaml(spec) })} />
      </ToggleGroup>
      <TextField
        label="Name"
        isRequired
        isDisabled={!!stored}
        value={name}
        onChange={setName}
        error={name ? invalidName : undefined}
      />
      {yaml ? (
        <Field id="plan-spec" label="Spec" error={yaml.error}>
          <TextArea
            id="plan-spec"
            className="sr-editor"
            rows={22}
            resizeOrientation="vertical"
            spellCheck={false}
            validated={yaml.error ? 'error' : 'default'}
            value={yaml.text}
            onChange={(_, text) => editYaml(text)}
          />
        </Field>
      ) : (
        <PlanForm spec={spec} onChange={(changes) => setSpec({ ...spec, ...changes })} />
      )}
      <Equivalent manifest={object} command={invalidName ? undefined : `kubectl apply -f ${name}.yaml`} />
      <ErrorNotice title="The plan was not saved" error={save.error} />
      <div className="sr-row">
        <ActionButton
          variant="primary"
          action={{
            label: stored ? 'Save' : 'Create',
            unavailable,
            run: () => save.mutate(undefined, { onSuccess: () => void navigate(paths.plan(name)) }),
          }}
        />
        <Button variant="link" onClick={() => void navigate(stored ? paths.plan(name) : paths.plans)}>
          Cancel
        </Button>
      </div>
    </Form>
  );
}

export function CreatePlanPage() {
  const { paths } = useDeployment();
  return (
    <View
      title="Create recovery plan"
      parents={[['Recovery plans', paths.plans]]}
      description="Stages start one after the other, and the groups of a stage together."
    >
      <PlanEditor />
    </View>
  );
}

export function EditPlanPage() {
  const { name: deployment, paths } = useDeployment();
  const { plan = '' } = useParams();
  const query = useQuery({
    queryKey: ['plan', deployment, plan],
    queryFn: () => objects.read(deployment, 'RecoveryPlan', plan),
    staleTime: Infinity,
    gcTime: 0,
  });
  return (
    <View
      title={`Edit ${plan}`}
      parents={[
        ['Recovery plans', paths.plans],
        [plan, paths.plan(plan)],
      ]}
      description="Changes do not affect runs that have started."
    >
      <Loaded query={query} what="the plan">
        {(stored) => <PlanEditor key={plan} stored={stored} />}
      </Loaded>
    </View>
  );
}
