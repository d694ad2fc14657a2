import {expect, test} from 'vitest'
import {type Group, read, type Site} from './model'
import {arrived, described, leftOn, planOf, variantOf} from './plan'

const run = (status: object) => read([{cluster: 'quorum', kind: 'Failover', namespace: 'dr-prod', name: 'f', object: {spec: {protectionGroup: 'web'}, status}}]).moves[0]
const vm = (name: string, outcome: string, more: object = {}, reason?: string) => ({name, state: reason ? 'LeftBehind' : 'Stopped', reason, forecast: {outcome, ...more}})

test('a dry run that passes is not green while a VM cannot be recovered', () => {
  const plan = planOf(run({state: 'Completed', virtualMachines: [vm('a', 'Ready', {staysOff: true}), vm('b', 'NeedsConfirmation', {}, 'confirm'), vm('c', 'Blocked', {}, 'no replica')]}), 3)
  expect(described(plan)).toBe('VMs: 1 ready, 1 awaiting confirmation, 1 blocked (1 will stay powered off)')
  expect(plan.notes).toEqual(['c: no replica'])
  expect(variantOf(plan, true)).toBe('danger')
})

test('only a complete plan without a loss or a warning is green', () => {
  const plan = (more: object) => planOf(run({state: 'Completed', virtualMachines: [vm('a', 'Ready', more)]}), 1)
  expect([variantOf(plan({}), true), variantOf(plan({}), false), variantOf(plan({warning: 'was deleted'}), true)]).toEqual(['success', 'warning', 'warning'])
})

test('a refusal without a forecast blocks the whole group', () => {
  const plan = planOf(run({state: 'Failed', result: 'DryRun, refused: UnknownGroup', message: 'dry run, nothing was changed: it would be refused: no such group'}), 2)
  expect(plan).toMatchObject({ready: 0, blocked: 2, notes: ['no such group']})
})

test('VMs that were left behind do not count as recovered', () => {
  const plan = planOf(run({state: 'Completed'}), 2)
  expect(arrived(plan, 2, run({state: 'Completed', virtualMachines: [{name: 'a', state: 'Running'}, {name: 'b', state: 'LeftBehind'}]}))).toBe(1)
  expect(arrived(plan, 2, run({state: 'Failed'}))).toBe(0)
})

test('a lost site keeps the groups that were recovered only in part', () => {
  const groups = [{id: 'there', on: 'a', leftBehind: 0}, {id: 'partly', on: 'b', leftBehind: 1}, {id: 'whole', on: 'b', leftBehind: 0}] as Group[]
  const left = (verdict: string) => leftOn({name: 'a', verdict} as Site, groups).map(group => group.id)
  expect(left('SiteDown')).toEqual(['there', 'partly'])
  expect(left('Healthy')).toEqual(['there'])
})
