// What the feed says of a deployment, and what the pages make of it. Pure: no clock, no network.
import {type Loss, plotted, type Risk} from './loss'

export interface Resource {
  cluster: string
  kind: string
  namespace: string
  name: string
  // As stored, but for groups, of which the server sends what is shown; each function below reads the fields that it knows.
  object: any
}

/** The state of a VM that did not come along with its group. */
const LEFT_BEHIND = 'LeftBehind'

/** In the reason of such a VM: the order that fetches it. Others lack something that no confirmation replaces. */
const FORCE = /\bforce"?: ?true\b/

export interface Vm {name: string, cluster: string, state: string, seconds?: number, reason?: string}

export interface Move {
  name: string
  uid: string
  group: string
  from: string
  to: string
  state: 'waiting' | 'moving' | 'completed' | 'cancelled' | 'failed'
  step: string
  stepSince: number
  message: string
  orderedAt: number
  startedAt?: number
  finishedAt?: number
  durations: Record<string, number>
  vms: Vm[]
  loss?: Loss
  result: string
  reason: string
  /** The user who ordered it; absent if no API server vouches for a name. */
  by?: string
  emergency: boolean
  force: boolean
  dryRun: boolean
  cancelled: boolean
  granted: boolean
  commands: string[]
  /** What was made sure of, and what was passed over. */
  checks: Check[]
  test?: boolean
  /** VMs that did not come along. They run nowhere. */
  leftBehind: number
}

export interface Check {what: string, outcome: 'good' | 'passed over' | 'not yet', message: string}

export interface Group {
  id: string
  namespace: string
  name: string
  /** The cluster that may run it; absent while none may. */
  on?: string
  size: number
  /** Absent while the site that runs the group does not answer. */
  running?: number
  /** VMs that did not come along with the last move. They run nowhere. */
  leftBehind: number
  health: string
  replication: string
  atRisk?: Risk
  /** Data at risk in the last day, as the control plane has written it down. */
  pastRisk: Curve
  /** Whether a planned failover would go. */
  ready: 'yes' | 'no' | 'moving' | 'starting'
  why: string
  priority: number
  lastMove?: Move
  /** When copies of all VMs last worked in a test. */
  testedAt?: number
}

/** A TestFailover: copies of a group at the other site. */
export interface Test {
  name: string
  group: string
  cluster: string
  state: 'running' | 'succeeded' | 'failed'
  phase: string
  message: string
  orderedAt: number
  startedAt?: number
  finishedAt?: number
  /** Whether copies are still there. */
  copies: boolean
  /** Whether it was ordered on the quorum cluster, where this page can remove it. */
  central: boolean
  /** The user who ordered it; absent if no API server vouches for a name. */
  by?: string
}

/** What the DRBD Operator model does to take a VM onto replicated disks. */
export interface Request {vm: string, phase: string, message: string}

export interface Site {
  name: string
  role: 'primary' | 'dr'
  verdict: string
  since?: number
  witnesses: string[]
}

export interface Deployment {
  groups: Group[]
  /** The newest first; without dry runs. */
  moves: Move[]
  dryRuns: Move[]
  tests: Test[]
  requests: Request[]
  sites: Site[]
  unprotected: string[]
  storage: string
  cordoned?: string
  limits: {name: string, used: number, limit?: number}[]
  /** Data at risk in the last day, as the control plane has written it down. */
  past: Curve
}

export const QUORUM = 'quorum'

/** The steps that every move takes; others appear only where they are needed. */
export const STEPS = ['Closing', 'StoppingVMs', 'Proving', 'Granting', 'StartingVMs']

export const WORDS: Record<string, string> = {
  CheckingSafety: 'Check safety', Closing: 'Fence the source', StoppingVMs: 'Stop VMs', Proving: 'Verify replication', AwaitingOperator: 'Manual action required',
  Granting: 'Transfer ownership', RemovingTaints: 'Remove taints', StartingVMs: 'Start VMs', RollingBack: 'Roll back'
}

/** Conditions of a Failover that tell of its safety. */
const CHECKS: Record<string, string> = {
  LockHeld: 'Lock', SourceFenced: 'Source fenced', SourceStopped: 'Source stopped', Granted: 'Ownership', TaintsRemoved: 'Taints',
  SafetyOverridden: 'Overridden', LeftBehind: 'Not recovered', RolledBack: 'Rolled back'
}

const time = (text: unknown) => typeof text === 'string' ? Date.parse(text) : undefined

const condition = (status: any, type: string) => status?.conditions?.find((one: {type: string}) => one.type === type)

function moveOf({name, object}: Resource): Move {
  const {meta = {}, spec = {}, status = {}} = object
  const ended = status.state as string | undefined
  return {
    name, uid: meta.uid ?? name,
    group: status.operation?.group ?? `${spec.protectionGroupNamespace ?? '?'}/${spec.protectionGroup}`,
    from: status.sourceCluster ?? '', to: status.targetCluster ?? spec.targetCluster ?? '',
    state: ended === 'Completed' ? 'completed' : ended === 'Failed' ? status.result?.startsWith('Cancelled') ? 'cancelled' : 'failed' : status.status === 'InProgress' ? 'moving' : 'waiting',
    step: status.step ?? '', stepSince: time(status.operation?.stepSince) ?? 0, message: status.message ?? '',
    orderedAt: time(meta.createdAt) ?? 0, startedAt: time(status.startedAt), finishedAt: time(status.finishedAt),
    durations: status.durations ?? {}, vms: status.virtualMachines ?? [], leftBehind: (status.virtualMachines ?? []).filter((vm: Vm) => vm.state === LEFT_BEHIND).length, loss: status.dataLoss, result: status.result ?? '',
    reason: spec.reason ?? '', by: status.orderedBy, emergency: spec.failoverType === 'emergency', force: !!spec.force, dryRun: !!spec.dryRun,
    cancelled: !!spec.cancel, granted: condition(status, 'Granted')?.status === 'True', commands: status.operation?.commands ?? [],
    checks: (status.conditions ?? []).filter((one: {type: string}) => one.type in CHECKS).map((one: {type: string, status: string, message?: string}) => ({
      what: CHECKS[one.type], message: one.message ?? '', outcome: one.type === 'SafetyOverridden' || one.type === 'LeftBehind' ? 'passed over' : one.status === 'True' ? 'good' : 'not yet'}))
  }
}

const PHASES: Record<string, string> = {CreatingSnapshots: 'taking snapshots', CreatingVolumes: 'copying disks', CreatingVMs: 'starting test VMs', VerifyingData: 'verifying test VMs', CleaningUp: 'cleaning up'}

function testOf({cluster, namespace, name, object}: Resource): Test {
  const {meta = {}, spec = {}, status = {}} = object
  const ref = spec.protectionGroupRef ?? {}
  return {
    name, group: status.group ?? `${ref.namespace ?? namespace}/${ref.name}`, cluster: status.cluster ?? '',
    state: status.result === 'Succeeded' ? 'succeeded' : status.result === 'Failed' ? 'failed' : 'running',
    phase: PHASES[status.phase] ?? 'waiting', message: status.message ?? '', orderedAt: time(meta.createdAt) ?? 0, startedAt: time(status.startedAt), finishedAt: time(status.finishedAt),
    copies: !!status.startedAt && !status.removedAt, central: cluster === QUORUM, by: status.orderedBy
  }
}

function requestOf({namespace, object: {spec = {}, status = {}}}: Resource): Request {
  const phase = status.phase ?? 'Pending'
  return {vm: `${spec.vmNamespace ?? namespace}/${spec.vmName}`, phase, message: phase === 'Syncing' && condition(status, 'Syncing')?.message || status.message || ''}
}

function groupOf({namespace, name, object}: Resource, silent: Set<string>, lastMove?: Move): Group {
  const moving = lastMove?.state === 'moving'
  return {
    id: `${namespace}/${name}`, namespace, name, on: object.activeCluster, size: object.vms.length,
    running: silent.has(object.activeCluster) ? undefined : object.running, leftBehind: object.leftBehind ?? 0,
    health: object.replicationHealth ?? 'Unknown', replication: object.replication ?? '',
    atRisk: object.dataAtRisk, pastRisk: (object.pastRisk ?? []).map(([at, bytes]: [string, number | null]) => [Date.parse(at), bytes]),
    ready: moving ? 'moving' : object.ready === undefined ? 'starting' : object.ready ? 'yes' : 'no',
    why: moving ? lastMove.message : object.why || object.owned || 'waiting for the control plane to reconcile this group',
    priority: object.priority ?? 3, lastMove, testedAt: time(object.provenAt)
  }
}

/** The group as its holder shows it. What a site said before it fell silent is old: then the other site's copy counts. */
function better(one: Resource, other: Resource, silent: Set<string>): Resource {
  if (silent.has(one.cluster) !== silent.has(other.cluster)) return silent.has(one.cluster) ? other : one
  return other.object.activeCluster === other.cluster ? other : one
}

export function read(resources: Resource[]): Deployment {
  const copies = new Map<string, Resource>()
  const silent = new Set<string>()
  for (const resource of resources) if (resource.kind === 'Cluster' && resource.object.reachable === false) silent.add(resource.cluster)
  const central: Resource[] = []
  const machines = new Set<string>()
  const all: Move[] = []
  const tests: Test[] = []
  const requests: Request[] = []
  let zone: Resource | undefined
  for (const resource of resources) {
    if (resource.kind === 'VirtualMachine') machines.add(`${resource.namespace}/${resource.name}`)
    else if (resource.kind === 'ProtectionZone') zone = resource
    else if (resource.kind === 'Failover' && resource.cluster === QUORUM) all.push(moveOf(resource))
    else if (resource.kind === 'TestFailover') tests.push(testOf(resource))
    else if (resource.kind === 'ProtectionRequest') requests.push(requestOf(resource))
    else if (resource.kind === 'ProtectionGroup' && resource.cluster === QUORUM) central.push(resource)
    else if (resource.kind === 'ProtectionGroup') {
      const id = `${resource.namespace}/${resource.name}`
      const known = copies.get(id)
      copies.set(id, known ? better(known, resource, silent) : resource)
    }
  }
  all.sort((one, other) => other.orderedAt - one.orderedAt || other.name.localeCompare(one.name))
  // An order that was refused at once has only the name that was typed.
  for (const move of all) if (move.group.startsWith('?/')) move.group = [...copies.keys()].find(id => id.endsWith(move.group.slice(1))) ?? move.group
  const moves = all.filter(move => !move.dryRun)
  const last = new Map<string, Move>()
  for (const move of moves) if (!last.has(move.group) && (move.state !== 'failed' || move.startedAt)) last.set(move.group, move)
  // A group that was written on the quorum cluster has copies at both sites, which say more.
  const names = new Set([...copies.values()].map(copy => copy.name))
  for (const group of central) if (!names.has(group.name)) copies.set(`${group.namespace}/${group.name}`, group)
  const groups = [...copies].map(([id, resource]) => groupOf(resource, silent, last.get(id)))
  for (const resource of copies.values())
    for (const vm of resource.object.vms) machines.delete(vm.includes('/') ? vm : `${resource.namespace}/${vm}`)
  return {
    groups: groups.sort((one, other) => urgency(one) - urgency(other) || inOrder(one.id, other.id)),
    moves, dryRuns: all.filter(move => move.dryRun), tests: tests.sort((one, other) => other.orderedAt - one.orderedAt), requests: requests.filter(request => request.phase !== 'Protected'), sites: sitesOf(zone), unprotected: [...machines].sort(),
    storage: zone?.object.spec?.storageModel ?? 'linstor', cordoned: zone?.object.meta?.cordoned,
    limits: zone?.object.status?.limits ?? [],
    past: (zone?.object.status?.dataAtRisk ?? []).map((one: Risk & {at: string}) => [Date.parse(one.at), plotted(one)])
  }
}

/** group-2 comes before group-10. */
const inOrder = new Intl.Collator(undefined, {numeric: true}).compare

const urgency = (group: Group) => group.leftBehind ? -1 : ['no', 'moving', 'starting', 'yes'].indexOf(group.ready)

function sitesOf(zone?: Resource): Site[] {
  if (!zone) return []
  const {spec, status} = zone.object
  return (['primary', 'dr'] as const).map(role => {
    const name = spec[role].name as string
    const seen = status?.sites?.find((site: {name: string}) => site.name === name)
    return {name, role, verdict: seen?.verdict ?? 'Unknown', since: time(seen?.since), witnesses: seen?.witnesses ?? []}
  })
}

/** Whether something is wrong with a site. While nothing was found out about it, that is not known. */
export const isIll = (site: Site) => site.verdict !== 'Healthy' && site.verdict !== 'Unknown'

const OUTAGES: Record<string, string> = {
  SiteDown: ' is down', ApiOnlyDown: ': the API server is unreachable', LinkDown: ': the replication link is down', AgentsDown: ': the node agents are not reporting'
}

/** The status of an unhealthy site as a sentence, such as "cluster1 is down". */
export const outage = (site: Site) => site.name + (OUTAGES[site.verdict] ?? `: ${site.verdict}`)

/** The colour of a site's status. */
export const colour = (site: Site) => isIll(site) ? 'danger' : site.verdict === 'Healthy' ? 'success' : 'info'

/**
 * Whether the control plane asks a person to make sure that the lost site is off, for the whole group or for some of its VMs.
 * It asks no more once a witness sees that site again: with ApiOnlyDown the VMs are alive there.
 */
export const needsWord = (move: Move, sites: Site[]) => move.emergency && !move.force && sites.some(site => site.name !== move.to && site.verdict === 'SiteDown')
  && (move.result === 'ConfirmationNeeded' || move.state === 'completed' && move.vms.some(vm => vm.state === LEFT_BEHIND && FORCE.test(vm.reason ?? '')))

export const isOpen = (move: Move) => move.state === 'moving' || move.state === 'waiting'

/** The site that a group would go to; absent while no site holds it. */
export const target = (group: Group, sites: Site[]) => group.on ? sites.find(site => site.name !== group.on) : undefined

/** Seconds that a step took, or has taken until now; undefined: its turn has not come. */
export function seconds(move: Move, step: string, now: number): number | undefined {
  const current = isOpen(move) && move.step === step
  const before = move.durations[step]
  return current ? (before ?? 0) + Math.max(0, now - move.stepSince) / 1000 : before
}

/** The steps to show: those that every move takes, and in their place those that this one needed. */
export function steps(move: Move): string[] {
  const taken = Object.keys(WORDS).filter(step => step in move.durations || step === move.step)
  return Object.keys(WORDS).filter(step => STEPS.includes(step) && !taken.includes('RollingBack') || taken.includes(step))
}

/** What a person has to type, by node: one line for each, whatever the number of failovers that wait for it. */
export function typed(moves: Move[]): [node: string, line: string][] {
  const lines = new Map<string, string[]>()
  for (const command of moves.filter(isOpen).flatMap(move => move.commands)) {
    // A reason may stand behind the node: "on n2, which has older data: drbdadm down pvc-1".
    const [, node = '', line = command] = /^on ([^\s,:]+)(?:, [^:]*)?: (.+)$/s.exec(command) ?? []
    lines.set(node, [...lines.get(node) ?? [], line])
  }
  return [...lines].sort(([one], [other]) => inOrder(one, other)).map(([node, all]) => [node, all.join('; ')])
}

/** How long the last completed move of this group took; undefined: it has none. */
export function usual(move: Move, moves: Move[]): number | undefined {
  const past = moves.find(other => other.uid !== move.uid && other.group === move.group && other.state === 'completed' && other.finishedAt && other.startedAt)
  return past && (past.finishedAt! - past.startedAt!) / 1000
}

/** As pgctl and the events name them, so that people can compare. */
export const orderer = ({by}: {by?: string}) => by ?? 'unknown'

/** Changes of a value, the oldest first; null: not known from then on. */
export type Curve = [at: number, value: number | null][]

export const peak = (curve?: Curve) => curve?.reduce((most, [, value]) => Math.max(most, value ?? 0), 0) ?? 0

/** Data at risk by group. Groups that never had any are left out. */
export interface History {since: number, gaps: [from: number, to: number][], groups: Record<string, Curve>}

/** The sum over all groups at so many moments between the beginning and now. */
export function total({since, gaps, groups}: History, now: number, hour: number, points = 240): Curve {
  const from = Math.max(since, now - hour)
  const curves = Object.values(groups)
  const next = curves.map(() => 0)
  const sum: Curve = []
  for (let point = 0; point <= points; point++) {
    const at = from + (now - from) * point / points
    let value: number | null = 0
    let unknown = false
    curves.forEach((curve, index) => {
      while (next[index] < curve.length && curve[next[index]][0] <= at) next[index]++
      const own = next[index] ? curve[next[index] - 1][1] : 0
      unknown ||= own === null
      value! += own ?? 0
    })
    if (unknown && !value || gaps.some(([begin, end]) => begin <= at && at < end)) value = null
    if (!sum.length || sum.at(-1)![1] !== value) sum.push([at, value])
  }
  return sum
}

/** What was written down, up to the moment from which on more is known. */
export const together = (past: Curve, recent: Curve): Curve => {
  const from = recent[0]?.[0] ?? Infinity
  return [...past.filter(([at]) => at < from), ...recent]
}

/** So many changes of a group are kept; the server keeps as many. */
const MOST_CHANGES = 200

/** The history with what the groups have now. */
export function grown(history: History, groups: Group[], now: number): History {
  let changed: Record<string, Curve> | undefined
  for (const group of groups) {
    const value = plotted(group.atRisk)
    const curve = history.groups[group.id]
    if (curve ? curve.at(-1)![1] !== value : value !== 0) (changed ??= {...history.groups})[group.id] = [...(curve ?? []).slice(1 - MOST_CHANGES), [now, value]]
  }
  return changed ? {...history, groups: changed} : history
}
