import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { holdPort } from 'fake-aisbf/net';
import { vi } from 'vitest';
import { z } from 'zod';
import { root } from './chart.js';
import { program } from './programs.js';

const vector = z.object({
  status: z.literal('success'),
  data: z.object({
    result: z.array(z.object({ metric: z.record(z.string(), z.string()), value: z.tuple([z.number(), z.string()]) })),
  }),
});
const alerts = z.object({
  data: z.object({
    alerts: z.array(
      z.object({ labels: z.record(z.string(), z.string()), annotations: z.record(z.string(), z.string()), state: z.string() }),
    ),
  }),
});

/** A time series and its current value. */
export type Sample = z.infer<typeof vector>['data']['result'][number];

async function assertReady(url: string): Promise<void> {
  const { ok, status } = await fetch(url);
  if (!ok) throw new Error(`${url} responds with ${status}`);
}

/**
 * Starts a real Prometheus with our alert rules. It scrapes a Pushgateway and a node exporter, which reads the folder `textfiles`.
 * All three listen on loopback and stop when the result is disposed of.
 */
export async function startMonitoring() {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-monitoring-'));
  const textfiles = join(folder, 'textfiles');
  await mkdir(textfiles);
  const holds = await Promise.all([holdPort(), holdPort(), holdPort()]);
  const [prometheus, pushgateway, exporter] = holds.map(({ port }) => `127.0.0.1:${port}`);
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [join(root, 'deploy/prometheus/aisbf-check.rules.yaml')],
    scrape_configs: [
      { job_name: 'pushgateway', honor_labels: true, static_configs: [{ targets: [pushgateway] }] },
      { job_name: 'node', static_configs: [{ targets: [exporter] }] },
    ],
  };
  // JSON is YAML.
  await writeFile(join(folder, 'prometheus.yml'), JSON.stringify(config));
  const start = (name: string, ...args: readonly string[]) => execa(program(name), args, { cwd: folder, reject: false });
  const children = [
    start('prometheus', '--config.file=prometheus.yml', '--storage.tsdb.path=data', `--web.listen-address=${prometheus}`),
    // By default, Debian's build persists pushed metrics across restarts.
    start('prometheus-pushgateway', `--web.listen-address=${pushgateway}`, '--persistence.file='),
    start(
      'prometheus-node-exporter',
      ...['--collector.disable-defaults', '--collector.textfile', `--collector.textfile.directory=${textfiles}`],
      `--web.listen-address=${exporter}`,
    ),
  ];
  const stop = async () => {
    for (const child of children) child.kill('SIGTERM');
    await Promise.all(children);
    for (const hold of holds) hold.release();
    await rm(folder, { recursive: true, force: true });
  };
  const url = `http://${prometheus}`;
  const ready = [`${url}/-/ready`, `http://${pushgateway}/-/ready`, `http://${exporter}/`];
  await vi
    .waitFor(() => Promise.all(ready.map(assertReady)), { timeout: 30_000 })
    .catch(async (error: unknown) => {
      await stop();
      throw error;
    });
  return {
    url,
    pushgateway: `http://${pushgateway}`,
    textfiles,
    /** Evaluates a PromQL expression at the current time. */
    async query(expr: string): Promise<readonly Sample[]> {
      const response = await fetch(`${url}/api/v1/query?${new URLSearchParams({ query: expr })}`);
      const parsed = vector.safeParse(await response.json());
      if (!parsed.success) throw new Error(`Prometheus rejects ${expr}`);
      return parsed.data.data.result;
    },
    /** Returns the alerts that are firing. */
    async firing() {
      const { data } = alerts.parse(await (await fetch(`${url}/api/v1/alerts`)).json());
      return data.alerts.filter(({ state }) => state === 'firing');
    },
    [Symbol.asyncDispose]: stop,
  };
}

/** The running Prometheus, Pushgateway and node exporter. */
export type Monitoring = Awaited<ReturnType<typeof startMonitoring>>;
