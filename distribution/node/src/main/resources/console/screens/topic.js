/* SPDX-License-Identifier: Apache-2.0 */

import { html, useState } from "../lib/preact.js";
import { Answered, badge, Card, Heading, queueLink } from "../parts/blocks.js";
import { Pager, page } from "../parts/list.js";
import { askToPublish } from "../parts/send.js";
import { Table } from "../parts/table.js";
import { useQuery } from "../query.js";
import { QueueList } from "./queues.js";

const COLUMNS = [
  { title: "Name", cell: (row) => row.subscriptionName, look: "name" },
  { title: "Protocol", cell: (row) => badge(row.protocol) },
  {
    title: "Endpoint",
    cell: (row) => (row.protocol === "queue" ? queueLink(row.endpoint) : row.endpoint),
    look: "text",
  },
];

function CmqSubscriptions({ topicName }) {
  const [offset, setOffset] = useState(0);
  const query = useQuery("ListSubscriptionByTopic", { topicName, offset, limit: page().limit });
  const rows = ({ subscriptionList, totalCount }) => html`
    <${Table} columns=${COLUMNS} rows=${subscriptionList} empty="No subscriptions." />
    <${Pager} offset=${offset} shown=${subscriptionList.length} total=${totalCount} onTurn=${setOffset} />`;
  return html`<${Card} title="CMQ subscriptions"><${Answered} query=${query}>${rows}<//><//>`;
}

export function Topic({ parameters: { name } }) {
  const { data } = useQuery("DescribeTopics", { searchWord: name, limit: 1000 }, { live: false });
  const isKnownToCmq = data?.topicList.some((topic) => topic.topicName === name && topic.topicId);
  return html`
    <${Heading} title=${name} about="topic">
      <button class="primary" onClick=${() => askToPublish(name)}>Publish…</button>
    <//>
    <${QueueList} title="Subscriber queues" topicName=${name} empty="No subscriber queues." />
    ${isKnownToCmq && html`<${CmqSubscriptions} topicName=${name} />`}`;
}
