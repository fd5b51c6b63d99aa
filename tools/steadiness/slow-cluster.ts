import { pick } from 'es-toolkit';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import type { Lab } from '../../packages/lab/src/lab.js';
import { labSpec } from '../../packages/lab/src/spec/lab-spec.js';
import type { SpecProvider } from '../../packages/lab/src/spec/spec.js';
import { startLab } from '../../packages/lab/src/start-lab.js';
import { BUSY_SHAPE } from '../sim/world/draw.js';
import type { Traffic } from './load.js';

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

/** A healthy cluster of three released nodes, with its application and what its cluster file declares. */
export interface Scenario {
  readonly delaysMs: Readonly<Record<string, number>>;
  readonly unusedProviders: readonly string[];
  readonly traffic: Traffic;
  /** How long the application runs before each gate. */
  readonly leadMs: number;
  readonly declared: readonly string[];
  readonly tests: object;
}

/** Slow models and slow listings, beside an application that chats once a second. */
export const SLOW: Scenario = {
  delaysMs: DELAYS_MS,
  unusedProviders: UNUSED_PROVIDERS,
  traffic: { model: `quick/${MODEL}`, gapMs: () => 1000 },
  leadMs: 0,
  declared: ['nodes', 'entry', 'identities', 'mysql', 'redis'],
  tests: { routes: [{ id: 'support', model: 'rotation:support', identities: ['admin'] }], specs: SPECS },
};

const { chatMs, appMs, appShare, nodes } = BUSY_SHAPE;

/** The simulator's busiest cluster: the long chats of the application block each node for most of the time. */
export const BUSY: Scenario = {
  delaysMs: { alpha: chatMs, beta: chatMs, app: appMs },
  unusedProviders: [],
  traffic: { model: `app/${MODEL}`, gapMs: () => (-Math.log(1 - Math.random()) * appMs) / (appShare * nodes) },
  leadMs: 2 * appMs,
  declared: ['nodes', 'entry', 'identities'],
  tests: {
    routes: ['rotation:support', 'autoselect:assistant'].map((model) => ({ id: model.split(':')[1], model, identities: ['admin'] })),
  },
};

export async function startCluster({ delaysMs, unusedProviders }: Scenario): Promise<Lab> {
  const members = [
    { provider: 'alpha', model: MODEL, weight: 10 },
    { provider: 'beta', model: MODEL, weight: 5 },
  ];
  const spec = {
    ...labSpec({ nodes }),
    providers: [...Object.keys(delaysMs), ...unusedProviders].map(blockingProvider),
    rotations: [{ id: 'support', members }],
    autoselects: [{ id: 'assistant', selectionModel: `alpha/${MODEL}`, choices: ['support'] }],
    routes: [{ id: 'support', name: 'support', model: 'rotation:support', identities: ['admin'] }],
  };
  const lab = await startLab({ engine: 'native', nodeKind: 'real', shape: { spec, undeclared: ['neighbours'] } });
  for (const [provider, ms] of Object.entries(delaysMs)) await lab.upstreams.behave(provider, { kind: 'slow', ms });
  return lab;
}

/** Returns the cluster file as a team would write it, without the limits and permissions that a lab sets for itself. */
export const teamClusterFile = (lab: Lab, { declared, tests }: Scenario): string =>
  stringify({ ...pick(z.record(z.string(), z.unknown()).parse(parse(lab.clusterFile)), declared), ...tests });
