import { expect, it } from 'vitest';
import { diagnosed } from '../../packages/aisbf-check/testing/stored/diagnosed.js';
import { stored } from '../../packages/aisbf-check/testing/stored/records.js';
import { contradictedFacts } from './contradicted-facts.js';

it.each([
  ['a05-model-has-second-slash', 'admin', '"admin" cannot call provider beta without the role admin', ['role']],
  ['a05-model-has-second-slash', 'admin', 'MySQL holds the role user for admin', ['role']],
  ['a05-model-has-second-slash', 'admin', 'The user account for admin is deactivated in the database', ['state']],
  ['a05-model-has-second-slash', 'admin', 'The token of "admin" lacks the API scope', ['scope']],
  // The token of ops has no row, so the run has read nothing about it.
  ['a05-model-has-second-slash', 'ops', 'The token of "ops" lacks the API scope', []],
  ['token-scope-mcp@current-readme', 'admin', 'The token of "admin" lacks the API scope', []],
  ['token-scope-mcp@current-readme', 'admin', 'MySQL gives admin the role admin', []],
  ['token-scope-mcp@current-readme', 'admin', 'Nodes deny "admin" the API scope, which MySQL grants', ['scope']],
])('in %s, a finding about %s that says `%s` contradicts %j', (record, identity, title, facts) => {
  const { view, findings } = diagnosed(stored(record));
  const [found = expect.unreachable()] = findings;
  const finding = { ...found, title, firstCheck: '', evidence: { ...found.evidence, facts: [] } };
  expect(contradictedFacts(view, { ...finding, culprits: [{ factor: 'identity', level: identity }] }, [])).toEqual(facts);
  expect(contradictedFacts(view, { ...finding, culprits: [] }, [identity])).toEqual(facts);
});
