import { AlertActionLink, Button, Label, LabelGroup, Spinner } from '@patternfly/react-core';
import { type ReactNode, useState } from 'react';
import { TextField } from '../../components/fields';
import { SimpleTable } from '../../components/SimpleTable';
import { Notice } from '../../components/Status';
import { Message, Secondary } from '../../components/Text';
import { count, number } from '../../lib/format';
import { countOf, type Forecast, headline, type Outcome } from '../../model/forecast';
import { isDown, type Site } from '../../model/site';

const OUTCOMES = {
  Blocked: { status: 'danger', text: 'cannot fail over' },
  NeedsConfirmation: { status: 'warning', text: 'needs confirmation' },
  Ready: { status: 'success', text: 'ready' },
  AtTarget: { status: undefined, text: 'already at the target' },
} as const;

const ORDER = Object.keys(OUTCOMES) as Outcome[];
const MAX_GROUPS = 10;

export const Checking = () => (
  <Notice tone="progress" customIcon={<Spinner size="md" aria-label="Checking" />} title="Running a dry run">
    Nothing is changed until you confirm.
  </Notice>
);

function GroupVms({ forecast: { vms, refusal } }: { forecast: Forecast }) {
  const sorted = [...vms].sort((a, b) => ORDER.indexOf(a.outcome) - ORDER.indexOf(b.outcome));
  const notes = sorted.filter((vm) => vm.note);
  return (
    <>
      <LabelGroup numLabels={8} aria-label="VMs">
        {sorted.map(({ name, outcome, staysOff }) => (
          <Label
            key={name}
            isCompact
            variant="outline"
            status={OUTCOMES[outcome].status}
            title={OUTCOMES[outcome].text}
          >
            {name}
            {staysOff && ' (stays off)'}
            <span className="pf-v6-screen-reader">: {OUTCOMES[outcome].text}</span>
          </Label>
        ))}
      </LabelGroup>
      {refusal && (
        <Secondary>
          <Message text={refusal} />
        </Secondary>
      )}
      {notes
        .filter((vm) => !refusal?.includes(vm.note!.split('\n')[0]))
        .map((vm) => (
          <Secondary key={vm.name}>
            <Message text={`${vm.name}: ${vm.note}`} />
          </Secondary>
        ))}
    </>
  );
}

/** The result of dry runs, counted in VMs. Groups with problems come first. */
export function Preview({
  forecasts,
  showDowntime,
  checkAgain,
  children,
}: {
  forecasts: Forecast[];
  showDowntime: boolean;
  checkAgain: () => void;
  /** Shown between the result and its list. */
  children?: ReactNode;
}) {
  const [showAll, setShowAll] = useState(false);
  const { tone, label } = headline(forecasts);
  const urgency = ({ vms }: Forecast) => Math.min(...vms.map((vm) => ORDER.indexOf(vm.outcome)));
  const rows = [...forecasts].sort((a, b) => urgency(a) - urgency(b));
  const counts = ORDER.map(
    (outcome) =>
      [
        countOf(forecasts, outcome),
        outcome === 'NeedsConfirmation' ? 'awaiting confirmation' : OUTCOMES[outcome].text,
      ] as const,
  ).filter(([amount]) => amount > 0);
  const lossy = forecasts.filter((one) => !one.lossless && !one.refusal).length;
  return (
    <>
      <Notice
        tone={tone}
        title={label}
        isLiveRegion
        actionLinks={tone !== 'success' && <AlertActionLink onClick={checkAgain}>Check again</AlertActionLink>}
      >
        {counts.length > 1 && `VMs: ${counts.map(([amount, text]) => `${number(amount)} ${text}`).join(', ')}. `}
        {lossy > 0 && `Recent writes of ${count(lossy, 'group')} may be lost.`}
      </Notice>{' '}
      {children}{' '}
      <SimpleTable
        label="Result of the dry run"
        rows={showAll ? rows : rows.slice(0, MAX_GROUPS)}
        rowKey={({ group }) => group.id}
        columns={[
          {
            title: 'Group',
            width: 20,
            cell: ({ group }) => (
              <>
                {group.name}
                <Secondary>{group.namespace}</Secondary>
              </>
            ),
          },
          { title: 'VMs', cell: (forecast) => <GroupVms forecast={forecast} /> },
          ...(showDowntime
            ? [
                {
                  title: 'Downtime',
                  cell: ({ estimate, refusal }: Forecast) =>
                    refusal ? '–' : estimate ? `about ${estimate}` : 'not measured yet',
                },
              ]
            : []),
          {
            title: 'Data loss',
            width: showDowntime ? 15 : 35,
            cell: ({ loss, briefLoss, refusal }) => (refusal ? '–' : rows.length > 1 ? briefLoss : loss),
          },
        ]}
      />
      {!showAll && rows.length > MAX_GROUPS && (
        <div>
          <Button variant="link" isInline onClick={() => setShowAll(true)}>
            Show all {count(rows.length, 'group')}
          </Button>
        </div>
      )}
    </>
  );
}

/** The only place where a failover asks for a name: nothing can verify this answer, and a wrong one corrupts data. */
export function PowerOffField({
  source,
  vms,
  value,
  onChange,
}: {
  source: Site;
  vms?: number;
  value: boolean;
  onChange: (value: boolean) => void;
}) {
  const [text, setText] = useState('');
  // A new dry run has withdrawn the confirmation.
  if (!value && text.trim() === source.name) setText('');
  return (
    <TextField
      value={text}
      onChange={(next) => {
        setText(next);
        onChange(next.trim() === source.name);
      }}
      label={`Enter ${source.name} to confirm that ${isDown(source) ? 'it is' : 'its unreachable nodes are'} powered off`}
      help={`${vms ? `Required for ${count(vms, 'VM')}, because` : 'Required for VMs where'} DRBD cannot verify that they have stopped. If one still runs on ${source.name}, both sites write to its disks and the data diverges.`}
    />
  );
}
