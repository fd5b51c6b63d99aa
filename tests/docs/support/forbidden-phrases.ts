/** A phrase that the project's texts must not contain, with its replacement. */
export interface ForbiddenPhrase {
  readonly phrase: RegExp;
  readonly instead: string;
}

/** These phrases are forbidden in the strings of the program and in pages. */
export const FORBIDDEN: readonly ForbiddenPhrase[] = [
  { phrase: /\b(?:bring|brings|brought)\b[^.;:|]{0,40}\babout\b/i, instead: 'inject a fault' },
  { phrase: /\bheal(?:s|ed|ing)?\b/i, instead: 'revert a fault' },
  { phrase: /\blets? (?:anybody|anyone|nobody|strangers|others) in\b/i, instead: 'authentication is disabled' },
  { phrase: /\b(?:nobody|nobody else) needs a token\b/i, instead: 'authentication is disabled' },
  { phrase: /\bkeeps? callers waiting\b/i, instead: 'requests hang' },
  { phrase: /\bnow and then\b/i, instead: 'intermittent' },
  { phrase: /\bto blame\b|\bblam(?:e|es|ed|ing)\b/i, instead: 'suspect; false positive' },
  { phrase: /\bcould also be\b/i, instead: 'alternative' },
  { phrase: /\bfollows? (?:nothing|no one|one way in|the culprit|one (?:node|route|provider|identity))\b/i, instead: 'correlate with' },
  { phrase: /\b(?:left|leaves?|leaving) (?:it )?out\b/i, instead: 'skipped, excluded, or the default' },
  { phrase: /\bwhichever node asks\b/i, instead: 'through every node' },
  { phrase: /\bharness(?:'s)? (?:identity|user)\b|\buser of the harness\b/i, instead: 'dedicated test user' },
  { phrase: /\btak(?:e|es|en)\b[^.;:|]{0,30}\bout again\b|\btaken out again\b/i, instead: 'clean up' },
  { phrase: /\bcomes? whole\b|\bis not whole\b/i, instead: 'truncated, corrupted or malformed' },
  { phrase: /\bstdout is data\b|\bstderr is talk\b/i, instead: 'results go to stdout, logs and progress to stderr' },
  { phrase: /\bbeside reading\b|\bwhat may be done\b/i, instead: 'permissions, side effects' },
  { phrase: /\bthe most (?:that )?(?:the run|it) can take\b/i, instead: 'dry run; maximum cost' },
  { phrase: /\bdisguis(?:e|ed|es|ing)\b/i, instead: 'random names and order' },
  { phrase: /\b(?:cannot|could not|can) be told\b/i, instead: 'inconclusive; could not be evaluated' },
  { phrase: /\b(?:lost|loses|knows no|its|the|a broken) way (?:to|out|between)\b/i, instead: 'link, outbound network' },
  { phrase: /\bto (?:others|somebody else) than (?:those )?who asked\b/i, instead: 'to the wrong client' },
  { phrase: /\b(?:was|were|is|are) not asked(?: for)?\b|\basked for on every node\b/i, instead: 'not sent, not probed' },
  { phrase: /\bhealth question\b|\bquestions (?:to|that|of)\b/i, instead: 'probe, request' },
  { phrase: /\b(?:gives?|gave|gets?) no answer\b|\bno answer (?:at all|came|comes)\b/i, instead: 'does not respond' },
  { phrase: /\bnobody (?:is|else|listens|reads|owns)\b/i, instead: 'name who: no node, no client' },
  { phrase: /\bspreads? the blame\b|\bpart sick\b|\bsick (?:part|node)s?\b/i, instead: 'a component that is down or fails' },
  { phrase: /\bwardens?\b/i, instead: 'watchdog' },
  { phrase: /\bstand-ins? for\b/i, instead: "a lab's stub, a fake, or a substitute image; a stand-in is a member that replaces its route" },
  { phrase: /\bscheduler's locks?\b|\b(?:takes?|waits? for) (?:any|its) locks?\b/i, instead: "mutex; a lock is AISBF's" },
];

/** These words are forbidden only in pages, because the code uses them as names. */
export const FORBIDDEN_IN_PAGES: readonly ForbiddenPhrase[] = [
  { phrase: /\bcells?\b/i, instead: 'test, result' },
  { phrase: /\bgarbage\b/i, instead: 'truncated, corrupted or malformed' },
  { phrase: /\bask(?:s|ed|ing)?\b/i, instead: 'request, send, probe' },
  { phrase: /\banswer(?:s|ed|ing)?\b/i, instead: 'response, respond' },
  { phrase: /\brooms?\b/i, instead: 'module' },
  { phrase: /\bladder\b|\brungs?\b/i, instead: 'proof' },
];
