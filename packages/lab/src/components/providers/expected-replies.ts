import type { ScriptRule } from 'fake-aisbf/upstreams';
import type { Lab } from '../../model/lab.js';
import { forSharedEndpoints, withKnownProviders } from './upstream-hosts.js';

/** Sets the replies that a team's specs expect. They apply after the rules of `upstreams.script`, which does not replace them. */
export async function loadExpectedReplies({ spec, internals }: Lab, rules: readonly ScriptRule[]): Promise<void> {
  await internals.providerSettings.put('/expected-replies', forSharedEndpoints(withKnownProviders(rules, spec), spec));
}
