import { Form, WizardStep } from '@patternfly/react-core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { useLocation, useNavigate, useParams } from 'react-router';
import { objects } from '../../api/client';
import { manifest, nameError } from '../../api/manifests';
import { Code } from '../../components/Code';
import { LabelsField, RadioField, SelectField, TextField } from '../../components/fields';
import { Empty, Loaded, Loading } from '../../components/States';
import { Notice } from '../../components/Status';
import { Facts, Subtle } from '../../components/Text';
import { StepWizard } from '../../components/StepWizard';
import { NotFound, View } from '../../components/View';
import { Yaml } from '../../components/Yaml';
import { useDenial, useDeployment } from '../../feed/context';
import { byName, someOf } from '../../lib/format';
import type { Group } from '../../model/group';
import { QUORUM } from '../../model/resources';
import { deadlocked, type GroupSpec, manifestOf, placeOf, type StoredGroup, useGroupDetails } from './details';
import { isCompleteDnsName } from './DnsNames';
import { MAX_MEMBERS, Options, OrderVms, PickVms } from './wizardSteps';
import { WriteError } from './WriteError';

/** What the Virtual machines view passes in the navigation state. */
export interface Preselection {
  namespace: string;
  vms: string[];
}

/** Fields of the spec that the wizard does not know are kept. */
function GroupWizard({
  group,
  stored,
  preselection,
}: {
  group?: Group;
  stored?: StoredGroup;
  preselection?: Preselection;
}) {
  const { name: deployment, state, paths, connection } = useDeployment();
  const navigate = useNavigate();
  const quorumDenial = useDenial()('editGroups');
  const namespaces = [...new Set(state.vms.map((vm) => vm.namespace))].sort(byName);
  const [name, setName] = useState(group?.name ?? '');
  const [namespace, setNamespace] = useState(group?.namespace ?? preselection?.namespace ?? namespaces[0]);
  const [spec, setSpec] = useState<GroupSpec>(() => {
    const before = stored?.object.spec ?? { virtualMachines: [] };
    const listed = before.virtualMachines ?? [];
    const added = preselection?.vms.filter((vm) => listed.every((member) => member.name !== vm)) ?? [];
    return added.length
      ? { ...before, virtualMachines: [...listed, ...added.map((vm) => ({ name: vm, namespace }))] }
      : before;
  });
  const [prefersSite, setPrefersSite] = useState(false);

  const members = spec.virtualMachines ?? [];
  const vms = members.flatMap(
    (member) => state.vms.find((vm) => vm.name === member.name && vm.namespace === namespace) ?? [],
  );
  const home = vms[0]?.site ?? state.sites[0].name;
  const cluster = stored?.cluster ?? (prefersSite || quorumDenial ? home : QUORUM);
  const at = cluster === QUORUM ? undefined : { site: cluster, namespace };
  const object = stored
    ? manifestOf(stored, spec)
    : manifest('ProtectionGroup', at ? namespace : `dr-${deployment}`, name, spec);
  const id = `${namespace}/${name}`;

  const save = useMutation({
    mutationFn: async () => {
      await (stored
        ? objects.edit(deployment, object, stored.object.meta ?? {}, at)
        : objects.create(deployment, object, at));
      await connection.waitFor(({ groups }) => groups.find((one) => one.id === id));
    },
  });
  const submit = () => save.mutate(undefined, { onSuccess: () => void navigate(paths.group(id)) });

  const isTaken = !group && save.isIdle && state.groups.some((one) => one.id === id);
  const invalidName = group
    ? undefined
    : isTaken
      ? `The namespace ${namespace} already has a group with this name.`
      : nameError(name);
  const hasMembers = (members.length > 0 || !!spec.selector) && members.length <= MAX_MEMBERS;
  const firstInvalid =
    invalidName || !hasMembers
      ? 1
      : deadlocked(members).length
        ? 2
        : spec.dns?.some((one) => !isCompleteDnsName(one))
          ? 3
          : Infinity;
  const removed =
    stored?.object.spec.virtualMachines
      ?.map((member) => member.name)
      .filter((vm) => !members.some((member) => member.name === vm)) ?? [];
  const starting =
    spec.vmPower === 'Owner' || spec.desiredState === 'stopped'
      ? []
      : vms.filter((vm) => vm.power === 'Stopped').map((vm) => vm.name);
  // A running VM that is added to an existing group does not join while that group is stopped.
  const isAdded = (vm: string) =>
    stored?.object.spec.virtualMachines?.every((member) => member.name !== vm) ?? !!stored;
  const running =
    spec.desiredState === 'stopped' ? vms.filter((vm) => vm.power === 'Running').map((vm) => vm.name) : [];
  const stopping = running.filter((vm) => !isAdded(vm));
  const waiting = running.filter(isAdded);
  const change = (changes: Partial<GroupSpec>) => {
    setSpec({ ...spec, ...changes });
    save.reset();
  };
  const setMembers = (virtualMachines: typeof members) =>
    change({ virtualMachines: virtualMachines.length ? virtualMachines : undefined });

  return (
    <StepWizard
      hasUnsavedInput={stored ? spec !== stored.object.spec : !!name || members.length > 0}
      onClose={() => void navigate(group ? paths.group(group.id) : paths.groups)}
      onSave={submit}
    >
      <WizardStep id="vms" name="Virtual machines" footer={{ isNextDisabled: firstInvalid <= 1 }}>
        <div className="sr-stack">
          <Form onSubmit={(event) => event.preventDefault()}>
            <div className="sr-columns sr-narrow">
              <TextField
                label="Name"
                isRequired
                isDisabled={!!group}
                value={name}
                onChange={(next) => {
                  setName(next);
                  save.reset();
                }}
                error={name ? invalidName : undefined}
              />
              <SelectField
                label="Namespace"
                isRequired
                isDisabled={!!group}
                help="All VMs of a group are in one namespace."
                value={namespace}
                choices={[...new Set([...namespaces, namespace])].map((value) => ({ value, label: value }))}
                onChange={(next) => {
                  setNamespace(next);
                  change({
                    virtualMachines: undefined,
                    selector: spec.selector && { ...spec.selector, namespace: next },
                  });
                }}
              />
              <LabelsField
                label="Also add VMs with these labels"
                help="New VMs with these labels join automatically."
                value={spec.selector?.matchLabels}
                onChange={(matchLabels) =>
                  change({
                    selector:
                      matchLabels || spec.selector?.matchExpressions
                        ? { ...spec.selector, namespace, matchLabels }
                        : undefined,
                  })
                }
              />
            </div>
          </Form>

          <PickVms key={namespace} namespace={namespace} groupId={group?.id} members={members} onChange={setMembers} />
        </div>
      </WizardStep>
      <WizardStep
        id="order"
        name="Boot order"
        isDisabled={firstInvalid < 2}
        footer={{ isNextDisabled: firstInvalid <= 2 }}
      >
        <OrderVms members={members} onChange={setMembers} />
      </WizardStep>
      <WizardStep
        id="options"
        name="Options"
        isDisabled={firstInvalid < 3}
        footer={{ isNextDisabled: firstInvalid <= 3 }}
      >
        <Options spec={spec} onChange={change} />
      </WizardStep>
      <WizardStep
        id="review"
        name="Review"
        isDisabled={firstInvalid < 4}
        footer={{ nextButtonText: group ? 'Save' : 'Create', isNextDisabled: save.isPending }}
      >
        <div className="sr-stack">
          {save.error && (
            <WriteError
              error={save.error}
              site={at?.site}
              retry={submit}
              alternative="Apply the YAML below instead, or commit it to Git"
            />
          )}
          {removed.length > 0 && (
            <Notice tone="warning" title={`No longer protected: ${someOf(removed)}`}>
              They keep running, and their copies at the standby site are deleted.
            </Notice>
          )}
          {starting.length > 0 && <Notice tone="warning" title={`These VMs will be started: ${someOf(starting)}`} />}
          {stopping.length > 0 && <Notice tone="warning" title={`These VMs will be stopped: ${someOf(stopping)}`} />}
          {waiting.length > 0 && (
            <Notice
              tone="warning"
              title={`These VMs stay unprotected until you stop them or start the group: ${someOf(waiting)}`}
            />
          )}
          <Facts
            isHorizontal
            items={{
              Name: name,
              Namespace: namespace,
              'Virtual machines':
                someOf(
                  members.map((member) => member.name),
                  20,
                ) || 'Selected by label',
            }}
          />
          {!stored && (
            <Form onSubmit={(event) => event.preventDefault()}>
              <RadioField
                label="Store the group"
                value={at ? 'site' : QUORUM}
                onChange={(value) => {
                  setPrefersSite(value === 'site');
                  save.reset();
                }}
                choices={[
                  {
                    value: QUORUM,
                    label: 'On the quorum cluster',
                    description: quorumDenial ?? 'Uses your current login.',
                    isDisabled: !!quorumDenial,
                  },
                  {
                    value: 'site',
                    label: `On ${home}, with its VMs`,
                    description: `Requires your own token for ${home}. Choose this if the VMs are managed in Git.`,
                  },
                ]}
              />
            </Form>
          )}
          <Subtle>
            To do this yourself, save the YAML as {name}.yaml, and apply it in{' '}
            {placeOf({ cluster, namespace: object.metadata.namespace })}.
          </Subtle>
          <Yaml value={object} />
          <Code label="command" text={`kubectl apply -f ${name}.yaml`} />
        </div>
      </WizardStep>
    </StepWizard>
  );
}

export function CreateGroupPage() {
  const { state, paths } = useDeployment();
  const preselection: Preselection | undefined = useLocation().state ?? undefined;
  return (
    <View title="Create protection group" parents={[['Protection groups', paths.groups]]} isWizard>
      {state.vms.length && state.zone ? (
        <GroupWizard preselection={preselection} />
      ) : (
        <Empty title="No VMs to protect">The namespaces of this deployment have no VMs.</Empty>
      )}
    </View>
  );
}

function EditGroup({ group }: { group: Group }) {
  const { query, details } = useGroupDetails(group);
  const preselection: Preselection | undefined = useLocation().state ?? undefined;
  // The edit is based on the first version, so that a change by someone else is a conflict and is not overwritten.
  const [base, setBase] = useState<StoredGroup>();
  if (details && !base) setBase(details.editable);
  return base ? (
    <GroupWizard group={group} stored={base} preselection={preselection} />
  ) : (
    <Loaded query={query} what="the group">
      {() => <Loading />}
    </Loaded>
  );
}

export function EditGroupPage() {
  const { state, paths } = useDeployment();
  const { namespace, group: name = '' } = useParams();
  const group = state.groups.find((one) => one.id === `${namespace}/${name}`);
  if (!group) return <NotFound title={name} parent={['Protection groups', paths.groups]} />;
  return (
    <View
      title={`Edit ${name}`}
      parents={[
        ['Protection groups', paths.groups],
        [name, paths.group(group.id)],
      ]}
      isWizard
    >
      <EditGroup key={group.id} group={group} />
    </View>
  );
}
