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
    <${Heading} title="Connections" about="Clients of the leader. Callers of the HTTP API are not among them." />
    <${List} query=${query} list="connectionList" columns=${COLUMNS} empty="There is no connection that you may see." />`;
}
