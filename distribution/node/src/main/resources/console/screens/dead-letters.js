/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { number, reasonText, time } from "../format.js";
import { html } from "../lib/preact.js";
import { MoveButtons, Moves } from "../message/moves.js";
import { badge, badges, Heading, queueLink } from "../parts/blocks.js";
import { list, useList } from "../parts/list.js";
import { actions, table } from "../parts/table.js";
import { link } from "../route.js";

/**
 * Returns the URL of a group's messages.
 * @param {DeadLetterGroup} group
 * @param {Texts} [parameters]
 */
export function lettersOf({ queueName, sourceQueue, reason }, parameters) {
  return link("queue", { ...parameters, name: queueName, tab: "messages", sourceQueue, reason });
}

/** @param {DeadLetterGroup} group */
function buttons(group) {
  const { queueName, sourceQueue, reason } = group;
  // An empty parameter selects everything, which would be more than this group.
  return (
    sourceQueue &&
    reason &&
    html`<${MoveButtons} queue=${group} selection=${{ queueName, sourceQueue, reason, state: "visible" }}
      mayRedrive=${may(group, "redrive")} />`
  );
}

/** @param {DeadLetterGroup} group */
function failuresOf({ count, failures = {} }) {
  const unrecorded = count - Object.values(failures).reduce((sum, letters) => sum + letters, 0);
  const kinds = Object.entries({ ...failures, "none recorded": unrecorded })
    .filter(([, letters]) => letters > 0)
    .toSorted(([, one], [, other]) => other - one);
  return badges(kinds.map(([kind, letters]) => `${kind}: ${number(letters)}`));
}

/** @type {Column<DeadLetterGroup>[]} */
const COLUMNS = [
  { title: "Source queue", cell: (group) => queueLink(group.sourceQueue), look: "name" },
  { title: "Reason", cell: (group) => reasonText(group.reason), look: "text" },
  { title: "Last failure", cell: failuresOf, look: "text" },
  {
    title: "Dead letters",
    cell: (group) =>
      may(group, "browse") ? html`<a href=${lettersOf(group)}>Browse ${number(group.count)}</a>` : number(group.count),
    look: "figure",
  },
  { title: "Dead-letter queue", cell: (group) => queueLink(group.queueName), look: "text" },
  { title: "First and last", cell: (group) => html`${time(group.firstMillis)}<br /> ${time(group.lastMillis)}` },
  actions(buttons),
];

export function DeadLetters() {
  const query = useList("DescribeDeadLetters");
  const isCounting = query.data?.counting === 1;
  const empty = isCounting ? "Counting…" : "No dead letters are waiting in the queues that you may see.";
  return html`
    <${Heading} title="Dead letters" about="Dead-lettered messages, grouped by source queue and reason. Leased ones are not counted.">
      ${isCounting && badge("incomplete: still counting", "warn")}
    <//>
    ${list(query, ({ groupList }) => table(COLUMNS, groupList, { keyOf: (group) => lettersOf(group), empty }))}
    <${Moves} />`;
}
