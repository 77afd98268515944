/* SPDX-License-Identifier: Apache-2.0 */

import { bytes } from "../format.js";
import { html } from "../lib/preact.js";
import { badge, Heading, queueLink } from "../parts/blocks.js";
import { countColumns } from "../parts/columns.js";
import { askToCreate } from "../parts/create.js";
import { List, useList } from "../parts/list.js";
import { useRowRates } from "../rates.js";

const nameOf = (queue) => html`${queueLink(queue.queueName)} ${queue.kind !== "queue" && badge(queue.kind)}`;
const SIZE = { title: "Size", cell: (queue) => bytes(queue.storedBytes), look: "figure" };

/** Lists all queues, or the queues of one topic. */
export function QueueList({ topicName, ...list }) {
  const query = useList("DescribeQueues", { topicName, withSize: 1 });
  const rate = useRowRates(query.data, "queueList", "queueName");
  const columns = [
    { title: "Name", cell: nameOf, look: "name", sort: "name" },
    ...countColumns(query.data?.timeMillis, rate, "addedTotal").toSpliced(1, 0, SIZE),
  ];
  return html`<${List} ...${list} query=${query} list="queueList" columns=${columns} keyOf=${(row) => row.queueName} />`;
}

export function Queues() {
  return html`
    <${Heading} title="Queues"><button class="primary" onClick=${() => askToCreate("Queue")}>New queue…</button><//>
    <${QueueList} empty="No queues are visible to you." />`;
}
