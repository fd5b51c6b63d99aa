/** What a page without one of the playbook's symptoms stands under. */
export const NO_SYMPTOM = 'none of the four';

/** Stands below each command that starts a lab. */
export const LAB_NEEDED = 'The lab is a package of its own, aisbf-check-lab: see `aisbf-check explain install`.';

export interface Page {
  readonly id: string;
  /** A `guide` is a page of `docs` as a whole, found by its id only: it has words of everything. */
  readonly kind: 'symptom' | 'finding' | 'check' | 'fault' | 'faq' | 'guide';
  /** One sentence. */
  readonly summary: string;
  /** In the playbook's words, or `NO_SYMPTOM`; checks and requests have none. */
  readonly symptom?: string;
  readonly layer?: string;
  /** Markdown. */
  readonly text: string;
}

/** The first sentence below the first heading `## ...`, on one line; Markdown's marks are taken away. */
export function firstSentence(text: string): string {
  const body = text.split(/^## .*$/m)[1] ?? text;
  const paragraph = body.trim().split('\n\n')[0] ?? '';
  return (/^.*?[.:](?= |$)/.exec(paragraph.replace(/\s+/g, ' '))?.[0] ?? paragraph).replace(/[*`]/g, '').replace(/:$/, '.');
}
