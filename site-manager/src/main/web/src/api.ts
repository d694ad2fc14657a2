export class Refused extends Error {
  constructor(readonly status: number, message: string) { super(message) }
}

async function call<T>(method: string, path: string, body?: object): Promise<T> {
  let answer: Response
  try {
    answer = await fetch(`api/${path}`, {method, headers: body ? {'Content-Type': 'application/json'} : {}, body: body && JSON.stringify(body)})
  } catch {
    throw new Refused(0, 'Site Manager is unreachable. Check your connection, or use pgctl instead.')
  }
  const value = await answer.json().catch(() => ({}))
  if (!answer.ok) throw new Refused(answer.status, value.message ?? `the server returned HTTP ${answer.status}`)
  return value as T
}

export interface Person {user: string, deployments: string[]}
export interface Rights {order: boolean, cancel: boolean, test: boolean, clear: boolean, cordon: boolean}
export interface Order {
  group: string, namespace: string, target: string, emergency?: boolean, force?: boolean, partial?: boolean, dryRun?: boolean, reason?: string
}
export interface Finding {check: string, outcome: string, message: string}
/** `ageMs`: how old the answer is. */
export interface Preflight {ageMs: number, passed: boolean, clusters: {name: string, role: string, findings: Finding[]}[]}

export const logIn = (token: string) => call<{user: string}>('POST', 'session', {token})
export const logins = () => call<{oidc: boolean}>('GET', 'login')
export const beginLogin = () => call<{location: string}>('POST', 'login', {})
export const logOut = () => call('DELETE', 'session')
export const whoAmI = () => call<Person>('GET', 'session')
export const rights = async (deployment: string) => (await call<{may: Rights}>('GET', `deployments/${deployment}`)).may
export const order = (deployment: string, wish: Order) => call<{name: string}>('POST', `deployments/${deployment}/failovers`, wish)
/** Returns the failover that the run has created for each group, by <namespace>/<name>. It may leave out any group. */
export const run = async (deployment: string, wish: Pick<Order, 'target' | 'emergency' | 'reason'> & {groups: Pick<Order, 'group' | 'namespace' | 'force'>[]}) =>
  (await call<{failovers: Record<string, string>}>('POST', `deployments/${deployment}/runs`, wish)).failovers
export const cancel = (deployment: string, failover: string) => call('POST', `deployments/${deployment}/failovers/${failover}/cancel`, {})
export const forget = (deployment: string, dryRun: string) => call('DELETE', `deployments/${deployment}/failovers/${dryRun}`)
export const test = (deployment: string, wish: {group: string, namespace: string, keep: boolean}) => call<{name: string}>('POST', `deployments/${deployment}/tests`, wish)
export const clear = (deployment: string, name: string) => call('DELETE', `deployments/${deployment}/tests/${name}`)
export const cordon = (deployment: string, reason?: string) => call('POST', `deployments/${deployment}/cordon`, reason === undefined ? {cordoned: false} : {cordoned: true, reason})
export const preflight = (deployment: string, fresh: boolean) => call<Preflight>('GET', `deployments/${deployment}/preflight${fresh ? '?fresh=true' : ''}`)
