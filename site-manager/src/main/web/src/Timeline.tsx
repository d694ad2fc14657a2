import {ProgressStep, ProgressStepper} from '@patternfly/react-core'
import {useClock} from './feed'
import {ago, count, duration} from './format'
import {Label} from './Label'
import {isOpen, type Move, seconds, steps, usual, WORDS} from './model'

interface MoveProps {move: Move, moves: Move[], now: () => number}

/** Which group moves where, how far it is, and how long it takes. */
export function Headline({move, moves, now, everyMs = 100}: MoveProps & {everyMs?: number}) {
  const open = isOpen(move)
  const at = useClock(now, open ? everyMs : 60_000)
  const total = move.startedAt ? ((open ? at : move.finishedAt ?? at) - move.startedAt) / 1000 : (at - move.orderedAt) / 1000
  const expected = usual(move, moves)
  return <div className="headline">
    <h2><bdi>{move.group}</bdi></h2>
    <span><bdi>{move.from || '…'}</bdi> → <bdi>{move.to}</bdi></span>
    <State move={move}/>
    {(open || total >= 0.1) && <span className="clock" role="timer" aria-label="Elapsed time">{duration(total)}</span>}
    {!open && move.finishedAt && <span className="muted">{ago(move.finishedAt, at)}</span>}
    {open && expected !== undefined && <span className="muted">{total < expected
      ? `about ${Math.ceil(expected - total)} s left` : `taking longer than last time (${duration(expected)})`}</span>}
  </div>
}

/** The steps of one move, each with the time that it took. */
export function Timeline({move, now}: {move: Move, now: () => number}) {
  const open = isOpen(move)
  const at = useClock(now, open ? 100 : 60_000)
  const longest = Math.max(1, ...steps(move).map(step => seconds(move, step, at) ?? 0))
  return <ProgressStepper isVertical aria-label={`Steps of ${move.name}`}>
    {steps(move).map(step => {
      const took = seconds(move, step, at)
      const current = open && move.step === step
      const variant = current ? step === 'AwaitingOperator' ? 'warning' : 'info' : took === undefined ? 'pending' : 'success'
      return <ProgressStep key={step} id={`${move.uid}-${step}`} titleId={`${move.uid}-${step}-title`} isCurrent={current} variant={variant}
        aria-label={current ? 'in progress' : took === undefined ? 'pending' : 'done'}
        description={step === 'Granting' && open && !move.granted ? 'last chance to cancel' : undefined}>
        <span className="step">{WORDS[step]}<i style={{width: `${100 * (took ?? 0) / longest}%`}} hidden={took === undefined}/><b>{took === undefined ? '' : duration(took)}</b></span>
      </ProgressStep>
    })}
  </ProgressStepper>
}

export function State({move}: {move: Move}) {
  if (move.state === 'completed' && move.leftBehind) return <Label isCompact status="warning">{move.dryRun ? 'passed without' : 'completed without'} {count(move.leftBehind, 'VM')}</Label>
  if (move.state === 'completed') return <Label isCompact status="success">{move.dryRun ? 'passed' : 'completed'}</Label>
  if (move.state === 'failed') return <Label isCompact status="danger">failed</Label>
  if (move.state === 'cancelled') return <Label isCompact status="warning">cancelled</Label>
  return <Label isCompact status="info">{move.cancelled ? 'cancelling' : WORDS[move.step] ?? 'waiting'}</Label>
}
