import {expect, test} from 'vitest'
import {type Curve, grown, needsWord, orderer, read, type Resource, seconds, steps, together, total, typed, usual} from './model'

const resource = (cluster: string, kind: string, path: string, object: object): Resource => {
  const [namespace, name] = path.split('/')
  return {cluster, kind, namespace, name, object}
}
const group = (cluster: string, active: string | undefined, ready: string, vms = ['a']) =>
  resource(cluster, 'ProtectionGroup', 'shop/web', {vms, running: vms.length, activeCluster: active, ready: ready === 'True', why: `as ${cluster} says`})
const failover = (name: string, status: object, spec: object = {}) =>
  resource('quorum', 'Failover', `dr-prod/${name}`, {meta: {createdAt: '2026-12-21T12:00:00Z'}, spec: {protectionGroup: 'web', ...spec}, status: {operation: {group: 'shop/web'}, ...status}})

test('a group is shown once, as its holder sees it', () => {
  for (const order of [[0, 1], [1, 0]]) {
    const copies = [group('cluster1', 'cluster2', 'False'), group('cluster2', 'cluster2', 'True')]
    const {groups} = read(order.map(index => copies[index]))
    expect(groups.map(one => [one.on, one.ready, one.why])).toEqual([['cluster2', 'yes', 'as cluster2 says']])
  }
})

test('what a site said before it fell silent is not shown as if it were new', () => {
  const cluster = resource('cluster1', 'Cluster', '/cluster1', {reachable: false})
  const {groups} = read([group('cluster1', 'cluster1', 'True'), group('cluster2', 'cluster1', 'False'), cluster])
  expect([groups[0].on, groups[0].ready, groups[0].why, groups[0].running]).toEqual(['cluster1', 'no', 'as cluster2 says', undefined])
})

test('a group that moves is moving, though it is not ready', () => {
  const {groups} = read([group('cluster1', undefined, 'False'), failover('f', {status: 'InProgress', step: 'Closing', message: 'fencing'})])
  expect([groups[0].ready, groups[0].why]).toEqual(['moving', 'fencing'])
})

test('a group that the control plane has not looked at is starting, not refused', () => {
  expect(read([resource('cluster1', 'ProtectionGroup', 'shop/new', {vms: [], running: 0})]).groups[0].ready).toBe('starting')
})

test('VMs in no group are named once, though both sites have them', () => {
  const machines = ['a', 'b'].flatMap(name => ['cluster1', 'cluster2'].map(cluster => resource(cluster, 'VirtualMachine', `shop/${name}`, {})))
  expect(read([...machines, group('cluster1', 'cluster1', 'True')]).unprotected).toEqual(['shop/b'])
})

test('a dry run is no move, and a request on a workload cluster is not counted beside its operation', () => {
  const request = {...failover('f', {state: 'Completed'}), cluster: 'cluster1'}
  const {moves, dryRuns} = read([failover('f', {state: 'Completed'}), request, failover('d', {state: 'Completed'}, {dryRun: true})])
  expect([moves.length, dryRuns.length]).toEqual([1, 1])
})

test('an order that was refused at once belongs to the group of that name', () => {
  const refused = failover('f', {state: 'Failed', operation: undefined})
  const {moves} = read([refused, group('cluster1', 'cluster1', 'True')])
  expect([moves[0].group, moves[0].state]).toEqual(['shop/web', 'failed'])
})

test('a step counts until now while it is under way, and keeps its time afterwards', () => {
  const now = Date.parse('2026-12-21T12:00:05Z')
  const {moves} = read([failover('f', {status: 'InProgress', step: 'StoppingVMs', durations: {Closing: 0.5}, operation: {group: 'shop/web', stepSince: '2026-12-21T12:00:02Z'}})])
  expect(['Closing', 'StoppingVMs', 'Proving'].map(step => seconds(moves[0], step, now))).toEqual([0.5, 3, undefined])
  expect(steps(moves[0])).toEqual(['Closing', 'StoppingVMs', 'Proving', 'Granting', 'StartingVMs'])
})

test('what a move usually takes comes from the last one of the same group', () => {
  const past = failover('old', {state: 'Completed', startedAt: '2026-12-21T11:00:00Z', finishedAt: '2026-12-21T11:00:08Z'})
  const {moves} = read([past, failover('new', {status: 'InProgress'})])
  expect(usual(moves.find(move => move.name === 'new')!, moves)).toBe(8)
})

test('what was passed over by force is no check that was made', () => {
  const conditions = [{type: 'SourceFenced', status: 'True', message: 'fenced'}, {type: 'SafetyOverridden', status: 'True', message: 'by force'}, {type: 'Succeeded', status: 'True'}]
  expect(read([failover('f', {state: 'Completed', conditions})]).moves[0].checks.map(check => check.outcome)).toEqual(['good', 'passed over'])
})

test('only a name that an API server vouches for is shown', () => {
  const {moves} = read([failover('a', {orderedBy: 'system:serviceaccount:shop:ada'}), failover('b', {})])
  expect(moves.map(orderer).sort()).toEqual(['system:serviceaccount:shop:ada', 'unknown'])
})

test('a person is asked to confirm that a site is off only while it is lost', () => {
  const zone = (verdict: string) => resource('quorum', 'ProtectionZone', 'dr-prod/prod', {spec: {primary: {name: 'a'}, dr: {name: 'b'}}, status: {sites: [{name: 'a', verdict}, {name: 'b', verdict: 'Healthy'}]}})
  const emergency = (name: string, status: object, force = false) => failover(name, status, {failoverType: 'emergency', targetCluster: 'b', force})
  const left = (reason: string) => ({state: 'Completed', virtualMachines: [{name: 'x', state: 'Running'}, {name: 'y', state: 'LeftBehind', reason}]})
  const unproven = left('nothing proves that it has stopped there\nNext: make sure that a runs nothing of it, then order again with force: true')
  const asked = (verdict: string) => {
    const {moves, sites} = read([zone(verdict), emergency('refused', {state: 'Failed', result: 'ConfirmationNeeded'}), emergency('partly', unproven), emergency('forced', unproven, true), emergency('incomplete', left('b may not start it, and force does not change that')), emergency('whole', {state: 'Completed'})])
    return moves.filter(move => needsWord(move, sites)).map(move => move.name).sort()
  }
  expect(asked('SiteDown')).toEqual(['partly', 'refused'])
  for (const seen of ['Healthy', 'ApiOnlyDown', 'LinkDown', 'AgentsDown']) expect(asked(seen), seen).toEqual([])
})

test('the commands of many failovers make one line for each node, which a shell takes', () => {
  const waiting = (name: string, ...commands: string[]) => failover(name, {status: 'InProgress', step: 'AwaitingOperator', operation: {commands}})
  const {moves} = read([waiting('a', 'on n2: x && y'), waiting('b', 'on n10: z', 'on n2, which has older data: w'), failover('c', {state: 'Completed', operation: {commands: ['on n2: old']}})])
  expect(typed(moves.sort((one, other) => one.name.localeCompare(other.name)))).toEqual([['n2', 'x && y; w'], ['n10', 'z']])
})

test('a test names who ordered it, as a failover does', () => {
  const test = (name: string, status: object) => resource('quorum', 'TestFailover', `dr-prod/${name}`, {spec: {protectionGroupRef: {name: 'web'}}, status})
  expect(read([test('a', {orderedBy: 'ada'}), test('b', {})]).tests.map(orderer).sort()).toEqual(['ada', 'unknown'])
})

test('data at risk is the sum of all groups, and open where nothing was heard', () => {
  const groups = {a: [[0, 0], [50, 4]], b: [[0, 2], [80, null]]} as Record<string, Curve>
  expect(total({since: 0, gaps: [[20, 30]], groups}, 100, 1000, 10)).toEqual([[0, 2], [20, null], [30, 2], [50, 6], [80, 4]])
  expect(total({since: 0, gaps: [], groups: {a: [[0, 0], [50, null]]}}, 100, 1000, 10)).toEqual([[0, 0], [50, null]])
})

test('the past that was written down stands before what was heard since', () => {
  const zone = resource('quorum', 'ProtectionZone', 'dr-prod/prod', {spec: {primary: {name: 'a'}, dr: {name: 'b'}}, status: {dataAtRisk: [{at: '1970-01-01T00:00:01Z', bytes: 8}, {at: '1970-01-01T00:00:05Z', bytes: 0}]}})
  const {past} = read([zone])
  expect(together(past, [[4000, 6], [9000, 0]])).toEqual([[1000, 8], [4000, 6], [9000, 0]])
  expect(together(past, [])).toEqual(past)
})

test('a group shows the past that its site has written down', () => {
  const {groups} = read([resource('cluster1', 'ProtectionGroup', 'shop/web', {vms: [], activeCluster: 'cluster1', pastRisk: [['1970-01-01T00:00:01Z', 8]]})])
  expect(groups[0].pastRisk).toEqual([[1000, 8]])
})

test('what groups have now is added to the history once', () => {
  const {groups} = read([resource('cluster1', 'ProtectionGroup', 'shop/web', {vms: [], activeCluster: 'cluster1', dataAtRisk: {bytes: 8}})])
  const first = grown({since: 1, gaps: [], groups: {}}, groups, 5)
  expect(first.groups).toEqual({'shop/web': [[5, 8]]})
  expect(grown(first, groups, 9)).toBe(first)
})
