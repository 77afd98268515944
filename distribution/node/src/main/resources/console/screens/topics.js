/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { Heading } from "../parts/blocks.js";
import { countColumns } from "../parts/columns.js";
import { askToCreate } from "../parts/create.js";
import { List, useList } from "../parts/list.js";
import { figures } from "../parts/table.js";
import { useRowRates } from "../rates.js";
import { link } from "../route.js";

export function Topics() {
  const query = useList("DescribeTopics");
  const rate = useRowRates(query.data, "topicList", "topicName");
  const columns = [
    {
      title: "Name",
      cell: ({ topicName: name }) => html`<a href=${link("topic", { name })}>${name}</a>`,
      look: "name",
    },
    figures("Subscriptions", (topic) => topic.subscriptions),
    ...countColumns(query.data?.timeMillis, rate, "publishedTotal").map((column) => ({ ...column, sort: null })),
  ];
  return html`
    <${Heading} title="Topics"><button class="primary" onClick=${() => askToCreate("Topic")}>New topic…</button><//>
    <${List} query=${query} list="topicList" columns=${columns} keyOf=${(row) => row.topicName}
      empty="No topics are visible to you." />`;
}
