/** An exception that allows a forbidden phrase in one file. */
export interface AllowedPhrase {
  readonly file: string;
  readonly text: string;
  readonly why: string;
}

export const ALLOWED: readonly AllowedPhrase[] = [
  {
    file: 'packages/aisbf-check/src/checks/verify/shared-database/canary-row.ts',
    text: ', asked for on every node',
    why: 'part of a key that stored records hold',
  },
  { file: 'packages/lab/src/api/start-lab.ts', text: 'disguise', why: 'a key of the options of startLab' },
];
