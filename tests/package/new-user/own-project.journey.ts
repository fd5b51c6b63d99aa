// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files use this syntax for variables
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import type { GetWorld } from './support/world.js';

const OWN_CHECK = `
import { answered, asNobody, probedNodes, defineCheck, fail, getRequest, pass, toNode } from 'aisbf-check/checks';

const root = (ctx, node) => getRequest(ctx, { to: toNode(node), bearer: asNobody, path: '/health' });

export const healthIsJson = defineCheck({
  id: 'health-is-json',
  title: 'every /health says that it is JSON',
  layer: 'node',
  severity: 'error',
  version: 1,
  notApplicable: () => undefined,
  needs: () => [[]],
  cells: ({ cluster }) => probedNodes(cluster).map(({ id }) => ({ check: 'health-is-json', node: id })),
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge({ node }, ctx) {
    const { http } = yield* answered(root(ctx, node));
    const type = http.headers['content-type'] ?? '';
    return type.includes('json') ? pass(node + ' says JSON', [root(ctx, node).key]) : fail('unexpected-content', node + ' says ' + type, [root(ctx, node).key]);
  },
});
`;

/** Tests a custom check in a user's own project. ../entry-points has the other ways to run there. */
export function ownProject(get: GetWorld): void {
  describe("a user's own project", () => {
    let folder: string;
    let env: Readonly<Record<string, string>>;
    beforeAll(async () => {
      const { project, lab } = get();
      env = { TOKEN: lab.env['AISBF_TOKEN_ADMIN'] ?? '', CI: '1' };
      folder = await project.folder('own', {
        'aisbf-check.yaml': [
          'nodes:',
          ...lab.nodes.map(({ spec, url }) => `  - { id: ${spec.id}, url: ${url} }`),
          'identities: [{ username: admin, role: admin, token: "${TOKEN}" }]',
        ].join('\n'),
        'checks/health-is-json.mjs': OWN_CHECK,
      });
    });

    it('gate exits 0 on a healthy cluster, and the JUnit report includes the custom check', async () => {
      const { exitCode, stdout, stderr } = await get().project.run(folder, ['gate', '--json'], env);
      expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
      expect(documentSchema.parse(JSON.parse(stdout)).checks.find(({ id }) => id === 'health-is-json')).toMatchObject({
        cells: { pass: 3, fail: 0 },
      });
      expect(await readFile(join(folder, 'reports', 'junit.xml'), 'utf8')).toContain('name="health-is-json/aisbf-1/-/-/-/-"');
    });
  });
}
