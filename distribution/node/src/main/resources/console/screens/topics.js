/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { Heading, opener, tabsOf, topicLink } from "../parts/blocks.js";
import { countColumns } from "../parts/columns.js";
import { askToCreate } from "../parts/create.js";
import { list, useList } from "../parts/list.js";
import { figures, table } from "../parts/table.js";
import { useRowRates } from "../rates.js";
import { Subscriptions } from "../topic/subscriptions.js";

function TopicList() {
  const query = useList("DescribeTopics");
  const keyOf = (/** @type {TopicRow} */ row) => row.topicName;
  const rate = useRowRates(query.data, query.data?.topicList, keyOf);
  return list(query, ({ topicList, timeMillis }) => {
    // A message that waits for the next attempt of a webhook counts as delayed.
    const counts = countColumns(timeMillis, rate, "publishedTotal", "Retrying or delayed");
    /** @type {Column<TopicRow>[]} */
    const columns = [
      { title: "Name", cell: (topic) => topicLink(topic.topicName), look: "name" },
      figures("Subscriptions", (topic) => topic.subscriptions),
      ...counts.map((column) => ({ ...column, sort: undefined })),
    ];
    return table(columns, topicList, { keyOf, empty: "No topics are visible to you." });
  });
}

/** @param {ScreenProps} props */
export function Topics({ parameters, session }) {
  const [tabs, open] = tabsOf("topics", parameters, [
    { id: "", title: "All topics", view: TopicList },
    { id: "subscriptions", title: "Queue and HTTP subscriptions", view: Subscriptions },
  ]);
  return html`
    <${Heading} title="Topics">${session.mayCreate && opener("New topic", () => askToCreate("Topic"), "primary")}<//>
    ${tabs}
    <${open.view} />`;
}
