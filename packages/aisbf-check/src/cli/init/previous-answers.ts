import { parse } from 'yaml';
import { z } from 'zod';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { InitAnswers } from './answers.js';

const fixedNodeSchema = z.object({ id: z.string(), url: z.string() });
const dnsNameSchema = z.object({ id: z.string(), dns: z.string() }).transform(({ id, dns }) => ({ id, url: dns }));

const partialFileSchema = z.looseObject({
  name: z.string(),
  nodes: z.array(z.union([fixedNodeSchema, dnsNameSchema])).min(1),
  entry: z.looseObject({ url: z.string() }).optional(),
  identities: z.array(z.looseObject({ kind: z.string(), username: z.string().optional(), token: z.string() })).optional(),
  mysql: z.looseObject({ url: z.string() }).optional(),
  redis: z.looseObject({ url: z.string(), cachePrefix: z.string().optional(), responsePrefix: z.string().optional() }).optional(),
});

const variableIn = (text: string | undefined): string | undefined => /^\$\{(\w+)\}$/.exec(text ?? '')?.[1];

export function previousAnswers(text: string): InitAnswers | undefined {
  let document: unknown;
  try {
    document = parse(text);
  } catch {
    // The file was edited by hand. It only supplies initial values, so the dialog can start without it.
    return undefined;
  }
  const { data } = partialFileSchema.safeParse(document);
  if (data === undefined) return undefined;
  const { name, nodes, identities = [] } = data;
  const globalToken = variableIn(identities.find(({ kind }) => kind === 'global')?.token);
  const user = identities.find(({ kind }) => kind === 'user');
  const userToken = variableIn(user?.token);
  const mysql = variableIn(data.mysql?.url);
  const redis = variableIn(data.redis?.url);
  const { cachePrefix, responsePrefix } = data.redis ?? {};
  return {
    name,
    nodes: nodes.map(({ id, url }) => ({ id, url })),
    ...omitUndefined({
      entry: data.entry && { url: data.entry.url },
      globalToken,
      user: user?.username === undefined || userToken === undefined ? undefined : { username: user.username, token: userToken },
      mysql,
      redis: redis === undefined ? undefined : { url: redis, ...omitUndefined({ cachePrefix, responsePrefix }) },
    }),
    routes: [],
  };
}
