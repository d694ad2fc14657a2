// What dry runs and failovers mean for the VMs of a group. Pure.
import type {Group, Move, Site, Vm} from './model'

/** The result of a dry run for one VM. */
export interface Forecast {outcome: 'Ready' | 'NeedsConfirmation' | 'Blocked' | 'AtTarget', staysOff?: boolean, warning?: string}

/** Numbers of VMs. `off` counts those of `ready` and `confirm` that their owners switched off. */
export interface Plan {ready: number, confirm: number, blocked: number, done: number, off: number, notes: string[]}

const forecast = (vm: Vm) => (vm as Vm & {forecast?: Forecast}).forecast

export const refusal = (run: Move) => run.message.replace(/^dry run[^:]*: ((it |the failover )?would be (refused|rejected): )?/i, '')

/** A dry run has no forecast if the control plane does not know the group, or is older. */
export function planOf(run: Move, size: number): Plan {
  const those = (outcome: string) => run.vms.filter(vm => forecast(vm)?.outcome === outcome)
  const passed = run.state === 'completed'
  if (!run.vms.some(forecast)) {
    const confirm = run.result.endsWith('ConfirmationNeeded') ? size : 0
    const ready = passed ? size - run.leftBehind : 0
    return {ready, confirm, blocked: size - ready - confirm, done: 0, off: 0,
      notes: passed ? run.vms.map(vm => `${vm.name}: ${vm.reason}`) : confirm ? [] : [refusal(run)]}
  }
  const [ready, confirm, blocked] = ['Ready', 'NeedsConfirmation', 'Blocked'].map(those)
  return {
    ready: ready.length, confirm: confirm.length, blocked: blocked.length, done: those('AtTarget').length,
    off: [...ready, ...confirm].filter(vm => forecast(vm)!.staysOff).length,
    notes: [...new Set(blocked.map(vm => vm.reason ? `${vm.name}: ${vm.reason}` : refusal(run))),
      ...run.vms.filter(vm => forecast(vm)?.warning).map(vm => `${vm.name} ${forecast(vm)!.warning}`)]
  }
}

/** Green only if every VM fails over and nothing is lost or needs attention. */
export function variantOf(plan: Plan, lossless: boolean): 'success' | 'warning' | 'danger' {
  if (plan.blocked > 0) return 'danger'
  return plan.confirm > 0 || plan.notes.length > 0 || !lossless ? 'warning' : 'success'
}

export const sum = (plans: Plan[]): Plan => plans.reduce((all, one) => ({
  ready: all.ready + one.ready, confirm: all.confirm + one.confirm, blocked: all.blocked + one.blocked, done: all.done + one.done, off: all.off + one.off,
  notes: [...all.notes, ...one.notes]}), {ready: 0, confirm: 0, blocked: 0, done: 0, off: 0, notes: []})

/** For example "VMs: 7 ready, 3 awaiting confirmation, 1 blocked", in the words of pgctl. */
export const described = ({ready, confirm, blocked, done, off}: Plan) =>
  'VMs: ' + ([[ready, 'ready'], [confirm, 'awaiting confirmation'], [blocked, 'blocked'], [done, 'done']] as const)
    .filter(([number]) => number > 0).map(part => part.join(' ')).join(', ') + (off ? ` (${off} will stay powered off)` : '')

/** VMs of a group that are at the target after its failover has ended. */
export function arrived(plan: Plan, size: number, move?: Move): number {
  if (move?.state === 'completed') return size - move.leftBehind
  return move?.granted ? Math.max(plan.done, move.vms.filter(vm => vm.state === 'Running').length) : plan.done
}

/** Groups with VMs that are still to leave a site: also those that a failover took only in part, or left between the sites. */
export const leftOn = (site: Site, groups: Group[]) => groups.filter(group => group.on === site.name
  || site.verdict === 'SiteDown' && (group.leftBehind > 0 || !group.on && group.lastMove?.from === site.name))
