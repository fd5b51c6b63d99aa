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

/** A series and its value now. */
export type Sample = z.infer<typeof vector>['data']['result'][number];

async function demandReady(url: string): Promise<void> {
  const { ok, status } = await fetch(url);
  if (!ok) throw new Error(`${url} responds with ${status}`);
}

/**
 * A real Prometheus with our alert rules. It scrapes a Pushgateway and a node exporter, which reads the folder `textfiles`. All of them listen
 * on loopback and end when it is disposed of.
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
    // Debian's build keeps what was pushed for the next one.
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
    .waitFor(() => Promise.all(ready.map(demandReady)), { timeout: 30_000 })
    .catch(async (error: unknown) => {
      await stop();
      throw error;
    });
  return {
    url,
    pushgateway: `http://${pushgateway}`,
    textfiles,
    /** What an expression gives now. */
    async query(expr: string): Promise<readonly Sample[]> {
      const response = await fetch(`${url}/api/v1/query?${new URLSearchParams({ query: expr })}`);
      const answer = vector.safeParse(await response.json());
      if (!answer.success) throw new Error(`Prometheus rejects ${expr}`);
      return answer.data.data.result;
    },
    /** Alerts that fire now. */
    async firing() {
      const { data } = alerts.parse(await (await fetch(`${url}/api/v1/alerts`)).json());
      return data.alerts.filter(({ state }) => state === 'firing');
    },
    [Symbol.asyncDispose]: stop,
  };
}

/** The running programs. */
export type Monitoring = Awaited<ReturnType<typeof startMonitoring>>;
