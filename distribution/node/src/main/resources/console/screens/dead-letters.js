/* SPDX-License-Identifier: Apache-2.0 */

import { count, number, time } from "../format.js";
import { html } from "../lib/preact.js";
import { badge, Heading, queueLink } from "../parts/blocks.js";
import { List, useList } from "../parts/list.js";
import { MoveButtons, Moves } from "../parts/moves.js";
import { link } from "../route.js";

const lettersOf = ({ queueName, sourceQueue, reason }) =>
  link("queue", { name: queueName, tab: "messages", sourceQueue, reason });

function buttons({ queueName, sourceQueue, reason, count: letters }) {
  const what = `this group (currently ${count(letters, "dead letter")} from ${sourceQueue})`;
  // An empty parameter selects everything, which would be more than this group.
  return (
    sourceQueue &&
    reason &&
    html`<${MoveButtons} what=${what} selection=${{ queueName, sourceQueue, reason }} areDead />`
  );
}

const COLUMNS = [
  { title: "Source queue", cell: (group) => queueLink(group.sourceQueue), look: "name" },
  { title: "Reason", cell: (group) => group.reason, look: "text" },
  {
    title: "Dead letters",
    cell: (group) => html`<a href=${lettersOf(group)}>Browse ${number(group.count)}</a>`,
    look: "figure",
  },
  { title: "Dead-letter queue", cell: (group) => queueLink(group.queueName), look: "text" },
  { title: "First", cell: (group) => time(group.firstMillis) },
  { title: "Last", cell: (group) => time(group.lastMillis) },
  { cell: buttons, look: "buttons" },
];

export function DeadLetters() {
  const query = useList("DescribeDeadLetters");
  const isCounting = query.data?.counting === 1;
  return html`
    <${Heading} title="Dead letters" about="Dead-lettered messages, grouped by source queue and reason.">
      ${isCounting && badge("still counting", "accent")}
    <//>
    <${Moves} />
    <${List} query=${query} list="groupList" columns=${COLUMNS} keyOf=${lettersOf}
      empty=${isCounting ? "Counting…" : "There are no dead letters."} />`;
}
