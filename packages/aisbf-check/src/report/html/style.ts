/**
 * The style sheet of the HTML report, for light and dark mode. Paper cannot scroll, so print takes the narrow layout of a phone.
 * Failures have words or marks beside their colour, except in the bars of the history.
 */
export const STYLE = `
:root { color-scheme: light dark; --back: #fff; --text: #1b1f24; --dim: #57606a; --line: #d0d7de; --soft: #f6f8fa; --bad: #b42318; --warn: #8a5a00; --good: #1a7f37; --link: #0550ae }
@media (prefers-color-scheme: dark) { :root { --back: #0d1117; --text: #e6edf3; --dim: #9da7b3; --line: #30363d; --soft: #161b22; --bad: #ff8b80; --warn: #e3b341; --good: #56d364; --link: #79b8ff } }
* { box-sizing: border-box }
body { margin: 0 auto; max-width: 72rem; padding: 1.5rem; background: var(--back); color: var(--text); font: 1rem/1.5 system-ui, sans-serif; overflow-wrap: break-word }
h1 { font-size: 1.5rem; margin: 0 } h2 { font-size: 1.2rem; margin: 2rem 0 .5rem } h3, article h2 { font-size: 1.1rem; margin: 0 0 .5rem } h3 { margin-top: 1.5rem }
a { color: var(--link) } p { margin: .25rem 0 }
.dim, span.waived { color: var(--dim) } .fail, span.error, span.critical { color: var(--bad) } .added { color: var(--link) } .unknown, span.warning, td.warning { color: var(--warn) } .pass { color: var(--good) }
article { border: 1px solid var(--line); border-left: .35rem solid var(--bad); border-radius: .4rem; padding: 1rem; margin: 1rem 0 }
article.warning { border-left-color: var(--warn) } article.waived { border-left-color: var(--line) }
dl { display: grid; grid-template-columns: 8rem 1fr; gap: .25rem 1rem; margin: 0; align-items: baseline } dt { color: var(--dim) } dd { margin: 0; min-width: 0 }
code, pre { font: .9rem/1.4 ui-monospace, monospace } pre { background: var(--soft); border: 1px solid var(--line); border-radius: .3rem; padding: .5rem; margin: .25rem 0; white-space: pre-wrap; overflow-wrap: anywhere }
.scroll { overflow-x: auto } table { border-collapse: collapse } th, td { border: 1px solid var(--line); padding: .25rem .6rem; text-align: left } thead th { background: var(--soft) } tbody th { font-weight: 400 } td pre { margin: 0; border: 0; background: none; padding: 0 }
.compared { width: 100%; margin: .5rem 0 1rem } .compared caption { text-align: left; font: .9rem/1.4 ui-monospace, monospace; padding-bottom: .25rem } .compared th { width: 40% } .compared :is(caption, th, td) { overflow-wrap: anywhere; vertical-align: top }
details { border-top: 1px solid var(--line); padding: .5rem 0 } summary { cursor: pointer }
.specs { width: 100%; margin-bottom: 1rem } .specs td { white-space: nowrap } .specs :is(th, td) { vertical-align: top } .specs tbody th { overflow-wrap: anywhere; width: 45%; min-width: 8rem } :is(.specs, dd) details { border: 0; padding: 0 } .specs ul { margin: 0; padding-left: 1.25rem }
.turns { margin: 0; padding: 0; list-style: none } .turns li { border-left: .2rem solid var(--line); margin: .5rem 0; padding-left: .75rem } .turns li:has(.fail) { border-color: var(--bad) } .turns dd { white-space: pre-wrap }
pre.frame { white-space: pre; overflow-x: auto } summary, dd { overflow-wrap: anywhere }
svg { width: 100%; background: var(--soft); border: 1px solid var(--line) } svg text { fill: var(--text); font: 13px system-ui, sans-serif }
svg text.cross { font-size: 17px; font-weight: 700; text-anchor: middle; stroke: var(--soft); stroke-width: 3px; paint-order: stroke; pointer-events: none }
svg.bars { width: 22rem; max-width: 60vw; display: block; border: 0 }
svg .pass { fill: var(--good) } svg .unknown { fill: var(--warn) } svg .fail { fill: var(--bad) } svg .waived { fill: var(--dim) } svg line { stroke: var(--line) }
.legend { display: flex; flex-wrap: wrap; gap: 0 1.25rem; margin: .25rem 0; padding: 0; list-style: none; color: var(--dim) }
.swatch { display: inline-block; width: .75rem; height: .75rem; margin-right: .4rem; background: currentColor; print-color-adjust: exact }
@media print { h2 { break-after: avoid } pre.frame { white-space: pre-wrap } }
@media print, (max-width: 40rem) {
body { padding: .75rem } dl { grid-template-columns: 1fr } dt { margin-top: .5rem } svg.bars { max-width: 100% }
.grid { font-size: .8rem; width: 100% } .grid th, .grid td { padding: .2rem } .grid thead th { vertical-align: bottom } .grid thead span { writing-mode: vertical-rl; rotate: 180deg; white-space: nowrap }
table:not(.grid) { width: 100%; overflow-wrap: anywhere } table:not(.grid) tr { display: flex; flex-wrap: wrap; border: 1px solid var(--line); margin-bottom: .25rem }
table:not(.grid) :is(th, td) { border: 0; max-width: 100% } table:not(.grid) tbody th { width: 100%; font-weight: 600 } table:not(.grid) thead tr { background: var(--soft); font-size: .8rem }
}
`;

/** Matches the beginning of each page that has this style. */
export const PAGE_SIGNATURE = /<\/title><style>\s*:root \{ color-scheme: light dark; --back: /;
