import { Bar, BarChart, CartesianGrid, ReferenceLine, Tooltip, XAxis, YAxis } from 'recharts';
import { AXIS, GRID, timeTicks, TOOLTIP } from '../../components/charts/theme';
import { Empty } from '../../components/States';
import { useNow } from '../../feed/context';
import { duration, parseTime } from '../../lib/format';
import { type Run, stepVerdict } from '../../model/plan';
import type { Tone } from '../../model/status';

const ROW_HEIGHT = 32;
const AXIS_HEIGHT = 72;
const MIN_SECONDS = 10;

const colorOf = (tone: Tone) =>
  `var(--pf-t--global--icon--color--${tone === 'progress' ? 'brand--default' : tone === 'neutral' || tone === 'unknown' ? 'subtle' : `status--${tone}--default`})`;

/** The latest attempt of each step, on the time axis of its run. */
export default function Gantt({ run }: { run: Run }) {
  const now = useNow(run.isOpen && 1_000);
  const start = parseTime(run.status.startedAt);
  if (!start || !run.status.steps?.length) return <Empty isSmall level="h3" title="No steps have started" />;
  const offset = (at: number) => Math.max(0, (at - start) / 1000);
  const end = offset(parseTime(run.status.finishedAt) ?? now);
  const data = run.status.steps.map((step) => {
    const { tone, label } = stepVerdict(step);
    const from = step.startedAt && step.state !== 'Pending' ? offset(Date.parse(step.startedAt)) : undefined;
    const isActive = ['Running', 'Held', 'Waiting', 'RollingBack'].includes(step.state);
    return {
      name: step.name,
      label,
      fill: colorOf(tone),
      span: from === undefined ? null : [from, isActive ? Math.max(from, end) : from + (step.seconds ?? 0)],
    };
  });
  const max = Math.max(MIN_SECONDS, end * 1.05);
  const nameLength = innerWidth < 768 ? 14 : 30;
  const committedAt = parseTime(run.status.committedAt);
  return (
    <BarChart
      responsive
      width="100%"
      height={data.length * ROW_HEIGHT + AXIS_HEIGHT}
      layout="vertical"
      data={data}
      margin={{ top: 20, right: 24, bottom: 0, left: 0 }}
      aria-label="Timeline of the run"
    >
      <CartesianGrid {...GRID} horizontal={false} />
      <XAxis
        {...AXIS}
        type="number"
        domain={[0, max]}
        allowDataOverflow
        ticks={timeTicks(0, max, 9)}
        tickFormatter={duration}
        height={44}
        label={{ value: 'Time since the run started', position: 'insideBottom', ...AXIS.tick }}
      />
      <YAxis
        {...AXIS}
        type="category"
        dataKey="name"
        interval={0}
        tickLine={false}
        width={Math.min(nameLength, Math.max(...data.map(({ name }) => name.length))) * 7 + 16}
        tickFormatter={(name: string) => (name.length > nameLength ? `…${name.slice(1 - nameLength)}` : name)}
      />
      <Tooltip
        {...TOOLTIP}
        cursor={{ fillOpacity: 0.15 }}
        formatter={(span, _, { payload }) => [
          Array.isArray(span) ? duration(Number(span[1]) - Number(span[0])) : '',
          payload.label,
        ]}
      />
      <Bar dataKey="span" barSize={16} radius={3} minPointSize={3} isAnimationActive={false} />
      {committedAt && (run.spec.type ?? 'planned') === 'planned' && (
        <ReferenceLine
          x={offset(committedAt)}
          stroke={AXIS.tick.fill}
          strokeDasharray="4 3"
          label={{ value: 'Committed', position: 'top', ...AXIS.tick }}
        />
      )}
    </BarChart>
  );
}
