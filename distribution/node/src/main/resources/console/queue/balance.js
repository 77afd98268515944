/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { badge, Card } from "../parts/blocks.js";
import { figures, table } from "../parts/table.js";

/** @type {Column<{ description: string, count: number, reason?: string, dropped?: Flag }>[]} */
const COLUMNS = [
  { title: "Messages", cell: (row) => row.description },
  { title: "Reason", cell: (row) => row.reason && badge(row.reason, row.dropped ? "warn" : "") },
  figures("Count", (row) => row.count),
];

/** @param {globalThis.Balance} balance */
function rowsOf({ initial, entered, left, held, difference }) {
  return [
    { description: "held when the leader started", count: initial },
    { description: "entered since then", count: entered },
    ...left,
    { description: "held now", count: held },
    ...(difference ? [{ description: "changing state or unaccounted for", count: difference }] : []),
  ];
}

/**
 * Shows where the messages of a queue have gone since its leader started.
 * @param {{ queue: QueueRow }} props
 */
export function Balance({ queue }) {
  const empty = "The leader is still counting the stored messages.";
  return html`
    <${Card} title="Where the messages went">
      ${table(COLUMNS, queue.balance ? rowsOf(queue.balance) : [], { empty })}
    <//>`;
}
