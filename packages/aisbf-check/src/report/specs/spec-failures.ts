import { uniq, uniqBy } from 'es-toolkit';
import { safeRerunCommand } from '../../diagnose/phrases/safe-commands.js';
import { MAX_COMMAND_LENGTH } from '../../diagnose/specs/next-command.js';
import { toJson } from '../../engine/json.js';
import { dataStrings, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { ShortForm, SourceLocation, Spec } from '../../model/spec.js';
import { describeMarkedPrompt } from '../../specs/send/chat-body.js';
import { oneLine } from '../one-line.js';
import { repeatCommand } from '../repeat.js';
import { codeFrame } from './code-frame.js';
import { reasonOf, shortFormMismatch } from './short-form-mismatch.js';
import { casesBySpec, failureLocationOf, hasSpecResult, specDataOf, specOrShortFormOf } from './spec-cases.js';
import { targetText } from './test-name.js';

/** The tests of one spec that failed, or were inconclusive, at the same position in its file. */
export interface SpecFailure {
  readonly spec: Spec | ShortForm;
  /** The test whose values and command are shown. */
  readonly first: JudgedCase;
  readonly cases: readonly JudgedCase[];
}

export interface FailureDetails {
  readonly file: string;
  readonly at: SourceLocation;
  /** The position as text, such as `specs/app.yaml:9:15`. */
  readonly position: string;
  /** Where the tests ran, such as `on aisbf-1, on aisbf-3 as shop`. */
  readonly targets: string;
  readonly frame: string | undefined;
  readonly fields: readonly (readonly [label: string, text: string])[];
  readonly command: string | undefined;
}

const MAX_TARGETS = 4;
const MAX_RECEIVED_VALUES = 3;
const MAX_TEXT_LENGTH = 1_000;

/**
 * Groups the failed tests of each spec by the position at which they failed. Groups of inconclusive tests come last.
 * @param separately true puts each test into a group of its own
 */
export function specFailures(view: RunView, separately = false): readonly SpecFailure[] {
  // The result of a route has no line or column. Its field `unmet` names the failed expectation instead.
  const groupKeyOf = ({ id, result: { code, data } }: JudgedCase): string =>
    separately ? id : `${code} ${data['line']} ${data['column']} ${data['unmet']}`;
  const failuresWith = (status: 'fail' | 'unknown'): readonly SpecFailure[] =>
    casesBySpec(view).flatMap(({ spec, cases }) => {
      const withStatus = cases.filter(({ result }) => result.status === status);
      const groups = [...mapByKnownKey(withStatus, groupKeyOf).values()];
      return groups.flatMap((group) => (group[0] ? [{ spec, first: group[0], cases: group }] : []));
    });
  return [...failuresWith('fail'), ...failuresWith('unknown')];
}

function targetsOf(cases: readonly JudgedCase[]): string {
  const identities = uniq(cases.map(({ test }) => test.identity));
  const sharedIdentity = cases.length > 1 && identities.length === 1 ? identities[0] : undefined;
  const targets = uniq(cases.map(({ test }) => targetText(sharedIdentity === undefined ? test : { ...test, identity: undefined })));
  const more = targets.length > MAX_TARGETS ? `and ${targets.length - MAX_TARGETS} more` : '';
  return [targets.slice(0, MAX_TARGETS).join(', '), more, targetText({ identity: sharedIdentity })].filter(Boolean).join(' ');
}

/** A long curl command gives way to the command that runs the spec again. */
function commandOf({ spec, first }: SpecFailure, view: RunView, maxLength: number): string | undefined {
  const command = repeatCommand(first, view);
  if (command === undefined || command.length <= maxLength) return command;
  return safeRerunCommand(view, hasSpecResult(first) ? { spec: spec.name } : { checks: [first.test.check] });
}

export const valuesOf = (judged: JudgedCase, view: RunView) => shortFormMismatch(judged, view) ?? specDataOf(judged.result);

/** Returns a `received` field for each distinct value, because nodes that fail at the same line may have returned different values. */
function receivedFields(cases: readonly JudgedCase[], view: RunView): FailureDetails['fields'] {
  const byValue = [...mapByKnownKey(cases, (judged) => valuesOf(judged, view).received ?? '')].filter(([value]) => value !== '');
  return byValue.slice(0, MAX_RECEIVED_VALUES).map(([value, group]) => {
    const text = oneLine(value, MAX_TEXT_LENGTH);
    return ['received', byValue.length === 1 ? text : `${text} (${targetsOf(group)})`];
  });
}

/** Returns the further expectations that these chats missed, and their replies. A field that is not true of all names its targets. */
export function chatFields(cases: readonly JudgedCase[]): FailureDetails['fields'] {
  const entries = cases.filter(hasSpecResult).flatMap((judged) => {
    const { otherMismatches = [], reply } = judged.result.data;
    return [
      ...otherMismatches.map(({ expected, received }) => ({
        judged,
        label: 'also',
        key: expected,
        text: `expected ${expected}, got ${received}`,
      })),
      ...(reply === undefined ? [] : [{ judged, label: 'reply', key: reply, text: reply }]),
    ];
  });
  const fieldsWith = (wanted: string): FailureDetails['fields'] =>
    uniqBy(
      entries.filter(({ label }) => label === wanted),
      ({ key }) => key,
    ).map(({ label, text }) => {
      const group = entries.filter((entry) => entry.text === text).map(({ judged }) => judged);
      return [label, `${oneLine(text, MAX_TEXT_LENGTH)}${group.length === cases.length ? '' : ` (${targetsOf(group)})`}`];
    });
  return [...fieldsWith('also'), ...fieldsWith('reply').slice(0, MAX_RECEIVED_VALUES)];
}

/** A small model may react to the cache marker, so a wrong completion is shown with the prompt that it answers. */
function sentField({ result }: JudgedCase, { responses }: RunView): FailureDetails['fields'] {
  const request = responses.get(result.evidence[0] ?? '')?.question;
  const isWrongCompletion = result.code === 'unmet-expectation' && request?.kind === 'http' && request.chat !== undefined;
  const prompt = isWrongCompletion ? describeMarkedPrompt(toJson(request.body)) : undefined;
  return prompt === undefined ? [] : [['sent', oneLine(prompt, MAX_TEXT_LENGTH)]];
}

function removedField(judged: JudgedCase): FailureDetails['fields'] {
  const names = dataStrings(judged, 'removedVariables').join(', ');
  return names === '' ? [] : [['unset', `${oneLine(names, MAX_TEXT_LENGTH)} (secrets of the cluster file)`]];
}

export function failureDetails(
  failure: SpecFailure,
  view: RunView,
  maxCommandLength = MAX_COMMAND_LENGTH,
  frameWidth?: number,
): FailureDetails {
  const { spec, first, cases } = failure;
  const file = specDataOf(first.result).file || spec.file;
  const { expected, received } = valuesOf(first, view);
  const at = failureLocationOf(spec, first);
  const reason = reasonOf(first, view);
  const comparison = `expected ${expected}, got ${received}`;
  return {
    file,
    at,
    position: 'isCommand' in spec ? 'the command after --' : `${oneLine(file)}:${at.line}:${at.column}`,
    targets: targetsOf(cases),
    frame: codeFrame(spec, at, frameWidth),
    fields: [
      ...(reason === comparison
        ? []
        : [['reason', oneLine(reason.replace(comparison, 'the expectation below was not met'), MAX_TEXT_LENGTH)] as const]),
      ...(expected === undefined ? [] : [['expected', oneLine(expected, MAX_TEXT_LENGTH)] as const]),
      ...receivedFields(cases, view),
      ...chatFields(cases),
      ...sentField(first, view),
      ...removedField(first),
    ],
    command: commandOf(failure, view, maxCommandLength),
  };
}

export function caseFailure(judged: JudgedCase, view: RunView): FailureDetails | undefined {
  const { status } = judged.result;
  const spec = status === 'fail' || status === 'unknown' ? specOrShortFormOf(judged, view) : undefined;
  return spec && failureDetails({ spec, first: judged, cases: [judged] }, view);
}

export const failureText = ({ position, frame, fields, command }: FailureDetails): string =>
  [
    position,
    ...(frame === undefined ? [] : [frame]),
    ...fields.map(([label, text]) => `${label}: ${text}`),
    ...(command === undefined ? [] : ['Repeat it with:', command]),
  ].join('\n');
