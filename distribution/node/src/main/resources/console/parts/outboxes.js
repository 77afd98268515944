/* SPDX-License-Identifier: Apache-2.0 */

import { duration, number } from "../format.js";
import { html } from "../lib/preact.js";
import { useQuery } from "../query.js";
import { isSharded, shardNames } from "../shards.js";
import { answered, Card } from "./blocks.js";
import { figures, table } from "./table.js";

const SHOWN_MAX = 100;

/** @type {Column<Outbox>[]} */
const COLUMNS = [
  { title: "Address", cell: (outbox) => outbox.address, look: "name" },
  { title: "From", cell: (outbox) => `Shard ${outbox.shard}` },
  { title: "To", cell: (outbox) => `Shard ${outbox.target}` },
  figures("Messages", (outbox) => outbox.messages),
  { title: "Oldest", cell: (outbox) => duration(Math.round(outbox.oldestMillis / 1000)), look: "figure" },
  { title: "Last error", cell: (outbox) => outbox.error, look: "text" },
];

/**
 * Queries the outboxes of all tenants, oldest first, if the cluster can have any and the user may see them.
 * @param {Session} session
 * @param {Cluster | undefined} status
 */
export function useOutboxes(session, status) {
  return useQuery("DescribeOutboxes", {}, { enabled: Boolean(session.seesCluster && isSharded(status)) });
}

/** @param {{ query: Query<Responses["DescribeOutboxes"]> }} props */
export function Outboxes({ query }) {
  const rows = answered(query, ({ outboxes, omitted, unavailable }) => {
    const more = omitted + Math.max(0, outboxes.length - SHOWN_MAX);
    const missing = shardNames(unavailable.map((shard) => ({ shard })));
    return html`
      ${unavailable.length > 0 && html`<p class="notice warn">The outboxes of ${missing} cannot be listed now.</p>`}
      ${table(COLUMNS, outboxes.slice(0, SHOWN_MAX), { empty: "No messages are waiting to be forwarded to another shard." })}
      ${more > 0 && html`<p class="muted">Outboxes not shown: ${number(more)}.</p>`}`;
  });
  return html`<${Card} title="Outboxes">${rows}<//>`;
}
