import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { z } from 'zod';
import { CLOSED_URL } from '../../../support/closed-url.js';
import { checksOf } from './ids.js';

/** No address responds, because the names of tests depend only on what is declared. */
const CLUSTER = `
nodes: [{ id: n1, url: "${CLOSED_URL}/1" }, { id: n2, url: "${CLOSED_URL}/2" }]
entry: { url: "${CLOSED_URL}" }
identities: [{ id: ops, kind: global, token: "\${OPS}" }, { username: alice, token: "\${ALICE}" }]
mysql: { url: "\${MYSQL}" }
redis: { url: "\${REDIS}" }
routes: [{ id: chat, model: alpha/chat-model, identities: [ops], expect: { maxLatencyMs: 5000, streaming: true } }]
consistency:
  - { id: rotations, request: GET /api/rotations, as: ops }
  - { id: version, request: GET /version, as: ops, project: version, expect: equal, value: "1" }
specs: [specs.yaml]
limits: { observeMs: 0 }
`;
const SPECS = `
- { name: one identity, as: ops, request: GET /health }
- { name: two identities, as: [alice, nobody], request: GET /health }
- { name: "{{model}} answers", each: { model: [alpha/chat-model] }, as: ops, chat: { model: "{{model}}", prompt: Hello } }
- { name: rows, sql: SELECT 1 }
`;
const { host } = new URL(CLOSED_URL);
const ENV = { OPS: 'token-of-ops', ALICE: 'token-of-alice', MYSQL: `mysql://ops@${host}/aisbf`, REDIS: `redis://${host}` };

const config = (plugins: string): string =>
  `import { aisbfCheck } from 'aisbf-check/vitest';\nexport default { plugins: [${plugins}], test: { server: { deps: { external: [/dist/] } } } };`;
const suite = (options: string): string => `import { clusterTests } from 'aisbf-check/vitest';\nawait clusterTests(${options});`;

const PROJECTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  plugin: { 'vitest.config.mjs': config("aisbfCheck({ checks: 'all' })") },
  clusterTests: { 'vitest.config.mjs': config(''), 'ids.test.js': suite(''), 'sentences.test.js': suite("{ names: 'sentence' }") },
};

const testResult = z.object({ ancestorTitles: z.array(z.string()), title: z.string() });
const report = z.object({ testResults: z.array(z.object({ name: z.string(), assertionResults: z.array(testResult) })) });

/** These tests exist only in a run that does not pass, and the title of a finding may change. */
const ABOUT_THE_OUTCOME = /^finding: | has a result$/;

function namesInProject(checkout: string, files: Readonly<Record<string, string>>): readonly string[] {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'aisbf-check-test-names-')));
  try {
    mkdirSync(join(cwd, 'node_modules'));
    for (const name of ['aisbf-check', 'vitest']) symlinkSync(join(checkout, 'node_modules', name), join(cwd, 'node_modules', name));
    for (const [name, text] of Object.entries({ 'aisbf-check.yaml': CLUSTER, 'specs.yaml': SPECS, ...files }))
      writeFileSync(join(cwd, name), text);
    const args = ['node_modules/vitest/vitest.mjs', 'run', '--no-cache', '--reporter=json', '--outputFile=tests.json'];
    spawnSync(process.execPath, args, { cwd, env: ENV, stdio: 'ignore' });
    return report
      .parse(JSON.parse(readFileSync(join(cwd, 'tests.json'), 'utf8')))
      .testResults.flatMap(({ name: file, assertionResults }) =>
        assertionResults
          .filter(({ title }) => !ABOUT_THE_OUTCOME.test(title))
          .map(({ ancestorTitles, title }) => [basename(file), ...ancestorTitles, title].join(' > ')),
      )
      .sort();
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Returns the names that Vitest gives a user's tests. Filters, quarantine lists and CI histories refer to them. */
export const testNamesOf = (checkout: string): Readonly<Record<string, readonly string[]>> => ({
  // A check that does not apply to this cluster has no test here, but its title names one elsewhere.
  titles: checksOf(checkout).map(({ id, title }) => `${id}: ${title}`),
  ...mapValues(PROJECTS, (files) => namesInProject(checkout, files)),
});
