import { z } from 'zod';
import type { Observation } from '../model/observation.js';
import { oncePer } from '../model/once.js';
import { laterEvent, startedShape } from './event-schemas.js';
import {
  type ContractDecided,
  type Judged,
  type Planned,
  RECORD_VERSION,
  type Repeated,
  type RunEnded,
  type RunRecord,
  type RunStarted,
} from './events.js';
import { inTodaysWords } from './in-todays-words.js';
import { type JsonValue, jsonValues } from './json-values.js';
import { mergeRecords } from './merge-records.js';
import { messageOf, RecordError } from './record-error.js';
import { checkHeapToJudge, RecordTooLarge } from './record-limits.js';
import { checkFileSize, linesOf } from './record-lines.js';
import { Redactor } from './redact.js';
import { redactStoredEvent } from './redact-stored.js';
import { reviveCluster } from './revive-cluster.js';

/** One run of a file. */
interface Parts {
  readonly started: RunStarted;
  decided?: ContractDecided;
  planned?: Planned;
  ended?: RunEnded;
  readonly observations: Observation[];
  repeated?: Repeated[];
  judged?: Judged[];
}

const redactorOf = oncePer((started: RunStarted) => new Redactor([], started));

/**
 * Reads a run record back, a merged one, or an export of one. A last line that was torn off by a kill is left out. Secrets of the embedded cluster come
 * back without values, and secrets that earlier versions recorded from responses are redacted.
 *
 * @throws {RecordError} where the file cannot be read, is too large, is no record, or is of another version
 */
export async function readRecord(path: string): Promise<RunRecord> {
  const runs = await readRuns(path);
  const [first, ...others] = runs;
  if (first === undefined) throw notARecord(path, 'it holds no complete event');
  return { ...(others.length === 0 ? first : mergeRecords(runs)), path };
}

async function readRuns(path: string): Promise<readonly Parts[]> {
  const runs: Parts[] = [];
  try {
    await checkFileSize(path);
    for await (const json of jsonValues(linesOf(path))) take(runs, json, path);
    checkHeapToJudge(runs);
    return runs;
  } catch (cause) {
    if (cause instanceof RecordTooLarge) throw new RecordError(`Failed to read the run record ${path}: ${cause.message}`, { cause });
    throw cause;
  }
}

/**
 * Reads only how a run began: a folder may hold the records of a year. Of a merged record it is the start of its first part.
 *
 * @returns undefined where the file is no record, or cannot be read
 */
export async function readStart(path: string): Promise<RunStarted | undefined> {
  try {
    for await (const json of jsonValues(linesOf(path))) return startedOf(eventsIn(json)[0]);
  } catch {
    // Some other file.
  }
  return undefined;
}

/** A record from its events, as {@link readRecord} gives it. @throws where they are none, or the first one is not the start */
export function recordOf(events: Iterable<unknown>): RunRecord {
  const runs: Parts[] = [];
  for (const event of events) takeEvent(runs, event);
  const [first, ...others] = runs;
  if (first === undefined) throw new Error('Failed to make a record: it has no events.');
  return others.length === 0 ? first : mergeRecords(runs);
}

/** `jq -s` and PowerShell put all events into one array. */
function eventsIn(json: JsonValue): readonly unknown[] {
  if ('error' in json) throw json.error;
  return Array.isArray(json.value) ? json.value : [json.value];
}

function take(runs: Parts[], json: JsonValue, path: string): void {
  try {
    for (const event of eventsIn(json)) takeEvent(runs, event);
  } catch (cause) {
    throw notARecord(path, `line ${json.line}: ${sayWhy(cause)}`, cause);
  }
}

const isStart = (json: unknown): boolean => typeof json === 'object' && json !== null && 'type' in json && json.type === 'run-started';

/** A merged record holds one run after the other. */
function takeEvent(runs: Parts[], json: unknown): void {
  const run = runs.at(-1);
  if (run === undefined || isStart(json)) runs.push({ started: startedOf(json), observations: [] });
  else takeLater(run, json);
}

function startedOf(json: unknown): RunStarted {
  const version = z.looseObject({ record: z.number() }).safeParse(json);
  if (version.success && version.data.record !== RECORD_VERSION) {
    throw new Error(`it is of version ${version.data.record}, and this program reads version ${RECORD_VERSION}`);
  }
  const started = startedShape.parse(json);
  return { ...started, cluster: reviveCluster(started.cluster) };
}

function takeLater(parts: Parts, json: unknown): void {
  const event = redactStoredEvent(laterEvent.parse(json), redactorOf(parts.started));
  switch (event.type) {
    case 'observed':
      parts.observations.push(inTodaysWords(event.observation));
      break;
    case 'planned':
      parts.planned = event;
      break;
    case 'repeated':
      parts.repeated ??= [];
      parts.repeated.push(event);
      break;
    case 'judged':
      parts.judged ??= [];
      parts.judged.push(event);
      break;
    case 'contract-decided':
      parts.decided = event;
      break;
    case 'run-ended':
      parts.ended = event;
      break;
  }
}

const sayWhy = (cause: unknown): string => (cause instanceof z.ZodError ? z.prettifyError(cause).replaceAll('\n', ' ') : messageOf(cause));

const notARecord = (path: string, why: string, cause?: unknown): RecordError =>
  new RecordError(`Failed to read the run record ${path}: ${why}. Please name a record that this version of aisbf-check wrote.`, {
    cause,
  });
