import { ToggleGroup, ToggleGroupItem } from '@patternfly/react-core';
import { lazy, Suspense, useState } from 'react';
import { useNow } from '../feed/context';
import { type Curve, type History, joined, total } from '../model/history';
import { type Risk, riskText } from '../model/loss';
import { Empty } from './States';
import { Secondary } from './Text';
import { Panel } from './View';

const RiskChart = lazy(() => import('./charts/RiskChart'));

const HOUR_MS = 3_600_000;
const RANGES = { '15 min': HOUR_MS / 4, '1 h': HOUR_MS, '24 h': 24 * HOUR_MS };
const REDRAW_MS = 5_000;

/** `stored` is the coarse history that the control plane keeps, and `history` the finer one of the last hour. */
export function RiskPanel({ current, stored, history }: { current?: Risk; stored: Curve; history: History }) {
  const now = useNow(REDRAW_MS);
  const [span, setSpan] = useState(
    () =>
      Object.values(RANGES).find((range) => now - range <= Math.min(stored[0]?.[0] ?? now, history.since || now)) ??
      RANGES['24 h'],
  );
  // The feed may change many times a second, but a chart is expensive to draw.
  const period = Math.floor(now / REDRAW_MS);
  const [drawn, setDrawn] = useState<{ period: number; curve: Curve; to: number }>();
  if (drawn?.period !== period)
    setDrawn({ period, curve: joined(stored, history.since ? total(history, now, HOUR_MS) : []), to: now });
  const ranges = (
    <ToggleGroup isCompact aria-label="Time range">
      {Object.entries(RANGES).map(([label, value]) => (
        <ToggleGroupItem key={label} text={label} isSelected={span === value} onChange={() => setSpan(value)} />
      ))}
    </ToggleGroup>
  );
  return (
    <Panel title="Data at risk" actions={ranges}>
      <div>
        Now: <strong>{riskText(current, now)}</strong>
        <Secondary>Writes that would be lost with the active site. A gap means that the amount is unknown.</Secondary>
      </div>
      <div className="sr-chart">
        {drawn?.curve.some(([, value]) => value !== null) ? (
          <Suspense>
            <RiskChart curve={drawn.curve} from={drawn.to - span} to={drawn.to} />
          </Suspense>
        ) : (
          <Empty isSmall level="h3" title="No measurements yet">
            The chart starts once the node agents report the replicas.
          </Empty>
        )}
      </div>
    </Panel>
  );
}
