import { mapValues, pick } from 'es-toolkit';
import type { Certificate, Outcome, Response, StoreWatch } from '../../model/observation.js';
import { filteredBody } from './filtered-body.js';
import type { WordFilter } from './word-filter.js';

// Anonymises the outcome of a probe (one request to the cluster), so that a run record can be shared. `filter.text` replaces the words
// that are not on an allowlist, and `filter.whole` replaces an entire text.
// Every kept field is listed by name, so a new response field stays out of exports until it is added here.

/** A function that returns an anonymised copy of a value. */
type Filtered<T> = (value: T, filter: WordFilter) => T;

/** Filters keys and string values. Numbers are kept, because counts and times are the evidence. */
function filterEntries<T>(map: Readonly<Record<string, T>>, filter: WordFilter): Record<string, T | string> {
  const values = mapValues(map, (value) => (typeof value === 'string' ? filter.text(value) : value));
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [filter.text(name), value]));
}

const filterStrings = (map: Readonly<Record<string, string>>, filter: WordFilter): Record<string, string> => filterEntries(map, filter);

/** Filters the names of counters, and drops every value that is not a number. */
const filterCounts: Filtered<Readonly<Record<string, number>>> = (counts, filter) => {
  const numericEntries = Object.entries(counts).filter(([, count]) => Number.isFinite(count));
  return Object.fromEntries(numericEntries.map(([name, count]) => [filter.text(name), count]));
};

/** Anonymises the measurements from watching Redis for a while. The `words` fields hold error messages. */
const filterStoreWatch: Filtered<StoreWatch> = ({ lost, writes, denied, said: serverInfo, ...measurements }, filter) => ({
  ...pick(measurements, ['forMs', 'replies', 'medianMs', 'late', 'canaries']),
  lost: { times: lost.times, words: lost.words.map(filter.text) },
  writes: { tried: writes.tried, refused: writes.refused, words: writes.words.map(filter.text) },
  denied: denied.map(filter.text),
  ...(serverInfo === undefined
    ? {}
    : { said: { before: filterStrings(serverInfo.before, filter), now: filterStrings(serverInfo.now, filter) } }),
});

const filterCertificate: Filtered<Certificate> = ({ subject, issuer, altNames, fingerprint, ...dates }, filter) => ({
  ...pick(dates, ['validFrom', 'validTo']),
  subject: filter.text(subject),
  issuer: filter.text(issuer),
  altNames: altNames.map(filter.text),
  fingerprint: filter.whole(fingerprint),
});

const filterResponse: Filtered<Response> = (answer, filter) => {
  switch (answer.kind) {
    case 'http':
      return {
        ...pick(answer, ['kind', 'status', 'truncated', 'incomplete', 'headersMs', 'arrivalsMs']),
        // `whole` describes the original body, if `body` was reduced.
        ...(answer.whole === undefined ? {} : { whole: { bytes: answer.whole.bytes, sha256: filter.whole(answer.whole.sha256) } }),
        headers: filterStrings(answer.headers, filter),
        body: filteredBody(answer.body, filter),
        ...(answer.servedBy === undefined
          ? {}
          : { servedBy: { ...pick(answer.servedBy, ['node']), raw: filter.text(answer.servedBy.raw) } }),
      };
    case 'sql':
      return { ...pick(answer, ['kind', 'affected', 'tookMs', 'connectMs']), rows: answer.rows.map((row) => filterEntries(row, filter)) };
    case 'redis':
      return {
        ...pick(answer, ['kind', 'ttl', 'idleSeconds', 'others', 'timeMs', 'truncated']),
        ...(answer.keys === undefined ? {} : { keys: answer.keys.map(filter.text) }),
        ...(answer.counts === undefined ? {} : { counts: filterCounts(answer.counts, filter) }),
        ...(answer.watch === undefined ? {} : { watch: filterStoreWatch(answer.watch, filter) }),
      };
    case 'tls':
      return {
        ...pick(answer, ['kind', 'protocol', 'untrusted', 'asksForCertificate']),
        serverName: filter.text(answer.serverName),
        chain: answer.chain.map((entry) => filterCertificate(entry, filter)),
        ...(answer.wrongName === undefined ? {} : { wrongName: filter.text(answer.wrongName) }),
      };
    case 'bracket':
      // A bracket reads some state before and after it sends the requests under test (`stimuli`).
      return {
        kind: 'bracket',
        before: answer.before.map((outcome) => filteredOutcome(outcome, filter)),
        stimuli: answer.stimuli.map(filter.text),
        ...(answer.meanwhile && {
          meanwhile: answer.meanwhile.map(({ outcome, ...times }) => ({
            ...pick(times, ['satisfied', 'atMs']),
            outcome: filteredOutcome(outcome, filter),
          })),
        }),
        after: answer.after.map(({ outcome, ...times }) => ({
          ...pick(times, ['satisfied', 'waitedMs']),
          outcome: filteredOutcome(outcome, filter),
        })),
        problems: answer.problems.map(filter.text),
      };
    case 'convergence':
      // A convergence probe changes the configuration (`made` is the outcome of that), and watches when each node sees the change.
      return {
        kind: 'convergence',
        changes: answer.changes.map(({ name, made, watched }) => ({ name, made: filteredOutcome(made, filter), watched })),
        problems: answer.problems.map(filter.text),
      };
  }
};

/** Anonymises the outcome of a probe for an export, by replacing every word that is not on the filter's allowlist. */
export const filteredOutcome: Filtered<Outcome> = (outcome, filter) => {
  switch (outcome.kind) {
    case 'answered':
      return { kind: 'answered', answer: filterResponse(outcome.answer, filter) };
    case 'unanswered':
      return {
        ...pick(outcome, ['kind', 'class', 'setting']),
        message: filter.text(outcome.message),
        ...(outcome.proxy === undefined ? {} : { proxy: { url: filter.text(outcome.proxy.url), trouble: outcome.proxy.trouble } }),
      };
    case 'withheld':
      // The request was not sent.
      return { ...pick(outcome, ['kind', 'because']), detail: filter.text(outcome.detail) };
  }
};
