import { expected } from './expect.js';
import { refusingProvider } from './refusing-provider.js';
import { dependingOn } from './setup-edits.js';

/**
 * Fault: a provider refuses connections, and is the only member of each rotation (a weighted group of providers) that contains it. The
 * proof expects a closed port, and a fallback on no node.
 */
export const providerDown = refusingProvider({
  id: 'provider-down',
  title: 'a provider refuses connections, and routes depend on it alone',
  setup: (setup, { place: target }) => dependingOn(setup, target),
  spared: () => 0,
  expect: (provider) => expected(null, 'provider', 'route-policy', provider),
});
