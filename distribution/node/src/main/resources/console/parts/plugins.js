/* SPDX-License-Identifier: Apache-2.0 */

import { NONE, number } from "../format.js";
import { html } from "../lib/preact.js";
import { useQuery } from "../query.js";
import { Card } from "./blocks.js";
import { table } from "./table.js";

/**
 * The calls of an Artemis plugin are not counted.
 * @type {(title: string, cell: (row: PluginRow) => View) => Column<PluginRow>}
 */
const counted = (title, cell) => ({
  title,
  cell: (row) => (row.type === "artemis" ? NONE : cell(row)),
  look: "figure",
});

/** @type {Column<PluginRow & { node: string }>[]} */
const COLUMNS = [
  { title: "Plugin", cell: (row) => html`<span title=${row.className}>${row.name}</span>`, look: "name" },
  { title: "Node", cell: (row) => row.node },
  { title: "Type", cell: (row) => row.type },
  { title: "Version", cell: (row) => row.version || NONE },
  { title: "Checksum", cell: (row) => row.checksum },
  counted("Calls", (row) => number(row.calls)),
  counted("Rejected", (row) => number(row.rejections)),
  counted("Errors", (row) => number(row.errors)),
  counted("Dropped", (row) => number(row.droppedEvents)),
  counted("Time", (row) => `${row.seconds.toFixed(1)} s`),
];

/**
 * Shows the plugins of all nodes, if there are any.
 * @param {{ session: Session }} props
 */
export function Plugins({ session }) {
  const { data } = useQuery("DescribePlugins", {}, { enabled: Boolean(session.seesCluster) });
  const rows = data?.nodes.flatMap(({ node, plugins }) => plugins.map((plugin) => ({ node, ...plugin }))) ?? [];
  return rows.length > 0 && html`<${Card} title="Plugins">${table(COLUMNS, rows)}<//>`;
}
