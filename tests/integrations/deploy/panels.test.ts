import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { openmetricsReporter } from '../../../packages/aisbf-check/src/report/openmetrics.js';
import { storedGate } from '../../../packages/aisbf-check/testing/stored/incidents.js';
import { aWorkspace } from '../../cli/command-line.js';
import { root } from './support/chart.js';
import { runProgram } from './support/programs.js';

const DURATION = 'aisbf_check_test_case_duration_seconds';

const dashboardSchema = z.object({
  panels: z.array(z.object({ title: z.string(), targets: z.array(z.object({ expr: z.string() })).optional() })),
});

function queryOf(title: string): string {
  const { panels } = dashboardSchema.parse(JSON.parse(readFileSync(join(root, 'deploy/grafana/aisbf-check.json'), 'utf8')));
  return panels.find((panel) => panel.title === title)?.targets?.[0]?.expr.replaceAll('$cluster', '.*') ?? expect.unreachable();
}

test("the panels of durations show the chats of routes and specs, and none of a spec's other requests", async () => {
  const metrics = await openmetricsReporter.render(storedGate('healthy'), { color: false, all: false });
  const rotationChat = new RegExp(`^${DURATION}\\{.*check="specs",node="aisbf-1".*\\}`, 'm').exec(metrics)?.[0] ?? '';
  const rotation = /route="([^"]+)"/.exec(rotationChat)?.[1];
  const series = [
    rotationChat,
    `${DURATION}{cluster="a",check="specs",node="direct",provider="alpha"}`,
    `${DURATION}{cluster="a",check="route-matrix",node="declared",route="quick",provider="beta"}`,
    `${DURATION}{cluster="a",check="specs",node="listing"}`,
  ];
  const expectation = (label: string, values: readonly unknown[]) => ({
    expr: queryOf(`Median duration of chats by ${label}`),
    eval_time: '0m',
    exp_samples: values.map((value) => ({ labels: `{${label}="${value}"}`, value: 1 })),
  });
  const tests = [
    {
      interval: '1m',
      input_series: series.map((one) => ({ series: one, values: '1' })),
      promql_expr_test: [expectation('node', ['aisbf-1', 'direct', 'declared']), expectation('provider', [rotation, 'alpha', 'beta'])],
    },
  ];
  await using workspace = await aWorkspace();
  const file = join(workspace.folder, await workspace.write('panels.yaml', JSON.stringify({ tests })));
  expect(await runProgram('promtool', ['test', 'rules', file])).toMatchObject({ exitCode: 0, stderr: '' });
});
