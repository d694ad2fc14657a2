/** Charts take their colors from PatternFly, so that they follow the theme. */
export const AXIS = {
  stroke: 'var(--pf-t--global--border--color--default)',
  tick: { fill: 'var(--pf-t--global--text--color--subtle)', fontSize: 12 },
};

export const GRID = { stroke: 'var(--pf-t--global--border--color--default)', strokeDasharray: '2 4' };

export const TOOLTIP = {
  isAnimationActive: false,
  contentStyle: {
    background: 'var(--pf-t--global--background--color--floating--default)',
    border: '1px solid var(--pf-t--global--border--color--default)',
    borderRadius: 6,
  },
  itemStyle: { color: 'var(--pf-t--global--text--color--regular)' },
};

export const BRAND = 'var(--pf-t--global--color--brand--default)';

const STEPS_IN_SECONDS = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400,
];

/** Round times between two times in seconds, at most `max` of them. */
export function timeTicks(from: number, to: number, max = 7): number[] {
  const step =
    STEPS_IN_SECONDS.find((one) => (to - from) / one < max) ?? Math.ceil((to - from) / max / 86_400) * 86_400;
  const first = Math.ceil(from / step) * step;
  return Array.from({ length: Math.floor((to - first) / step) + 1 }, (_, index) => first + index * step);
}
