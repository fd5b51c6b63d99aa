import { uniq } from 'es-toolkit';
import { namesNoChangedField } from '../../../components/replay/response-holds.js';
import type { RecordedProvider } from './lab-on-files.js';

/**
 * Returns a warning for each recorded error that rejects a request without naming what the node changed in it.
 * An inferred failure has no recorded error.
 */
export const vagueErrors = (rules: readonly RecordedProvider[]): readonly string[] =>
  uniq(
    rules
      .filter(({ response, changes, isInferred }) => !isInferred && changes !== undefined && namesNoChangedField(response, changes))
      .map(
        ({ provider, model, response }) =>
          `the recorded ${response.status} of "${provider}/${model}" does not say which setting is wrong, so any change of the request turns the test green. Please verify the repair on the cluster`,
      ),
  );
