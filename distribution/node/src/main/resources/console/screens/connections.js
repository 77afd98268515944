/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { Heading } from "../parts/blocks.js";
import { CLIENT_COLUMNS } from "../parts/columns.js";
import { List, useList } from "../parts/list.js";
import { figures } from "../parts/table.js";

const COLUMNS = [
  ...CLIENT_COLUMNS,
  figures("Sessions", (row) => row.sessions),
  figures("Consumers", (row) => row.consumers),
];

export function Connections() {
  const query = useList("DescribeConnections");
  return html`
    <${Heading} title="Connections" about="Clients connected to any node of the cluster. HTTP API clients are not listed." />
    <${List} query=${query} list="connectionList" columns=${COLUMNS} empty="No connections are visible to you." />`;
}
