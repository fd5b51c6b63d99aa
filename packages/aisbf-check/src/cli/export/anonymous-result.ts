import { omit } from 'es-toolkit';
import { warningsIn } from '../../diagnose/specs/unclear-specs.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Json, ResultData, TestResult } from '../../model/test-result.js';
import { mayShareConditions } from '../../privacy/fields/expect-keys.js';
import { RESULT_DATA_FIELDS, RESULT_FIELDS, UNMET_EXPECTATION_FIELDS } from '../../privacy/fields/results.js';
import { forExport, inOrderOf } from '../../privacy/fields/rules.js';
import type { Alias, Aliases } from './aliases.js';
import { withoutMessage } from './anonymous-specs.js';

/** What a failed spec expected, and what it got. */
interface ComparedValues {
  readonly expected: string;
  readonly received: string;
}

function aliasesOfComparedValues({ expected, received }: ResultData, alias: Aliases): ComparedValues | undefined {
  if (typeof expected !== 'string' || typeof received !== 'string') return undefined;
  return { expected: alias.value(expected), received: alias.value(received) };
}

/** @example `{ expectation: 'json.version', conditions: ['equals "2"'] }` becomes `{ expectation: 'value-3' }`. */
function anonymousUnmetExpectation(unmet: Readonly<Record<string, Json>>, alias: Aliases): Json {
  const name = String(unmet['expectation']);
  const shown = mayShareConditions(name, 'export') ? unmet : omit(unmet, ['conditions']);
  return inOrderOf(unmet, forExport(shown, UNMET_EXPECTATION_FIELDS, { expectation: alias.value(name) }));
}

function anonymousData(result: TestResult, compared: ComparedValues | undefined, alias: Aliases): ResultData {
  const data: ResultData = result.data;
  const { file, expected, received, unmetExpectations, spec, declared } = data;
  const unmet = isJsonList(unmetExpectations) ? unmetExpectations.filter(isJsonObject) : undefined;
  const fieldsWithRules = forExport(data, RESULT_DATA_FIELDS, {
    file: typeof file === 'string' ? alias.file(file) : undefined,
    expected: compared?.expected ?? expected,
    received: compared?.received ?? received,
    unmetExpectations: unmet?.map((expectation) => anonymousUnmetExpectation(expectation, alias)),
    warnings: 'warnings' in data ? warningsIn(result).map(withoutMessage) : undefined,
  });
  // Checks add fields of their own. The export later replaces the unknown words in them, as in all other fields.
  const otherFields = omit(data, Object.keys(RESULT_DATA_FIELDS));
  return inOrderOf(data, {
    ...otherFields,
    ...fieldsWithRules,
    ...(typeof spec === 'string' && { spec: alias.spec(spec) }),
    // Both fields quote the value that a `consistency` item expects.
    ...(declared !== undefined && { declared: alias.value(JSON.stringify(declared)), diff: [] }),
  });
}

/**
 * Returns the result of a spec with its status and code, but with aliases for the texts of the spec and of the response.
 * @param anonymousKey returns the key that a request has in the export. The `evidence` of a result lists such keys.
 * @example The reason of a spec that expected one text and got another becomes `expected value-1, got value-2`.
 */
export function anonymousResult(result: TestResult, alias: Aliases, anonymousKey: Alias): TestResult {
  const compared = aliasesOfComparedValues(result.data, alias);
  const anonymous = forExport(result, RESULT_FIELDS, {
    reason: compared === undefined ? result.code : `expected ${compared.expected}, got ${compared.received}`,
    evidence: result.evidence.map(anonymousKey),
    data: anonymousData(result, compared, alias),
  });
  return inOrderOf(result, anonymous);
}
