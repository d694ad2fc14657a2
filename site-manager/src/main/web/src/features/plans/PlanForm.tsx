import { Button } from '@patternfly/react-core';
import { useId } from 'react';
import { nameError } from '../../api/manifests';
import { Field, LabelsField, ListField, NumberField, TextField } from '../../components/fields';
import { ArrowDownIcon, ArrowUpIcon, PlusCircleIcon, TrashIcon } from '../../components/icons';
import { MultiSelect } from '../../components/MultiSelect';
import { ScheduleFields } from '../../components/ScheduleFields';
import { Subtle } from '../../components/Text';
import { Panel } from '../../components/View';
import { useDeployment } from '../../feed/context';
import { byName } from '../../lib/format';
import { allSteps, type PlanSpec, type Stage } from '../../model/plan';
import { StepsEditor } from './StepsEditor';

const idsOf = (stage: Stage) => stage.groups?.map((group) => `${group.namespace}/${group.name}`) ?? [];

function StageFields({
  stage,
  available,
  onChange,
}: {
  stage: Stage;
  available: string[];
  onChange: (changes: Partial<Stage>) => void;
}) {
  const id = useId();
  const { selector } = stage;

  return (
    <>
      <div className="sr-columns sr-narrow">
        <TextField
          label="Stage name"
          isRequired
          value={stage.name}
          error={stage.name ? nameError(stage.name) : undefined}
          onChange={(name) => onChange({ name })}
        />
        <Field id={id} label="Protection groups">
          <MultiSelect
            id={id}
            label="Protection groups"
            placeholder="Select groups"
            options={available}
            value={idsOf(stage)}
            onChange={(ids) =>
              onChange({
                groups: ids.length
                  ? ids.map((one) => ({ namespace: one.split('/')[0], name: one.split('/')[1] }))
                  : undefined,
              })
            }
          />
        </Field>
      </div>
      <div className="sr-columns sr-narrow">
        <ListField
          label="Also select groups in these namespaces"
          help="Separated by commas."
          value={selector?.namespaces ?? []}
          onChange={(namespaces) => onChange({ selector: namespaces.length ? { ...selector, namespaces } : undefined })}
        />
        {selector && (
          <LabelsField
            key={stage.name}
            label="With these labels"
            value={selector.matchLabels}
            onChange={(matchLabels) => onChange({ selector: { ...selector, matchLabels } })}
          />
        )}
      </div>
      <StepsEditor label="before the groups start" steps={stage.before} onChange={(before) => onChange({ before })} />
      <StepsEditor label="after the groups start" steps={stage.after} onChange={(after) => onChange({ after })} />
    </>
  );
}

/** Changes only the fields that it shows, so all others are kept. */
export function PlanForm({ spec, onChange }: { spec: PlanSpec; onChange: (changes: Partial<PlanSpec>) => void }) {
  const { state } = useDeployment();
  const { stages } = spec;
  const swap = (a: number, b: number) => onChange({ stages: stages.with(a, stages[b]).with(b, stages[a]) });
  return (
    <>
      <NumberField
        label="Recovery time objective (RTO) in seconds"
        help="The longest acceptable outage. The forecast is compared with it."
        value={spec.rtoSeconds}
        onChange={(rtoSeconds) => onChange({ rtoSeconds })}
      />
      {stages.map((stage, index) => {
        const taken = new Set(stages.filter((other) => other !== stage).flatMap(idsOf));
        const actions = (
          <div>
            <Button
              variant="plain"
              icon={<ArrowUpIcon />}
              aria-label={`Move stage ${index + 1} up`}
              isDisabled={index === 0}
              onClick={() => swap(index, index - 1)}
            />
            <Button
              variant="plain"
              icon={<ArrowDownIcon />}
              aria-label={`Move stage ${index + 1} down`}
              isDisabled={index === stages.length - 1}
              onClick={() => swap(index, index + 1)}
            />
            <Button
              variant="plain"
              icon={<TrashIcon />}
              aria-label={`Remove stage ${index + 1}`}
              isDisabled={stages.length === 1}
              onClick={() => onChange({ stages: stages.toSpliced(index, 1) })}
            />
          </div>
        );
        return (
          <Panel key={index} title={`Stage ${index + 1}`} actions={actions}>
            <StageFields
              stage={stage}
              available={state.groups
                .map((group) => group.id)
                .filter((id) => !taken.has(id))
                .sort(byName)}
              onChange={(changes) => onChange({ stages: stages.with(index, { ...stage, ...changes }) })}
            />
          </Panel>
        );
      })}
      <div>
        <Button
          variant="secondary"
          icon={<PlusCircleIcon />}
          onClick={() => onChange({ stages: [...stages, { name: `stage-${stages.length + 1}` }] })}
        >
          Add stage
        </Button>
      </div>
      <Panel title="Checks and hooks">
        <Subtle>A run is verified only if it has a step that checks the service at the end.</Subtle>
        <StepsEditor
          label="to verify the service"
          kinds={['probe', 'job', 'http', 'approval']}
          steps={spec.verify}
          onChange={(verify) => onChange({ verify })}
        />
        <StepsEditor
          label="before a planned run stops VMs"
          steps={spec.beforeStop}
          onChange={(beforeStop) => onChange({ beforeStop })}
        />
        <StepsEditor
          label="after a rollback"
          kinds={['job', 'http', 'probe']}
          steps={spec.afterRollback}
          onChange={(afterRollback) => onChange({ afterRollback })}
        />
      </Panel>
      <ListField
        label="Namespaces whose VMs may be stopped to make room"
        help="Separated by commas. Only unprotected VMs with the label siterecovery.trilio.io/suspendable=true are stopped."
        value={spec.suspend?.namespaces ?? []}
        onChange={(namespaces) =>
          onChange({ suspend: namespaces.length ? { ...spec.suspend, namespaces } : undefined })
        }
      />
      <ScheduleFields
        value={spec.testSchedule}
        onChange={(testSchedule) => onChange({ testSchedule })}
        hasProbes={allSteps(spec).some((step) => step.probe)}
      />
    </>
  );
}
