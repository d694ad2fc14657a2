import { memo } from 'react';
import { Area, AreaChart, CartesianGrid, Tooltip, XAxis, YAxis } from 'recharts';
import { bytes, timestamp } from '../../lib/format';
import type { Curve } from '../../model/history';
import { AXIS, BRAND, GRID, timeTicks, TOOLTIP } from './theme';

const SAMPLES = 180;
const MIN_SCALE = 1 << 20;

/** Evenly spaced samples, so that a tooltip works anywhere. Each has the peak of its interval. */
function sampled(curve: Curve, from: number, to: number) {
  let next = 0;
  let value: number | null = null;
  return Array.from({ length: SAMPLES + 1 }, (_, index) => {
    const at = from + ((to - from) * index) / SAMPLES;
    let peak = 0;
    for (; next < curve.length && curve[next][0] <= at; next++) {
      value = curve[next][1];
      if (index > 0) peak = Math.max(peak, value ?? 0);
    }
    return { at, bytes: peak || value };
  });
}

export default memo(function RiskChart({ curve, from, to }: { curve: Curve; from: number; to: number }) {
  const data = sampled(curve, from, to);
  const top = 2 ** Math.ceil(Math.log2(Math.max(MIN_SCALE, ...data.map((point) => point.bytes ?? 0))));
  return (
    <AreaChart
      responsive
      width="100%"
      height="100%"
      data={data}
      margin={{ top: 8, right: 16, bottom: 0, left: 0 }}
      aria-label="Data at risk over time"
    >
      <CartesianGrid {...GRID} vertical={false} />
      <XAxis
        {...AXIS}
        dataKey="at"
        type="number"
        domain={[from, to]}
        ticks={timeTicks(from / 1000, to / 1000).map((seconds) => seconds * 1000)}
        height={44}
        tickFormatter={(at: number) => timestamp(at).slice(11, 16)}
        label={{ value: 'Time (UTC)', position: 'insideBottom', ...AXIS.tick }}
      />
      <YAxis
        {...AXIS}
        domain={[0, top]}
        ticks={[0, 1, 2, 3, 4].map((quarter) => (top * quarter) / 4)}
        tickFormatter={bytes}
        width={64}
        padding={{ bottom: 6 }}
      />
      <Tooltip
        {...TOOLTIP}
        filterNull={false}
        labelFormatter={(at) => timestamp(Number(at))}
        formatter={(value) => [typeof value !== 'number' ? 'unknown' : value ? bytes(value) : 'none', 'Data at risk']}
      />
      <Area
        dataKey="bytes"
        type="stepAfter"
        stroke={BRAND}
        strokeWidth={2}
        fill={BRAND}
        fillOpacity={0.15}
        isAnimationActive={false}
      />
    </AreaChart>
  );
});
