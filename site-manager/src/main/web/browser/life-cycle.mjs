// Walks the life cycle of a deployment against a running quickstart: node browser/life-cycle.mjs STEP…
// Each step builds on the earlier ones. SITE_MANAGER_URL, STATE (the quickstart's folder) and SANDBOX (bin/sandbox) come from the environment.
// Commands only cause faults, and check at the API servers what the console did.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import {
  button,
  click,
  download,
  heading,
  inspect,
  logIn,
  row,
  rowAction,
  run,
  see,
  submit,
  visit,
} from './support.mjs';

const { SITE_MANAGER_URL: url, STATE, SANDBOX } = process.env;
const exec = async (program, words) => (await promisify(execFile)(program, words)).stdout.trim();
const sandbox = (...words) => exec(SANDBOX, [...words, '--state', STATE]);
const kubectl = (cluster, line, ...more) =>
  exec('kubectl', ['--kubeconfig', `${STATE}/${cluster}.kubeconfig`, ...line.split(' '), ...more]);
const stored = async (cluster, what) => JSON.parse(await kubectl(cluster, `get ${what} -o json`));
const runningVms = async (cluster, namespace) =>
  (await stored(cluster, `vmi -n ${namespace}`)).items
    .filter((vmi) => vmi.status.phase === 'Running')
    .map((vmi) => vmi.metadata.name)
    .sort();

const MARKUP = '<img src=x onerror=alert(1)> <b>drill</b> &amp;';

const tab = (page, name) => page.getByRole('tab', { name }).click();
const link = (page, name) => page.getByRole('main').getByRole('link', { name, exact: true }).first().click();

async function upload(scope, index, text) {
  await scope
    .locator('input[type=file]')
    .nth(index)
    .setInputFiles({ name: 'site.kubeconfig', mimeType: 'text/plain', buffer: Buffer.from(text) });
}

async function openGroup(page, name) {
  await visit(page, 'Protection groups');
  await link(page, name);
  await heading(page, name);
}

async function allGroupsReady(page, site, groups) {
  await visit(page, 'Protection groups');
  await page
    .getByRole('row')
    .filter({ hasText: site })
    .filter({ has: button(page, /^Ready/) })
    .nth(groups - 1)
    .waitFor();
}

async function choose(page, toggle, option) {
  await toggle.click();
  await page.getByRole('menuitem', { name: option }).click();
  await toggle.click();
}

const steps = {
  async onboard(page) {
    const { clusters } = JSON.parse(readFileSync(`${STATE}/manifests/demo.json`, 'utf8'));
    await visit(page, 'Deployments');
    await click(page, 'Onboard deployment');
    await page.getByRole('textbox', { name: 'Name', exact: true }).fill('demo');
    await page.getByLabel('Namespaces').fill('demo');
    await inspect(page, 'onboard-details');
    await click(page, 'Next');
    await page.getByLabel('Primary site name').fill('cluster1');
    await page.getByLabel('DR site name').fill('cluster2');
    await upload(page, 0, clusters.primary.kubeconfig);
    await upload(page, 1, clusters.dr.kubeconfig);
    await page.getByLabel('Allowed address ranges').fill('127.0.0.0/8');
    await inspect(page, 'onboard-sites');
    await click(page, 'Next');
    assert.ok(await page.getByLabel('Run by node agents').isChecked());
    await page.evaluate(() => history.back());
    await click(page, 'Keep editing');
    await inspect(page, 'onboard-policies');
    await click(page, 'Next');
    await click(page, 'Command and YAML');
    await see(page, 'storageModel: linstor');
    await inspect(page, 'onboard-review');
    await click(page, 'Create');
    await see(page, /DRBD 9.3.3 can lose acknowledged writes/);
    await click(page, 'Edit settings');
    await page.getByLabel('Accepted DRBD versions').fill('9.3.3');
    await submit(page, 'Save');
    await see(page, 'demo is active');
    await see(page, /checks passed on cluster2/);
    await inspect(page, 'onboard-preflight');

    await visit(page, 'Deployments');
    await rowAction(page, 'demo', 'Edit limits');
    await page.getByRole('dialog').getByLabel('Protection groups').fill('5');
    await inspect(page, 'limits-dialog');
    await submit(page, 'Save');
    await row(page, 'demo', 'Limit: 5').waitFor();
    await inspect(page, 'deployments');
    await rowAction(page, 'demo', 'Edit settings');
    await page.getByLabel('Run by an administrator').check();
    await inspect(page, 'settings-dialog');
    await submit(page, 'Save');
    assert.equal((await stored('cluster3', 'protectionzone demo -n dr-demo')).spec.drbdActions, 'Manual');
    await rowAction(page, 'demo', 'Remove');
    await page.getByLabel('Enter demo to confirm').fill('demo');
    await inspect(page, 'remove-dialog');
    await submit(page, 'Remove');
    await row(page, 'demo').waitFor({ state: 'detached' });
  },

  async protect(page) {
    await visit(page, 'Virtual machines');
    for (const vm of ['vm-database', 'vm-web-server']) await row(page, vm).getByRole('checkbox').check();
    await inspect(page, 'vms');
    await click(page, 'Protect 2 VMs');
    await page.getByRole('textbox', { name: 'Name', exact: true }).fill('crm');
    await row(page, 'vm-database', 'Can be protected').waitFor();
    await inspect(page, 'group-wizard-vms');
    await click(page, 'Next');
    await choose(page, button(page, /^vm-web-server starts after/), 'vm-database');
    await see(page, 'Stage 2');
    await inspect(page, 'group-wizard-order');
    await click(page, 'Next');
    await page.getByLabel('Network policies').check();
    await click(page, 'Add a DNS name');
    await page.getByLabel('Name that follows').fill('crm.example.com');
    await page.getByLabel('Targets on cluster1').fill('192.0.2.1');
    await page.getByLabel('Targets on cluster2').fill('192.0.2.2');
    await inspect(page, 'group-wizard-options');
    await click(page, 'Next');
    assert.deepEqual(parse(await page.locator('[data-code=YAML] code').innerText()).spec.include, ['NetworkPolicies']);
    await see(page, 'name: crm.example.com');
    // The quickstart's control plane lacks the role for them.
    await click(page, 'Back');
    await page.getByLabel('Network policies').uncheck();
    await click(page, 'Remove this DNS name');
    await click(page, 'Next');
    await inspect(page, 'group-wizard-review');
    const shown = parse(await page.locator('[data-code=YAML] code').innerText());
    await click(page, 'Create');
    await heading(page, 'crm');
    const { spec } = await stored('cluster3', 'protectiongroups.siterecovery.trilio.io crm -n dr-prod');
    assert.deepEqual(
      spec.virtualMachines,
      shown.spec.virtualMachines.map((vm) => ({ ...vm, bootGroup: 3 })),
    );
    assert.deepEqual(spec.virtualMachines.find((vm) => vm.name === 'vm-web-server').dependsOn, ['vm-database']);
  },

  /** A workload cluster checks the user's own token. The one for the quorum cluster is of no use there. */
  async protectAtSite(page) {
    await kubectl('cluster1', 'create serviceaccount owner -n production');
    const token = await kubectl('cluster1', 'create token owner -n production');
    await visit(page, 'Protection groups');
    await click(page, 'Create protection group');
    await page.getByRole('textbox', { name: 'Name', exact: true }).fill('front');
    await page.getByRole('combobox', { name: 'Namespace' }).selectOption('production');
    assert.ok(await row(page, 'app-server-1', 'Already in group production-app').getByRole('checkbox').isDisabled());
    await row(page, 'web-vm-1').getByRole('checkbox').check();
    await click(page, 'Review');
    await page.getByLabel('On cluster1, with its VMs').check();
    await click(page, 'Create');
    await page.getByLabel('Token for cluster1').fill(token);
    await inspect(page, 'group-wizard-site-login');
    await click(page, 'Log in and continue');
    await see(page, 'Apply the YAML below instead');
    await inspect(page, 'group-wizard-forbidden', ['desktop']);
    await kubectl(
      'cluster1',
      'create role groups -n production --verb=get,create,update,delete --resource=protectiongroups.siterecovery.trilio.io',
    );
    await kubectl('cluster1', 'create rolebinding owner -n production --role=groups --serviceaccount=production:owner');
    await click(page, 'Create');
    await heading(page, 'front');
  },

  async editGroup(page) {
    const front = 'protectiongroups.siterecovery.trilio.io front -n production';
    await kubectl(
      'cluster1',
      `patch ${front} --type=merge -p`,
      '{"spec":{"replicationPolicy":{"remoteCluster":"not-in-the-wizard"}}}',
    );
    await openGroup(page, 'front');
    await tab(page, 'YAML');
    await see(page, 'not-in-the-wizard');
    await click(page, 'Actions');
    await page.getByRole('menuitem', { name: 'Edit' }).click();
    await click(page, 'Cancel');
    await visit(page, 'Virtual machines');
    await click(row(page, 'web-vm-2', 'production'), 'Protect');
    await page.getByRole('dialog').getByLabel('Protection group').selectOption('production/front');
    await inspect(page, 'choose-group-dialog', ['desktop']);
    await submit(page, 'Continue');
    assert.ok(await row(page, 'web-vm-2').getByRole('checkbox').isChecked());
    await click(page, 'Review');
    await click(page, 'Save');
    await see(page, '2 of 2 VMs running');
    const { spec } = await stored('cluster1', front);
    assert.deepEqual([spec.virtualMachines.length, spec.replicationPolicy.remoteCluster], [2, 'not-in-the-wizard']);

    await click(page, 'Actions');
    await page.getByRole('menuitem', { name: 'Edit' }).click();
    await click(page, 'Options');
    await page.getByLabel('Take snapshots on a schedule').check();
    await page.getByLabel('Snapshots to keep').fill('3');
    await inspect(page, 'snapshot-schedule', ['desktop']);
    await click(page, 'Review');
    await click(page, 'Save');
    await see(page, '0 2 * * * (UTC), keeps 3');
    await see(page, 'Last snapshot');
    await tab(page, 'Virtual machines');
    await page.getByRole('link', { name: 'web-vm-2' }).click();
    await see(page, /pgctl restore web-vm-2 -n production --at 20\S+Z/);
    await inspect(page, 'vm-snapshots');
  },

  async test(page) {
    await allGroupsReady(page, 'cluster1', 2);
    await rowAction(page, 'crm', 'Test failover');
    await page.getByLabel('Keep the test VMs').check();
    await page.getByLabel('Keep networks and addresses').check();
    await inspect(page, 'test-dialog');
    await submit(page, 'Start test');
    await row(page, 'default/crm', 'Passed', 'no VM has a Multus network to keep').waitFor();
    await see(page, 'In namespace dr-test-isolated on cluster2');
    await inspect(page, 'tests');
    await page.getByRole('link', { name: /^View the test/ }).click();
    await see(page, 'The test VMs are kept in namespace dr-test-isolated on cluster2.');
    await row(page, 'vm-database', 'Passed').waitFor();
    await inspect(page, 'test-report');
    assert.match(await download(page, page.getByRole('link', { name: 'Download report' })), /vm-web-server/);
    await click(page, 'Clean up');
    await inspect(page, 'clean-up-dialog', ['desktop']);
    await submit(page, 'Clean up');
    await see(page, 'The test VMs were removed at');
    assert.deepEqual(await runningVms('cluster2', 'dr-test-isolated'), []);
  },

  async failBack(page) {
    await visit(page, 'Protection groups');
    await rowAction(page, 'production-app', 'Fail back to cluster1');
    await see(page, '3 VMs can fail over without data loss');
    await click(page, 'Command and YAML');
    await see(page, 'pgctl failover production/production-app --to=cluster1');
    const shown = parse(await page.locator('[data-code=YAML] code').innerText());
    await inspect(page, 'failover-dialog');
    // The response to a double click is lost, and the user tries again.
    await page.route('**/objects/failovers?*', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await button(page, 'Fail back 3 VMs').evaluate((one) => [one.click(), one.click()]);
    await see(page, 'Site Manager is unreachable');
    await submit(page, 'Fail back 3 VMs');
    await see(page, /Stopping on cluster2|Starting on cluster1/);
    await inspect(page, 'operations-running', ['desktop']);
    await see(page, 'Planned failover of production-app: Completed');
    await row(page, 'to cluster1', 'Completed').getByRole('link').first().click();
    await heading(page, 'Planned failover of production-app');
    await inspect(page, 'failover');
    const { spec, status } = await stored(
      'cluster3',
      `failovers.siterecovery.trilio.io ${shown.metadata.name} -n dr-prod`,
    );
    assert.deepEqual({ ...spec, ...shown.spec }, spec);
    assert.equal(status.orderedBy, 'system:serviceaccount:site-recovery:admin');
    assert.ok((await runningVms('cluster1', 'production')).includes('database-primary'));
  },

  async views(page) {
    await allGroupsReady(page, 'cluster1', 3);
    await inspect(page, 'groups', ['desktop', 'phone', 'tablet']);
    await link(page, 'crm');
    for (const [name, text] of [
      ['Overview', '2 of 2 VMs running'],
      ['Virtual machines', 'after vm-database'],
      ['Disks', 'In sync'],
      ['Resources', 'resources are synced'],
      ['History', 'No failovers yet'],
      ['YAML', 'dependsOn'],
    ]) {
      await tab(page, name);
      await see(page, text);
      await inspect(page, `group-${name.split(' ').at(-1).toLowerCase()}`);
    }
    await visit(page, 'Overview');
    await see(page, 'Time (UTC)');
    await inspect(page, 'overview', ['desktop', 'phone', 'wall']);
  },

  async sites(page) {
    await visit(page, 'Sites');
    await row(page, 'cluster2-node1', 'Reporting').waitFor();
    await button(page, 'Valid').first().waitFor();
    await click(page, 'Edit network mappings');
    await click(page, 'Add a mapping');
    await page.getByLabel('Network on cluster1').fill('default/vlan10');
    await page.getByLabel('Network on cluster2').fill('default/vlan20');
    await inspect(page, 'network-mappings-dialog', ['desktop']);
    await submit(page, 'Save');
    await see(page, 'default/vlan10 → default/vlan20');
    await click(page, 'Help');
    await see(page, /^Site Recovery \d/);
    assert.match(
      await (
        await page.request.get(url + (await page.getByRole('menuitem', { name: 'Runbook' }).getAttribute('href')))
      ).text(),
      /A site is lost/,
    );
    await click(page, 'Help');
    await inspect(page, 'sites');
    await click(page, 'Start maintenance');
    await page.getByLabel('Reason').fill('switch upgrade');
    await inspect(page, 'maintenance-dialog', ['desktop']);
    await submit(page, 'Start maintenance');
    await see(page, 'switch upgrade');
    await click(page, 'End maintenance');
    await submit(page, 'End maintenance');
    await button(page, 'Start maintenance').waitFor();
    const reader = async () => (await stored('cluster3', 'secret kafka-reader -n dr-prod')).data;
    const before = await reader();
    await click(page, 'Rotate a credential');
    await inspect(page, 'rotate-dialog');
    await submit(page, 'Rotate');
    assert.notDeepEqual(await reader(), before);
  },

  async plan(page) {
    await visit(page, 'Recovery plans');
    await inspect(page, 'plans-empty', ['desktop']);
    await click(page, 'Create recovery plan');
    await page.getByRole('textbox', { name: 'Name', exact: true }).fill('shop');
    await page.getByLabel('Stage name').fill('data');
    await choose(page, button(page, /^Protection groups:/), 'default/crm');
    await click(page, 'Add a step after the groups start');
    await page.getByLabel('Step name').fill('check-database');
    await page.getByLabel('Instructions').fill('Check the last order');
    await click(page, 'Add stage');
    await page.getByLabel('Stage name').last().fill('web');
    await choose(page, button(page, /^Protection groups:/).last(), 'production/front');
    await inspect(page, 'plan-editor');
    await click(page, 'Create');
    await heading(page, 'shop');
    await click(page, 'Actions');
    await page.getByRole('menuitem', { name: 'Edit' }).click();
    await click(page, 'YAML');
    const text = await page.getByLabel('Spec').inputValue();
    await page.getByLabel('Spec').fill(`${text}rtoSecond: 300\n`);
    await click(page, 'Save');
    await see(page, /unknown field.*rtoSecond/);
    await inspect(page, 'plan-editor-yaml', ['desktop']);
    await page.getByLabel('Spec').fill(`${text}rtoSeconds: 300\n`);
    await click(page, 'Save');
    await see(page, '5 min');
    await inspect(page, 'plan');
  },

  async runPlan(page) {
    await visit(page, 'Protection groups');
    await rowAction(page, 'crm', 'Test failover');
    await page.getByLabel('Keep the test VMs').check();
    await submit(page, 'Start test');
    await row(page, 'Passed', 'In namespace dr-test-isolated').waitFor();
    await visit(page, 'Recovery plans');
    await rowAction(page, 'shop', 'Run');
    await see(page, '4 VMs can fail over without data loss');
    await see(page, 'failing over default/crm removes its test VMs in namespace dr-test-isolated on cluster2');
    await page.getByLabel('Reason').fill(MARKUP);
    await inspect(page, 'run-dialog');
    await submit(page, 'Run plan');
    await see(page, 'check-database is waiting for approval');
    await see(page, 'Time since the run started');
    await see(page, 'Check the last order');
    await inspect(page, 'run-waiting');
    await visit(page, 'Overview');
    await inspect(page, 'overview-running', ['dark']);
    await click(page, 'Decide');
    await click(page, 'Approve');
    await page.getByLabel('Reason').fill('database is consistent');
    await inspect(page, 'approve-dialog');
    await submit(page, 'Approve');
    const report = await download(page, page.getByRole('link', { name: 'Download report' }));
    assert.match(report, /database is consistent/);
    assert.equal((await stored('cluster3', 'recoveryruns -n dr-prod')).items.length, 1, 'the dry run was deleted');
    assert.doesNotMatch(report, /<img/);
    await inspect(page, 'run-completed');
    await link(page, 'View report');
    await see(page, 'Recovered 4 of 4 VMs on cluster2.');
    await see(page, 'Recovery time objective met');
    await see(page, MARKUP);
    await row(page, 'vm-database', 'Recovered and running').waitFor();
    await inspect(page, 'run-report');
    assert.deepEqual(await runningVms('cluster2', 'default'), ['vm-database', 'vm-web-server']);
    await visit(page, 'Recovery plans');
    await inspect(page, 'plans');
  },

  async failBackSelected(page) {
    await allGroupsReady(page, 'cluster2', 2);
    await page.getByRole('checkbox', { name: 'Select all' }).check();
    await click(page, 'Actions (3)');
    await page.getByRole('menuitem', { name: 'Fail back to cluster1' }).click();
    await submit(page, 'Fail back 4 VMs');
    await allGroupsReady(page, 'cluster1', 3);
  },

  /** The disk of web-vm-1 must be asynchronous, so that its group fails over. The restart of the others needs the user's own rights at the site. */
  async loseNode(page) {
    const hostOf = async () => (await stored('cluster1', 'vmi vm-database -n default')).status.nodeName;
    const node = await hostOf();
    await allGroupsReady(page, 'cluster1', 2);
    await sandbox('power', 'off', node);
    await visit(page, 'Overview');
    await see(page, `${node} is down, with`);
    await see(page, 'VMs are down in 1 other deployment');
    await inspect(page, 'overview-node-down');
    await click(page, 'Recover VMs');
    await page.getByLabel(`Enter ${node} to confirm that it is powered off`).fill(node);
    await see(page, 'To fail over to cluster2, with all their VMs: production/front');
    await row(page, 'web-vm-1').waitFor();
    await inspect(page, 'node-dialog');
    await click(page.getByRole('dialog'), 'Recover VMs');
    await see(page, 'Fail over to cluster2 instead, or ask an administrator');
    await kubectl('cluster1', 'create clusterrole nodes --verb=get,update --resource=nodes');
    await kubectl('cluster1', 'create clusterrolebinding nodes --clusterrole=nodes --serviceaccount=production:owner');
    await click(page.getByRole('dialog'), 'Recover VMs');
    await see(page, 'you may not list the ProtectionGroups of all namespaces');
    await inspect(page, 'node-refused', ['desktop']);
    await kubectl('cluster1', 'apply -f', join(SANDBOX, '../../deploy/rbac-node-recovery.yaml'));
    await kubectl(
      'cluster1',
      'create clusterrolebinding recovery --clusterrole=siterecovery-node-recovery --serviceaccount=production:owner',
    );
    await submit(page, 'Recover VMs');
    await see(page, `${node} is down, with replicas of`);
    await page.locator('[data-severity=Critical]').first().waitFor({ state: 'detached' });
    assert.notEqual(await hostOf(), node);
    assert.ok((await runningVms('cluster2', 'production')).includes('web-vm-1'));
    await sandbox('power', 'on', node);
    await see(page, `${node} is running again`);
    await kubectl('cluster1', `taint node ${node} node.kubernetes.io/out-of-service-`);
    await allGroupsReady(page, 'cluster1', 1);
  },

  /** The link fails before the site, so that the site has writes that the other never gets. */
  async loseSite(page) {
    await sandbox('link', 'cut');
    await see(page, 'The replication link is down');
    await sandbox('power', 'off', 'cluster1');
    await button(page, 'Recover VMs').waitFor();
    await visit(page, 'Overview');
    await inspect(page, 'overview-site-down');
    for (const view of ['Protection groups', 'Virtual machines', 'Sites']) {
      await visit(page, view);
      await page.locator('.sr-table').first().waitFor();
      await inspect(page, `${view.split(' ').at(-1).toLowerCase()}-site-down`);
    }
    await row(page, 'cluster2-node1', 'Reporting').waitFor();
    assert.match(await row(page, 'cluster1-node1').innerText(), /Unknown\s+Not reporting/);
    await visit(page, 'Deployments');
    await see(page, 'Recover prod from cluster1');
    await inspect(page, 'deployments-site-down', ['desktop']);
    await visit(page, 'Overview');
  },

  /** The page covers the deployment staging too, whose group is at the same site. */
  async recover(page) {
    await see(page, '9 protected VMs must be recovered, including those of staging');
    await click(page, 'Recover VMs');
    await see(page, /\d unprotected VMs cannot be recovered/);
    await see(page, /of 9 VMs needs? your confirmation/);
    await see(page, 'Waits for the approval check-database');
    await page.getByLabel('Enter cluster1 to confirm that it is powered off').fill('cluster1');
    await page.getByLabel('Reason').fill('power failure');
    await inspect(page, 'recovery-review');
    await click(page, 'Recover 9 VMs on cluster2');
    await see(page, /recovered on cluster2 so far/);
    await see(page, 'check-database is waiting for approval');
    await row(page, 'front', 'Waiting for its stage').waitFor();
    await inspect(page, 'recovery-running', ['desktop']);
    await click(page, 'Approve');
    await submit(page, 'Approve');
    await see(page, '9 of 9 protected VMs recovered on cluster2, but data may be lost');
    assert.match(await download(page, page.getByRole('link', { name: 'Download report' }).first()), /power failure/);
    assert.equal(await button(page, 'Fail back').getAttribute('aria-disabled'), 'true');
    await inspect(page, 'recovery-result');
    assert.equal((await runningVms('cluster2', 'production')).length, 5);
    assert.equal((await runningVms('cluster2', 'staging')).length, 2);
    await visit(page, 'Protection groups');
    await button(page, 'Running, not replicated').nth(2).waitFor();
    assert.equal(
      await page.locator('main .sr-danger, main .pf-m-danger').count(),
      0,
      'nothing is red after a recovery',
    );
    await inspect(page, 'groups-recovered', ['desktop']);
  },

  async splitBrain(page) {
    await sandbox('power', 'on', 'cluster1');
    await sandbox('link', 'heal');
    await visit(page, 'Protection groups');
    // Each group has a disk that kept its quorum on cluster1, and was written to there.
    await page.getByRole('button', { name: 'Split brain' }).nth(2).waitFor();
    await inspect(page, 'groups-split-brain', ['desktop']);
    const discard = async (shot) => {
      await page.getByLabel('Discard the diverged data').check();
      await page.getByLabel('Reason').fill('cluster2 has the newer data');
      await inspect(page, shot, ['desktop']);
      await submit(page, 'Discard and resync');
    };
    await openGroup(page, 'crm');
    await tab(page, 'Disks');
    await see(page, 'Diverged');
    await inspect(page, 'group-split-brain');
    await click(page, 'Resolve split brain');
    await discard('split-brain-dialog');
    await see(page, 'the replicas are connected');
    await visit(page, 'Protection groups');
    for (const name of ['front', 'production-app']) await row(page, name).getByRole('checkbox').check();
    await click(page, 'Actions (2)');
    await page.getByRole('menuitem', { name: 'Repair replicas' }).click();
    await discard('split-brains-dialog');
    await row(page, 'production/front', 'of diverged data discarded').waitFor();
    await row(page, 'default/crm', 'Emergency').getByRole('link').first().click();
    await see(page, /^Skipped$/);
    await see(page, /^Overridden$/);
    await inspect(page, 'failover-forced', ['desktop']);
  },

  async failBackSite(page) {
    await allGroupsReady(page, 'cluster2', 3);
    await visit(page, 'Sites');
    await button(page, 'Actions').last().click();
    await page.getByRole('menuitem', { name: 'Fail back all groups to cluster1' }).click();
    await page.getByLabel('Include deployment staging').uncheck();
    await see(page, '7 VMs can fail over without data loss');
    await see(page, 'with its plan, plus the shutdown and approvals');
    await inspect(page, 'failback-review');
    await click(page, 'Fail back 7 VMs to cluster1');
    await see(page, 'check-database is waiting for approval');
    await inspect(page, 'failback-waiting', ['desktop']);
    await click(page, 'Approve');
    await submit(page, 'Approve');
    await allGroupsReady(page, 'cluster1', 3);
    assert.deepEqual(await runningVms('cluster2', 'production'), []);
    await visit(page, 'Operations');
    assert.match(
      await download(page, button(page, 'Export CSV')),
      /default\/crm,Emergency,cluster1,cluster2,.*power failure/,
    );
    await inspect(page, 'operations');
    await tab(page, 'Recovery runs');
    await inspect(page, 'runs');
  },

  async deleteGroup(page) {
    await visit(page, 'Protection groups');
    await rowAction(page, 'front', 'Delete');
    await page.getByLabel('Enter front to confirm').fill('front');
    await inspect(page, 'delete-group-dialog', ['desktop']);
    await submit(page, 'Delete');
    await row(page, 'front').waitFor({ state: 'detached' });
  },

  async replaceSite(page) {
    const clusterId = async () => (await stored('cluster3', 'protectionzone prod -n dr-prod')).spec.dr.clusterId;
    const before = await clusterId();
    await sandbox('site', 'rebuild', 'cluster2');
    // The deployment staging was not failed back, and is recovered first.
    await click(page, 'Recover VMs');
    await page.getByLabel('Enter cluster2 to confirm that it is powered off').fill('cluster2');
    await page.getByLabel('Reason').fill('flood');
    await click(page, 'Recover 2 VMs on cluster1');
    await see(page, /2 of 2 protected VMs recovered on cluster1(?! so far)/);
    await click(page, 'Replace site');
    await page.getByRole('dialog').getByLabel('Enter cluster2 to confirm').fill('cluster2');
    await upload(page, 0, readFileSync(`${STATE}/new-cluster2-prod.kubeconfig`, 'utf8'));
    await inspect(page, 'replace-site-dialog');
    await submit(page, 'Replace site');
    assert.notEqual(await clusterId(), before);
    await row(page, 'cluster2-node1', /Ready\s*Reporting/).waitFor();
    await inspect(page, 'sites-replaced', ['desktop']);
  },

  /** Protects and tests every VM, which is all that the quickstart's findings ask for. */
  async healthy(page) {
    const groups = {
      crm: ['default', 'vm-database', 'vm-web-server'],
      checkout: ['default', 'prod-vm-1', 'prod-vm-2', 'prod-vm-3'],
      front: ['production', 'web-vm-1', 'web-vm-2'],
      tools: ['dr-system', 'prod-vm-1', 'prod-vm-2'],
    };
    const items = Object.entries(groups).map(([name, [namespace, ...vms]]) => ({
      apiVersion: 'siterecovery.trilio.io/v1alpha1',
      kind: 'ProtectionGroup',
      metadata: { name, namespace },
      spec: { virtualMachines: vms.map((vm) => ({ name: vm })) },
    }));
    writeFileSync(`${STATE}/groups.json`, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await kubectl('cluster1', 'apply -f', `${STATE}/groups.json`);
    for (const name of [...Object.keys(groups), 'production-app']) {
      await allGroupsReady(page, 'cluster1', items.length + 1);
      await rowAction(page, name, 'Test failover');
      await submit(page, 'Start test');
      await row(page, `/${name}`, 'Passed').waitFor();
    }
    await visit(page, 'Overview');
    await see(page, 'Nothing needs attention');
    await inspect(page, 'overview-healthy', ['desktop']);
  },

  /** Requires a quickstart with `--storage drbd-operator`. */
  async replicate(page) {
    await visit(page, 'Virtual machines');
    const name = await row(page, 'Not replicated').locator('td').nth(1).innerText();
    await click(row(page, name), 'Protect');
    await inspect(page, 'replicate-dialog');
    await submit(page, 'Restart and replicate');
    await row(page, name, /Preparing disks|Syncing/).waitFor();
    await inspect(page, 'vms-replicating', ['desktop']);
    await click(row(page, name), 'Add to a group');
    await submit(page, 'Continue');
    await page.getByRole('textbox', { name: 'Name', exact: true }).fill('replicated');
    await click(page, 'Review');
    await click(page, 'Create');
    await heading(page, 'replicated');
    await button(page, /^Ready/).waitFor();
  },
};

await run(steps, async (browser) =>
  logIn(await browser.newContext(), url, readFileSync(`${STATE}/admin.token`, 'utf8')),
);
