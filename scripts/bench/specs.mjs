import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { path } from '../generated.mjs';
import { clusterFile } from './cluster.mjs';

const VITEST_CONFIG = `import { aisbfCheck } from 'aisbf-check/vitest';
export default { plugins: [aisbfCheck()] };
`;

/** Writes a project with one request spec for each of `count` paths, as a user would have it. */
function writeProject(folder, urls, count) {
  const { text, paths } = clusterFile(urls, count);
  const specs = paths.map((one, index) =>
    [
      `- name: read ${index} shows a version`,
      '  as: ops',
      `  request: GET ${one}`,
      '  expect: { json: { version: { type: string } } }',
    ].join('\n'),
  );
  mkdirSync(join(folder, 'specs'), { recursive: true });
  writeFileSync(join(folder, 'specs', 'reads.yaml'), `${specs.join('\n')}\n`);
  writeFileSync(join(folder, 'aisbf-check.yaml'), `${text.slice(0, text.indexOf('consistency:'))}specs: [specs/]\n`);
  writeFileSync(join(folder, 'vitest.config.mjs'), VITEST_CONFIG);
  symlinkSync(path('node_modules'), join(folder, 'node_modules'));
  return folder;
}

/**
 * The commands that send the reads of `plan` as request specs, and the bare loop that they are compared with.
 *
 * @param plan `{ urls, paths, perNode }`
 * @returns commands by name, each with its working directory
 */
export function specCommands(folder, plan) {
  const count = plan.paths.length;
  const project = writeProject(join(folder, 'project'), plan.urls, count);
  const larger = writeProject(join(folder, 'larger'), plan.urls, 10 * count);
  const loopPlan = join(folder, 'loop.json');
  writeFileSync(loopPlan, JSON.stringify({ ...plan, inAll: plan.perNode * plan.urls.length }));
  const gate = [path('packages/aisbf-check/bin/aisbf-check.js'), 'gate', '--check', 'specs'];
  return {
    'bare loop': { words: [path('scripts/bench/bare-loop.mjs'), loopPlan] },
    '`gate`': { words: gate, cwd: project },
    'Vitest with the plugin': { words: [path('node_modules/vitest/vitest.mjs'), 'run', '--reporter', 'dot'], cwd: project },
    [`\`gate\`, ${10 * count} specs`]: { words: gate, cwd: larger },
  };
}

/** Compares the medians of the commands of `specCommands`, in their order, with the aims. */
export function aimLines([loop, gate, vitest, larger]) {
  const line = (isMet, text) => `- ${text}: ${isMet ? 'met' : 'not met'}.`;
  const [ratio, extra, growth] = [gate.wall / loop.wall, vitest.wall - gate.wall, larger.wall / gate.wall];
  return [
    line(ratio <= 1.3, `\`gate\` takes ${ratio.toFixed(2)} times the time of the loop; the aim is at most 1.3`),
    line(extra <= 1.5, `Vitest takes ${extra.toFixed(2)} s more than \`gate\`; the aim is at most 1.5 s`),
    line(growth <= 10, `Ten times the specs take ${growth.toFixed(1)} times the time; the aim is at most 10`),
    line(larger.megabytes < 250, `Ten times the specs take ${Math.round(larger.megabytes)} MB; the aim is under 250 MB`),
  ];
}
