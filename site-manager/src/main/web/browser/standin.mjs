// Stands in for the onboarding API and the quorum cluster, so that the page can be tried with what is hard to have:
// 1,000 groups, 100 changes a second, an API that falls silent, a token that expires.
import { createServer } from 'node:https';

const STEPS = ['Closing', 'StoppingVMs', 'Proving', 'Granting', 'StartingVMs'];
const RIGHTS = { operator: () => true, viewer: () => false };

/** `tls`: key and certificate in PEM. */
export async function standIn({
  tls,
  groups = 12,
  vmsPerGroup = 3,
  stepMs = 400,
  storage = 'linstor',
  platform = 'KubeVirt',
} = {}) {
  const resources = new Map();
  const streams = new Set();
  const expired = new Set();
  const state = { silent: false, led: true };
  const stamp = (ms = Date.now()) => new Date(ms).toISOString();
  const begun = Date.now();
  const day = (days) => stamp(Date.now() + days * 864e5).slice(0, 10);
  let made = 0;

  const tell = (response, resource) => response.write(`event: resource\ndata: ${JSON.stringify(resource)}\n\n`);
  const put = (cluster, kind, namespace, name, object) => {
    const key = `${cluster}/${kind}.siterecovery.trilio.io/${namespace}/${name}`;
    const resource = { key, cluster, kind, namespace, name, object };
    if (object) resources.set(key, resource);
    else resources.delete(key);
    if (!state.silent) for (const stream of streams) tell(stream, resource);
  };
  const get = (cluster, kind, namespace, name) =>
    resources.get(`${cluster}/${kind}.siterecovery.trilio.io/${namespace}/${name}`)?.object;
  const meta = (createdAt = Date.now(), annotations = {}) => ({
    uid: `uid-${++made}`,
    createdAt: stamp(createdAt),
    annotations,
  });

  const zone = (cordoned, down) =>
    put('quorum', 'ProtectionZone', 'dr-prod', 'prod', {
      meta: meta(0, cordoned ? { 'siterecovery.trilio.io/cordoned': cordoned } : {}),
      spec: { storageModel: storage, primary: { name: 'frankfurt' }, dr: { name: 'dublin' } },
      status: {
        dataAtRisk: [
          [-23.5, 0],
          [-19, 512],
          [-18.6, 128],
          [-18.2, 0],
          [-7, 256],
          [-6.8, 0],
        ].map(([hour, mebibytes]) => ({ at: stamp(begun + hour * 36e5), bytes: mebibytes << 20 })),
        sites: ['frankfurt', 'dublin'].map((name) => ({
          name,
          verdict: name === down ? 'SiteDown' : 'Healthy',
          since: stamp(),
          witnesses:
            name === down
              ? ['API server: unreachable', 'node agents: not reporting', 'DRBD at the other site: not connected']
              : ['API server: reachable', 'node agents: 3 of 3 reporting', 'DRBD at the other site: connected'],
        })),
        limits: [
          { name: 'groups', used: groups, limit: 2000 },
          { name: 'virtualMachines', used: groups * vmsPerGroup, limit: 10000 },
          { name: 'failoversAtOnce', used: 0, limit: 20 },
        ],
      },
    });
  const vmsOf = (name) => Array.from({ length: vmsPerGroup }, (_, index) => `${name}-vm-${index + 1}`);
  const group = (name, on, risk = 0, provenDaysAgo, leftBehind) => {
    const vms = vmsOf(name).map((vm) => ({ name: vm, namespace: 'production' }));
    for (const cluster of ['frankfurt', 'dublin'])
      put(cluster, 'ProtectionGroup', 'production', name, {
        meta: meta(0),
        spec: { virtualMachines: vms, priority: 1 + (name.length % 5) },
        status: {
          activeCluster: on,
          replication: 'synchronous',
          replicationHealth: risk ? 'Degraded' : 'Healthy',
          dataAtRisk: { bytes: risk, since: stamp() },
          ownershipEpoch: 1,
          pastDataAtRisk:
            name === 'group-3'
              ? [
                  { at: stamp(begun - 20 * 36e5), bytes: 0 },
                  { at: stamp(begun - 9 * 36e5), bytes: 16 << 20 },
                  { at: stamp(begun - 8 * 36e5), bytes: 0 },
                  { at: stamp(begun - 36e5), bytes: 64 << 20 },
                ]
              : undefined,
          virtualMachines: vms.map((vm) => ({
            name: vm.name,
            state: vm.name === leftBehind ? 'LeftBehind' : cluster === on ? 'Running' : 'Stopped',
          })),
          lastTest:
            provenDaysAgo === undefined
              ? undefined
              : {
                  name: `quorum/dr-prod/${name}-test`,
                  result: 'Succeeded',
                  finishedAt: stamp(Date.now() - provenDaysAgo * 864e5),
                  provenAt: stamp(Date.now() - provenDaysAgo * 864e5),
                },
          conditions: [
            {
              type: 'ReadyForFailover',
              status: risk ? 'False' : 'True',
              reason: risk ? 'ReplicationNotHealthy' : 'Ready',
              message: risk
                ? `${name}-vm-1: dublin lacks data of its disk`
                : 'ready for a planned failover; estimate: 6 s',
            },
            { type: 'ReadyForEmergency', status: risk ? 'False' : 'True', reason: risk ? 'DataAtRisk' : 'Unattended' },
          ],
        },
      });
  };
  const failover = (name, spec, by, status, createdAt) =>
    put('quorum', 'Failover', 'dr-prod', name, { meta: meta(createdAt), spec, status: { ...status, orderedBy: by } });

  const names = Array.from({ length: groups }, (_, index) => (index ? `group-${index}` : 'web-shop'));
  const resetGroups = () =>
    names.forEach((name, index) =>
      group(name, 'frankfurt', index === 3 ? 64 << 20 : 0, index % 3 ? (index * 4) % 60 : undefined),
    );
  resetGroups();
  zone();
  for (const vm of names.flatMap(vmsOf))
    for (const [cluster, printableStatus] of [
      ['frankfurt', 'Running'],
      ['dublin', 'Stopped'],
    ])
      put(cluster, 'VirtualMachine', 'production', vm, { printableStatus });
  put('frankfurt', 'VirtualMachine', 'production', 'forgotten', {});
  for (let day = 60; day > 0; day -= 4) {
    const back = day % 8 === 0;
    const started = Date.now() - day * 864e5;
    const took = 6_000 + 700 * ((day * 7) % 11);
    failover(
      `web-shop-${day}`,
      {
        protectionGroup: 'web-shop',
        targetCluster: back ? 'frankfurt' : 'dublin',
        reason: back ? 'back after the drill' : 'quarterly drill',
      },
      day === 36 ? undefined : ['ada@example.org', 'system:serviceaccount:automation:drills'][(day / 4) % 2],
      {
        state: 'Completed',
        status: 'Completed',
        result: 'Moved',
        message: `all VMs run on ${back ? 'frankfurt' : 'dublin'}; no data is lost`,
        sourceCluster: back ? 'dublin' : 'frankfurt',
        targetCluster: back ? 'frankfurt' : 'dublin',
        startedAt: stamp(started),
        finishedAt: stamp(started + took),
        dataLoss: { verdict: 'NoLoss' },
        durations: { Closing: 0.3, StoppingVMs: 2.2, Proving: 0.1, Granting: 0.1, StartingVMs: took / 1000 - 2.7 },
        operation: { group: 'production/web-shop' },
      },
      started,
    );
  }

  const later = (ms, work) => {
    const timer = setTimeout(work, ms);
    timer.unref();
  };
  /** Carries an order out as the control plane does, a step at a time. */
  const carryOut = (name, spec, by, createdAt) => {
    const source = spec.targetCluster === 'dublin' ? 'frankfurt' : 'dublin';
    const base = {
      sourceCluster: source,
      targetCluster: spec.targetCluster,
      startedAt: stamp(),
      dataLoss: { verdict: 'NoLoss' },
    };
    const operation = { group: `production/${spec.protectionGroup}` };
    if (!names.includes(spec.protectionGroup) || !['frankfurt', 'dublin'].includes(spec.targetCluster)) {
      failover(
        name,
        spec,
        by,
        {
          state: 'Failed',
          status: 'Failed',
          result: 'UnknownCluster',
          message: `there is no cluster ${spec.targetCluster}`,
        },
        createdAt,
      );
      return;
    }
    const blocked = vmsOf(spec.protectionGroup)
      .filter((vm) => vm === state.blockedVm)
      .map((vm) => ({
        name: vm,
        state: 'LeftBehind',
        reason: 'dublin has no complete replica of its disk',
        forecast: { outcome: 'Blocked' },
      }));
    const members = (rest) => [
      ...blocked,
      ...vmsOf(spec.protectionGroup)
        .filter((vm) => vm !== state.blockedVm)
        .map((vm) => ({ name: vm, cluster: spec.targetCluster, ...rest })),
    ];
    if (spec.dryRun) {
      failover(
        name,
        spec,
        by,
        {
          ...base,
          state: 'Completed',
          status: 'Completed',
          result: 'DryRun, would go',
          finishedAt: stamp(),
          message: `dry run, nothing was changed: ${spec.protectionGroup} is ready; estimate: 6 s`,
          estimate: { p50Seconds: 6, p95Seconds: 6, samples: 1, basis: 'Failovers' },
          operation,
          virtualMachines: members({ state: 'Stopped', forecast: { outcome: 'Ready' } }),
        },
        createdAt,
      );
      return;
    }
    const durations = {};
    const step = (number) => {
      if (get('quorum', 'Failover', 'dr-prod', name)?.spec.cancel && number < 4) {
        failover(
          name,
          { ...spec, cancel: true },
          by,
          {
            ...base,
            durations,
            state: 'Failed',
            status: 'Failed',
            result: 'Cancelled, given back',
            finishedAt: stamp(),
            message: `given back to ${source}`,
            operation,
          },
          createdAt,
        );
        return;
      }
      if (state.held && number === 2) {
        later(stepMs, () => step(number));
        return;
      }
      if (number === STEPS.length) {
        group(spec.protectionGroup, spec.targetCluster, 0, undefined, state.blockedVm);
        failover(
          name,
          spec,
          by,
          {
            ...base,
            durations,
            state: 'Completed',
            status: 'Completed',
            result: 'Moved',
            finishedAt: stamp(),
            message: `all VMs run on ${spec.targetCluster}; no data is lost`,
            operation,
            virtualMachines: members({ state: 'Running' }),
          },
          createdAt,
        );
        return;
      }
      failover(
        name,
        spec,
        by,
        {
          ...base,
          durations: { ...durations },
          status: 'InProgress',
          step: STEPS[number],
          message: `step ${STEPS[number]}`,
          operation: { ...operation, stepSince: stamp() },
          conditions: [
            { type: 'LockHeld', status: 'True', message: 'the group is ours' },
            { type: 'SourceFenced', status: 'True', message: `VMs cannot be started on ${source}` },
            ...(number < 4 ? [] : [{ type: 'Granted', status: 'True', message: `to ${spec.targetCluster}` }]),
          ],
          virtualMachines: [1, 2, 3].map((vm) => ({
            name: `${spec.protectionGroup}-vm-${vm}`,
            cluster: number < 3 ? source : spec.targetCluster,
            state: number < 3 ? 'Stopping' : 'Starting',
          })),
        },
        createdAt,
      );
      later(stepMs, () => {
        durations[STEPS[number]] = stepMs / 1000;
        step(number + 1);
      });
    };
    step(0);
  };
  const test = (name, spec, by) => {
    const status = {
      group: `production/${spec.protectionGroupRef.name}`,
      cluster: 'dublin',
      startedAt: stamp(),
      message: 'copying disks',
      orderedBy: by,
    };
    const tell = (more) =>
      put('quorum', 'TestFailover', 'dr-prod', name, { meta: meta(), spec, status: { ...status, ...more } });
    tell({ phase: 'CreatingSnapshots' });
    later(stepMs, () => tell({ phase: 'CreatingVMs' }));
    later(2 * stepMs, () =>
      tell({
        phase: 'Succeeded',
        result: 'Succeeded',
        finishedAt: stamp(),
        message: '3 of 3 VMs work on dublin; writes in production waited for 0.3 s',
        ...(spec.cleanupPolicy === 'Automatic' ? { removedAt: stamp() } : {}),
      }),
    );
  };

  const answer = (response, status, body) => {
    response.writeHead(status, { 'Content-Type': 'application/json' });
    response.end(JSON.stringify(body));
  };
  const handle = (request, response, body) => {
    const token = (request.headers.authorization ?? '').slice('Bearer '.length);
    const role = token.split('-')[0];
    const path = request.url.split('?')[0];
    if (!RIGHTS[role] || expired.has(token))
      return answer(response, 401, { detail: 'the quorum cluster rejected this token' });
    if (path.endsWith('selfsubjectreviews'))
      return answer(response, 201, { status: { userInfo: { username: `${role}@example.org` } } });
    if (path.endsWith('selfsubjectaccessreviews'))
      return answer(response, 201, { status: { allowed: RIGHTS[role]() } });
    if (path.endsWith('/deployments')) return answer(response, 200, { items: [{ name: 'prod' }] });
    if (path.endsWith('/deployments/prod'))
      return answer(response, 200, { name: 'prod', namespace: 'dr-prod', phase: 'Active' });
    if (path.endsWith(':cordon')) {
      zone(body.cordoned ? body.reason : undefined);
      return answer(response, 200, {});
    }
    if (path.endsWith('/preflight'))
      return answer(response, 200, {
        passed: true,
        clusters: ['frankfurt', 'dublin'].map((name, index) => ({
          name,
          role: index ? 'dr' : 'primary',
          findings: [
            {
              check: 'credential',
              ...(index
                ? { outcome: 'ok', message: `issued on ${day(-40)}, expires on ${day(325)}` }
                : {
                    outcome: 'warning',
                    message: `issued on ${day(-356)}, expires on ${day(9)}, in 9 days; rotate the credential primary-kubeconfig with a new kubeconfig`,
                  }),
            },
            { check: 'virtualization', outcome: 'ok', message: platform },
            { check: 'storage', outcome: 'ok', message: storage },
            { check: 'clock', outcome: 'ok', message: '' },
          ],
        })),
      });
    if (path.endsWith('/replicas')) return answer(response, 404, { detail: 'not simulated' });
    if (path.endsWith('/resources')) {
      response.writeHead(200, { 'Content-Type': 'text/event-stream' });
      for (const resource of resources.values()) tell(response, resource);
      response.write('event: listed\ndata: {}\n\n');
      streams.add(response);
      response.on('close', () => streams.delete(response));
      return undefined;
    }
    const [, kind, name] = /\/namespaces\/dr-prod\/(failovers|testfailovers)(?:\/([^/]+))?$/.exec(path) ?? [];
    if (!kind) return answer(response, 404, { message: `nothing at ${path}` });
    const type = kind === 'failovers' ? 'Failover' : 'TestFailover';
    if (request.method === 'POST') {
      const by = body.metadata.annotations?.['siterecovery.trilio.io/ordered-by'];
      if (type === 'Failover') carryOut(body.metadata.name, body.spec, by, Date.now());
      else test(body.metadata.name, body.spec, by);
    } else if (request.method === 'PATCH') {
      const known = get('quorum', type, 'dr-prod', name);
      put('quorum', type, 'dr-prod', name, { ...known, spec: { ...known.spec, ...body.spec } });
    } else put('quorum', type, 'dr-prod', name, null);
    return answer(response, request.method === 'POST' ? 201 : 200, {});
  };
  const server = createServer(tls, (request, response) => {
    const parts = [];
    request.on('data', (part) => parts.push(part));
    request.on('end', () => handle(request, response, parts.length ? JSON.parse(Buffer.concat(parts)) : undefined));
  });
  await new Promise((done) => server.listen(0, '127.0.0.1', done));
  const beats = setInterval(() => {
    if (!state.silent)
      for (const stream of streams) stream.write(`event: beat\ndata: {"controlPlane":${state.led}}\n\n`);
  }, 1_000);
  let change = 0;
  let changing;
  return {
    url: `https://127.0.0.1:${server.address().port}`,
    groups: names,
    /** Changes that many groups a second, one after the other. */
    change: (perSecond) => {
      clearInterval(changing);
      let due = 0;
      let last = performance.now();
      if (perSecond)
        changing = setInterval(() => {
          const now = performance.now();
          for (due += ((now - last) * perSecond) / 1000; due >= 1; due--) {
            change++;
            group(names[change % names.length], 'frankfurt', (1 + (change % 7)) << 20);
          }
          last = now;
        }, 10);
    },
    changes: () => change,
    /** No site: all are healthy again, and hold their groups as in the beginning. */
    lose: (site) => {
      zone(undefined, site);
      put('frankfurt', 'Cluster', '', 'frankfurt', { reachable: !site });
      if (!site) resetGroups();
    },
    /** Makes one VM unrecoverable. */
    block: (vm) => {
      state.blockedVm = vm;
    },
    /** Keeps failovers from getting past stopping their VMs. */
    hold: (held) => {
      state.held = held;
    },
    name: (text) =>
      failover(
        'odd',
        { protectionGroup: 'web-shop', targetCluster: 'dublin', reason: text },
        text,
        { state: 'Failed', status: 'Failed', message: text, operation: { group: 'production/web-shop' } },
        Date.now(),
      ),
    silence: (silent) => {
      state.silent = silent;
    },
    lead: (led) => {
      state.led = led;
    },
    expire: (token) => expired.add(token),
    stop: () => {
      clearInterval(beats);
      clearInterval(changing);
      server.closeAllConnections();
      server.close();
    },
  };
}
