/** A page has this text as its `symptom` if none of the 4 symptoms in AISBF's troubleshooting playbook fits. */
export const NO_SYMPTOM = 'none of the four';

/** Pages print this note after each command that starts a lab. */
export const LAB_NEEDED = 'The lab is a package of its own, aisbf-check-lab: see `aisbf-check explain install`.';

export interface Page {
  readonly id: string;
  /** Guides are searched by section, because their long texts would push the findings out of any list. Topics are found only by id. */
  readonly kind: 'symptom' | 'finding' | 'check' | 'fault' | 'faq' | 'guide' | 'topic';
  /** The summary is one sentence. */
  readonly summary: string;
  /** The symptom as the playbook words it, or `NO_SYMPTOM`. Checks and FAQ entries have none. */
  readonly symptom?: string;
  readonly layer?: string;
  /** The content, as Markdown. */
  readonly text: string;
  /** The Markdown file of a guide or reference page. Its `text` may add parts of other pages, which a search must not find twice. */
  readonly ownText?: string | undefined;
}

/** Returns the first sentence below the first `##` heading, on one line and without Markdown markup. */
export function firstSentence(text: string): string {
  const body = text.split(/^## .*$/m)[1] ?? text;
  const paragraph = body.trim().split('\n\n')[0] ?? '';
  const oneLine = paragraph.replace(/\s+/g, ' ');
  // A colon ends the sentence too, and is replaced with a full stop.
  const sentence = /^.*?[.:](?= |$)/.exec(oneLine)?.[0] ?? paragraph;
  return sentence.replace(/[*`]/g, '').replace(/:$/, '.');
}
