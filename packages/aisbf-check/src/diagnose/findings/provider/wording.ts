/** Returns a title that says what happens to the calls. It leaves open whether they reached the provider. */
export const callsToProvider = <const Outcome extends string>(outcome: Outcome) =>
  ({ one: `Calls to provider {suspect} ${outcome}`, several: `Calls to {suspects} ${outcome}` }) as const;

export const ENDPOINT_CHECK = "From a node's machine, send one request to the endpoint of {suspects}, and read the whole response.";
