// Texts that several findings about model providers share. {suspect} and {suspects} are replaced with the names of the blamed providers.

/**
 * Returns a title such as "Calls to provider alpha fail", in a form for one provider and a form for several. The title speaks of calls,
 * because a failed call may never have reached the provider.
 */
export const providerCallsTitle = <const Outcome extends string>(outcome: Outcome) =>
  ({ one: `Calls to provider {suspect} ${outcome}`, several: `Calls to {suspects} ${outcome}` }) as const;

/** The first troubleshooting step for a provider that fails. */
export const ENDPOINT_CHECK = "From a node's machine, send one request to the endpoint of {suspects}, and read the whole response.";
