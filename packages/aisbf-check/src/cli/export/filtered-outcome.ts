import { mapValues, pick } from 'es-toolkit';
import type { Certificate, Outcome, Response, StoreWatch } from '../../model/observation.js';
import { filteredBody } from './filtered-body.js';
import type { WordFilter } from './word-filter.js';

// Every kept field is listed by name, so a new response field stays out of exports until it is added here.

type Anonymiser<T> = (value: T, filter: WordFilter) => T;

/** Numbers are kept, because counts and times are the evidence. */
function filterEntries<T>(map: Readonly<Record<string, T>>, filter: WordFilter): Record<string, T | string> {
  const values = mapValues(map, (value) => (typeof value === 'string' ? filter.text(value) : value));
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [filter.text(name), value]));
}

const filterStrings = (map: Readonly<Record<string, string>>, filter: WordFilter): Record<string, string> => filterEntries(map, filter);

const filterCounts: Anonymiser<Readonly<Record<string, number>>> = (counts, filter) => {
  const numericEntries = Object.entries(counts).filter(([, count]) => Number.isFinite(count));
  return Object.fromEntries(numericEntries.map(([name, count]) => [filter.text(name), count]));
};

const filterStoreWatch: Anonymiser<StoreWatch> = ({ lost, writes, denied, said, ...measurements }, filter) => ({
  ...pick(measurements, ['forMs', 'replies', 'medianMs', 'late', 'canaries']),
  lost: { times: lost.times, words: lost.words.map(filter.text) },
  writes: { tried: writes.tried, refused: writes.refused, words: writes.words.map(filter.text) },
  denied: denied.map(filter.text),
  ...(said === undefined ? {} : { said: { before: filterStrings(said.before, filter), now: filterStrings(said.now, filter) } }),
});

const filterCertificate: Anonymiser<Certificate> = ({ subject, issuer, altNames, fingerprint, ...dates }, filter) => ({
  ...pick(dates, ['validFrom', 'validTo']),
  subject: filter.text(subject),
  issuer: filter.text(issuer),
  altNames: altNames.map(filter.text),
  fingerprint: filter.whole(fingerprint),
});

const filterResponse: Anonymiser<Response> = (response, filter) => {
  switch (response.kind) {
    case 'http':
      return {
        ...pick(response, ['kind', 'status', 'truncated', 'incomplete', 'headersMs', 'arrivalsMs', 'firstTokenMs']),
        ...(response.whole === undefined ? {} : { whole: { bytes: response.whole.bytes, sha256: filter.whole(response.whole.sha256) } }),
        headers: filterStrings(response.headers, filter),
        body: filteredBody(response.body, filter),
        ...(response.servedBy === undefined
          ? {}
          : { servedBy: { ...pick(response.servedBy, ['node']), raw: filter.text(response.servedBy.raw) } }),
      };
    case 'sql':
      return {
        ...pick(response, ['kind', 'affected', 'tookMs', 'connectMs']),
        rows: response.rows.map((row) => filterEntries(row, filter)),
      };
    case 'redis':
      return {
        ...pick(response, ['kind', 'ttl', 'idleSeconds', 'others', 'timeMs', 'truncated']),
        ...(response.keys === undefined ? {} : { keys: response.keys.map(filter.text) }),
        ...(response.counts === undefined ? {} : { counts: filterCounts(response.counts, filter) }),
        ...(response.watch === undefined ? {} : { watch: filterStoreWatch(response.watch, filter) }),
      };
    case 'tls':
      return {
        ...pick(response, ['kind', 'protocol', 'untrusted', 'asksForCertificate']),
        serverName: filter.text(response.serverName),
        chain: response.chain.map((entry) => filterCertificate(entry, filter)),
        ...(response.wrongName === undefined ? {} : { wrongName: filter.text(response.wrongName) }),
      };
    case 'bracket':
      return {
        kind: 'bracket',
        before: response.before.map((outcome) => filteredOutcome(outcome, filter)),
        stimuli: response.stimuli.map(filter.text),
        ...(response.meanwhile && {
          meanwhile: response.meanwhile.map(({ outcome, ...times }) => ({
            ...pick(times, ['satisfied', 'atMs']),
            outcome: filteredOutcome(outcome, filter),
          })),
        }),
        after: response.after.map(({ outcome, ...times }) => ({
          ...pick(times, ['satisfied', 'waitedMs']),
          outcome: filteredOutcome(outcome, filter),
        })),
        problems: response.problems.map(filter.text),
      };
    case 'convergence':
      return {
        kind: 'convergence',
        changes: response.changes.map(({ name, made, watched }) => ({ name, made: filteredOutcome(made, filter), watched })),
        problems: response.problems.map(filter.text),
      };
  }
};

export const filteredOutcome: Anonymiser<Outcome> = (outcome, filter) => {
  switch (outcome.kind) {
    case 'answered':
      return { kind: 'answered', answer: filterResponse(outcome.answer, filter) };
    case 'unanswered':
      return {
        ...pick(outcome, ['kind', 'class', 'setting', 'partial']),
        message: filter.text(outcome.message),
        ...(outcome.proxy === undefined ? {} : { proxy: { url: filter.text(outcome.proxy.url), trouble: outcome.proxy.trouble } }),
      };
    case 'withheld':
      return { ...pick(outcome, ['kind', 'because']), detail: filter.text(outcome.detail) };
  }
};
