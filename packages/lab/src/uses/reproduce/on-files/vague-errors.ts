import { uniq } from 'es-toolkit';
import { LIMIT_FIELDS } from '../../../components/replay/request-changes.js';
import { namesNoChangedField } from '../../../components/replay/response-holds.js';
import type { RecordedProvider } from './lab-on-files.js';

function warningFor({ provider, model, response, changes, isInferred, acceptsLimit }: RecordedProvider): string | undefined {
  // An inferred failure has no recorded error.
  if (isInferred || changes === undefined || !namesNoChangedField(response, changes)) return undefined;
  const repairs = Object.keys(changes.fields).map((name) =>
    acceptsLimit && LIMIT_FIELDS.includes(name) ? `a lower ${name}` : `any change of ${name}`,
  );
  if (repairs.length === 0) return undefined;
  return `the recorded ${response.status} of "${provider}/${model}" does not say which setting is wrong, so ${repairs.join(' or ')} turns the test green. Please verify the repair on the cluster`;
}

/** Returns a warning for each recorded error that rejects a request without naming one of the fields that the node changed in it. */
export const vagueErrors = (rules: readonly RecordedProvider[]): readonly string[] => uniq(rules.flatMap((rule) => warningFor(rule) ?? []));
