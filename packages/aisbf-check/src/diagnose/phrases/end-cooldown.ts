/** Prints how to enable a provider on every node, which also ends its cooldown and clears its count of failures. */
export const EXPLAIN_ENABLING = 'aisbf-check explain end-a-cooldown';
