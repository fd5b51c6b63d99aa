import { z } from 'zod';
import { type Behaviour, behaviour, type CallerKind, type Reply, statusAndBody } from '../behaviour.js';

const MAX_QUOTED_CHARACTERS = 200;

const objectSchema = z.record(z.string(), z.unknown());
const modelListSchema = z.object({ data: z.array(z.looseObject({ type: z.string(), source: z.string().optional() })) });

/** The entry of a rotation or an autoselect has these keys only if a size is configured, so they are ignored. */
const CONTEXT_SIZE_KEYS: readonly string[] = ['context_length', 'context_window'];

const formatKeys = (value: object): string => `{${Object.keys(value).sort().join(', ')}}`;

function summarise<T>(
  { status, json, text }: Reply,
  schema: z.ZodType<T>,
  summariseBody: (value: T) => string | undefined,
): string | undefined {
  const parsed = schema.safeParse(json);
  if (!parsed.success) return `${status} of another shape: ${text.slice(0, MAX_QUOTED_CHARACTERS)}`;
  const summary = summariseBody(parsed.data);
  return summary === undefined ? undefined : `${status} ${summary}`;
}

/** Returns a `show` function for the keys of the first listed model of a type. Of providers' models, only configured ones count. */
const firstModelKeys =
  (type: string): Behaviour['show'] =>
  (reply) =>
    summarise(reply, modelListSchema, ({ data }) => {
      const modelsOfType = data.filter((model) => model.type === type);
      if (type === 'provider') {
        const configured = modelsOfType.find(({ source }) => source === 'local_config');
        return configured && formatKeys(configured);
      }
      const [first] = modelsOfType;
      if (first === undefined) return undefined;
      const comparedFields = Object.entries(first).filter(([key]) => !CONTEXT_SIZE_KEYS.includes(key));
      return formatKeys(Object.fromEntries(comparedFields));
    });

/** Returns a `show` function for the keys of the first value in `{ ID: value }`. That object is the body, or the body's `field`. */
const firstValueKeys =
  (field?: string): Behaviour['show'] =>
  (reply) =>
    summarise(reply, objectSchema, (body) => {
      const valuesById = objectSchema.safeParse(field === undefined ? body : body[field]);
      if (!valuesById.success) return 'of another shape';
      const first = objectSchema.safeParse(Object.values(valuesById.data)[0]);
      if (!first.success) return undefined;
      const prefix = field === undefined ? '' : `${field}: `;
      return `${prefix}ID ${formatKeys(first.data)}`;
    });

const define = (
  id: string,
  title: string,
  citation: string,
  path: string,
  show: Behaviour['show'] = statusAndBody,
  as: CallerKind = 'global',
): Behaviour => behaviour({ id, title, citation, request: { as, path } }, show);

/** These behaviours compare the keys of a node's listings, and ignore the cluster-specific values (docs/internals/aisbf 1.3, 1.4, D8). */
export const listings: readonly Behaviour[] = [
  define('root', 'GET / without a token', '1.3', '/', (reply) => summarise(reply, objectSchema, formatKeys), 'nobody'),
  define('version', 'GET /version with a global token', '1.3', '/version'),
  define('api-version', 'GET /api/version', '1.3', '/api/version'),
  define('models-provider', 'GET /api/models without a token: a provider', '1.4, D8', '/api/models', firstModelKeys('provider'), 'nobody'),
  define('models-rotation', 'GET /api/models without a token: a rotation', '1.4', '/api/models', firstModelKeys('rotation'), 'nobody'),
  define(
    'models-autoselect',
    'GET /api/models without a token: an autoselect',
    '1.4',
    '/api/models',
    firstModelKeys('autoselect'),
    'nobody',
  ),
  define('models-v1', 'GET /v1/models without a token', '1.4', '/v1/models', statusAndBody, 'nobody'),
  define('model-unknown', 'GET /api/v1/models/ID of an unknown one', '1.4', '/api/v1/models/aisbf-check/none'),
  define('providers', 'GET /api/v1/providers', '1.3', '/api/v1/providers', firstValueKeys('providers')),
  define('rotations', 'GET /api/rotations', '1.4', '/api/rotations', firstValueKeys()),
  define('autoselects', 'GET /api/autoselect', '1.4', '/api/autoselect', firstValueKeys()),
  define('rotation-unknown', 'GET /api/rotations/ID of an unknown one', '1.4', '/api/rotations/aisbf-check-none'),
  define('autoselect-unknown', 'GET /api/autoselect/ID of an unknown one', '1.4', '/api/autoselect/aisbf-check-none'),
  define('members-unknown', 'GET /api/ID/models of an unknown one', '1.4', '/api/aisbf-check-none/models'),
  define('cache-stats', 'GET /api/v1/cache/stats', '12.B 8', '/api/v1/cache/stats'),
  define('providers-old', 'GET /api/providers', '1.3', '/api/providers'),
];
