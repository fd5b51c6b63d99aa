/** Why and until when a known problem is tolerated. `expires` is the last day on which it is, as YYYY-MM-DD. */
export interface Reprieve {
  readonly reason: string;
  readonly link?: string;
  readonly expires: string;
}
