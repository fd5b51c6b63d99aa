/** Why and until when a known problem is tolerated. `expires` is the last day on which it is, as YYYY-MM-DD. */
export interface Reprieve {
  readonly reason: string;
  readonly link?: string;
  readonly expires: string;
}

export const utcDateOf = (time: Date): string => time.toISOString().slice(0, 'YYYY-MM-DD'.length);

export const isExpired = ({ expires }: Reprieve, now: Date): boolean => utcDateOf(now) > expires;
