import { createHmac, randomBytes } from 'node:crypto';
import type { Cluster } from '../../cluster-file/cluster.js';
import { redactedAs, replaceRedacted } from '../../model/redacted.js';
import type { RunStarted } from '../events.js';
import { findSecrets } from './find-secrets.js';
import { isSecretValue, secrecyOf } from './secret-names.js';

/** This key never leaves the process. With it, anybody could test guesses of a password against a digest. */
const PROCESS_KEY = randomBytes(32);
const DIGEST_LENGTH = 12;
/** Limits what is kept for {@link ForeignSecrets.restore}, whatever nodes return. */
const MAX_REMEMBERED = 10_000;
const MAX_REMEMBERED_LENGTH = 4096;

/** A secret has the same digest in JSON, where it may be escaped, and in a Redis key. */
function unescaped(written: string): string {
  if (!written.includes('\\')) return written;
  try {
    return String(JSON.parse(`"${written}"`));
  } catch {
    // The backslash is not a JSON escape, so it belongs to the secret.
    return written;
  }
}

const stringsIn = (value: unknown): readonly string[] => {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
};

/** Returns the values that the cluster file expects in responses. They are in the record anyway, and redacting them would fail the expectation. */
function expectedValues({ consistency, routes, specs = [] }: Cluster): ReadonlySet<string> {
  const matchers = specs.flatMap(({ steps }) => steps.flatMap(({ expect }) => expect.map((entry) => 'matcher' in entry && entry.matcher)));
  const ofRoutes = routes.map(({ expect }) => [expect.prompt, expect.content]);
  const texts = stringsIn([consistency.map(({ value }) => value), ofRoutes, matchers]);
  return new Set(texts.flatMap((text) => [text, ...findSecrets(text).map(({ start, end }) => text.slice(start, end))]));
}

/** The run that digests are keyed for. */
export type RedactedRun = Pick<RunStarted, 'cluster' | 'seed' | 'at' | 'shard'>;

/** Replaces secrets that the run was not given, such as the keys of providers, with keyed digests. */
export class ForeignSecrets {
  readonly #key: Buffer;
  readonly #expected: ReadonlySet<string>;
  readonly #secretsByMarker = new Map<string, string>();

  /** Within one process, all instances for the same run give the same digests. */
  constructor(run?: RedactedRun) {
    const runId = run === undefined ? randomBytes(16) : (run.shard?.run ?? `${run.seed} ${run.at}`);
    this.#key = createHmac('sha256', PROCESS_KEY).update(runId).digest();
    this.#expected = run === undefined ? new Set() : expectedValues(run.cluster);
  }

  redact(text: string): string {
    let redacted = '';
    let position = 0;
    for (const { start, end } of findSecrets(text)) {
      const written = text.slice(start, end);
      redacted += text.slice(position, start) + (this.#markerUnlessExpected(unescaped(written)) ?? written);
      position = end;
    }
    return redacted + text.slice(position);
  }

  /** Redacts the value of a header or a column, whose name may show that all of it is a secret. */
  redactField(name: string, value: string): string {
    return isSecretValue(secrecyOf(name), value) ? (this.#markerUnlessExpected(value) ?? value) : this.redact(value);
  }

  /** Puts the secrets back. The result must not be recorded. */
  restore(text: string): string {
    return replaceRedacted(text, (marker) => this.#secretsByMarker.get(marker) ?? marker);
  }

  /** Returns the marker of a value that is known to be a secret. It can always be restored. */
  hide(secret: string): string {
    const marker = this.#computeMarker(secret);
    this.#secretsByMarker.set(marker, secret);
    return marker;
  }

  #computeMarker(secret: string): string {
    return redactedAs(createHmac('sha256', this.#key).update(secret).digest('hex').slice(0, DIGEST_LENGTH));
  }

  #markerUnlessExpected(secret: string): string | undefined {
    if (this.#expected.has(secret)) return undefined;
    const marker = this.#computeMarker(secret);
    if (this.#secretsByMarker.size < MAX_REMEMBERED && secret.length <= MAX_REMEMBERED_LENGTH) this.#secretsByMarker.set(marker, secret);
    return marker;
  }
}
