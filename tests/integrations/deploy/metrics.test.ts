import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { aWorkspace, type Workspace } from '../../cli/command-line.js';
import { root } from './support/chart.js';
import { type Monitoring, startMonitoring } from './support/monitoring.js';
import { runProgram } from './support/programs.js';

const FAULTY = join(root, 'fixtures/records/0.99.87-n3-on-another-database.ndjson');
const HEALTHY = join(root, 'fixtures/records/0.99.87-healthy.ndjson');
const rules = (name: string) => join(root, 'deploy/prometheus', name);

let workspace: Workspace;
let monitoring: Monitoring;
beforeAll(async () => {
  workspace = await aWorkspace();
  monitoring = await startMonitoring();
});
afterAll(async () => {
  await monitoring?.[Symbol.asyncDispose]();
  await workspace?.[Symbol.asyncDispose]();
});

test.each(['openmetrics', 'openmetrics-summary'])('promtool accepts what --report %s writes', async (format) => {
  const { stdout } = await workspace.run('judge', FAULTY, '--report', `${format}=-`);
  expect(stdout).toContain('aisbf_check_finding{');
  expect(await runProgram('promtool', ['check', 'metrics'], `${stdout}\n`)).toEqual({ exitCode: 0, stdout: '', stderr: '' });
});

test('the alert rules pass their unit tests', async () => {
  expect(await runProgram('promtool', ['check', 'rules', '--lint-fatal', rules('aisbf-check.rules.yaml')])).toMatchObject({ exitCode: 0 });
  expect(await runProgram('promtool', ['test', 'rules', rules('aisbf-check.rules.test.yaml')])).toMatchObject({ exitCode: 0 });
});

test('the textfile collector of the node exporter reads the metrics file', async () => {
  await workspace.run('judge', HEALTHY, '--report', `openmetrics=${join(monitoring.textfiles, 'aisbf-check.prom')}`);
  await expect.poll(() => monitoring.query('aisbf_check_exit_code{job="node"}')).toMatchObject([{ value: [expect.anything(), '0'] }]);
  expect(await monitoring.query('node_textfile_scrape_error')).toMatchObject([{ value: [expect.anything(), '0'] }]);
});

describe('after a run is pushed to a Pushgateway', () => {
  const push = (record: string) =>
    workspace.run('judge', record, '--report', `openmetrics=${monitoring.pushgateway}/metrics/job/aisbf-check/instance/shop`);

  test('every dashboard query and every metric of the alert rules returns data', async () => {
    expect(await push(FAULTY)).toMatchObject({ exitCode: 1, stderr: '' });
    const expectData = (query: string) => expect.poll(() => monitoring.query(query), { message: query }).not.toEqual([]);
    const dashboard = z
      .object({ panels: z.array(z.object({ title: z.string(), targets: z.array(z.object({ expr: z.string() })).optional() })) })
      .parse(JSON.parse(readFileSync(join(root, 'deploy/grafana/aisbf-check.json'), 'utf8')));
    const queries = dashboard.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr.replaceAll('$cluster', '.*')));
    expect(queries.length).toBeGreaterThan(7);
    for (const query of queries) await expectData(query);
    // Only the metrics of the rules are queried, because most rules correctly match nothing now.
    const names = new Set(readFileSync(rules('aisbf-check.rules.yaml'), 'utf8').match(/\baisbf_check_\w+/g));
    expect(names.size).toBeGreaterThan(2);
    for (const name of names) await expectData(name);
  });

  test('the alert names the root cause, and resolves when a healthy run is pushed', async () => {
    const causes = async () =>
      (await monitoring.firing()).filter(({ labels }) => labels['alertname'] === 'AisbfFinding').map(({ annotations }) => annotations);
    await expect.poll(causes).toEqual([
      {
        summary: 'n3 does not use the shared database (released-nodes)',
        description: expect.stringMatching(/^Compare the database section of n3's aisbf\.json .* explain node-on-another-database$/),
      },
    ]);
    expect(await push(HEALTHY)).toMatchObject({ exitCode: 0, stderr: '' });
    await expect.poll(causes).toEqual([]);
  });
});
