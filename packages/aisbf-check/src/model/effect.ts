/** The side effect of a probe: `read` has none, `mutates` writes test data that is cleaned up later, and `spends` causes paid completions. */
export type Effect = 'read' | 'mutates' | 'spends';

/** A permission that the user can grant. `harm` allows further requests to a failing provider, although they may put it into cooldown. */
export type Allowance = 'mutates' | 'spends' | 'harm';
