import { parse, stringify } from 'yaml';
import { z } from 'zod';
import type { Lab } from '../../packages/lab/src/lab.js';
import { labSpec } from '../../packages/lab/src/spec/lab-spec.js';
import type { SpecProvider } from '../../packages/lab/src/spec/spec.js';
import { startLab } from '../../packages/lab/src/start-lab.js';

const MODEL = 'chat-model';
/** The application uses `quick`: one call a second to a slower model would fill three nodes by itself. */
const DELAYS_MS = { alpha: 3_000, beta: 4_000, embedder: 2_000, quick: 500 };
/** A released node builds a client for each provider whenever it lists models, so these make listings slow. */
const UNUSED_PROVIDERS = Array.from({ length: 12 }, (_, index) => `unused-${index + 1}`);

const SPECS = [
  { name: 'support answers', as: 'admin', chat: { model: 'rotation:support', prompt: 'Say hello.' }, expect: { maxLatencyMs: 10_000 } },
  { name: 'the assistant answers', as: 'admin', chat: { model: 'autoselect:assistant', prompt: 'Say hello.' } },
  {
    name: 'beta streams',
    as: 'admin',
    chat: { model: `beta/${MODEL}`, prompt: 'Say hello.', stream: true },
    expect: { maxFirstTokenMs: 10_000 },
  },
  { name: 'embeddings work', as: 'admin', request: 'POST /api/u/admin/embeddings', json: { model: `embedder/${MODEL}`, input: 'hello' } },
  { name: 'nodes list the same models', as: 'ops', request: 'GET /api/v1/models', expect: { sameOnAllNodes: 'sort(data[].id)' } },
];

/** A released node calls a provider of the type `kilo` synchronously, and serves nothing else meanwhile. */
function blockingProvider(id: string): SpecProvider {
  return { id, type: 'kilo', host: `${id}.internal`, endpoint: `http://${id}.internal/v1`, model: MODEL };
}

/** Starts three healthy released nodes with slow models and slow listings. */
export async function startSlowCluster(): Promise<Lab> {
  const usual = labSpec({ nodes: 3 });
  const members = [
    { provider: 'alpha', model: MODEL, weight: 10 },
    { provider: 'beta', model: MODEL, weight: 5 },
  ];
  const spec = {
    ...usual,
    providers: [...Object.keys(DELAYS_MS), ...UNUSED_PROVIDERS].map(blockingProvider),
    rotations: [{ id: 'support', members }],
    autoselects: [{ id: 'assistant', selectionModel: `alpha/${MODEL}`, choices: ['support'] }],
    routes: [{ id: 'support', name: 'support', model: 'rotation:support', identities: ['admin'] }],
  };
  const lab = await startLab({ engine: 'native', nodeKind: 'real', shape: { spec, undeclared: ['neighbours'] } });
  for (const [provider, ms] of Object.entries(DELAYS_MS)) await lab.upstreams.behave(provider, { kind: 'slow', ms });
  return lab;
}

/** Returns the cluster file as a team would write it, without the limits and permissions that a lab sets for itself. */
export function teamClusterFile(lab: Lab): string {
  const { nodes, entry, identities, mysql, redis } = z.record(z.string(), z.unknown()).parse(parse(lab.clusterFile));
  const routes = [{ id: 'support', model: 'rotation:support', identities: ['admin'] }];
  return stringify({ nodes, entry, identities, mysql, redis, routes, specs: SPECS });
}
