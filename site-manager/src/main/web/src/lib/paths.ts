/** The URLs of a deployment's views. A group's ID is `<namespace>/<name>`. */
export function pathsOf(deployment: string) {
  const overview = `/deployments/${deployment}`;
  return {
    overview,
    groups: `${overview}/groups`,
    newGroup: `${overview}/groups/~new`,
    group: (id: string) => `${overview}/groups/${id}`,
    vms: `${overview}/vms`,
    vm: (id: string) => `${overview}/vms/${id}`,
    plans: `${overview}/plans`,
    newPlan: `${overview}/plans/~new`,
    plan: (name: string) => `${overview}/plans/${name}`,
    run: (name: string) => `${overview}/runs/${name}`,
    runReport: (name: string) => `${overview}/runs/${name}/report`,
    /** A test's key is `<cluster>/<namespace>/<name>`. */
    test: (key: string) => `${overview}/tests/${key}`,
    operations: `${overview}/operations`,
    failover: (name: string) => `${overview}/failovers/${name}`,
    sites: `${overview}/sites`,
    recover: (site: string) => `${overview}/recover/${site}`,
    evacuate: (site: string) => `${overview}/evacuate/${site}`,
  };
}

export type Paths = ReturnType<typeof pathsOf>;
