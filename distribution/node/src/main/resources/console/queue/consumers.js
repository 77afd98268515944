/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { CLIENT_COLUMNS } from "../parts/columns.js";
import { List, useList } from "../parts/list.js";
import { figures } from "../parts/table.js";

const COLUMNS = [
  ...CLIENT_COLUMNS,
  { title: "Selector", cell: (row) => row.selector, look: "text" },
  figures("Unacknowledged", (row) => row.held),
];

export function Consumers({ queue: { queueName } }) {
  const query = useList("DescribeConsumers", { queueName });
  return html`<${List} title="Consumers" query=${query} list="consumerList" columns=${COLUMNS}
    empty="No consumers are connected." />`;
}
