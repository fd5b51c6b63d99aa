import { allChecks } from '../../src/checks/registry.js';
import type { Check, CheckContext } from '../../src/engine/check.js';
import type { Judging } from '../../src/engine/judging.js';
import { memoizePerObject } from '../../src/model/once.js';
import type { ProbeRequest } from '../../src/model/probe-request.js';
import type { RunRecord } from '../../src/record/events.js';
import type { Document } from '../../src/report/document.js';
import { assessOnItsDay } from '../../src/run/assess.js';

/** Collects the keys of probes, including those of nested probes, which are recorded separately. */
class ProbeKeys {
  readonly all = new Set<string>();
  readonly #visited = new Set<object>();

  add(value: unknown): void {
    // Test cases that cover all nodes yield the same lists many times.
    if (typeof value !== 'object' || value === null || this.#visited.has(value)) return;
    this.#visited.add(value);
    if ('effect' in value && 'key' in value && typeof value.key === 'string') this.all.add(value.key);
    for (const part of Object.values(value)) this.add(part);
  }
}

/** Runs a check's generator unchanged, and collects the keys of all probes that it requests. */
function* collectProbeKeys<T>(work: Judging<T>, keys: ProbeKeys): Judging<T> {
  let step = work.next();
  while (step.done !== true) {
    keys.add(step.value);
    step = work.next(yield step.value);
  }
  return step.value;
}

export interface Judged {
  readonly record: RunRecord;
  readonly ctx: CheckContext;
  readonly document: Document;
  /** The keys of the probes whose responses the checks requested. */
  readonly lookedFor: ReadonlySet<string>;
}

/** Evaluates a stored run record with the current checks, and notes which of its probes they request. The result is cached. */
export const judged = memoizePerObject((record: RunRecord): Judged => {
  const keys = new ProbeKeys();
  const noted = allChecks.map((check): Check => ({ ...check, judge: (test, ctx) => collectProbeKeys(check.judge(test, ctx), keys) }));
  const { view, document } = assessOnItsDay(record, noted);
  return { record, ctx: view.ctx, document, lookedFor: keys.all };
});

/** Describes a probe without the names of nodes and users, which differ from record to record. */
function kindOf(probe: ProbeRequest): string {
  if (probe.kind === 'sql') return `SQL ${probe.sql}`;
  if (probe.kind === 'redis') return `Redis ${probe.op.name}`;
  if (probe.kind !== 'http') return probe.kind;
  const path = probe.path.replace(/(?<=\/u\/)[^/]+/, '{username}').replace(/aisbf-check-\w+|\?.*/g, '');
  const parts = Object.entries({
    chat: probe.chat?.kind,
    stream: probe.chat?.stream,
    body: probe.body,
    form: probe.form,
    jar: probe.jar,
    fresh: probe.fresh,
  });
  return [probe.method, path, ...parts.flatMap(([name, part]) => (part === undefined ? [] : [name]))].join(' ');
}

/** Lists the kinds of probes in these records that the current checks never request. This reveals a changed probe key, which breaks old records. */
export function lostKinds(runs: readonly Judged[]): readonly string[] {
  const [sent, found] = [new Set<string>(), new Set<string>()];
  for (const { record, lookedFor } of runs) {
    for (const { question } of record.observations) {
      // The runner sends this listing before a chat, so no check requests it by its key.
      if (question.kind === 'http' && question.listsProvider !== undefined) continue;
      const kind = kindOf(question);
      sent.add(kind);
      if (lookedFor.has(question.key)) found.add(kind);
    }
  }
  return [...sent].filter((kind) => !found.has(kind)).sort();
}
