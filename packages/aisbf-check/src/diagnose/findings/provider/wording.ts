/** The title speaks of calls, because a failed call may never have reached the provider. */
export const providerCallsTitle = <const Outcome extends string>(outcome: Outcome) =>
  ({ one: `Calls to provider {suspect} ${outcome}`, several: `Calls to {suspects} ${outcome}` }) as const;

export const ENDPOINT_CHECK = "From a node's machine, send one request to the endpoint of {suspects}, and read the whole response.";
