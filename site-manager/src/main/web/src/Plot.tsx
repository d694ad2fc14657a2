// Plots in SVG: a library for them would double the script of the page.
import {bytes, count, duration, moment} from './format'
import {type Curve, type Move, peak} from './model'

const WIDTH = 600
const HEIGHT = 90

const line = (curve: Curve, from: number, to: number, top: number, height: number) => {
  const x = (at: number) => ((Math.max(from, at) - from) / (to - from) * WIDTH).toFixed(1)
  const y = (value: number) => (height - value / top * (height - 2)).toFixed(1)
  let path = ''
  curve.forEach(([at, value], index) => {
    const end = curve[index + 1]?.[0] ?? to
    if (value === null || end <= from) return
    const follows = path && curve[index - 1]?.[1] !== null
    path += `${follows ? 'V' : `M${x(at)},`}${y(value)}H${x(end)}`
  })
  return path
}

/** Data at risk in a table's row: nothing is drawn where it has not changed. */
export function Spark({curve, since, now}: {curve: Curve, since: number, now: number}) {
  const top = peak(curve.filter((_, index) => (curve[index + 1]?.[0] ?? now) > since))
  if (!top || curve.length < 2) return null
  return <svg className="spark" viewBox={`0 0 ${WIDTH} 60`} preserveAspectRatio="none" role="img" aria-label={`a peak of about ${bytes(top)} in the last day`}>
    <path d={line(curve, since, now, top, 60)}/></svg>
}

const period = (minutes: number) => minutes < 90 ? count(Math.max(1, Math.round(minutes)), 'minute') : count(Math.round(minutes / 60), 'hour')

/** Data at risk of all groups. Times without news are left open. */
export function RiskPlot({curve, now, span}: {curve: Curve, now: number, span: number}) {
  const top = peak(curve)
  const since = Math.max(curve[0]?.[0] ?? now, now - span)
  const gaps = curve.some(([, value]) => value === null)
  const said = top ? `a peak of about ${bytes(top)}${gaps ? ', unknown for part of the time' : ''}` : gaps ? 'unknown for part of the time' : 'none'
  return <figure className="plot">
    <figcaption>Data at risk in the last {period((now - since) / 60_000)}: {said}</figcaption>
    <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label={said}>
      <path className="axis" d={`M0,${HEIGHT}H${WIDTH}`}/>
      <path d={line(curve, since, Math.max(now, since + 1), Math.max(1, top), HEIGHT)}/>
    </svg>
    <div className="scale"><span>{moment(since)}</span><span>now</span></div>
  </figure>
}

/** How long past failovers took, the oldest first. */
export function RecoveryPlot({moves}: {moves: Move[]}) {
  const shown = moves.filter(move => move.state === 'completed' && move.startedAt && move.finishedAt).slice(0, 60).reverse()
  if (shown.length < 2) return null
  const took = shown.map(move => (move.finishedAt! - move.startedAt!) / 1000)
  const top = Math.max(...took)
  const middle = [...took].sort((one, other) => one - other)[Math.floor(took.length / 2)]
  const said = `the last ${shown.length} took ${duration(Math.min(...took))} to ${duration(top)}, median ${duration(middle)}`
  return <figure className="plot">
    <figcaption>Recovery times: {said}</figcaption>
    <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label={said}>
      <path className="axis" d={`M0,${HEIGHT}H${WIDTH}`}/>
      {shown.map((move, index) => {
        const width = WIDTH / shown.length
        const height = Math.max(2, took[index] / top * (HEIGHT - 2))
        return <rect key={move.uid} className={move.emergency ? 'emergency' : ''} x={index * width + width * 0.15} width={width * 0.7} y={HEIGHT - height} height={height}>
          <title>{`${move.group}, ${moment(move.finishedAt!)}: ${duration(took[index])}${move.emergency ? ', emergency' : ''}`}</title></rect>
      })}
    </svg>
    <div className="scale"><span>{moment(shown[0].finishedAt!)}</span><span>{moment(shown.at(-1)!.finishedAt!)}</span></div>
  </figure>
}
