/** A project of vitest.config.ts, and whether it runs here; where not, why, and whether it was asked for. */
export type Choice =
  | { readonly name: string; readonly run: true }
  | { readonly name: string; readonly run: false; readonly fault: boolean; readonly why: string };

export function chooseProjects(
  request: { readonly named?: readonly string[]; readonly all?: boolean; readonly isCi?: boolean },
  can?: Readonly<Record<string, () => Promise<boolean | string>>>,
): Promise<readonly Choice[]>;
