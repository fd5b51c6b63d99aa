/** One line of the output of `doctor`. Despite the name, it may also report that something is fine. */
export interface Complaint {
  readonly title: string;
  /** A `note` is information, and does not mean that anything is wrong. */
  readonly state: 'ok' | 'problem' | 'note';
  readonly detail: string;
  /** Commands that the user can copy to fix the problem. */
  readonly copy?: readonly string[];
  /** Lines to paste into a spec file. */
  readonly specs?: readonly string[];
}
