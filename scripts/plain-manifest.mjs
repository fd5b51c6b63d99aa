// Writes deploy/kubernetes/aisbf-check.yaml, the nightly run for those without Helm, from the chart: node scripts/plain-manifest.mjs
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';
import { programPath } from './setup-deploy.mjs';

const HEAD = `# A nightly run of aisbf-check, for those without Helm. Written from the chart by scripts/plain-manifest.mjs.
#
#   kubectl create secret generic aisbf-check --from-literal=SHOP_TOKEN=...
#   kubectl apply -f aisbf-check.yaml
#
# Change first: the cluster file (nodes, identities, routes), and the image.
`;

const VALUES = {
  image: { repository: 'registry.example/aisbf-check' },
  existingSecret: 'aisbf-check',
  clusterFile: `name: shop
nodes: [{ dns: "http://aisbf-headless:17765", count: 3 }]
identities: [{ username: shop, token: "\${SHOP_TOKEN}" }]
routes: ["autoselect/chat-default"]
`,
};

/** Only Helm reads them. */
const OF_HELM = [
  ['metadata', 'labels', 'helm.sh/chart'],
  ['metadata', 'labels', 'app.kubernetes.io/managed-by'],
  ['metadata', 'annotations'],
];

/** The manifest as the chart gives it today. */
export function plainManifest() {
  const helm = programPath('helm');
  if (helm === undefined) throw new Error('Failed to render the chart: there is no helm. Please run npm run setup -- --deploy');
  const args = ['template', 'aisbf-check', fileURLToPath(new URL('../deploy/helm/aisbf-check', import.meta.url)), '--values', '-'];
  const { status, stdout, stderr } = spawnSync(helm, args, { input: JSON.stringify(VALUES), encoding: 'utf8' });
  if (status !== 0) throw new Error(`Failed to render the chart: ${stderr}`);
  const documents = parseAllDocuments(stdout).map((document) => {
    for (const path of OF_HELM) document.deleteIn(path);
    // `# Source: ...`
    if (document.contents) document.contents.commentBefore = null;
    return document.toString({ lineWidth: 0, directives: false });
  });
  return [HEAD, ...documents].join('---\n');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  writeFileSync(new URL('../deploy/kubernetes/aisbf-check.yaml', import.meta.url), plainManifest());
}
