/** One line of the output of `aisbf-check doctor`, which checks the setup. A line reports a success, a problem or a note. */
export interface Complaint {
  readonly title: string;
  /** A `note` is information, and does not mean that anything is wrong. */
  readonly state: 'ok' | 'problem' | 'note';
  readonly detail: string;
  /** Commands that the user can copy to fix the problem. */
  readonly copy?: readonly string[];
  /** Suggested tests, as YAML lines that the user can paste into a spec file. */
  readonly specs?: readonly string[];
}
