import { withoutMarkers } from '../model/cache-marker.js';
import type { Observation } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { RunRecord, Spent } from './events.js';
import { sumSpent } from './merged-end.js';
import { costOf, tokensOf } from './tokens-of.js';

interface SentRequest {
  readonly request: HttpRequest;
  readonly outcome: Observation['outcome'];
}

/** Commands to MySQL and Redis cost nothing and are not counted. */
function sentRequests({ observations }: Pick<RunRecord, 'observations'>): readonly SentRequest[] {
  const sent: SentRequest[] = [];
  for (const { question, outcome } of observations) {
    if (question.kind === 'http' && outcome.kind !== 'withheld') sent.push({ request: question, outcome });
  }
  return sent;
}

/** Returns a key that is equal for the same request in different shards. Each shard puts its own seed and hashes into its requests, so both are removed. */
const shardIndependentKey = ({ to, bearer, method, path, body, form, chat }: HttpRequest, seed: string): string =>
  withoutMarkers(JSON.stringify([to, bearer, method, path, body, form, chat?.variant]))
    .replaceAll(seed, '')
    .replaceAll(/[0-9a-f]{10,}/g, '');

/** If one shard sends a request twice and a later shard sends it 3 times, 2 of those 3 are duplicates. */
function duplicateRequests(shards: readonly RunRecord[]): readonly SentRequest[] {
  const maxCountInAnyShard = new Map<string, number>();
  return shards.flatMap((shard) => {
    const countInShard = new Map<string, number>();
    return sentRequests(shard).filter(({ request }) => {
      const key = shardIndependentKey(request, shard.started.seed);
      const occurrence = (countInShard.get(key) ?? 0) + 1;
      countInShard.set(key, occurrence);
      const isDuplicate = occurrence <= (maxCountInAnyShard.get(key) ?? 0);
      if (!isDuplicate) maxCountInAnyShard.set(key, occurrence);
      return isDuplicate;
    });
  });
}

const countRequests = (sent: readonly SentRequest[]): Spent => ({
  requests: sent.length,
  completions: sent.filter(({ request }) => request.chat !== undefined).length,
});

/** A killed run wrote no total, so the requests in its record are counted. */
export const spentBy = (record: RunRecord): Spent => record.ended?.spent ?? countRequests(sentRequests(record));

/** The result does not depend on the number of shards. */
export function spentWithoutDuplicates(record: RunRecord): Spent {
  const { merged, started } = record;
  const spent = spentBy(record);
  if (merged === undefined) return spent;
  // Records from different vantage points do not duplicate each other.
  if (merged.by === 'vantage') return sumSpent(merged.parts.map(spentWithoutDuplicates));
  const duplicates = duplicateRequests(merged.parts);
  const { requests, completions } = countRequests(duplicates);
  const deduplicated = { requests: spent.requests - requests, completions: spent.completions - completions };
  if (spent.tokens === undefined) return deduplicated;
  const tokens = duplicates.reduce((remaining, { request, outcome }) => remaining - tokensOf(request, outcome), spent.tokens);
  const cost = costOf(tokens, started.cluster.budget ?? {});
  return { ...deduplicated, tokens, ...omitUndefined({ cost }) };
}
