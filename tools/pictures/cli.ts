import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startLab } from 'aisbf-check-lab';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { z } from 'zod';
import { nightly } from '../../packages/nightly/src/commands/nightly-run.js';

/** README shows the picture, so this is its spec. */
const SPEC_NAME = 'the bot looks up the order';
const SPEC = `- name: ${SPEC_NAME}
  as: admin
  chat:
    model: autoselect/coding-default
    prompt: Where is order 4711?
    tools: [{ type: function, function: { name: get_order, parameters: { type: object } } }]
  expect: { toolCall: { name: get_order } }
`;

/** The pictures show the last night of this history. */
const PERIODS = [
  { nights: 1 },
  { nights: 2, fault: 'node-lacks-rotation', on: 'aisbf-2' },
  { nights: 2 },
  { nights: 2, fault: 'node-on-sqlite', on: 'aisbf-3' },
] as const;

/** Runs `nightly` in the working directory, once for each night. */
async function runNights(): Promise<void> {
  await using lab = await startLab({ engine: 'native', script: [{ when: { contains: 'order 4711' }, toolCall: { name: 'get_order' } }] });
  const identities = [
    { id: 'ops', kind: 'global', token: `\${OPS_TOKEN}` },
    { username: 'admin', token: `\${ADMIN_TOKEN}` },
  ];
  const nodes = lab.nodes.map(({ url }) => url);
  const cluster = { name: 'shop', nodes, identities, specs: ['specs/'], allow: ['spends'], limits: { observeMs: 0 } };
  writeFileSync('aisbf-check.yaml', stringify(cluster));
  mkdirSync('specs');
  writeFileSync('specs/support-bot.yaml', SPEC);

  const env = { OPS_TOKEN: lab.token('ops'), ADMIN_TOKEN: lab.token('admin') };
  const io = { stdout: process.stderr, stderr: process.stderr, env, cwd: process.cwd(), end: () => undefined };
  let day = 0;
  for (const period of PERIODS) {
    await lab.revert();
    if ('fault' in period) await lab.inject(period.fault, { on: period.on });
    for (let night = 0; night < period.nights; night++) {
      const date = new Date(Date.UTC(2026, 11, ++day, 3));
      await nightly({ failOn: 'error', allure: 'reports/allure-results/shop' }, { ...io, now: () => date });
    }
  }
}

/** Allure's page finds a test by the MD5 of its UUID. */
function anchorOfFailedSpec(folder: string): string {
  const schema = z.object({ uuid: z.string(), name: z.string(), status: z.string() });
  const failed = readdirSync(folder)
    .filter((file) => file.endsWith('-result.json'))
    .map((file) => schema.parse(JSON.parse(readFileSync(join(folder, file), 'utf8'))))
    .find(({ name, status }) => name.startsWith(SPEC_NAME) && status === 'failed');
  if (failed === undefined) throw new Error('Failed to make the picture of Allure: the spec did not fail. Please read the report above.');
  return createHash('md5').update(failed.uuid).digest('hex');
}

async function screenshot(url: string, size: string, file: string): Promise<void> {
  const options = ['--headless', '--no-sandbox', '--disable-gpu', '--disable-background-networking', '--no-first-run', '--hide-scrollbars'];
  const page = ['--virtual-time-budget=10000', `--window-size=${size}`, `--screenshot=${file}`, url];
  await execa('chromium', [...options, '--user-data-dir=browser', ...page]);
}

/** Makes the pictures in docs/images. It needs Chromium. */
export async function main(_args: readonly string[], root: string): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-pictures-'));
  process.chdir(folder);
  try {
    await runNights();
    await screenshot(pathToFileURL('reports/report.html').href, '1160,945', join(root, 'docs/images/report.png'));
    await execa(process.execPath, [join(root, 'scripts/allure-pages.mjs'), join(folder, 'reports')]);
    const page = `${pathToFileURL('reports/allure-report/shop/index.html')}#${anchorOfFailedSpec('reports/allure-results/shop')}`;
    await screenshot(page, '1160,900', join(root, 'docs/images/allure.png'));
    return 0;
  } finally {
    process.chdir(root);
    rmSync(folder, { recursive: true, force: true });
  }
}
