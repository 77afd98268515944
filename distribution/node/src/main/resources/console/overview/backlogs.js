/* SPDX-License-Identifier: Apache-2.0 */

import { age, backlog } from "../format.js";
import { html } from "../lib/preact.js";
import { answered, badge, Card, queueLink } from "../parts/blocks.js";
import { figures, table } from "../parts/table.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";

const ROWS = 5;

/**
 * Lists the first queues in one order of the list of queues.
 * @param {{ title: string, sort: "messages" | "oldest" }} props
 */
export function Backlogs({ title, sort }) {
  const rows = answered(useQuery("DescribeQueues", { sort, limit: ROWS }), ({ queueList, timeMillis }) => {
    /** @type {Column<QueueRow>[]} */
    const columns = [
      {
        title: "Queue",
        cell: (queue) => html`${queueLink(queue.queueName)} ${queue.paused === 1 && badge("paused", "warn")}`,
        look: "name",
      },
      { title: "Messages", cell: backlog, look: "figure" },
      { title: "Oldest", cell: (queue) => age(queue.oldestMillis, timeMillis), look: "figure" },
      figures("Consumers", (queue) => queue.consumers),
    ];
    const waiting = queueList.filter((queue) => (sort === "oldest" ? queue.oldestMillis : queue.messages) > 0);
    return table(columns, waiting, {
      keyOf: (queue) => queue.queueName,
      empty: "No messages are waiting in this tenant.",
    });
  });
  return html`<${Card} title=${html`<a href=${link("queues", { sort })}>${title}</a>`}>${rows}<//>`;
}
