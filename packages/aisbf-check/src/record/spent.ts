import type { Observation } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { RunRecord, Spent } from './events.js';
import { sumSpent } from './merged-end.js';
import { costOf, tokensOf } from './tokens-of.js';

interface CountedProbe {
  readonly request: HttpRequest;
  readonly outcome: Observation['outcome'];
}

/** Returns the HTTP requests that were sent. Commands to MySQL and Redis cost nothing, so they are not counted. */
const sentRequests = ({ observations }: Pick<RunRecord, 'observations'>): readonly CountedProbe[] =>
  observations.flatMap(({ question, outcome }) =>
    question.kind === 'http' && outcome.kind !== 'withheld' ? [{ request: question, outcome }] : [],
  );

/** Returns a key that is equal for the same request in different shards. It removes the seed and the hashes with which each shard marks its requests. */
const shardIndependentKey = ({ to, bearer, method, path, body, form, chat }: HttpRequest, seed: string): string =>
  JSON.stringify([to, bearer, method, path, body, form, chat?.variant])
    .replaceAll(seed, '')
    .replaceAll(/[0-9a-f]{10,}/g, '');

/** Returns the requests that an earlier shard had already sent. Shards often need the same listings and control chats. */
function duplicateRequests(shards: readonly RunRecord[]): readonly CountedProbe[] {
  const maxCountInAnyShard = new Map<string, number>();
  return shards.flatMap((shard) => {
    const countInShard = new Map<string, number>();
    return sentRequests(shard).filter(({ request }) => {
      const key = shardIndependentKey(request, shard.started.seed);
      const times = (countInShard.get(key) ?? 0) + 1;
      countInShard.set(key, times);
      if (times <= (maxCountInAnyShard.get(key) ?? 0)) return true;
      maxCountInAnyShard.set(key, times);
      return false;
    });
  });
}

const count = (sent: readonly CountedProbe[]): Spent => ({
  requests: sent.length,
  completions: sent.filter(({ request }) => request.chat !== undefined).length,
});

/** Returns what a run consumed. A killed run wrote no total, so the requests in its record are counted. */
export const spentBy = (record: RunRecord): Spent => record.ended?.spent ?? count(sentRequests(record));

/** Returns what a run consumed, without the duplicates between shards. The result does not depend on the number of shards. */
export function neededBy(record: RunRecord): Spent {
  const { merged, started } = record;
  const spent = spentBy(record);
  if (merged === undefined) return spent;
  if (merged.by === 'vantage') return sumSpent(merged.parts.map(neededBy));
  const duplicates = duplicateRequests(merged.parts);
  const { requests, completions } = count(duplicates);
  const deduplicated = { requests: spent.requests - requests, completions: spent.completions - completions };
  if (spent.tokens === undefined) return deduplicated;
  const tokens = duplicates.reduce((remaining, { request, outcome }) => remaining - tokensOf(request, outcome), spent.tokens);
  const cost = costOf(tokens, started.cluster.budget ?? {});
  return { ...deduplicated, tokens, ...omitUndefined({ cost }) };
}
