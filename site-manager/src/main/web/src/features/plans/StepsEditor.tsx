import { Button, Card, CardBody } from '@patternfly/react-core';
import { nameError } from '../../api/manifests';
import { useSession } from '../../api/queries';
import { CheckField, ListField, NumberField, SelectField, TextField } from '../../components/fields';
import { PlusCircleIcon, TrashIcon } from '../../components/icons';
import type { PlanStep } from '../../model/plan';

const KINDS = { approval: 'Approval', probe: 'Probe of a VM', job: 'Job', http: 'Webhook' };
type StepKind = keyof typeof KINDS;

const NO_KIND = { approval: undefined, probe: undefined, job: undefined, http: undefined };
const CONSENT = 'As namespace/name. Its hook-for annotation must list this plan.';

function StepFields({ step, onChange }: { step: PlanStep; onChange: (changes: Partial<PlanStep>) => void }) {
  const { approval, probe, job, http } = step;
  if (approval) {
    return (
      <>
        <ListField
          label="Approvers"
          isRequired
          help="User names, separated by commas."
          value={approval.users}
          onChange={(users) => onChange({ approval: { ...approval, users } })}
        />
        <TextField
          label="Instructions"
          help="What the approver should check first."
          maxLength={1024}
          value={approval.instructions ?? ''}
          onChange={(text) => onChange({ approval: { ...approval, instructions: text || undefined } })}
        />
        <CheckField
          label="The requester cannot approve"
          value={!!approval.notRequester}
          onChange={(value) => onChange({ approval: { ...approval, notRequester: value || undefined } })}
        />
      </>
    );
  }
  if (probe) {
    const port = (probe.http ?? probe.tcp)?.port ?? 0;
    const target = (nextPort: number, path?: string) =>
      onChange({
        probe: {
          ...probe,
          http: path ? { ...probe.http, port: nextPort, path } : undefined,
          tcp: path ? undefined : { port: nextPort },
        },
      });
    return (
      <div className="sr-columns sr-fields">
        <TextField
          label="VM"
          isRequired
          help="As namespace/name."
          value={probe.vm}
          onChange={(vm) => onChange({ probe: { ...probe, vm } })}
        />
        <NumberField
          label="Port"
          isRequired
          value={port || undefined}
          onChange={(value) => target(value ?? 0, probe.http && (probe.http.path ?? '/'))}
        />
        <TextField
          label="HTTP path"
          help="Leave empty for a TCP probe."
          value={probe.http ? (probe.http.path ?? '/') : ''}
          onChange={(path) => target(port, path)}
        />
      </div>
    );
  }
  return (
    <div className="sr-columns sr-fields">
      {job && (
        <TextField
          label="Suspended CronJob"
          isRequired
          help={CONSENT}
          value={job.cronJob}
          onChange={(cronJob) => onChange({ job: { ...job, cronJob } })}
        />
      )}
      {http && (
        <TextField
          label="Secret with the URL"
          isRequired
          help={CONSENT}
          value={http.secret}
          onChange={(secret) => onChange({ http: { ...http, secret } })}
        />
      )}
      <NumberField
        label="Timeout in seconds"
        placeholder="300"
        value={step.timeoutSeconds}
        onChange={(timeoutSeconds) => onChange({ timeoutSeconds })}
      />
      <NumberField label="Retries" placeholder="0" value={step.retries} onChange={(retries) => onChange({ retries })} />
    </div>
  );
}

/** `label` completes "Add a step", and `kinds` starts with the default. */
export function StepsEditor({
  label,
  kinds = ['approval', 'probe', 'job', 'http'],
  steps = [],
  onChange,
}: {
  label: string;
  kinds?: StepKind[];
  steps?: PlanStep[];
  onChange: (steps?: PlanStep[]) => void;
}) {
  const { user } = useSession();
  const blank = {
    approval: { users: [user] },
    probe: { vm: '', tcp: { port: 80 } },
    job: { cronJob: '' },
    http: { secret: '' },
  };
  const set = (next: PlanStep[]) => onChange(next.length ? next : undefined);
  return (
    <>
      {steps.map((step, index) => {
        const change = (changes: Partial<PlanStep>) => set(steps.with(index, { ...step, ...changes }));
        const kind = (Object.keys(KINDS) as StepKind[]).find((one) => step[one]) ?? kinds[0];
        return (
          <Card key={index} isCompact variant="secondary" role="group" aria-label={`Step ${index + 1} ${label}`}>
            <CardBody className="sr-stack">
              <div className="sr-spread">
                <strong>Step {label}</strong>
                <Button
                  variant="plain"
                  icon={<TrashIcon />}
                  aria-label={`Remove step ${step.name}`}
                  onClick={() => set(steps.toSpliced(index, 1))}
                />
              </div>
              <div className="sr-columns sr-fields">
                <TextField
                  label="Step name"
                  isRequired
                  value={step.name}
                  error={step.name ? nameError(step.name) : undefined}
                  onChange={(name) => change({ name })}
                />
                <SelectField
                  label="Step type"
                  value={kind}
                  choices={[...new Set([...kinds, kind])].map((value) => ({ value, label: KINDS[value] }))}
                  onChange={(next) =>
                    change({ ...NO_KIND, timeoutSeconds: undefined, retries: undefined, [next]: blank[next] })
                  }
                />
              </div>
              <StepFields step={step} onChange={change} />
            </CardBody>
          </Card>
        );
      })}
      <div>
        <Button
          variant="link"
          isInline
          icon={<PlusCircleIcon />}
          onClick={() => set([...steps, { name: '', [kinds[0]]: blank[kinds[0]] }])}
        >
          Add a step {label}
        </Button>
      </div>
    </>
  );
}
