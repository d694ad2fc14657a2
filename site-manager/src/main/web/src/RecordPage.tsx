import {useMemo, useState} from 'react'
import {Button, Card, CardBody, Checkbox, Content, FormSelect, FormSelectOption, TextInput} from '@patternfly/react-core'
import {Table, Tbody, Th, Thead, Tr} from '@patternfly/react-table'
import {Cell, ROW} from './Cell'
import {bytes, count, csv, duration, moment} from './format'
import {Message, UserName} from './Message'
import {lossText} from './loss'
import {isOpen, type Move, orderer, type Test} from './model'
import {useNear, usePrinting} from './near'
import {Pages} from './Pages'
import {RecoveryPlot} from './Plot'
import type {Surroundings} from './Shell'
import {State} from './Timeline'

const PER_PAGE = 50

/** A browser needs a few seconds to print so many. */
const MOST_PRINTED = 2_000

const took = (move: Move) => move.startedAt && move.finishedAt ? (move.finishedAt - move.startedAt) / 1000 : undefined
const kind = (move: Move) => move.test ? 'test' : move.dryRun ? 'dry run' : move.emergency ? move.force ? 'emergency, forced' : 'emergency' : 'planned'

/** A test in the words of a move, so that one list tells of both. */
const tried = (test: Test): Move => ({
  name: test.name, uid: `test ${test.name}`, group: test.group, from: '', to: test.cluster, test: true,
  state: test.state === 'running' ? 'moving' : test.state === 'succeeded' ? 'completed' : 'failed', step: '', stepSince: 0, message: test.message,
  orderedAt: test.orderedAt, startedAt: test.startedAt, finishedAt: test.finishedAt, durations: {}, vms: [], result: test.state, reason: '',
  emergency: false, force: false, dryRun: false, cancelled: false, granted: false, commands: [], checks: [], by: test.by, leftBehind: 0
})

function save(name: string, moves: Move[]) {
  const rows = moves.map(move => [
    new Date(move.orderedAt).toISOString(), move.by ?? 'unknown', move.group, move.from, move.to, kind(move), move.state, move.result, took(move)?.toFixed(1) ?? '',
    move.loss?.verdict ?? '', move.loss?.bytes ?? '', move.reason, move.message, move.name])
  const text = csv([['ordered', 'ordered by', 'group', 'from', 'to', 'kind', 'state', 'result', 'seconds', 'data loss', 'bytes lost at most', 'reason', 'message', 'failover'], ...rows])
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob(['\uFEFF', text], {type: 'text/csv'}))
  link.download = `failovers-${name}.csv`
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000)
}

/** Who did what, how long did it take, what did it cost? */
export function RecordPage({name, deployment: {moves, dryRuns, tests}, now}: Surroundings) {
  const [wanted, setWanted] = useState('')
  const [state, setState] = useState('')
  const [dry, setDry] = useState(false)
  const [withTests, setWithTests] = useState(true)
  const [page, setPage] = useState(1)
  const printing = usePrinting()
  const found = useMemo(() => [...moves, ...dry ? dryRuns : [], ...withTests ? tests.map(tried) : []].sort((one, other) => other.orderedAt - one.orderedAt)
    .filter(move => (!state || move.state === state) && `${move.group} ${orderer(move)} ${kind(move)} ${move.reason} ${move.name}`.toLowerCase().includes(wanted.trim().toLowerCase())),
  [moves, dryRuns, tests, dry, withTests, state, wanted])
  const shown = Math.min(page, Math.max(1, Math.ceil(found.length / PER_PAGE)))
  const rows = printing ? found.slice(0, MOST_PRINTED) : found.slice((shown - 1) * PER_PAGE, shown * PER_PAGE)
  const ended = (how: string) => found.filter(move => move.state === how).length
  return <>
    <Content component="h1">History</Content>
    <div className="print-only">
      <p>Deployment <bdi>{name}</bdi>, printed on {moment(now())}: {count(found.length, 'entry').replace('entrys', 'entries')}, of which {ended('completed')} completed, {ended('failed')} failed, {ended('cancelled')} cancelled.
        {(wanted || state) && <> Filtered by <bdi>“{wanted}”</bdi> {state}.</>} Only Failovers that still exist on the quorum cluster are listed.</p>
      {found.length > MOST_PRINTED && <p>Only the latest {MOST_PRINTED} are printed. The CSV export contains all entries.</p>}
    </div>
    <Card><CardBody>
      <RecoveryPlot moves={found.filter(move => !move.test && !move.dryRun)}/>
      <div className="tools">
        <div className="strip">
          <TextInput type="search" aria-label="Search by group, user, type, reason or name" placeholder="Group, user, type or reason" value={wanted} onChange={(_, value) => setWanted(value)}/>
          <FormSelect aria-label="Result" value={state} onChange={(_, value) => setState(value)}>
            {[['', 'all results'], ['completed', 'completed'], ['failed', 'failed'], ['cancelled', 'cancelled'], ['moving', 'in progress']].map(([value, label]) => <FormSelectOption key={value} value={value} label={label}/>)}
          </FormSelect>
          <Checkbox id="tests" label="tests" isChecked={withTests} onChange={(_, value) => setWithTests(value)}/>
          <Checkbox id="dry" label="dry runs" isChecked={dry} onChange={(_, value) => setDry(value)}/>
        </div>
        <div className="strip">
          <Pages count={found.length} perPage={PER_PAGE} page={shown} turn={setPage}/>
          <Button variant="secondary" onClick={() => save(name, found)}>Export CSV</Button>
          <Button variant="secondary" onClick={() => print()}>Print</Button>
        </div>
      </div>
      <Table aria-label="Failovers" variant="compact" gridBreakPoint={printing ? '' : 'grid-xl'}>
        <Thead><Tr><Th modifier="nowrap">Requested</Th><Th modifier="nowrap">Group</Th><Th modifier="nowrap">Direction</Th><Th modifier="nowrap">Result</Th><Th modifier="nowrap">Duration</Th><Th modifier="nowrap">Data loss</Th><Th modifier="nowrap">Message</Th></Tr></Thead>
        <Tbody>{rows.map((move, index) => <Entry key={move.uid} index={index} printing={printing} move={move}/>)}</Tbody>
      </Table>
      {found.length === 0 && <Content component="p" className="muted">{moves.length ? 'No failovers match the filter.' : 'No failovers yet.'}</Content>}
    </CardBody></Card>
  </>
}

function Entry({index, printing, move}: {index: number, printing: boolean, move: Move}) {
  const {row, drawn, style} = useNear(index, printing)
  if (!drawn) return <tr className={ROW} ref={row} style={style}><Cell label="Requested">{moment(move.orderedAt)}</Cell><Cell label="Group"><bdi>{move.group}</bdi></Cell></tr>
  return <tr className={ROW} ref={row}>
    <Cell label="Requested">{moment(move.orderedAt)}<br/><span className="muted">by <UserName name={orderer(move)}/></span></Cell>
    <Cell label="Group"><bdi>{move.group}</bdi><br/><span className="muted">{kind(move)}</span></Cell>
    <Cell label="Direction">{move.from && <><bdi>{move.from}</bdi> → </>}<bdi>{move.to}</bdi></Cell>
    <Cell label="Result"><State move={move}/></Cell>
    <Cell label="Duration" className="pf-m-nowrap">{took(move) === undefined ? isOpen(move) ? 'in progress' : '' : duration(took(move)!)}</Cell>
    <Cell label="Data loss">{move.loss ? lossText(move) : ''}</Cell>
    <Cell label="Message" className="why"><Message text={move.message}/>{move.reason && <><br/><span className="muted">Reason: <bdi>{move.reason}</bdi></span></>}</Cell>
  </tr>
}
