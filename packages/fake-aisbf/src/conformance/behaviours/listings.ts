import { z } from 'zod';
import { type Asker, type Behaviour, behaviour, type Reply, statusAndBody } from '../behaviour.js';

const record = z.record(z.string(), z.unknown());
const models = z.object({ data: z.array(z.looseObject({ type: z.string(), source: z.string().optional() })) });

/** A rotation or autoselect has these keys only if a size is configured, so they are ignored. */
const CONTEXT_SIZE_KEYS: readonly string[] = ['context_length', 'context_window'];

const formatKeys = (value: object): string => `{${Object.keys(value).sort().join(', ')}}`;

/** Returns the status, followed by the summary that `read` makes of a body that matches the schema. */
function summarise<T>({ status, json, text }: Reply, schema: z.ZodType<T>, read: (value: T) => string | undefined): string | undefined {
  const parsed = schema.safeParse(json);
  if (!parsed.success) return `${status} of another shape: ${text.slice(0, 200)}`;
  const summary = read(parsed.data);
  return summary === undefined ? undefined : `${status} ${summary}`;
}

/** Shows the keys of the first model of that type, if there is one. Of providers, only models from the configuration count. */
const entryKeys =
  (type: string): Behaviour['show'] =>
  (reply) =>
    summarise(reply, models, ({ data }) => {
      const entry = data.find((one) => one.type === type && (type !== 'provider' || one.source === 'local_config'));
      return (
        entry &&
        formatKeys(
          type === 'provider' ? entry : Object.fromEntries(Object.entries(entry).filter(([key]) => !CONTEXT_SIZE_KEYS.includes(key))),
        )
      );
    });

/** Shows the keys of the first value in an object that is keyed by id. `path` names the field that holds that object, if it is nested. */
const memberKeys =
  (path?: string): Behaviour['show'] =>
  (reply) =>
    summarise(reply, record, (body) => {
      const inner = record.safeParse(path === undefined ? body : body[path]);
      const first = record.safeParse(inner.success ? Object.values(inner.data)[0] : undefined);
      if (!inner.success) return 'of another shape';
      return first.success ? `${path === undefined ? '' : `${path}: `}ID ${formatKeys(first.data)}` : undefined;
    });

const define = (
  id: string,
  title: string,
  citation: string,
  path: string,
  show: Behaviour['show'] = statusAndBody,
  as: Asker = 'global',
): Behaviour => behaviour({ id, title, citation, request: { as, path } }, show);

/** These behaviours compare the keys of a node's listings, and ignore the cluster-specific values (docs/internals/aisbf 1.3, 1.4, D8). */
export const listings: readonly Behaviour[] = [
  define('root', 'GET / without a token', '1.3', '/', (reply) => summarise(reply, record, formatKeys), 'nobody'),
  define('version', 'GET /version with a global token', '1.3', '/version'),
  define('api-version', 'GET /api/version', '1.3', '/api/version'),
  define('models-provider', 'GET /api/models without a token: a provider', '1.4, D8', '/api/models', entryKeys('provider'), 'nobody'),
  define('models-rotation', 'GET /api/models without a token: a rotation', '1.4', '/api/models', entryKeys('rotation'), 'nobody'),
  define('models-autoselect', 'GET /api/models without a token: an autoselect', '1.4', '/api/models', entryKeys('autoselect'), 'nobody'),
  define('models-v1', 'GET /v1/models without a token', '1.4', '/v1/models', statusAndBody, 'nobody'),
  define('model-unknown', 'GET /api/v1/models/ID of an unknown one', '1.4', '/api/v1/models/aisbf-check/none'),
  define('providers', 'GET /api/v1/providers', '1.3', '/api/v1/providers', memberKeys('providers')),
  define('rotations', 'GET /api/rotations', '1.4', '/api/rotations', memberKeys()),
  define('autoselects', 'GET /api/autoselect', '1.4', '/api/autoselect', memberKeys()),
  define('rotation-unknown', 'GET /api/rotations/ID of an unknown one', '1.4', '/api/rotations/aisbf-check-none'),
  define('autoselect-unknown', 'GET /api/autoselect/ID of an unknown one', '1.4', '/api/autoselect/aisbf-check-none'),
  define('members-unknown', 'GET /api/ID/models of an unknown one', '1.4', '/api/aisbf-check-none/models'),
  define('cache-stats', 'GET /api/v1/cache/stats', '12.B 8', '/api/v1/cache/stats'),
  define('providers-old', 'GET /api/providers', '1.3', '/api/providers'),
];
