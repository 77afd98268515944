/* SPDX-License-Identifier: Apache-2.0 */

import { bytes } from "../format.js";
import { html } from "../lib/preact.js";
import { badge, Heading, opener, queueLink } from "../parts/blocks.js";
import { countColumns } from "../parts/columns.js";
import { askToCreate } from "../parts/create.js";
import { list, useList } from "../parts/list.js";
import { table } from "../parts/table.js";
import { useRowRates } from "../rates.js";

/** @param {QueueRow} queue */
function nameOf({ queueName, kind, paused }) {
  return html`${queueLink(queueName)} ${kind !== "queue" && badge(kind)} ${paused === 1 && badge("paused", "warn")}`;
}

/**
 * Lists all queues, or the queues of one topic.
 * @param {{ topicName?: string, title?: string, empty: string }} props
 */
export function QueueList({ topicName, title, empty }) {
  const query = useList("DescribeQueues", { topicName, withSize: 1 });
  const keyOf = (/** @type {QueueRow} */ row) => row.queueName;
  const rate = useRowRates(query.data, query.data?.queueList, keyOf);
  /** @param {Responses["DescribeQueues"]} data */
  const view = ({ queueList, timeMillis }) => {
    const [messages, ...counts] = countColumns(timeMillis, rate, "addedTotal");
    /** @type {Column<QueueRow>[]} */
    const columns = [
      { title: "Name", cell: nameOf, look: "name", sort: "name" },
      messages,
      { title: "Size", cell: (queue) => bytes(queue.storedBytes), look: "figure" },
      ...counts,
    ];
    return table(columns, queueList, { keyOf, empty });
  };
  return list(query, view, { title });
}

/** @param {ScreenProps} props */
export function Queues({ session }) {
  return html`
    <${Heading} title="Queues">${session.mayCreate && opener("New queue", () => askToCreate("Queue"), "primary")}<//>
    <${QueueList} empty="No queues are visible to you." />`;
}
